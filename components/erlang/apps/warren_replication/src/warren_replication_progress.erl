%% Decides when a sender may tell its receiver that messages have left a queue, and up to which time the
%% receiver's replica is complete. Pure.
%%
%% A message that leaves queue A may have moved to queue B, as a dead letter does. If the receiver dropped it
%% from A before it had it in B, a failover would lose it. So a removal from A waits until every queue has
%% been sent as it was a moment later. The receiver may have the message twice, and never lacks it.
%%
%% For example, with times in milliseconds:
%%
%%   1000  The sender notices that Raft index 7 has left `orders`, and calls add_removal/3.
%%   1050  A pass over all queues begins. `retries` has grown to index 3, and is sent up to index 2, as
%%         the sender tells end_pass/3. The removal is not due, since index 3 may be the same message.
%%   1100  The next pass sends index 3 of `retries`. Now take_removals/2 returns index 7 of `orders`.
%%
%% The removal would not wait for an index 4 that `retries` got after 1050. Nor would it wait for a backlog
%% that has not grown since before the message was delivered: the message can't be in that one.
-module(warren_replication_progress).

-export([new/0, add_removal/3, end_pass/3, take_removals/2, merge_removals/2]).
-export([last_pass/1, complete_until/1, acknowledged_until/1, long_ago/0, add_dead_letter_delay/1]).

