%% One region's replica in the store, and the commands that change it. Pure.
%%
%% Each change returns the replica, and the bytes of the log that it has freed.
-module(warren_replication_replica).

-export([new/0, receive_command/3, update_queue/3, set_aside/4, skip_claimed/2, add_notice/2, is_detached/2,
         list_work/2, summarize/1]).

-export_type([replica/0, notice/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
-type queue() :: warren_replication_batches:queue().
%% What has happened without a fault that lasts. time: the last time, in milliseconds since 1970.
-type notice() :: #{kind := rewound | dropped | forwarded, time := integer(), count => non_neg_integer(),
                    definitions => non_neg_integer(), queue => binary()}.
%% session: the receiver that may write, and its last command. deleted: definitions that the region has
%% deleted and this one has not yet. taken: its claims. restored, dropped: the number of all such messages.
%% pieces: the entries with the start of the next batch, the last one first, with their bytes.
%% served: the last epoch at which the region served applications. The optional keys are of format 2.
-type replica() :: #{session := none | {binary(), non_neg_integer()}, queues := #{id() => queue()},
                     cluster := none | binary(), complete_until := none | integer(),
                     clock_offset := integer(), definitions := warren_replication_definitions:export(),
                     deleted := #{warren_replication_definitions:key() => []},
                     taken := warren_replication_wire:last_indexes(), restored := non_neg_integer(),
                     dropped => non_neg_integer(), pieces => [{index(), pos_integer()}],
                     served => none | integer(), notices => #{atom() => notice()},
                     checkpoint => warren_replication_checkpoint:checkpoint()}.
-type changed() :: {replica(), non_neg_integer()}.

%% In the place of the cluster of a queue that its region does not know.
-define(DETACHED, <<>>).
%% Milliseconds within which notices of one kind add up.
-define(SAME_EVENT, 3_600_000).

-spec new() -> replica().
new() ->
    #{session => none, queues => #{}, cluster => none, complete_until => none, clock_offset => 0,
      definitions => #{serving => none, objects => #{}}, deleted => #{}, taken => #{}, restored => 0}.

