%% One queue of a replica: where its messages are in the store's log, and which of them are live. Pure.
%%
%% Each change returns the queue, and the bytes of the log that it has freed.
-module(warren_replication_batches).

-export([new/1, append/3, drop/2, take/2, skip/2, mark/2, rewrite/3, list/3, list_entries/1, is_past/2]).

-export_type([queue/0, batch/0]).

-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
%% entry: its index in the store's log. pieces: the entries before that one, if it takes several. size and
%% bytes: of all its messages, live or not.
-type batch() :: #{entry := index(), live := ranges(), size := pos_integer(), bytes := non_neg_integer(),
                   pieces => [index()]}.
%% batches: by their last index. last: the last index that was stored, or that another region has restored.
%% taken: the index up to which this region has restored the queue. marks: the dead letters by their reason,
%% and the messages that could not be decoded. aside: the queue is a quarantine, for such a reason.
%% orphaned: when its region was found to have gone back in time; lost_after: the index after which that lacks
%% the stream. owner: the id of this region's queue whose dead letters they are. ended: the epoch at which the
%% primary deleted the stream.
-type queue() :: #{vhost := binary(), name := binary(), arguments := list(), cluster := binary(),
                   batches := gb_trees:tree(index(), batch()), count := non_neg_integer(), last := index(),
                   taken := index(), stamp => warren_replication_cursor:stamp(),
                   marks => #{atom() => ranges()}, aside => atom(), orphaned => integer(),
                   lost_after => index(), owner => binary(), ended => integer()}.

%% Returns an empty queue, named as in its first batch.
-spec new(map()) -> queue().
new(#{vhost := Vhost, name := Name, arguments := Arguments, cluster := Cluster}) ->
    #{vhost => Vhost, name => Name, arguments => Arguments, cluster => Cluster, batches => gb_trees:empty(),
      count => 0, last => 0, taken => 0}.

