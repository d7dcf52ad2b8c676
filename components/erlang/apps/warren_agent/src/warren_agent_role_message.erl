%% The message by which regions tell each other their roles, once a second. Only the latest counts. Pure.
-module(warren_agent_role_message).

-export([encode/1, encode_within/2, decode/1, is_outdated/2, message_type/0]).

-export_type([message/0]).

%% time: milliseconds since 1970, by the sender's clock; open: whether applications can reach the sender's
%% brokers; boot: of its brokers (warren_agent_role:memory()); heard: the boots of other regions that it heard
%% last. A region that finds its own boot there knows that the message was sent after its brokers had started.
%% inventory: by standby, what a failover to it would not carry.
%% restoring: the regions of which the sender may have messages left to restore.
%% voter: with dr.automatic, the sender's part in it.
%% sequence: names one run of the sending agent, and a number that grows with each of its messages.
-type message() :: #{source := binary(), time := integer(), role := warren_agent_role:role(),
                     open := boolean(), boot := binary(), heard := #{binary() => binary()},
                     inventory => #{binary() => warren_agent_inventory_summary:summary()},
                     restoring => [binary()], voter => warren_agent_ballot:statement(),
                     sequence => #{sender := binary(), number := integer()}}.

%% The least `max_message_size` that a stack can have.
-define(SMALLEST_LIMIT, 1024).

-spec message_type() -> binary().
message_type() -> <<"warren.role">>.

-spec encode(message()) -> binary().
encode(#{role := Role} = Message) ->
    Fields = maps:merge((maps:remove(role, Message))#{v => 1}, warren_agent_role:to_fields(Role)),
    iolist_to_binary(warren_agent_text:encode_json(Fields)).

%% Leaves out the inventory's names if the brokers would refuse the message, since applications choose them.
%% If that is not enough, it leaves out the inventory.
-spec encode_within(message(), fun(() -> MaxBytes :: non_neg_integer())) -> binary().
encode_within(Message, ReadLimit) ->
    Whole = encode(Message),
    case byte_size(Whole) =< ?SMALLEST_LIMIT orelse ReadLimit() of
        Limit when Limit =:= true; byte_size(Whole) =< Limit -> Whole;
        Limit ->
            Sums = #{Standby => warren_agent_inventory_summary:drop_names(Summary)
                     || Standby := Summary <- maps:get(inventory, Message, #{})},
            case encode(Message#{inventory => Sums}) of
                Short when byte_size(Short) =< Limit -> Short;
                _ -> encode(maps:remove(inventory, Message))
            end
    end.

%% An error for a message of another version.
-spec decode(binary()) -> {ok, message()} | {error, term()}.
decode(Body) -> try {ok, from_json(json:decode(Body))} catch error:Reason -> {error, Reason} end.

%% Says whether a message is known to be older than another one of its region. No clock decides that, since
%% one that is set back would silence the region. A late message of an agent that was active before counts
%% until the next one arrives; leases and votes allow for that.
-spec is_outdated(map(), Other :: map()) -> boolean().
is_outdated(#{sequence := #{sender := Sender, number := Number}},
            #{sequence := #{sender := Sender, number := Other}}) ->
    Number =< Other;
is_outdated(_, _) -> false.

-spec from_json(term()) -> message().
from_json(#{<<"v">> := 1, <<"source">> := Source, <<"time">> := Time, <<"open">> := Open, <<"boot">> := Boot,
            <<"heard">> := Heard} = Json)
  when is_binary(Source), is_integer(Time), is_boolean(Open), is_binary(Boot), is_map(Heard) ->
    {_, _} = Role = warren_agent_role:from_fields(Json),
    Inventory = #{inventory => #{Standby => Summary
                                 || Standby := Sent <- All,
                                    {ok, Summary} <- [warren_agent_inventory_summary:decode(Sent)]}
                  || #{<<"inventory">> := #{} = All} <- [Json]},
    Voter = #{voter => warren_agent_ballot:parse_statement(Told) || #{<<"voter">> := #{} = Told} <- [Json]},
    Sequence = #{sequence => #{sender => Sender, number => Number}
                 || #{<<"sequence">> := #{<<"sender">> := Sender, <<"number">> := Number}} <- [Json],
                    is_binary(Sender), is_integer(Number)},
    Restoring = #{restoring => Regions || #{<<"restoring">> := [_ | _] = Regions} <- [Json]},
    Optional = lists:foldl(fun maps:merge/2, Sequence, [Inventory, Voter, Restoring]),
    Optional#{source => Source, time => Time, role => Role, open => Open, boot => Boot,
              heard => #{Region => PeerBoot || Region := PeerBoot <- Heard, is_binary(PeerBoot)}}.
