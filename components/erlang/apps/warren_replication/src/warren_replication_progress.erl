%% Up to which time a receiver has all queues, and which removals it may get. Pure.
%%
%% A message that moves from one queue to another arrives in the second before it leaves the first. So a
%% removal waits until every queue has been sent as it was a moment later: the receiver may have the message
%% in both queues, and never has it in neither. It does not wait for a backlog that has not grown since the
%% message was delivered, nor for what arrives after that moment.
-module(warren_replication_progress).

-export([new/0, long_ago/0, last_pass/1, add_removal/4, end_pass/3, take_removals/2, complete_until/1,
         acknowledged_until/1, merge_removals/2, add_settling/1]).

-export_type([progress/0, time/0, position/0, removals/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
%% Monotonic, in milliseconds.
-type time() :: integer().
-type gone() :: all | warren_replication_ranges:ranges().
-type removals() :: #{id() => gone()}.
%% Of a queue that is not sent whole: the index up to which it is, and its newest one.
-type position() :: unknown | {index(), index()}.

%% current: the receiver has the queue as it was then. goal: the next such time, with the newest index at it.
-record(lag, {current :: time(), goal = none :: none | {time(), index()}, grew :: time(),
              newest = 0 :: index()}).
%% The messages were delivered after `undelivered`, and have gone between `seen` and `found`.
-record(removal, {gone :: gone(), undelivered :: time(), seen :: time(), found :: time()}).
-record(progress, {pass :: time(), lags = #{} :: #{term() => #lag{}},
                   removals = #{} :: #{id() => [#removal{}]}}).
-opaque progress() :: #progress{}.

%% Milliseconds that an at-most-once dead letter gets to arrive, which leaves its queue first.
-define(SETTLING, 50).
%% The most removals of a queue that wait apart.
-define(WAITING, 32).

-spec new() -> progress().
new() -> #progress{pass = long_ago()}.

%% Returns a time before all others.
-spec long_ago() -> time().
long_ago() -> -(1 bsl 58).

%% Returns when the dead letters that had left their queues at a time have arrived.
-spec add_settling(time()) -> time().
add_settling(Time) -> Time + ?SETTLING.

-spec last_pass(progress()) -> time().
last_pass(#progress{pass = Pass}) -> Pass.

-spec add_removal(id(), {Undelivered :: time(), gone()}, {Seen :: time(), Found :: time()}, progress()) ->
          progress().
add_removal(Id, {Undelivered, Gone}, {Seen, Found}, #progress{removals = All} = Progress) ->
    New = #removal{gone = Gone, undelivered = Undelivered, seen = Seen, found = Found},
    Progress#progress{removals = All#{Id => merge_oldest(maps:get(Id, All, []) ++ [New])}}.

%% The first one stays as it is, so that some removal always gets its turn.
-spec merge_oldest([#removal{}]) -> [#removal{}].
merge_oldest([First, One, Other | Rest] = All) when length(All) > ?WAITING ->
    [First, One#removal{gone = unite(One#removal.gone, Other#removal.gone), found = Other#removal.found,
                        undelivered = min(One#removal.undelivered, Other#removal.undelivered)} | Rest];
merge_oldest(All) -> All.

%% Records a pass over all queues that began at a time. Those without a position are sent whole.
-spec end_pass(time(), #{term() => position()}, progress()) -> progress().
end_pass(Began, Positions, #progress{pass = Previous, lags = Lags} = Progress) ->
    New = #lag{current = Previous, grew = Began},
    Progress#progress{pass = Began, lags = #{Id => advance_lag(Position, Began, maps:get(Id, Lags, New))
                                             || Id := Position <- Positions}}.

-spec advance_lag(position(), time(), #lag{}) -> #lag{}.
advance_lag(unknown, Now, Lag) -> Lag#lag{grew = Now};
advance_lag({_, Newest} = Position, Now, #lag{newest = Known} = Lag) when Newest > Known ->
    advance_lag(Position, Now, Lag#lag{newest = Newest, grew = Now});
advance_lag({_, Newest}, Now, #lag{goal = none} = Lag) -> Lag#lag{goal = {Now, Newest}};
advance_lag({Sent, Newest}, Now, #lag{goal = {Time, Index}} = Lag) when Sent >= Index ->
    Lag#lag{current = Time, goal = {Now, Newest}};
advance_lag(_, _, Lag) -> Lag.

%% Returns the removals that are due, or all of them.
-spec take_removals(due | all, progress()) -> {removals(), progress()}.
take_removals(Which, #progress{pass = Pass, lags = Lags, removals = All} = Progress) ->
    Limits = lists:usort([{Current, Grew} || _ := #lag{current = Current, grew = Grew} <- Lags]),
    IsDue = fun(Removal) -> Which =:= all orelse is_due(Removal, Pass, Limits) end,
    Split = #{Id => lists:partition(IsDue, Removals) || Id := Removals <- All},
    {#{Id => lists:foldl(fun unite/2, [], [Gone || #removal{gone = Gone} <- Due])
       || Id := {[_ | _] = Due, _} <- Split},
     Progress#progress{removals = #{Id => Later || Id := {_, [_ | _] = Later} <- Split}}}.

-spec is_due(#removal{}, time(), [{time(), time()}]) -> boolean().
is_due(#removal{undelivered = Undelivered, found = Found}, Pass, Limits) ->
    Pass >= Found + ?SETTLING andalso
        lists:all(fun({Current, Grew}) -> Current >= Found + ?SETTLING orelse Grew < Undelivered end, Limits).

%% Returns the time up to which all confirmed messages are sent.
-spec complete_until(progress()) -> time().
complete_until(#progress{pass = Pass, lags = Lags}) ->
    lists:min([Pass | [Lag#lag.current || _ := Lag <- Lags]]).

%% Returns the time up to which all removals are sent too.
-spec acknowledged_until(progress()) -> time().
acknowledged_until(#progress{removals = All} = Progress) ->
    lists:min([complete_until(Progress) | [Seen || _ := [#removal{seen = Seen} | _] <- All]]).

-spec merge_removals(removals(), removals()) -> removals().
merge_removals(Some, More) -> maps:merge_with(fun(_, One, Other) -> unite(One, Other) end, Some, More).

-spec unite(gone(), gone()) -> gone().
unite(One, Other) when One =:= all; Other =:= all -> all;
unite(One, Other) -> warren_replication_ranges:union(One, Other).
