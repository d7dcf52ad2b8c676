%% Reads applications' streams for another region, with what their clients have stored.
%%
%% Nobody can delete a stream's message, so a region has to tell its own from those that it has copied. These
%% carry their origin, and go back to it only if it has lost them. A stream knows the last index that it has
%% of each origin, and drops those that come twice.
-module(warren_replication_streams).

-export([observe/2, read_batches/4, return_entries/2, is_stream/1, is_producer/1, choose_origin/3]).

-export_type([reader/0]).

-type index() :: warren_replication_ranges:index().
-type stream() :: warren_replication_queues:queue().
-type chunk() :: warren_replication_chunks:chunk().
%% cluster: that of the region that reads. relay: whether it wants messages of third regions too. format: as
%% in its request.
-type reader() :: #{cluster := binary(), relay := boolean(), format => non_neg_integer()}.
-type origin() :: warren_replication_runs:origin().
-type run() :: warren_replication_runs:run().

-define(BATCH_BYTES, 262_144).
%% Bytes that a chunk counts as at least.
-define(CHUNK_BYTES, 64).

-spec is_stream(none | warren_replication_wire:id()) -> boolean().
is_stream(<<"stream-", _/binary>>) -> true;
is_stream(_) -> false.

%% Says whether an id is a stream's own, and not that of a view of it.
-spec is_producer(warren_replication_wire:id()) -> boolean().
is_producer(<<"stream-", _:24/binary>>) -> true;
is_producer(_) -> false.

