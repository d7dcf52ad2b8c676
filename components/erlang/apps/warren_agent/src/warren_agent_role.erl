%% Decides the region's role, and whether it is open to applications. Pure.
%%
%% A role is an epoch and its primary. The highest epoch that any region has reported counts. If two people
%% promote different regions with the same epoch, all regions accept the same one. A region is open only while
%% it is primary at the highest epoch that it knows; or with active-active, unless another region has taken
%% over its traffic at that epoch.
-module(warren_agent_role).

-export([decide/1, cluster_memory/3, is_serving/2, to_fields/1, from_fields/1]).

-export_type([role/0, assignment/0, memory/0, peer/0, inputs/0, verdict/0, without_quorum/0, vouched/0]).

-type role() :: {non_neg_integer(), assignment()}.
%% The primary; or with active-active, the regions whose traffic was taken over, and by whom.
-type assignment() :: binary() | #{binary() => binary()}.
%% What running brokers remember, until all of them have stopped. boot: identifies this run; since: its start,
%% in milliseconds since 1970; settled: whether enough other regions have answered since, or the region served
%% before it had a role; opened: the epoch at which the region was opened.
-type memory() :: #{boot := binary(), since := integer(), settled := boolean(),
                    opened := none | non_neg_integer(), role := none | role(), why := binary()}.
%% The last report of another region. heard: whether it is recent; answered: whether it was sent after this
%% boot.
-type peer() :: #{role := role(), open := boolean(), heard := boolean(), answered := boolean()}.
-type without_quorum() :: closed | open.
%% An epoch, and the boot in which a failover made it, knowing that no other region serves applications.
-type vouched() :: {non_neg_integer(), binary()}.
%% members: all regions that can be primary, this one included. declared: the role in the stack; stored: the
%% role in the region's brokers; both none before the stack's first `up`. lost: members that are not waited
%% for (warren_agent_role_lost). observers: see warren_agent_role_observer.
-type inputs() :: #{region := binary(), members := [binary()], lost := [binary()],
                    without_quorum := without_quorum(), declared := none | role(), stored := none | role(),
                    memory := memory(), now := integer(), vouched := none | vouched(),
                    peers := #{binary() => peer()}, observers := #{binary() => silent | peer()}}.
-type verdict() :: #{role := none | role(), settled := boolean(), open := boolean(), why := binary()}.

%% Milliseconds after which a region whose links have not come up counts as without a quorum.
-define(QUORUM_TIMEOUT, 30_000).
%% Milliseconds for which a region listens before it opens without the lost ones. One of them may have
%% returned and been promoted while these brokers were down.
-define(LISTEN, 10_000).
-define(WITHOUT_QUORUM,
        ", opened without a quorum as dr.without_quorum says: too few other regions answered").

