%% What the synchronizer wants to know of one receiver: when it has stored queues up to some indexes. Pure.
-module(warren_replication_demands).

-export([new/0, add/2, record_part/4, take_stored/2]).

-export_type([demands/0, demand/0, goals/0, sent/0]).

-type id() :: warren_replication_wire:id().
-type time() :: warren_replication_progress:time().
-type goals() :: warren_replication_wire:last_indexes().
%% The index up to which each message is sent or has left its queue, and when those that have left it as
%% dead letters are in their new queues.
-type sent() :: unknown | {warren_replication_ranges:index(), time()}.
%% until: when nobody waits for it any longer. whole: the time up to which it needs all queues, since a
%% message may have died before it could be sent.
-type demand() :: #{reference := reference(), goals := goals(), until := time(), whole => time()}.
%% Those that are not sent whole, and the others with the number of the part that completed them.
-opaque demands() :: {[demand()], [{pos_integer(), demand()}]}.

-spec new() -> demands().
new() -> {[], []}.

-spec add(demand(), demands()) -> demands().
add(Demand, {Open, Sent}) -> {[Demand#{whole => warren_replication_progress:long_ago()} | Open], Sent}.

%% Takes how far a part completes each queue, and until when all. Returns whether that meets a demand.
-spec record_part(pos_integer(), {fun((id()) -> sent()), time()}, Now :: time(), demands()) ->
          {boolean(), demands()}.
record_part(Number, {FindSent, Complete}, Now, {Open, Sent}) ->
    Check = fun(Id, Index, Before) -> check_goal(Id, Index, FindSent(Id), Before) end,
    Left = [maps:fold(Check, Demand, Goals)
            || #{goals := Goals, until := Until} = Demand <- Open, Until > Now],
    IsMet = fun(#{goals := Goals, whole := Whole}) -> Goals =:= #{} andalso Whole =< Complete end,
    {Met, Unmet} = lists:partition(IsMet, Left),
    {Met =/= [], {Unmet, [{Number, Demand} || Demand <- Met] ++ Sent}}.

-spec check_goal(id(), warren_replication_ranges:index(), sent(), demand()) -> demand().
check_goal(Id, Goal, {Index, Arrived}, #{goals := Goals, whole := Whole} = Demand) when Index >= Goal ->
    Demand#{goals := maps:remove(Id, Goals), whole := max(Whole, Arrived)};
check_goal(_, _, _, Demand) -> Demand.

%% Returns those that are met once the receiver has stored the parts up to a number.
-spec take_stored(non_neg_integer(), demands()) -> {[reference()], demands()}.
take_stored(Stored, {Open, Sent}) ->
    {Later, Done} = lists:splitwith(fun({Number, _}) -> Number > Stored end, Sent),
    {[Reference || {_, #{reference := Reference}} <- Done], {Open, Later}}.