%% A message's index is its offset plus one, since no queue has a message at index 0. A stream does not sync,
%% so a power loss is enough to take it back in time.
-spec observe(stream(), map()) -> warren_replication_logs:answer().
observe(#{member := {Writer, _} = Member} = Stream, #{applied := Seen, term := Term, stamp := Stamp}) ->
    {First, Last} = Bounds = warren_replication_osiris:read_bounds(Writer),
    Observation = #{member => Member, term => Writer, first => First, applied => Last},
    case {Stream, Last >= Seen andalso (Term =:= Writer orelse has_stamp(Writer, First, Stamp))} of
        {#{return := {_, _, _, Until}}, _} ->
            Observation#{applied := min(Last, Until), final => Last >= Until};
        {_, true} ->
            _ = Term =/= Writer andalso Seen > 0 andalso repeat_tracking(Writer),
            Observation;
        {_, false} ->
            %% A new leader may know of less than the old one had committed.
            true = Last >= Seen orelse warren_replication_osiris:is_committed(Writer)
                andalso Bounds =:= warren_replication_osiris:read_bounds(Writer),
            Chunks = [warren_replication_osiris:find_chunk(Writer, {timestamp, Time + 1})
                      || {_, Time} <- [Stamp]],
            {rewound, lists:min([Last, Seen | [Offset || {Offset, _} <- Chunks]])}
    end.

%% The receiver has copied a part of the log, perhaps with a release that left the tracking data out.
-spec repeat_tracking(pid()) -> term().
repeat_tracking(Writer) ->
    Plan = fun(Head) -> {warren_replication_placement:plan_repeat(Head), ok} end,
    warren_replication_role:read_primary() =:= maps:get(region, warren_replication_config:read())
        andalso warren_replication_writer:extend(Writer, own, Plan).

-spec has_stamp(pid(), index(), warren_replication_cursor:stamp()) -> boolean().
has_stamp(Writer, First, {Offset, _} = Stamp) when Offset >= First ->
    warren_replication_osiris:find_chunk(Writer, Offset) =:= Stamp;
has_stamp(_, _, _) -> true.

%% Has a region get back the entries of its stream after an index. Returns whether this one has the stream.
-spec return_entries(map(), {binary(), warren_replication_wire:id(), index()}) -> boolean().
return_entries(#{vhost := Vhost, name := Name}, {Region, Id, After}) ->
    case warren_replication_queues:find(Vhost, Name) of
        #{type := stream, member := {Writer, _}} = Stream ->
            {_, Until} = warren_replication_osiris:read_bounds(Writer),
            is_map(warren_replication_queues:add_return(Stream, {Region, Id, After, Until}));
        _ -> false
    end.

%% Reads from the first of these indexes until a budget of bytes is spent. A batch that ends with indexes that
%% the reader does not get ends with a placeholder, so that it does not ask for them again. One that tells the
%% reader nothing else is named in `passed`.
-spec read_batches(stream(), {index(), index()}, integer(), reader()) -> warren_replication_logs:result().
read_batches(_, {First, Last}, Budget, _) when First > Last; Budget =< 0 -> {ok, []};
read_batches(#{member := {Writer, _}} = Stream, {First, Last}, Budget, Reader) ->
    case warren_replication_osiris:read_chunks(Writer, {First - 1, Last}, min(Budget, ?BATCH_BYTES)) of
        {_, Next, _} when Next < First -> {interrupted, []};
        {Chunks, Next, Stamp} ->
            #{payload := Payload} = Batch = build_batch(Chunks, {First, Next, Last}, Stream, Reader),
            Read = [Data || #{data := Data} <- Chunks],
            Bytes = lists:max([byte_size(Payload), iolist_size(Read), ?CHUNK_BYTES * length(Chunks)]),
            {Result, Rest} = read_batches(Stream, {Next + 1, Last}, Budget - Bytes, Reader),
            {Result, [Batch#{stamp => Stamp} | Rest]}
    end.

%% The chunks have the indexes from First to Next, and the stream ends at Last.
-spec build_batch([chunk()], {First :: index(), Next :: index(), Last :: index()}, stream(), reader()) ->
          map().
build_batch(Chunks, {First, Next, Last}, #{member := {Writer, _}} = Stream, #{relay := IsStandby} = Reader) ->
    Ends = {rabbit_nodes:persistent_cluster_id(), Reader},
    Kept = case Reader of #{format := 2} -> warren_replication_retention:describe(Writer); _ -> #{} end,
    Messages = [{Index, Content, case Filter of <<>> -> Kept; _ -> Kept#{filter => Filter} end}
                || #{filter := Filter} = Chunk <- Chunks,
                   Run <- select_runs(Chunk, {First - 1, Next}, Stream, Ends),
                   {Index, Content} <- encode_run(Run, Stream, Reader)],
    #{tracking := Tracking, own := IsOwn} = Update = export_tracking(Chunks, Stream),
    {Earlier, {_, Final, Noted}} = case lists:keytake(Next, 1, Messages) of
                                       {value, Found, Others} -> {Others, Found};
                                       false -> {Messages, {Next, [], Kept}}
                                   end,
    Ending = case map_size(Tracking) of 0 -> Noted; _ -> maps:merge(Noted, Update) end,
    Jumped = Last - warren_replication_placement:smallest_jump(),
    Times = gb_trees:from_orddict(lists:ukeysort(1, [{End, Time} || #{next := End, time := Time} <- Chunks])),
    Batch = [{{Index, case gb_trees:larger(Index - 1, Times) of {_, Time} -> Time; none -> 0 end, Content},
              case Index =< Jumped of true -> Notes#{behind => true}; false -> Notes end}
             || {Index, Content, Notes} <- Earlier ++ [{Next, Final, Ending}]],
    Passed = case Final =/= [] orelse IsOwn orelse IsStandby andalso map_size(Tracking) > 0 of
                 true -> [];
                 false -> [Next]
             end,
    Spans = [case Content of {_, _, _, Count, _} -> {Index - Count + 1, Index}; _ -> {Index, Index} end
             || {{Index, _, Content}, _} <- Batch],
    #{indexes => warren_replication_ranges:union(Spans, []),
      payload => warren_replication_payload:encode_noted(Batch), passed => Passed}.

%% The origins of late messages go with them, so that no third region takes these messages from there again.
-spec export_tracking([chunk()], stream()) -> warren_replication_placement:update().
export_tracking(_, #{return := _}) -> #{tracking => #{}, own => false};
export_tracking(Chunks, #{member := {Writer, _}, name := Name}) ->
    Kinds = [{warren_replication_placement:classify_chunk(Chunk), Tracking}
             || #{tracking := Tracking} = Chunk <- Chunks],
    Add = fun({late, Tracking}, All) ->
                  maps:merge(All, warren_replication_placement:select_origins(Tracking));
             ({_, Tracking}, All) -> maps:merge(All, warren_replication_placement:select_clients(Tracking))
          end,
    %% By a sequence that is ahead of its messages, the other region would drop them if they are sent again.
    Ahead = lists:append([Keys || #{ahead := Keys} <- lists:sublist(lists:reverse(Chunks), 1)]),
    Stored = maps:without(Ahead, lists:foldl(Add, #{}, Kinds)),
    #{tracking => warren_replication_offsets:export_offsets(Stored, {Writer, Name}),
      own => lists:keymember(own, 1, Kinds)}.

%% Returns the runs within these offsets that the reader gets, each with the origin with which it is sent.
-spec select_runs(chunk(), {integer(), integer()}, stream(), {Cluster :: binary(), reader()}) -> [run()].
select_runs(Chunk, Range, #{name := Name} = Stream, {Here, Reader}) ->
    IsLate =
        warren_replication_placement:classify_chunk(Chunk) =:= late andalso not is_map_key(return, Stream),
    [Sent || Whole <- warren_replication_runs:list(Chunk, Name),
             #{offset := Offset, origin := Carried} = Run <- warren_replication_runs:slice(Range, Whole),
             {_, _, _} = Origin <- [choose_origin(case IsLate of true -> none; false -> Carried end,
                                                  {Here, find_producer(Offset + 1, Stream), Offset + 1},
                                                  maps:get(return, Stream, Reader))],
             Sent <- drop_intact(Run#{origin := Origin}, Stream)].

%% A copied chunk may join messages that their origin still has with messages that it has lost.
-spec drop_intact(run(), stream()) -> [run()].
drop_intact(#{offset := Offset, origin := {_, _, Index}} = Run, #{return := {_, _, After, _}}) ->
    warren_replication_runs:slice({Offset + 1 - (Index - After), Offset + 1}, Run);
drop_intact(Run, _) -> [Run].

-spec encode_run(run(), stream(), reader()) ->
          [{index(), warren_replication_payload:run() | warren_replication_payload:annotated()}].
encode_run(#{offset := Offset, count := Count, data := Data, origin := {Cluster, Producer, At}}, _,
           #{format := 2}) ->
    [{Offset + 1, {Cluster, Producer, At, Count, Data}}];
encode_run(Run, #{name := Name}, _) -> warren_replication_runs:annotate_messages(Run, Name).

%% What a stream has kept from before it went back in time keeps its origin, and so is not appended again.
-spec find_producer(index(), stream()) -> warren_replication_wire:id().
find_producer(Index, #{id := Id, former := Former}) ->
    hd([Old || {Old, Same} <- Former, Index =< Same] ++ [Id]).

%% Returns the origin with which a message is sent, or none if the reader does not get it. Pure.
-spec choose_origin(Carried :: none | origin(), Own :: origin(),
                    reader() | warren_replication_queues:return()) ->
          none | origin().
choose_origin({_, Id, Index} = Carried, _, {_, Id, After, _}) when Index > After -> Carried;
choose_origin(none, Own, #{}) -> Own;
choose_origin({Cluster, _, _} = Carried, _, #{cluster := Reading, relay := true}) when Cluster =/= Reading ->
    Carried;
choose_origin(_, _, _) -> none.
