%% Says in words why something has failed, with the remedy where there is one. Pure.
-module(warren_replication_reasons).

-export([describe/1, describe_object/1, describe_for_log/1, format_term/1]).

-define(LONGEST, 300).

%% Returns valid UTF-8, whatever names it holds.
-spec describe(term()) -> binary().
describe(Reason) ->
    Text = iolist_to_binary(explain(Reason)),
    case unicode:characters_to_binary(Text) of
        Text -> Text;
        _ -> << <<(case Byte < 128 of true -> Byte; false -> $? end)>> || <<Byte>> <= Text >>
    end.

-spec explain(term()) -> iodata().
explain({text, Text}) -> Text;
explain(excluded) -> "it is left out of the replication. Take it out of dr.exclude to get its messages";
explain(another_type) -> "it is of another type here. Delete it, and it is declared anew with its messages";
explain(holds_messages) ->
    "it has other arguments here, and holds messages. If that lasts, delete it in this region";
explain(still_used) ->
    "the stack no longer declares it, and it holds messages here. If that lasts, run `up` with this region";
explain(outdated) ->
    "its messages wait for its new arguments from the primary. If that lasts, check the link to the primary";
explain(not_handed_over) ->
    "it has a size limit, so its copies wait until the primary has this region's last messages. If that "
    "lasts, check the link to the primary";
explain(full) -> "it is at its length limit. Its old messages follow when its consumers have emptied it";
explain(refused) -> "a queue for its dead letters is full. Consume from that queue, or raise its limit";
explain(no_dead_letter_route) ->
    "its dead letters have no route. Declare its dead-letter exchange and bind a queue to it";
explain(undecodable) ->
    "this region can't decode what the other one has sent. Give both the same plugins and broker version";
explain({unknown_exchange_type, Type}) ->
    ["this region has no exchanges of type ", Type, ". Enable their plugin in broker.plugins"];
explain(not_upgraded) ->
    "its new store waits until each broker of this region has answered once";
explain(Reason) when Reason =:= no_leader; Reason =:= no_confirms ->
    "no leader answers. Check that a majority of the brokers runs";
explain({store_unavailable, _}) ->
    "the replica's store does not answer. Check that a majority of the brokers runs";
explain(no_reply) -> "the other region's plugin does not answer";
explain({cannot_connect, not_allowed}) -> "the other region has not set up its end of the link yet";
explain({cannot_connect, Reason}) -> ["the other region can't be reached", name_cause(Reason)];
explain({shutdown, Reason}) -> ["the connection has ended", name_cause(Reason)];
explain({invalid, Field}) when is_atom(Field) ->
    ["the other region has sent an invalid ", atom_to_binary(Field), ". Upgrade both to the same release"];
explain({cannot_declare, Reason}) -> ["it can't be declared: ", explain(Reason)];
explain({amqp_error, _, Explanation, _}) -> explain(Explanation);
explain({Wrapper, Reason}) when Wrapper =:= error; Wrapper =:= badmatch; Wrapper =:= exception ->
    explain(Reason);
explain({Reason, [{Module, Function} | _]}) when is_atom(Module), is_atom(Function) -> explain(Reason);
explain(Reason) when is_atom(Reason) -> string:replace(atom_to_binary(Reason), "_", " ", all);
explain(Reason) ->
    try <<_/binary>> = string:trim(string:slice(unicode:characters_to_binary(Reason), 0, ?LONGEST))
    catch error:_ -> ["RabbitMQ reports an error", name_cause(Reason), ". The brokers' logs have more"]
    end.

-spec name_cause(term()) -> iodata().
name_cause(econnrefused) -> " (connection refused)";
name_cause({tls_alert, {Alert, _}}) -> [" (TLS: ", explain(Alert), ")"];
name_cause(Reason) when is_atom(Reason) -> [" (", explain(Reason), ")"];
name_cause(Reason) when tuple_size(Reason) > 0 -> name_cause(element(1, Reason));
name_cause(_) -> "".

%% Returns a definition's path in the management API.
-spec describe_object(warren_replication_definitions:key()) -> iodata().
describe_object(Key) -> lists:join("/", [Part || Part <- Key, is_binary(Part)]).

%% Only what has no words, and so is a fault of the plugin or of RabbitMQ, is given as a term.
-spec describe_for_log(term()) -> unicode:chardata().
describe_for_log({_, [{_, _} | _]} = Crash) -> format_term(Crash);
describe_for_log(Reason) ->
    case describe(Reason) of
        <<"RabbitMQ reports an error", _/binary>> -> format_term(Reason);
        Text -> Text
    end.

%% For logs. A term is cut off at a depth that shows what failed, and not the data that it failed on.
-spec format_term(term()) -> unicode:chardata().
format_term(Reason) -> io_lib:format("~0tP", [Reason, 12], [{chars_limit, ?LONGEST}]).
