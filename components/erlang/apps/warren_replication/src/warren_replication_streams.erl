%% Reads applications' streams for another region, with what their clients have stored.
%%
%% Nobody can delete a stream's message, so a region has to tell its own from those that it has copied. These
%% carry their origin, and go back to it only if it has lost them. A stream knows the last index that it has
%% of each origin, and drops those that come twice.
-module(warren_replication_streams).

-export([observe/2, read_batches/4, return_entries/2, is_stream/1, is_producer/1, read_origin/2,
         choose_origin/3]).

-export_type([reader/0]).

-type index() :: warren_replication_ranges:index().
-type stream() :: warren_replication_queues:queue().
-type chunk() :: warren_replication_chunks:chunk().
%% cluster: that of the region that reads. relay: whether it wants messages of third regions too.
-type reader() :: #{cluster := binary(), relay := boolean()}.
%% Where a message was published: the cluster, the stream's id, and its offset there plus one.
-type origin() :: {binary(), warren_replication_wire:id(), index()}.

-define(ORIGIN, <<"x-warren-origin">>).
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
            #{payload := Payload} = Batch = build_batch(Chunks, {Next, Last}, Stream, Reader),
            Read = [Data || #{entries := Entries} <- Chunks, {_, Data} <- Entries, is_binary(Data)],
            Bytes = lists:max([byte_size(Payload), iolist_size(Read), ?CHUNK_BYTES * length(Chunks)]),
            {Result, Rest} = read_batches(Stream, {Next + 1, Last}, Budget - Bytes, Reader),
            {Result, [Batch#{stamp => Stamp} | Rest]}
    end.

-spec build_batch([chunk()], {Next :: index(), Last :: index()}, stream(), reader()) -> map().
build_batch(Chunks, {Next, Last}, Stream, #{relay := IsStandby} = Reader) ->
    Ends = {rabbit_nodes:persistent_cluster_id(), Reader},
    Converted = [{Offset + 1, convert_entry(Entry, Kind, Stream, Ends), Notes}
                 || #{entries := Entries, filter := Filter} = Chunk <- Chunks,
                    Kind <- [warren_replication_placement:classify_chunk(Chunk)],
                    Notes <- [case Filter of <<>> -> #{}; _ -> #{filter => Filter} end],
                    {Offset, _} = Entry <- Entries],
    _ = lists:keymember(opaque, 2, Converted) andalso warren_replication_queues:mark_opaque(Stream),
    Messages = [Message || {_, Content, _} = Message <- Converted, is_tuple(Content)],
    #{tracking := Tracking, own := IsOwn} = Update = export_tracking(Chunks, Stream),
    {Earlier, {_, Final, Noted}} = case lists:keytake(Next, 1, Messages) of
                                       {value, Found, Others} -> {Others, Found};
                                       false -> {Messages, {Next, [], #{}}}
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
    #{indexes => warren_replication_ranges:from_list([Index || {{Index, _, _}, _} <- Batch]),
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

%% opaque: it is no AMQP 1.0 message, and so has no place for its origin.
-spec convert_entry(warren_replication_chunks:entry(), own | late | copy, stream(),
                    {Cluster :: binary(), reader()}) ->
          skipped | opaque | warren_replication_payload:stream_entry().
convert_entry({Offset, Data}, Kind, #{name := Name} = Stream, {Here, Reader}) ->
    try
        Message = mc_amqp:init_from_stream(Data, #{}),
        Seal = compute_seal(Message, Name),
        Own = {Here, find_producer(Offset + 1, Stream), Offset + 1},
        Carried = case Kind =:= late andalso not is_map_key(return, Stream) of
                      true -> none;
                      false -> parse_origin(mc:x_header(?ORIGIN, Message), Seal)
                  end,
        case choose_origin(Carried, Own, maps:get(return, Stream, Reader)) of
            none -> skipped;
            {Cluster, Producer, Index} ->
                Text = iolist_to_binary(io_lib:format("~s ~s ~b ~b", [Cluster, Producer, Index - 1, Seal])),
                Filter = [Value || {utf8, Value} <- [mc:x_header(<<"x-stream-filter-value">>, Message)]],
                {Producer, Index, Filter,
                 iolist_to_binary(mc:protocol_state(mc:set_annotation(?ORIGIN, Text, Message)))}
        end
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(opaque, Reason, Stack)
    end.

%% An application that publishes what it has consumed may keep the headers. Then the stream is another one, or
%% the message has another x-stream-offset.
-spec compute_seal(tuple(), Name :: binary()) -> integer().
compute_seal(Message, Name) -> erlang:phash2({Name, mc:x_header(<<"x-stream-offset">>, Message)}).

%% Returns the origin that an entry of a stream carries.
-spec read_origin(binary() | compressed, Name :: binary()) -> none | origin().
read_origin(Data, Name) ->
    try
        Message = mc_amqp:init_from_stream(Data, #{}),
        parse_origin(mc:x_header(?ORIGIN, Message), compute_seal(Message, Name))
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(none, Reason, Stack)
    end.

%% What a stream has kept from before it went back in time keeps its origin, and so is not appended again.
-spec find_producer(index(), stream()) -> warren_replication_wire:id().
find_producer(Index, #{id := Id, former := Former}) ->
    hd([Old || {Old, Same} <- Former, Index =< Same] ++ [Id]).

-spec parse_origin(term(), integer()) -> none | origin().
parse_origin(Header, Seal) ->
    try
        {_, Text} = Header,
        [Cluster, <<"stream-", _:24/binary>> = Id, Offset, Sealed] = binary:split(Text, <<" ">>, [global]),
        Seal = binary_to_integer(Sealed),
        {Cluster, Id, binary_to_integer(Offset) + 1}
    catch
        error:_ -> none
    end.

%% Returns the origin with which a message is sent, or none if the reader does not get it. Pure.
-spec choose_origin(Carried :: none | origin(), Own :: origin(),
                    reader() | warren_replication_queues:return()) ->
          none | origin().
choose_origin({_, Id, Index} = Carried, _, {_, Id, After, _}) when Index > After -> Carried;
choose_origin(none, Own, #{}) -> Own;
choose_origin({Cluster, _, _} = Carried, _, #{cluster := Reading, relay := true}) when Cluster =/= Reading ->
    Carried;
choose_origin(_, _, _) -> none.
