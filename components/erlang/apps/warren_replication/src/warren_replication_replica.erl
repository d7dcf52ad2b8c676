%% What this region holds of one other region, the source: its queues, streams and definitions. Pure.
%%
%% A replica is part of the store's state (warren_replication_machine). The messages stay in the store's Raft
%% log, so two kinds of index meet here: an `Entry` is an index of the store's log, and all other indexes are
%% those of a message in the source's queue. A change returns the bytes of the store's log that it has freed.
%%
%% For example, east's queue Id enqueues messages at the indexes 7 and 8, and a consumer then settles 7. West
%% applies two commands to its replica of east:
%%
%%   entry 40   {append, #{id => Id, indexes => [{7, 8}], ...}}     7 and 8 are live, and lie in entry 40.
%%   entry 41   {commit, #{removed => #{Id => [{7, 7}]}, ...}}      Only 8 is live.
%%
%% When 8 is removed too, or restored after a failover, the bytes of entry 40 are freed.
%%
%% A queue of the replica is *detached* if the source no longer knows it, so that only this region has its
%% messages. That happens in two ways:
%%
%%   orphaned      The source has lost its data, or has gone back in time, as after a restore of its disks.
%%   quarantined   A restore has moved dead letters or undecodable messages to a queue of their own.
%%
%% Replicas and commands are stored, and each member of the store replays the log. So keys keep their names,
%% and an old command keeps its effect.
-module(warren_replication_replica).

-export([new/0, apply_command/3, update_queue/3, quarantine_messages/5, skip_claimed/2, add_notice/2]).
-export([is_detached/2, list_work/2, summarize/1]).

-export_type([replica/0, notice/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
-type queue() :: warren_replication_batches:queue().
-type key() :: warren_replication_definitions:key().
%% The optional keys are those of the store's format 2. Times are in milliseconds since 1970.
-type replica() ::
        #{%% The receiver's session that may write, and the number of its last command.
          session := none | {binary(), non_neg_integer()},
          queues := #{id() => queue()},
          %% Identifies the source's data. A source that starts empty has a new value.
          cluster := none | binary(),
          %% The replica has every message that the source had confirmed until then.
          complete_until := none | integer(),
          %% This region's clock minus the source's.
          clock_offset := integer(),
          definitions := warren_replication_definitions:export(),
          %% The set of definitions that the source has deleted, and this region has yet to delete.
          deleted := #{key() => []},
          %% The source's claims: up to which index it has restored each queue of other regions.
          taken := warren_replication_wire:last_indexes(),
          %% How many messages this region has restored in all, and how many a queue had no room for.
          restored := non_neg_integer(),
          dropped => non_neg_integer(),
          %% A large batch takes several entries. These are the next batch's so far, the last one first.
          pieces => [{Entry :: index(), Bytes :: pos_integer()}],
          %% The last epoch at which the source served applications.
          served => none | integer(),
          notices => #{atom() => notice()},
          checkpoint => warren_replication_checkpoint:checkpoint()}.
%% An event that an operator should know of, with the time at which it last happened, and the numbers of
%% messages (`count`) and of definitions that it concerned.
-type notice() :: #{kind := rewound | dropped | forwarded, time := integer(), count => non_neg_integer(),
                    definitions => non_neg_integer(), queue => binary()}.
-type change() :: {replica(), FreedBytes :: non_neg_integer()}.

%% The `cluster` of a queue that is detached from a source whose own `cluster` may be unchanged.
-define(NO_CLUSTER, <<>>).
%% Milliseconds within which notices of one kind add up.
-define(NOTICE_WINDOW, 3_600_000).

-spec new() -> replica().
new() ->
    #{session => none, queues => #{}, cluster => none, complete_until => none, clock_offset => 0,
      definitions => #{serving => none, objects => #{}}, deleted => #{}, taken => #{}, restored => 0}.

%%% The receiver's commands

%% Applies a command of the receiver. For each part that it gets (warren_replication_wire), the receiver
%% writes an `append` for each batch of messages, and then a `commit` with the rest of the part. A `piece`
%% holds the first bytes of a batch that is too large for one entry.
-spec apply_command(Entry :: index(), {piece, binary()} | {append | commit, map()}, replica()) -> change().
apply_command(Entry, {piece, Piece}, Replica) ->
    {Replica#{pieces => [{Entry, byte_size(Piece)} | maps:get(pieces, Replica, [])]}, 0};
apply_command(Entry, {append, Batch}, Replica) -> append_batch(Entry, Batch, Replica);
apply_command(_, {commit, Part}, Replica) -> commit_part(Part, Replica).

-spec append_batch(Entry :: index(), map(), replica()) -> change().
append_batch(Entry, #{id := Id} = Batch, #{queues := Queues} = Replica) ->
    WithPieces = maps:merge(maps:remove(pieces, Batch), maps:with([pieces], Replica)),
    WithQueue = Replica#{queues := maps:merge(#{Id => warren_replication_batches:new(Batch)}, Queues)},
    update_queue(Id, fun(Queue) -> warren_replication_batches:append(Entry, WithPieces, Queue) end,
                 maps:remove(pieces, WithQueue)).

%% The order matters: the first two steps read the definitions and the cluster from before this part, and
%% removals spare the queues that this part has ended or orphaned.
-spec commit_part(map(), replica()) -> change().
commit_part(#{removed := Removed} = Part, Replica) ->
    Ended = lists:foldl(fun end_stream/2, Replica, maps:get(ended, Part, [])),
    Updated = maps:merge(record_definitions(Part, Ended),
                         maps:with([cluster, complete_until, clock_offset, taken, checkpoint], Part)),
    Orphan = fun(Id, Index, Before) -> orphan_queue(Id, Index, maps:get(answered, Part), Before) end,
    Orphaned = maps:fold(Orphan, Updated, maps:get(orphaned, Part, #{})),
    Marked = maps:fold(fun mark_dead_letters/3, Orphaned, maps:get(marks, Part, #{})),
    change_queues(fun remove_messages/3, Removed, Marked).

%% Notes the epoch at which a primary has deleted a stream. The definitions may never show that the stream was
%% gone, since the primary may declare it again at once.
-spec end_stream(id(), replica()) -> replica().
end_stream(_, #{definitions := #{serving := none}} = Replica) -> Replica;
end_stream(Id, #{definitions := #{serving := Epoch}} = Replica) ->
    annotate_queue(Id, fun(Stream) -> Stream#{ended => Epoch} end, Replica).

%% Detaches a queue that has gone back in time at the source. The source's stream is intact up to an index,
%% and `lost_after` says that it has to get the later entries back.
-spec orphan_queue(id(), IntactUntil :: index(), Time :: integer(), replica()) -> replica().
orphan_queue(Id, IntactUntil, Time, Replica) ->
    Orphan = fun(#{orphaned := _} = Queue) -> Queue;
                (#{last := Last} = Queue) ->
                     Detached = Queue#{cluster => ?NO_CLUSTER, orphaned => Time},
                     case warren_replication_streams:is_producer(Id) andalso IntactUntil < Last of
                         true -> Detached#{lost_after => IntactUntil};
                         false -> Detached
                     end
             end,
    annotate_queue(Id, Orphan, Replica).

%% Notes which messages wait to be dead-lettered at the source, so that a restore dead-letters them too.
-spec mark_dead_letters(id(), #{Reason :: atom() => ranges()}, replica()) -> replica().
mark_dead_letters(Id, DeadLetters, Replica) ->
    annotate_queue(Id, fun(Queue) -> warren_replication_batches:mark(DeadLetters, Queue) end, Replica).

%% Drops messages that have left the source's queue. `all` means that the source no longer has the queue.
-spec remove_messages(id(), all | ranges(), replica()) -> change().
remove_messages(Id, all, #{queues := Queues, cluster := Cluster} = Replica) ->
    case is_map_key(Id, Queues) andalso can_delete(Id, maps:get(Id, Queues), Cluster) of
        true ->
            #{Id := #{last := Last}} = Queues,
            {_, Freed} = remove_messages(Id, [{0, Last}], Replica),
            {Replica#{queues := maps:remove(Id, Queues)}, Freed};
        false -> {Replica, 0}
    end;
remove_messages(Id, Indexes, Replica) ->
    update_queue(Id, fun(Queue) -> warren_replication_batches:drop(Indexes, Queue) end, Replica).

%% The source can't delete a detached queue's messages, of which it knows nothing. Two kinds of stream stay
%% even when they are empty: an orphaned one for its stamp, since the source may go back to the same time
%% again, and an ended one until this region has deleted its own stream.
-spec can_delete(id(), queue(), SourceCluster :: none | binary()) -> boolean().
can_delete(Id, #{cluster := QueueCluster, count := Count} = Queue, SourceCluster) ->
    IsKeptStream = warren_replication_streams:is_stream(Id)
        andalso (is_map_key(orphaned, Queue) orelse is_map_key(ended, Queue)),
    not IsKeptStream andalso (QueueCluster =:= SourceCluster orelse Count =:= 0).

%%% Definitions
%%
%% This region follows the source's deletions only if the source serves applications (`serving` is its epoch),
%% and has not lost its data. The stack deletes the objects that it declares, whose value here is `declared`.

-spec record_definitions(Part :: map(), replica()) -> replica().
record_definitions(#{definitions := #{extent := _} = Update, answered := Time, cluster := Cluster},
                   Replica) ->
    update_definitions(Update, Cluster, Time, Replica);
record_definitions(#{definitions := Export} = Part, Replica) ->
    Replica#{definitions := Export, deleted := find_deleted_in_format_1(Part, Replica)};
record_definitions(_, Replica) -> Replica.

%% Format 2 sends the changes, or all objects. With the extent `rewound`, the missing objects were lost.
-spec update_definitions(warren_replication_wire:definitions(), binary(), integer(), replica()) -> replica().
update_definitions(#{extent := Extent, serving := Epoch, objects := Sent} = Update, Cluster, Time, Replica) ->
    #{definitions := #{serving := OldEpoch, objects := Old}, deleted := Pending} = Replica,
    Gone = case Extent of
               changes -> maps:get(deleted, Update, []);
               _ -> [Key || Key := _ <- Old, not is_map_key(Key, Sent)]
           end,
    IsOrWasServing = Epoch =/= none orelse OldEpoch =/= none,
    Deleted = #{Key => [] || Key <- Gone, IsOrWasServing, maps:get(Key, Old, declared) =/= declared},
    Served = case Epoch of none -> maps:get(served, Replica, OldEpoch); _ -> Epoch end,
    Next = Replica#{definitions := #{serving => Epoch, objects => maps:merge(maps:without(Gone, Old), Sent)},
                    served => Served},
    HasLostData = Extent =:= rewound orelse Cluster =/= maps:get(cluster, Replica),
    case HasLostData of
        false -> Next#{deleted := maps:without(maps:keys(Sent), maps:merge(Pending, Deleted))};
        true when OldEpoch =:= none -> Next#{deleted := #{}};
        true -> add_notice(#{kind => rewound, time => Time, definitions => map_size(Deleted)},
                           Next#{deleted := #{}})
    end.

%% Format 1 always sends all objects. Returns the pending deletions after such a part.
-spec find_deleted_in_format_1(Part :: map(), replica()) -> #{key() => []}.
find_deleted_in_format_1(#{definitions := #{serving := Epoch, objects := Sent}, cluster := Cluster},
                         #{definitions := #{objects := Old}, deleted := Pending, cluster := Cluster})
  when Epoch =/= none ->
    Known = maps:merge(Pending, #{Key => [] || Key := Value <- Old, Value =/= declared}),
    maps:without(maps:keys(Sent), Known);
find_deleted_in_format_1(_, _) -> #{}.

%%% The changes of a restore

%% Moves messages that can't be restored into their queue to a detached queue, so that the others can be. The
%% new queue gets the given fields, of which `aside` is the reason for the quarantine.
-spec quarantine_messages(Entry :: index(), id(), ranges(), Fields :: map(), replica()) -> change().
quarantine_messages(Entry, Id, Indexes, Fields, #{queues := Queues} = Replica) when is_map_key(Id, Queues) ->
    #{Id := #{last := Last} = Queue} = Queues,
    Others = warren_replication_ranges:subtract([{0, Last}], Indexes),
    %% Each message stays live in one of the two queues, so no bytes are freed.
    {Remaining, _} = warren_replication_batches:drop(Indexes, Queue),
    {Moved, _} = warren_replication_batches:drop(Others, Queue),
    Quarantine = maps:merge(maps:without([marks, orphaned, lost_after], Moved),
                            Fields#{cluster => ?NO_CLUSTER, taken => 0}),
    QuarantineId = <<Id/binary, "-", (integer_to_binary(Entry))/binary>>,
    {Replica#{queues := Queues#{Id := Remaining, QuarantineId => Quarantine}}, 0};
quarantine_messages(_, _, _, _, Replica) -> {Replica, 0}.

%% Drops each queue's messages up to the index that a third region has restored. They come here again, as
%% messages of that region's queues.
-spec skip_claimed(warren_replication_wire:last_indexes(), replica()) -> change().
skip_claimed(Claims, Replica) -> change_queues(fun skip_messages/3, Claims, Replica).

-spec skip_messages(id(), index(), replica()) -> change().
skip_messages(Id, Index, Replica) ->
    update_queue(Id, fun(Queue) -> warren_replication_batches:skip(Index, Queue) end, Replica).

%% A replica keeps one notice of each kind, with the sums of those that came in close succession.
-spec add_notice(notice(), replica()) -> replica().
add_notice(#{kind := Kind, time := Time} = Notice, Replica) ->
    Notices = maps:get(notices, Replica, #{}),
    Earlier = case Notices of
                  #{Kind := #{time := LastTime} = Recent} when Time - LastTime < ?NOTICE_WINDOW -> Recent;
                  _ -> #{count => 0, definitions => 0}
              end,
    Sums = #{Key => maps:get(Key, Earlier) + maps:get(Key, Notice, 0) || Key <- [count, definitions]},
    Dropped = case Notice of #{kind := dropped, count := Count} -> Count; _ -> 0 end,
    Replica#{notices => Notices#{Kind => maps:merge(maps:merge(Earlier, Notice), Sums)},
             dropped => maps:get(dropped, Replica, 0) + Dropped}.

%%% Queries

%% Says whether only this region has a queue's messages.
-spec is_detached(queue(), replica()) -> boolean().
is_detached(#{cluster := QueueCluster}, #{cluster := SourceCluster}) ->
    QueueCluster =/= SourceCluster andalso SourceCluster =/= none.

%% Returns the queues for which a restore has something to do, without their batches. A standby restores only
%% streams and detached queues.
-spec list_work(all | standby, replica()) -> #{id() => map()}.
list_work(Scope, #{queues := Queues, clock_offset := Offset} = Replica) ->
    Redeclared = list_redeclared_streams(Replica),
    #{Id => maps:remove(batches, Queue#{detached => IsDetached, clock_offset => Offset})
      || Id := Queue <- Queues, IsDetached <- [is_detached(Queue, Replica)],
         case IsDetached orelse warren_replication_streams:is_stream(Id) of
             true -> has_standby_work(Queue, Redeclared);
             false -> Scope =:= all andalso has_unclaimed_indexes(Queue)
         end}.

%% Returns the streams that the source has deleted and declared again, while the replica still has both.
-spec list_redeclared_streams(replica()) -> [{Vhost :: binary(), Name :: binary()}].
list_redeclared_streams(#{queues := Queues} = Replica) ->
    Names = [{Vhost, Name} || Id := #{vhost := Vhost, name := Name} = Queue <- Queues,
                              warren_replication_streams:is_producer(Id), not is_detached(Queue, Replica)],
    Names -- lists:usort(Names).

%% An ended stream has to be deleted, and lost entries have to go back to the source. The messages of a stream
%% that was declared again wait until the old stream has gone.
-spec has_standby_work(queue(), Redeclared :: [{binary(), binary()}]) -> boolean().
has_standby_work(#{ended := _}, _) -> true;
has_standby_work(#{lost_after := _}, _) -> true;
has_standby_work(#{vhost := Vhost, name := Name, count := Count}, Redeclared) ->
    Count > 0 andalso not lists:member({Vhost, Name}, Redeclared).

%% An empty queue counts too: the source deletes its messages only up to the index that this region claims.
-spec has_unclaimed_indexes(queue()) -> boolean().
has_unclaimed_indexes(#{last := Last, taken := RestoredUntil}) -> Last > RestoredUntil.

%% Returns the replica's figures for the status. `orphaned` counts messages, and `undecodable` names queues.
-spec summarize(replica()) -> map().
summarize(#{queues := Queues} = Replica) ->
    NonEmpty = [Queue || _ := #{count := Count} = Queue <- Queues, Count > 0],
    Orphans = [Queue || Queue <- NonEmpty, is_detached(Queue, Replica), not is_quarantine(Queue)],
    (maps:with([complete_until, clock_offset, restored, dropped], Replica))
        #{messages => count_messages(NonEmpty), orphaned => count_messages(Orphans),
          undecodable => [warren_replication_catalog:format_name(Queue)
                          || #{marks := #{undecodable := _}} = Queue <- NonEmpty],
          notices => maps:values(maps:get(notices, Replica, #{}))}.

-spec is_quarantine(queue()) -> boolean().
is_quarantine(Queue) -> is_map_key(aside, Queue).

-spec count_messages([queue()]) -> non_neg_integer().
count_messages(Queues) -> lists:sum([Count || #{count := Count} <- Queues]).

%%% Changing queues

%% Changes a queue by a function that also returns the freed bytes. A missing queue is no error.
-spec update_queue(id(), fun((queue()) -> {queue(), non_neg_integer()}), replica()) -> change().
update_queue(Id, Update, #{queues := Queues} = Replica) ->
    case Queues of
        #{Id := Queue} ->
            {Updated, Freed} = Update(Queue),
            {Replica#{queues := Queues#{Id := Updated}}, Freed};
        _ -> {Replica, 0}
    end.

%% Changes a queue by a function that drops no messages.
-spec annotate_queue(id(), fun((queue()) -> queue()), replica()) -> replica().
annotate_queue(Id, Annotate, Replica) ->
    {Annotated, 0} = update_queue(Id, fun(Queue) -> {Annotate(Queue), 0} end, Replica),
    Annotated.

%% Makes a change for each queue in a map, and adds up the freed bytes.
-spec change_queues(fun((id(), Value, replica()) -> change()), #{id() => Value}, replica()) -> change().
change_queues(Change, Values, Replica) ->
    maps:fold(fun(Id, Value, {Before, Total}) ->
                      {After, Freed} = Change(Id, Value, Before),
                      {After, Total + Freed}
              end, {Replica, 0}, Values).