-spec receive_command(index(), {piece, binary()} | {append | commit, map()}, replica()) -> changed().
receive_command(Entry, {piece, Piece}, Replica) ->
    {Replica#{pieces => [{Entry, byte_size(Piece)} | maps:get(pieces, Replica, [])]}, 0};
receive_command(Entry, {append, #{id := Id} = Batch}, #{queues := Queues} = Replica) ->
    Whole = maps:merge(maps:remove(pieces, Batch), maps:with([pieces], Replica)),
    Extended = Replica#{queues := maps:merge(#{Id => warren_replication_batches:new(Batch)}, Queues)},
    update_queue(Id, fun(Queue) -> warren_replication_batches:append(Entry, Whole, Queue) end,
                 maps:remove(pieces, Extended));
receive_command(_, {commit, #{removed := Removed} = Part}, Replica) ->
    Ended = lists:foldl(fun end_stream/2, Replica, maps:get(ended, Part, [])),
    Updated = maps:merge(record_definitions(Part, Ended),
                         maps:with([cluster, complete_until, clock_offset, taken, checkpoint], Part)),
    Detached =
        maps:fold(fun(Id, Same, Before) -> orphan_queue(Id, Same, maps:get(answered, Part), Before) end,
                  Updated, maps:get(orphaned, Part, #{})),
    Marked = maps:fold(fun mark_messages/3, Detached, maps:get(marks, Part, #{})),
    change_each(fun remove_messages/3, Removed, Marked).

%% Only a region that serves applications has deletions that count, and only within the life of its data.
-spec record_definitions(map(), replica()) -> replica().
record_definitions(#{definitions := #{extent := Extent, serving := Epoch, objects := Put} = Sent,
                     answered := Time, cluster := Cluster},
                   #{definitions := #{serving := Before, objects := Old}, deleted := Deleted} = Replica) ->
    Gone = case Extent of
               changes -> maps:get(deleted, Sent, []);
               _ -> [Key || Key := _ <- Old, not is_map_key(Key, Put)]
           end,
    Lacking = #{Key => []
                || Key <- Gone, maps:get(Key, Old, declared) =/= declared, {Epoch, Before} =/= {none, none}},
    Next = Replica#{definitions := #{serving => Epoch, objects => maps:merge(maps:without(Gone, Old), Put)},
                    served => case Epoch of none -> maps:get(served, Replica, Before); _ -> Epoch end},
    case Extent =:= rewound orelse Cluster =/= maps:get(cluster, Replica) of
        false -> Next#{deleted := maps:without(maps:keys(Put), maps:merge(Deleted, Lacking))};
        true when Before =:= none -> Next#{deleted := #{}};
        true -> add_notice(#{kind => rewound, time => Time, definitions => map_size(Lacking)},
                           Next#{deleted := #{}})
    end;
record_definitions(#{definitions := #{serving := Epoch, objects := New} = Export, cluster := Cluster},
                   #{definitions := #{objects := Old}, deleted := Deleted, cluster := Cluster} = Replica)
  when Epoch =/= none ->
    Gone = maps:merge(Deleted, #{Key => [] || Key := Value <- Old, Value =/= declared}),
    Replica#{definitions := Export, deleted := #{Key => [] || Key := _ <- Gone, not is_map_key(Key, New)}};
record_definitions(#{definitions := Export}, Replica) -> Replica#{definitions := Export, deleted := #{}};
record_definitions(_, Replica) -> Replica.

%% A primary may declare a stream again before its definitions show that it was gone.
-spec end_stream(id(), replica()) -> replica().
end_stream(_, #{definitions := #{serving := none}} = Replica) -> Replica;
end_stream(Id, #{definitions := #{serving := Epoch}} = Replica) ->
    element(1, update_queue(Id, fun(Stream) -> {Stream#{ended => Epoch}, 0} end, Replica)).

-spec orphan_queue(id(), index(), integer(), replica()) -> replica().
orphan_queue(Id, Same, Time, #{queues := Queues} = Replica) ->
    case Queues of
        #{Id := #{last := Last} = Queue} when not is_map_key(orphaned, Queue) ->
            Lost = case warren_replication_streams:is_producer(Id) andalso Same < Last of
                       true -> #{lost_after => Same};
                       false -> #{}
                   end,
            Replica#{queues :=
                         Queues#{Id := maps:merge(Queue, Lost#{cluster => ?DETACHED, orphaned => Time})}};
        _ -> Replica
    end.

-spec mark_messages(id(), #{atom() => ranges()}, replica()) -> replica().
mark_messages(Id, Marks, Replica) ->
    element(1, update_queue(Id, fun(Queue) -> {warren_replication_batches:mark(Marks, Queue), 0} end,
                            Replica)).

%% A region can't delete what it does not know. An orphaned stream stays for its stamp, since its region may
%% go back to the same time again, and one that has ended until this region's is deleted.
-spec remove_messages(id(), all | ranges(), replica()) -> changed().
remove_messages(<<"stream-", _/binary>> = Id, all, #{queues := Queues} = Replica)
  when is_map_key(orphaned, map_get(Id, Queues)); is_map_key(ended, map_get(Id, Queues)) ->
    {Replica, 0};
remove_messages(Id, all, #{queues := Queues, cluster := Cluster} = Replica) ->
    case Queues of
        #{Id := #{cluster := Of, count := Count, last := Last}} when Of =:= Cluster; Count =:= 0 ->
            {_, Freed} = remove_messages(Id, [{0, Last}], Replica),
            {Replica#{queues := maps:remove(Id, Queues)}, Freed};
        _ -> {Replica, 0}
    end;
remove_messages(Id, Indexes, Replica) ->
    update_queue(Id, fun(Queue) -> warren_replication_batches:drop(Indexes, Queue) end, Replica).

%% Moves messages that can't go into their queue to a queue of their own, so that the others can.
-spec set_aside(index(), id(), {Fields :: map(), ranges()}, replica()) -> changed().
set_aside(Entry, Id, {Fields, Indexes}, #{queues := Queues} = Replica) when is_map_key(Id, Queues) ->
    #{Id := #{last := Last} = Queue} = Queues,
    {Rest, _} = warren_replication_batches:drop(Indexes, Queue),
    {Moved, _} = warren_replication_batches:drop(warren_replication_ranges:subtract([{0, Last}], Indexes),
                                                 Queue),
    Aside = maps:merge(maps:without([marks, orphaned, lost_after], Moved),
                       Fields#{cluster => ?DETACHED, taken => 0}),
    AsideId = <<Id/binary, "-", (integer_to_binary(Entry))/binary>>,
    {Replica#{queues := Queues#{Id := Rest, AsideId => Aside}}, 0};
set_aside(_, _, _, Replica) -> {Replica, 0}.

%% What another region has restored comes here as messages of its own queues.
-spec skip_claimed(warren_replication_wire:last_indexes(), replica()) -> changed().
skip_claimed(LastIndexes, Replica) ->
    change_each(fun(Id, Index, Before) ->
                        update_queue(Id, fun(Queue) -> warren_replication_batches:skip(Index, Queue) end,
                                     Before)
                end, LastIndexes, Replica).

-spec add_notice(notice(), replica()) -> replica().
add_notice(#{kind := Kind, time := Time} = Notice, Replica) ->
    Notices = maps:get(notices, Replica, #{}),
    Earlier = case Notices of
                  #{Kind := #{time := Last} = Found} when Time - Last < ?SAME_EVENT -> Found;
                  _ -> #{count => 0, definitions => 0}
              end,
    Sums = #{Key => maps:get(Key, Earlier) + maps:get(Key, Notice, 0) || Key <- [count, definitions]},
    Dropped = maps:get(dropped, Replica, 0)
        + lists:sum([Count || #{kind := dropped, count := Count} <- [Notice]]),
    Replica#{notices => Notices#{Kind => maps:merge(maps:merge(Earlier, Notice), Sums)}, dropped => Dropped}.

%% Returns the queues with something to restore or to claim. A standby's are its streams and what only it has.
%% A stream that was declared again waits until the one before it has gone.
-spec list_work(all | standby, replica()) -> #{id() => map()}.
list_work(Scope, #{queues := Queues, clock_offset := Offset} = Replica) ->
    Names = [{Vhost, Name} || Id := #{vhost := Vhost, name := Name} = Queue <- Queues,
                              warren_replication_streams:is_producer(Id), not is_detached(Queue, Replica)],
    Twice = Names -- lists:usort(Names),
    #{Id => maps:remove(batches, Queue#{detached => IsDetached, clock_offset => Offset})
      || Id := #{vhost := Vhost, name := Name, count := Count, last := Last,
                 taken := Taken} = Queue <- Queues,
         IsDetached <- [is_detached(Queue, Replica)],
         case IsDetached orelse warren_replication_streams:is_stream(Id) of
             true when is_map_key(ended, Queue); is_map_key(lost_after, Queue) -> true;
             true -> Count > 0 andalso not lists:member({Vhost, Name}, Twice);
             false -> Scope =:= all andalso Last > Taken
         end}.

%% Returns its figures. undecodable: the queues with such messages.
-spec summarize(replica()) -> map().
summarize(#{queues := Queues} = Replica) ->
    Holding = [Queue || _ := #{count := Count} = Queue <- Queues, Count > 0],
    (maps:with([complete_until, clock_offset, restored, dropped], Replica))
        #{messages => lists:sum([Count || #{count := Count} <- Holding]),
          orphaned => lists:sum([Count || #{count := Count} = Queue <- Holding, not is_map_key(aside, Queue),
                                          is_detached(Queue, Replica)]),
          undecodable => [warren_replication_catalog:format_name(Queue)
                          || #{marks := #{undecodable := _}} = Queue <- Holding],
          notices => maps:values(maps:get(notices, Replica, #{}))}.

%% Says whether only this region has a queue's messages: they are orphaned, or set aside.
-spec is_detached(queue(), replica()) -> boolean().
is_detached(#{cluster := Of}, #{cluster := Cluster}) -> Of =/= Cluster andalso Cluster =/= none.

-spec update_queue(id(), fun((queue()) -> {queue(), non_neg_integer()}), replica()) -> changed().
update_queue(Id, Update, #{queues := Queues} = Replica) ->
    case Queues of
        #{Id := Queue} ->
            {Updated, Freed} = Update(Queue),
            {Replica#{queues := Queues#{Id := Updated}}, Freed};
        _ -> {Replica, 0}
    end.

-spec change_each(fun((id(), Value, replica()) -> changed()), #{id() => Value}, replica()) -> changed().
change_each(Change, Values, Replica) ->
    maps:fold(fun(Id, Value, {Before, Total}) ->
                      {After, Freed} = Change(Id, Value, Before),
                      {After, Total + Freed}
              end, {Replica, 0}, Values).
