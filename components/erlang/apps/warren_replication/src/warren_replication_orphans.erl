%% Cuts a replica's orphans down to what their region has really lost.
%%
%% An orphan is a queue of the replica whose region has gone back in time. That region sends what it still has
%% as a new queue. A message that comes again with the same index, time and content leaves the orphan.
-module(warren_replication_orphans).

-export([list/1, prune/2]).

-export_type([orphans/0]).

-type id() :: warren_replication_wire:id().
-type ranges() :: warren_replication_ranges:ranges().
%% The region, and those of its replica's queues that it does not know.
-opaque orphans() :: {binary(), #{id() => map()}}.

-spec list(binary()) -> orphans().
list(Source) -> {Source, warren_replication_store:inspect(list_detached, [Source])}.

%% Adds removals to a part: of the orphans' messages that it has again, and of orphans that are empty.
-spec prune(map(), orphans()) -> {map(), orphans()}.
prune(#{orphaned := New, batches := Batches, removed := Removed} = Part, {Source, Known}) ->
    Added = #{Id => Queue
              || map_size(New) > 0, Id := Queue <- warren_replication_store:query(list_queues, [Source]),
                 is_map_key(Id, New), not warren_replication_streams:is_stream(Id)},
    Empty = #{Id => all || Id := #{count := 0} <- Known},
    Orphans = maps:merge(maps:without(maps:keys(Empty), Known), Added),
    Repeated = [#{Id => find_repeated({Source, Id}, Batch)}
                || #{vhost := Vhost, name := Name, id := Sent} = Batch <- Batches,
                   Id := #{vhost := Of, name := Named} <- Orphans, {Of, Named} =:= {Vhost, Name},
                   Id =/= Sent],
    {Part#{removed := lists:foldl(fun warren_replication_progress:merge_removals/2, Removed,
                                  [Empty | Repeated])},
     {Source, Orphans}}.

-spec find_repeated(warren_replication_machine:key(), warren_replication_wire:batch()) -> ranges().
find_repeated(Key, #{indexes := [{First, _} | _] = Indexes, payload := Payload}) ->
    Sent = #{Index => Message
             || {Index, _, _} = Message <- decode(warren_replication_payload:split(Payload))},
    warren_replication_ranges:from_list(
      [Index
       || {_, #{live := Live} = Batch} <- warren_replication_store:query(list_batches, [Key, First, 1000]),
          warren_replication_ranges:intersect(Live, Indexes) =/= [],
          {Index, _, _} = Message <- decode(warren_replication_store:read_messages([Batch])),
          maps:get(Index, Sent, none) =:= Message]).

-spec decode([warren_replication_payload:encoded()]) -> [warren_replication_payload:message()].
decode(Encoded) -> element(1, warren_replication_payload:decode(Encoded)).
