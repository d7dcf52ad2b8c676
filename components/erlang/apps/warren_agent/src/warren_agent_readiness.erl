%% Says why a standby is not ready to replace another region in a planned promotion. Pure.
%%
%% The page /state has the result. `warren switchover` and the Job of an update (warren_topology_switchover)
%% both go by it, and no failover does. Whether the standby lacks changes of the stack is not checked here: an
%% update applies them, and the region stays closed until then (warren_agent_promotion).
-module(warren_agent_readiness).

-export([list_obstacles/3, list_restoring/2]).

-export_type([obstacle/0]).

%% kind: replica: it lacks messages or definitions; unprotected: the other region has messages that are not
%% replicated; handover: this region holds messages that consumers would get twice.
%% lasting: whether waiting does not help. text: a clause for people.
-type obstacle() :: #{kind := replica | unprotected | handover, lasting := boolean(), text := binary()}.
%% message: the other region's last role message, or #{}; inventory: its last count for this standby;
%% unreleased: as the plugin reports it.
-type facts() :: #{region := binary(), message := map(), unreleased := map(),
                   inventory := none | warren_agent_inventory_summary:summary()}.

%% Seconds of lag above which a replica is behind.
-define(BEHIND, 10).
%% Seconds after which a count says nothing about the present.
-define(STALE, 30).
%% Unprotected queues that are named.
-define(NAMED, 5).

%% Replica: as warren_agent_handover:describe_replica/3 returns it.
-spec list_obstacles(Source :: binary(), Replica :: map(), facts()) -> [obstacle()].
list_obstacles(Source, Replica, Facts) ->
    Found = [{replica, check_replica(Source, Replica)}, {unprotected, check_inventory(Source, Facts)},
             {handover, check_handover(Source, Facts)}],
    [#{kind => Kind, lasting => How =:= lasting, text => iolist_to_binary(Text)}
     || {Kind, Some} <- Found, {How, Text} <- Some].

-spec check_replica(binary(), map()) -> [{passing | lasting, iodata()}].
check_replica(Source, #{errors := Errors, unreadable := Unreadable} = Replica) ->
    Coming = [[", ", integer_to_binary(Count), " messages are still to come"]
              || #{waiting := Count} <- [Replica], is_integer(Count), Count > 0],
    Lag = case Replica of
              #{complete_until := null} -> [" is not complete yet"];
              #{behind_seconds := Seconds} when is_number(Seconds), Seconds > ?BEHIND ->
                  [[" is ", integer_to_binary(round(Seconds)), " s behind"]];
              _ -> []
          end,
    [{passing, ["the replica of ", Source, Text, Coming]} || Text <- Lag]
        ++ [{passing, ["a memory or disk alarm keeps the replica of ", Source, " from growing"]}
            || #{paused := true} <- [Replica]]
        ++ [{lasting, Text} || #{messages := Text} <- [Errors]]
        ++ [{passing, ["queue ", Queue, " of ", Source, " has no leader, or can't be read"]}
            || Queue <- Unreadable]
        ++ [{passing, Text} || #{retained := Text} <- [Errors]]
        ++ [{passing, ["a definition does not follow: ", Text]} || #{definitions := Text} <- [Errors]].

%% What the stack leaves out on purpose is no obstacle.
-spec check_inventory(binary(), facts()) -> [{passing | lasting, iodata()}].
check_inventory(Source, #{inventory := none}) ->
    [{passing, ["which messages of ", Source, " are unprotected is unknown: its agents have not reported a "
                "count (they may have just started)"]}];
check_inventory(Source, #{inventory := #{at := At, queues := Queues, more := More}, message := Message}) ->
    Rows = [Row || #{reason := Reason, messages := Count, unexamined := Unexamined} = Row <- Queues ++ More,
                   Reason =/= <<"left_out">>, {Count, Unexamined} =/= {0, 0}],
    {Named, Rest} = lists:split(min(?NAMED, length(Rows)), Rows),
    Others = [#{queues => lists:sum([maps:get(queues, Row, 1) || Row <- Rest]), reason => Reason,
                messages => lists:sum([Count || #{messages := Count} <- Rest])}
              || #{reason := Reason} <- lists:sublist(Rest, 1)],
    Stale = case (maps:get(time, Message, At) - At) div 1000 of
                Age when Age > ?STALE ->
                    [{passing, ["the last count of the messages of ", Source, " that are unprotected is ",
                                integer_to_binary(Age), " s old"]}];
                _ -> []
            end,
    lists:map(fun describe_row/1, Named ++ Others) ++ Stale.

-spec describe_row(map()) -> {passing | lasting, iodata()}.
describe_row(#{messages := Count, reason := Reason} = Row) ->
    Name = case Row of
               #{vhost := Vhost, queue := Queue} -> [Vhost, "/", Queue];
               #{queues := Number} -> [integer_to_binary(Number), " more queues"]
           end,
    case Count of
        0 -> {passing, ["unprotected: ", Name, ": its messages are not counted yet"]};
        _ -> {lasting, ["unprotected: ", Name, ": ", integer_to_binary(Count), " messages (",
                        describe_reason(Reason), ")"]}
    end.

-spec describe_reason(binary()) -> iodata().
describe_reason(<<"classic">>) -> "a classic queue";
describe_reason(<<"unreplicated">>) -> "the standby keeps no replica";
describe_reason(Other) -> Other.

%% A former primary's messages are first restored in the other region, and then deleted here.
-spec check_handover(binary(), facts()) -> [{passing, iodata()}].
check_handover(Source, #{region := Region, message := Message, unreleased := Unreleased}) ->
    case {lists:member(Region, maps:get(restoring, Message, [])), maps:get(messages, Unreleased, 0)} of
        {true, _} -> [{passing, [Source, " still takes over the messages of ", Region]}];
        {false, 0} -> [];
        {false, _} -> [{passing, [Region, " has yet to delete messages that ", Source, " has restored"]}]
    end.

%% Returns the regions of which this one may have messages left to restore, for its role message. Blocked
%% messages stay in their region.
-spec list_restoring(#{binary() => map()}, Now :: integer()) -> [binary()].
list_restoring(Replicas, Now) ->
    [Source || Source := Replica <- maps:iterator(Replicas, ordered),
               maps:get(messages, Replica, 0) > maps:get(blocked, Replica, 0)
                   orelse not is_current(Replica, Now)].

-spec is_current(map(), integer()) -> boolean().
is_current(#{complete_until := Time}, Now) when is_integer(Time) -> Now - Time =< ?BEHIND * 1000;
is_current(_, _) -> false.
