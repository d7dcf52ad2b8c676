%% Reads applications' streams for another region, and appends another region's messages to them.
%%
%% Nobody can delete a stream's message, so a region has to tell its own from those that it has appended.
%% These carry their origin, and go back to it only if it has lost them. RabbitMQ's deduplication drops those
%% that come twice.
-module(warren_replication_streams).

-export([observe/2, read_batches/4, append/2, return_entries/2, is_stream/1, is_producer/1, choose_origin/3]).
%% Called by brokers of the region that still run the plugin of format 1.
-export([read_here/4]).

-export_type([reader/0]).

-type index() :: warren_replication_ranges:index().
-type stream() :: warren_replication_queues:queue().
%% cluster: that of the region that reads. relay: whether it wants messages of third regions too.
-type reader() :: #{cluster := binary(), relay := boolean()}.
%% Where a message was published: the cluster, the stream's id, and its offset there plus one.
-type origin() :: {binary(), warren_replication_wire:id(), index()}.

-define(ORIGIN, <<"x-warren-origin">>).
-define(BATCH_BYTES, 262_144).
%% Milliseconds.
-define(CONFIRM_TIMEOUT, 60_000).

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
        {_, true} -> Observation;
        {_, false} ->
            %% A new leader may know of less than the old one had committed.
            true = Last >= Seen orelse warren_replication_osiris:is_committed(Writer)
                andalso Bounds =:= warren_replication_osiris:read_bounds(Writer),
            Chunks = [warren_replication_osiris:find_chunk(Writer, {timestamp, Time + 1})
                      || {_, Time} <- [Stamp]],
            {rewound, lists:min([Last, Seen | [Offset || {Offset, _} <- Chunks]])}
    end.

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

-spec read_here(map(), warren_replication_ranges:ranges(), integer(), reader()) ->
          warren_replication_logs:result().
read_here(Stream, Wanted, Budget, Reader) ->
    warren_replication_upgrade:read_stream(Stream, Wanted, Budget, Reader).

%% Reads from the first of these indexes until a budget of bytes is spent. A batch that ends with indexes that
%% the reader does not get ends with a placeholder, named in `passed`, so that it does not ask for them again.
-spec read_batches(stream(), {index(), index()}, integer(), reader()) -> warren_replication_logs:result().
read_batches(_, {First, Last}, Budget, _) when First > Last; Budget =< 0 -> {ok, []};
read_batches(#{member := {Writer, _}} = Stream, {First, Last}, Budget, Reader) ->
    case warren_replication_osiris:read(Writer, {First - 1, Last}, min(Budget, ?BATCH_BYTES)) of
        {_, Next, _} when Next < First -> {interrupted, []};
        {Entries, Next, Stamp} ->
            Ends = {rabbit_nodes:persistent_cluster_id(), Reader},
            Converted = [{Offset + 1, convert_entry(Entry, Stream, Ends)} || {Offset, _} = Entry <- Entries],
            _ = lists:keymember(opaque, 2, Converted) andalso warren_replication_queues:mark_opaque(Stream),
            Messages = [{Index, 0, Content} || {Index, Content} <- Converted, is_tuple(Content)],
            Passed = case lists:keymember(Next, 1, Messages) of true -> []; false -> [Next] end,
            Batch = Messages ++ [{Index, 0, []} || Index <- Passed],
            Payload = warren_replication_payload:encode(Batch),
            Bytes = max(byte_size(Payload), iolist_size([Data || {_, Data} <- Entries, is_binary(Data)])),
            {Result, Rest} = read_batches(Stream, {Next + 1, Last}, Budget - Bytes, Reader),
            {Result, [#{indexes => warren_replication_ranges:from_list([Index || {Index, _, _} <- Batch]),
                        payload => Payload, passed => Passed, stamp => Stamp} | Rest]}
    end.

%% opaque: it is no AMQP 1.0 message, and so has no place for its origin.
-spec convert_entry(warren_replication_osiris:entry(), stream(), {Cluster :: binary(), reader()}) ->
          skipped | opaque | warren_replication_payload:stream_entry().
convert_entry({Offset, Data}, #{name := Name} = Stream, {Here, Reader}) ->
    try
        Message = mc_amqp:init_from_stream(Data, #{}),
        %% An application that publishes what it has consumed may keep the headers. Then the stream is another
        %% one, or the message has another x-stream-offset.
        Seal = erlang:phash2({Name, mc:x_header(<<"x-stream-offset">>, Message)}),
        Own = {Here, find_producer(Offset + 1, Stream), Offset + 1},
        Carried = parse_origin(mc:x_header(?ORIGIN, Message), Seal),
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

%% Returns when the stream has committed the messages.
-spec append(pid(), [warren_replication_payload:message()]) -> ok.
append(Writer, Messages) ->
    Entries = [{Producer, Index, case Filter of [] -> Data; [Value] -> {Value, Data} end}
               || {_, _, {Producer, Index, Filter, Data}} <- Messages],
    warren_replication_osiris:write(Writer, Entries, ?CONFIRM_TIMEOUT).