%% Adds the batch in an entry of the log, without the messages that the queue is already past.
-spec append(index(), map(), queue()) -> {queue(), non_neg_integer()}.
append(Entry, #{indexes := Indexes, payload := Payload} = Sent,
       #{batches := Batches, count := Count, last := Before} = Queue) ->
    {Pieces, Sizes} = lists:unzip(lists:reverse(maps:get(pieces, Sent, []))),
    Bytes = byte_size(Payload) + lists:sum(Sizes),
    case warren_replication_ranges:split(Before, Indexes) of
        {_, []} -> {Queue, Bytes};
        {_, Live} ->
            Last = warren_replication_ranges:last(Live),
            Batch = (case Pieces of [] -> #{}; _ -> #{pieces => Pieces} end)
                #{entry => Entry, live => Live, size => warren_replication_ranges:count(Indexes),
                  bytes => Bytes},
            Longer = Queue#{batches := gb_trees:insert(Last, Batch, Batches), last := Last,
                            count := Count + warren_replication_ranges:count(Live)},
            Stamp = #{stamp => Stamp || #{stamp := {_, _} = Stamp} <- [Sent]},
            {mark(maps:get(marks, Sent, #{}), maps:merge(Longer, Stamp)), 0}
    end.

-spec mark(#{atom() => ranges()}, queue()) -> queue().
mark(Marks, Queue) when map_size(Marks) =:= 0 -> Queue;
mark(Marks, Queue) ->
    Unite = fun(_, Old, New) -> warren_replication_ranges:union(Old, New) end,
    Queue#{marks => maps:merge_with(Unite, maps:get(marks, Queue, #{}), Marks)}.

%% Says whether it neither has nor takes a message up to an index.
-spec is_past(index(), queue()) -> boolean().
is_past(Index, #{last := Last} = Queue) ->
    case list(0, 1, Queue) of
        [{_, #{live := [{First, _} | _]}}] -> First > Index;
        [] -> Last >= Index
    end.

%% Returns the entries of the log with a batch's messages, in order.
-spec list_entries(batch()) -> [index()].
list_entries(#{entry := Entry} = Batch) -> maps:get(pieces, Batch, []) ++ [Entry].

%% Drops what another region has restored, also if it has not arrived here yet.
-spec skip(index(), queue()) -> {queue(), non_neg_integer()}.
skip(Index, #{last := Last} = Queue) -> drop([{0, Index}], Queue#{last := max(Last, Index)}).

%% Drops what this region has restored. all: there is nothing to restore, unless a message has arrived since
%% that was seen.
-spec take(index() | all, queue()) -> {queue(), non_neg_integer()}.
take(all, #{count := 0, last := Last} = Queue) -> {Queue#{taken := Last}, 0};
take(all, Queue) -> {Queue, 0};
take(Index, #{taken := Taken} = Queue) -> drop([{0, Index}], Queue#{taken := max(Taken, Index)}).

-spec drop(ranges(), queue()) -> {queue(), non_neg_integer()}.
drop(Indexes, #{marks := Marks} = Queue) ->
    Left = #{Reason => Rest || Reason := Marked <- Marks,
                               [_ | _] = Rest <- [warren_replication_ranges:subtract(Marked, Indexes)]},
    drop(Indexes, Queue#{marks := Left}, 0);
drop(Indexes, Queue) -> drop(Indexes, Queue, 0).

-spec drop(ranges(), queue(), non_neg_integer()) -> {queue(), non_neg_integer()}.
drop([], Queue, Freed) -> {Queue, Freed};
drop([{First, _} | _] = Indexes, #{batches := Batches, count := Count} = Queue, Freed) ->
    case gb_trees:next(gb_trees:iterator_from(First, Batches)) of
        none -> {Queue, Freed};
        {Last, #{live := Live, bytes := Bytes} = Batch, _} ->
            {Here, Later} = warren_replication_ranges:split(Last, Indexes),
            Left = warren_replication_ranges:subtract(Live, Here),
            Fewer = Queue#{count := Count - warren_replication_ranges:count(Live)
                                    + warren_replication_ranges:count(Left)},
            case Left of
                [] -> drop(Later, Fewer#{batches := gb_trees:delete(Last, Batches)}, Freed + Bytes);
                _ -> drop(Later, Fewer#{batches := gb_trees:update(Last, Batch#{live := Left}, Batches)},
                          Freed)
            end
    end.

%% Replaces neighbouring batches, each named by its last index and its entry, by one with their live messages.
-spec rewrite([{index(), index()}], batch(), queue()) -> {queue(), non_neg_integer()}.
rewrite(Old, #{bytes := Bytes} = New, #{batches := Batches} = Queue) ->
    Present = [{Last, Entry, Batch}
               || {Last, Entry} <- Old, {value, Batch} <- [gb_trees:lookup(Last, Batches)]],
    case Present =/= [] andalso lists:all(fun({_, Entry, #{entry := Now}}) -> Entry =:= Now end, Present) of
        false -> {Queue, Bytes};
        true ->
            Live = lists:foldr(fun warren_replication_ranges:union/2, [],
                               [Part || {_, _, #{live := Part}} <- Present]),
            Rest = lists:foldl(fun({Last, _, _}, Tree) -> gb_trees:delete(Last, Tree) end, Batches, Present),
            {Queue#{batches := gb_trees:insert(element(1, lists:last(Present)), New#{live := Live}, Rest)},
             lists:sum([Size || {_, _, #{bytes := Size}} <- Present])}
    end.

%% Returns at most so many batches from an index on, each with its last index.
-spec list(index(), pos_integer(), queue()) -> [{index(), batch()}].
list(From, Count, #{batches := Batches}) -> iterate(gb_trees:iterator_from(From, Batches), Count).

-spec iterate(gb_trees:iter(index(), batch()), non_neg_integer()) -> [{index(), batch()}].
iterate(Iterator, Count) ->
    case Count > 0 andalso gb_trees:next(Iterator) of
        {Last, Batch, Rest} -> [{Last, Batch} | iterate(Rest, Count - 1)];
        _ -> []
    end.
