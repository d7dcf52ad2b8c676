%% Says in words why a call to a broker has failed. Only an unforeseen cause stays a term. Pure.
-module(warren_agent_reasons).

-export([describe/1]).

-define(MAX_LENGTH, 300).

-spec describe(term()) -> binary().
describe(Reason) -> <<_/binary>> = unicode:characters_to_binary(explain(Reason)).

%% `silent` comes with the brokers that did not answer, or with the results of a call to all of them.
-spec explain(term()) -> unicode:chardata().
explain({silent, []}) -> "no broker answers";
explain({silent, [Node]}) when is_atom(Node) -> [atom_to_binary(Node), " does not answer"];
explain({silent, [Node | _] = Nodes}) when is_atom(Node) ->
    [lists:join(", ", lists:map(fun atom_to_binary/1, Nodes)), " do not answer"];
explain({silent, Results}) when is_list(Results) ->
    case [Why
          || {Class, Why} <- Results, Class =/= ok, Why =/= {erpc, timeout}, Why =/= {erpc, noconnection}] of
        [] -> "a broker does not answer";
        [Why | _] -> explain(Why)
    end;
explain({Wrapper, Reason}) when Wrapper =:= ok; Wrapper =:= error; Wrapper =:= exit; Wrapper =:= exception;
                                Wrapper =:= erpc; Wrapper =:= shutdown ->
    explain(Reason);
explain({Reason, {gen_server, call, _}}) -> explain(Reason);
explain({exception, undef, [{Module, Function, _, _} | _]}) ->
    io_lib:format("~ts:~ts is undefined in the broker", [Module, Function]);
explain({server_initiated_close, 404, _}) -> explain(not_found);
explain({server_initiated_close, _, Text}) -> explain(Text);
explain({khepri, mismatching_node, _}) -> "another agent has changed it meanwhile";
explain({timeout, _}) -> explain(timeout);
explain(timeout) -> "the broker did not answer in time";
explain(noconnection) -> "the broker can't be reached";
explain(noproc) -> "the broker is starting or stopping";
%% The broker's own client needs no permission in a vhost.
explain(not_allowed) -> "it does not exist yet, or has reached its limit of connections";
explain(Reason) when Reason =:= not_found; Reason =:= enoent -> "it does not exist yet";
explain(Reason) when is_atom(Reason) -> string:replace(atom_to_binary(Reason), "_", " ", all);
explain({Step, Reason}) when is_atom(Step) -> [atom_to_binary(Step), ": ", explain(Reason)];
explain(Reason) when is_binary(Reason) ->
    io_lib:format("~ts", [warren_agent_text:escape_invalid(Reason)], [{chars_limit, ?MAX_LENGTH}]);
explain(Reason) ->
    Format = case io_lib:printable_list(Reason) of true -> "~ts"; false -> "~0tp" end,
    io_lib:format(Format, [Reason], [{chars_limit, ?MAX_LENGTH}]).