-export_type([progress/0, time/0, position/0, removals/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
%% Monotonic, in milliseconds.
-type time() :: integer().
%% The Raft indexes of messages that have left a queue; `all` if the queue was deleted.
-type indexes() :: all | warren_replication_ranges:ranges().
-type removals() :: #{id() => indexes()}.
-type removal() :: #{indexes := indexes(),
                     %% None of the messages had been delivered yet.
                     ready_at := time(),
                     %% The queue still had them all.
                     present_at := time(),
                     %% The sender found them gone.
                     noticed_at := time()}.
%% How far a queue with unsent messages is: the Raft index up to which it is sent, and its newest index.
%% `unknown` if the queue has changed, and the pass has not read it.
-type position() :: unknown | #{sent := index(), newest := index()}.

%% Once the queue is sent up to this index, the receiver has the queue as it was at this time.
-record(target, {index :: index(), time :: time()}).
%% A queue with unsent messages.
-record(backlog, {%% The receiver has the queue as it was then.
                  complete_until :: time(),
                  %% The last pass at which the queue may have had a new message.
                  grew_at :: time(),
                  newest = 0 :: index(),
                  %% It stays until it is reached, so `complete_until` advances in an endless backlog too.
                  target = none :: none | #target{}}).
-record(progress, {last_pass :: time(),
                   backlogs = #{} :: #{term() => #backlog{}},
                   %% The removals that are not due yet, the oldest one first.
                   waiting = #{} :: #{id() => [removal()]}}).
-opaque progress() :: #progress{}.

%% Milliseconds that an at-most-once dead letter gets to arrive. It leaves its queue before it is enqueued in
%% the next one.
-define(DEAD_LETTER_DELAY, 50).
%% The most removals that wait for one queue. Beyond that, two are merged.
-define(MAX_WAITING, 32).

-spec new() -> progress().
new() -> #progress{last_pass = long_ago()}.

%% Records that messages have left a queue. The removal waits until take_removals/2 finds it due.
-spec add_removal(id(), removal(), progress()) -> progress().
add_removal(Id, Removal, #progress{waiting = Waiting} = Progress) ->
    Progress#progress{waiting = Waiting#{Id => limit_waiting(maps:get(Id, Waiting, []) ++ [Removal])}}.

%% Merges the second and the third removal of too many. A merge postpones a removal, so the first one is
%% spared: some removal always becomes due.
-spec limit_waiting([removal()]) -> [removal()].
limit_waiting([First, Second, Third | Rest] = Removals) when length(Removals) > ?MAX_WAITING ->
    Merged = Second#{indexes := unite_indexes(maps:get(indexes, Second), maps:get(indexes, Third)),
                     ready_at := min(maps:get(ready_at, Second), maps:get(ready_at, Third)),
                     noticed_at := maps:get(noticed_at, Third)},
    [First, Merged | Rest];
limit_waiting(Removals) -> Removals.

%% Records a pass over all queues, by the time at which it began. A queue without a position is fully sent.
-spec end_pass(Began :: time(), #{term() => position()}, progress()) -> progress().
end_pass(Began, Positions, #progress{last_pass = Previous, backlogs = Backlogs} = Progress) ->
    New = #backlog{complete_until = Previous, grew_at = Began},
    Updated = #{Id => update_backlog(Position, Began, maps:get(Id, Backlogs, New))
                || Id := Position <- Positions},
    Progress#progress{last_pass = Began, backlogs = Updated}.

-spec update_backlog(position(), time(), #backlog{}) -> #backlog{}.
update_backlog(unknown, Now, Backlog) -> Backlog#backlog{grew_at = Now};
update_backlog(#{newest := Newest} = Position, Now, #backlog{newest = Known} = Backlog) when Newest > Known ->
    advance_target(Position, Now, Backlog#backlog{newest = Newest, grew_at = Now});
update_backlog(Position, Now, Backlog) -> advance_target(Position, Now, Backlog).

-spec advance_target(position(), time(), #backlog{}) -> #backlog{}.
advance_target(#{sent := Sent, newest := Newest}, Now, #backlog{target = Target} = Backlog) ->
    Next = #target{index = Newest, time = Now},
    case Target of
        none -> Backlog#backlog{target = Next};
        #target{index = Index, time = Time} when Sent >= Index ->
            Backlog#backlog{complete_until = Time, target = Next};
        #target{} -> Backlog
    end.

%% Returns the removals that are due, or all of them, and forgets those.
-spec take_removals(due | all, progress()) -> {removals(), progress()}.
take_removals(Which, #progress{last_pass = LastPass, backlogs = Backlogs, waiting = Waiting} = Progress) ->
    %% Each removal is compared with each backlog, and many backlogs have the same two times.
    Distinct = lists:usort([Backlog#backlog{newest = 0, target = none} || _ := Backlog <- Backlogs]),
    IsTaken = fun(Removal) -> Which =:= all orelse is_due(Removal, LastPass, Distinct) end,
    Split = #{Id => lists:partition(IsTaken, Removals) || Id := Removals <- Waiting},
    Taken = #{Id => lists:foldl(fun unite_indexes/2, [], [Indexes || #{indexes := Indexes} <- Due])
              || Id := {[_ | _] = Due, _} <- Split},
    {Taken, Progress#progress{waiting = #{Id => Later || Id := {_, [_ | _] = Later} <- Split}}}.

%% Says whether the receiver has the messages in each queue to which they may have moved.
-spec is_due(removal(), LastPass :: time(), [#backlog{}]) -> boolean().
is_due(#{ready_at := ReadyAt, noticed_at := NoticedAt}, LastPass, Backlogs) ->
    ArrivedAt = add_dead_letter_delay(NoticedAt),
    IsSafe = fun(#backlog{complete_until = CompleteUntil, grew_at = GrewAt}) ->
                     CompleteUntil >= ArrivedAt orelse GrewAt < ReadyAt
             end,
    LastPass >= ArrivedAt andalso lists:all(IsSafe, Backlogs).

-spec merge_removals(removals(), removals()) -> removals().
merge_removals(Some, More) ->
    maps:merge_with(fun(_, One, Other) -> unite_indexes(One, Other) end, Some, More).

-spec unite_indexes(indexes(), indexes()) -> indexes().
unite_indexes(One, Other) when One =:= all; Other =:= all -> all;
unite_indexes(One, Other) -> warren_replication_ranges:union(One, Other).

%% Returns the time at which the last finished pass began.
-spec last_pass(progress()) -> time().
last_pass(#progress{last_pass = LastPass}) -> LastPass.

%% Returns the time up to which all confirmed messages are sent.
-spec complete_until(progress()) -> time().
complete_until(#progress{last_pass = LastPass, backlogs = Backlogs}) ->
    lists:min([LastPass | [Time || _ := #backlog{complete_until = Time} <- Backlogs]]).

%% Returns the time up to which all confirmed messages and all removals are sent.
-spec acknowledged_until(progress()) -> time().
acknowledged_until(#progress{waiting = Waiting} = Progress) ->
    lists:min([complete_until(Progress) | [Time || _ := [#{present_at := Time} | _] <- Waiting]]).

%% Returns a time before all others.
-spec long_ago() -> time().
long_ago() -> -(1 bsl 58).

%% Returns when the dead letters that had left their queues at a time have arrived in the next ones.
-spec add_dead_letter_delay(time()) -> time().
add_dead_letter_delay(Time) -> Time + ?DEAD_LETTER_DELAY.