-spec decide(inputs()) -> verdict().
decide(#{declared := Declared, stored := Stored, peers := Peers, memory := Memory} = Inputs) ->
    Role = highest_role(Stored, Declared, maps:values(Peers)),
    Settled = maps:get(settled, Memory) orelse has_quorum(Inputs) orelse is_vouched_for(Role, Inputs)
        orelse (list_better_informed(Role, Inputs) =:= [] andalso has_other_quorum(Inputs)),
    {Open, Why} = decide_open(Role, Settled, Inputs),
    #{role => Role, settled => Settled, open => Open, why => iolist_to_binary(Why)}.

%% The declared role counts only if its epoch is higher: with the same one, somebody has changed the primary
%% and forgotten to raise the epoch.
-spec highest_role(none | role(), none | role(), [peer()]) -> none | role().
highest_role(Stored, Declared, Peers) ->
    Own = case {Stored, Declared} of
              {none, _} -> Declared;
              {{StoredEpoch, _}, {Epoch, _}} when Epoch > StoredEpoch -> Declared;
              _ -> Stored
          end,
    %% An atom is less than any role.
    lists:max([Own | [Role || #{role := Role} <- Peers]]).

%% Whether a majority of all regions, this one included, has answered.
-spec has_quorum(inputs()) -> boolean().
has_quorum(#{members := Members} = Inputs) -> 2 * (1 + count_answers(Inputs)) > length(Members).

%% Whether there is a majority with the observers, or without the lost regions. Silent observers never take
%% away the majority that the members have among themselves.
-spec has_other_quorum(inputs()) -> boolean().
has_other_quorum(Inputs) ->
    has_quorum(add_observers(Inputs)) orelse (has_listened(Inputs) andalso has_quorum_of_the_rest(Inputs)).

-spec has_quorum_of_the_rest(inputs()) -> boolean().
has_quorum_of_the_rest(Inputs) ->
    has_quorum(leave_out_lost(Inputs)) orelse has_quorum(leave_out_lost(add_observers(Inputs))).

-spec add_observers(inputs()) -> inputs().
add_observers(#{members := Members, peers := Peers, observers := Observers} = Inputs) ->
    Inputs#{members := Members ++ maps:keys(Observers),
            peers := maps:merge(Peers, #{Name => Peer || Name := #{} = Peer <- Observers})}.

%% Returns the observers that know a higher role. Their word keeps a region closed, and changes no role: a
%% third region must not be able to close the primary, or to promote a standby.
-spec list_better_informed(none | role(), inputs()) -> [{binary(), role()}].
list_better_informed(Role, #{observers := Observers}) ->
    lists:sort([{Name, Known} || Name := #{role := Known} <- Observers, Known > Role]).

-spec leave_out_lost(inputs()) -> inputs().
leave_out_lost(#{members := Members, peers := Peers, lost := Lost} = Inputs) ->
    Inputs#{members := Members -- Lost, peers := maps:without(Lost, Peers)}.

-spec has_listened(inputs()) -> boolean().
has_listened(#{now := Now, memory := #{since := Since}}) -> Now - Since >= ?LISTEN.

%% Whether a failover promoted this region in this boot. After another restart, another region may have been
%% promoted instead.
-spec is_vouched_for(none | role(), inputs()) -> boolean().
is_vouched_for({Epoch, _}, #{vouched := {Epoch, Boot}, memory := #{boot := Boot}}) -> true;
is_vouched_for(_, _) -> false.

-spec count_answers(inputs()) -> non_neg_integer().
count_answers(#{peers := Peers}) -> length([1 || _ := #{answered := true} <- Peers]).

-spec decide_open(none | role(), boolean(), inputs()) -> {boolean(), iodata()}.
decide_open(none, true, _) -> {true, "it serves as before, until it is told who is primary"};
decide_open(none, _, _) -> {false, "nobody has said yet who is primary"};
decide_open({Epoch, Primary}, _, #{region := Region}) when is_binary(Primary), Primary =/= Region ->
    {false, [Primary, " is primary at epoch ", to_text(Epoch)]};
decide_open({Epoch, Taken}, _, #{region := Region}) when is_map_key(Region, Taken) ->
    {false, [maps:get(Region, Taken), " has taken over its traffic at epoch ", to_text(Epoch)]};
%% The reason says how it was opened until others have answered.
decide_open({Epoch, _} = Role, Settled, #{region := Region, memory := #{opened := Epoch}}) ->
    {true, [describe_role(Role, Region), if Settled -> []; true -> ?WITHOUT_QUORUM end]};
%% A region that keeps its own traffic at a higher epoch stays open.
decide_open({_, Taken} = Role, _, #{region := Region, memory := #{opened := Before}})
  when is_map(Taken), Before =/= none ->
    {true, describe_role(Role, Region)};
decide_open({_, Whose} = Role, Settled,
            #{region := Region, peers := Peers, without_quorum := WithoutQuorum} = Inputs) ->
    Why = describe_role(Role, Region),
    %% With active-active no region has to close first.
    case [Peer || Peer := #{heard := true, open := true} <- maps:iterator(Peers, ordered),
                  is_binary(Whose)] of
        [Open | _] ->
            {false, [Why, ", and waits for ", Open, " to close"]};
        [] when Settled ->
            {true, Why};
        [] ->
            MayOpen = WithoutQuorum =:= open andalso has_waited_for_quorum(Inputs),
            case list_better_informed(Role, Inputs) of
                [{Observer, {Later, _}} | _] ->
                    {false, [Why, ", but ", Observer, " has heard of a promotion at epoch ", to_text(Later)]};
                [] when MayOpen -> {true, [Why, ?WITHOUT_QUORUM]};
                [] -> {false, explain_wait(Role, Inputs)}
            end
    end.

%% Why the region may be open.
-spec describe_role(role(), binary()) -> iodata().
describe_role({Epoch, Taken}, Region) when is_map(Taken) ->
    Others = [[" and that of ", Lost] || Lost := By <- maps:iterator(Taken, ordered), By =:= Region],
    ["serves its own traffic", Others, " at epoch ", to_text(Epoch)];
describe_role({Epoch, _}, _) -> ["primary at epoch ", to_text(Epoch)].

%% Whether a role lets a region be open.
-spec is_serving(binary(), role()) -> boolean().
is_serving(Region, {_, Taken}) when is_map(Taken) -> not is_map_key(Region, Taken);
is_serving(Region, {_, Primary}) -> Region =:= Primary.

-spec has_waited_for_quorum(inputs()) -> boolean().
has_waited_for_quorum(#{now := Now, memory := #{since := Since}}) -> Now - Since >= ?QUORUM_TIMEOUT.

-spec explain_wait(role(), inputs()) -> iodata().
explain_wait(Role, #{region := Region, lost := Lost} = Inputs) ->
    case has_quorum_of_the_rest(Inputs) of
        true -> [describe_role(Role, Region), ", and listens for ", to_text(?LISTEN div 1000),
                 " s whether a lost region is back: ", lists:join(", ", Lost)];
        false -> explain_missing_quorum(Role, leave_out_lost(add_observers(Inputs)))
    end.

-spec explain_missing_quorum(role(), inputs()) -> iodata().
explain_missing_quorum({Epoch, Whose}, #{members := Members} = Inputs) ->
    {Was, Now} = case is_map(Whose) of
                     true -> {"served its own traffic", "has taken that over"};
                     false -> {"was primary", "is"}
                 end,
    [Was, " at epoch ", to_text(Epoch), " when its brokers started, and can't know whether another region ",
     Now, " by now: ", to_text(count_answers(Inputs)), " of ", to_text(length(Members) - 1),
     " other regions answered since, and ", to_text(length(Members) div 2), " must"].

-spec to_text(non_neg_integer()) -> binary().
to_text(Number) -> integer_to_binary(Number).

%% The memory of a cluster from that of its brokers. A broker that has just started has none, and gets it from
%% the others. If no broker has one, all have restarted: a new boot.
-spec cluster_memory([memory()], binary(), integer()) -> memory().
cluster_memory([], Boot, Now) ->
    #{boot => Boot, since => Now, settled => false, opened => none, role => none,
      why => <<"its brokers have just started">>};
cluster_memory([One | Others], _, _) -> lists:foldl(fun merge_memories/2, One, Others).

%% Two memories differ if the brokers were separated for a while.
-spec merge_memories(memory(), memory()) -> memory().
merge_memories(#{boot := Boot, settled := Settled, opened := Opened},
               #{boot := Other, settled := OtherSettled, opened := Before} = Memory) ->
    Memory#{boot := min(Boot, Other), settled := Settled orelse OtherSettled,
            opened := later_epoch(Opened, Before)}.

-spec later_epoch(none | non_neg_integer(), none | non_neg_integer()) -> none | non_neg_integer().
later_epoch(none, Other) -> Other;
later_epoch(One, none) -> One;
later_epoch(One, Other) -> max(One, Other).

%% A role as it is stored in brokers, and reported in pages and messages.
-spec to_fields(role()) -> #{epoch := non_neg_integer(), primary => binary(), taken => map()}.
to_fields({Epoch, Taken}) when is_map(Taken) -> #{epoch => Epoch, taken => Taken};
to_fields({Epoch, Primary}) -> #{epoch => Epoch, primary => Primary}.

%% Parses a role from JSON, or from RabbitMQ's store, which has lists of pairs instead of objects.
-spec from_fields(map()) -> role() | error.
from_fields(#{<<"taken">> := Taken} = Json) when is_list(Taken) ->
    from_fields(Json#{<<"taken">> := maps:from_list(Taken)});
from_fields(#{<<"epoch">> := Epoch, <<"taken">> := Taken})
  when is_integer(Epoch), Epoch >= 0, is_map(Taken) ->
    {Epoch, Taken};
from_fields(#{<<"epoch">> := Epoch, <<"primary">> := Primary})
  when is_integer(Epoch), Epoch >= 0, is_binary(Primary) ->
    {Epoch, Primary};
from_fields(_) -> error.
