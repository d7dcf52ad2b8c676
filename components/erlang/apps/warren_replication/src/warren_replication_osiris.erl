%% Reads and writes the log of a stream, at its writer.
-module(warren_replication_osiris).

-export([find_writer/2, read_bounds/1, is_committed/1, read/3, read_chunks/3, find_chunk/2, list_segments/1,
         count_bytes/2, find_last_chunk/1, build_filter/1, write/3]).
-export([find_record/1, read_retention/1, store_retention/2, set_retention/2, list_replicas/1]).
%% Called at the writer.
-export([find_chunk_end/2]).

%% A chunk's first offset, and its time.
-type stamp() :: none | {non_neg_integer(), integer()}.
-type chunk() :: warren_replication_chunks:chunk().

-spec find_writer(binary(), binary()) -> pid().
find_writer(Vhost, Name) ->
    {ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
    case amqqueue:get_pid(Record) of
        Writer when is_pid(Writer) -> Writer;
        _ -> exit({no_leader, Name})
    end.

-spec find_record(pid()) -> tuple().
find_record(Writer) ->
    #{reference := Name} = erpc:call(node(Writer), osiris_util, get_reader_context, [Writer]),
    {ok, Record} = rabbit_amqqueue:lookup(Name),
    Record.

%% Returns the limits that a stream's arguments and policies give its members.
-spec read_retention(Record :: tuple()) -> [{max_bytes | max_age, non_neg_integer()}].
read_retention(Record) -> maps:get(retention, rabbit_stream_queue:update_stream_conf(Record, #{})).

%% Has the streams' coordinator start each member with these limits, until a policy changes.
-spec store_retention(Record :: tuple(), [{max_bytes | max_age, non_neg_integer()}]) -> ok.
store_retention(Record, Limits) ->
    case rabbit_stream_coordinator:update_config(Record, #{retention => Limits}) of
        {ok, _, _} -> ok;
        {error, _} -> exit(no_leader)
    end.

%% The member applies them at once, and keeps them until it restarts or a policy changes them.
-spec set_retention(Member :: pid(), [{max_bytes | max_age, non_neg_integer()}]) -> ok | {error, term()}.
set_retention(Member, Limits) -> osiris:update_retention(Member, Limits).

%% Returns the stream's other members on connected brokers. It runs on the writer's node.
-spec list_replicas(pid()) -> [pid()].
list_replicas(Writer) ->
    #{name := Id} = amqqueue:get_type_state(find_record(Writer)),
    {ok, Members} = rabbit_stream_coordinator:members(Id),
    [Member || _ := {Member, replica} <- maps:with(nodes(), Members), is_pid(Member)].

%% Returns the first offset, and the one after the last that is committed.
-spec read_bounds(pid()) -> {non_neg_integer(), non_neg_integer()}.
read_bounds(Writer) ->
    #{first_chunk_id := Counted, committed_chunk_id := Chunk, committed_offset := Last} =
        osiris:get_stats(Writer),
    First = case Counted =:= Last andalso is_before_start(Last, Writer) of true -> Last + 1; _ -> Counted end,
    %% Members that have started without the feature flags of 4.3 acknowledge chunks alone, and then the
    %% offset is -1.
    {max(0, First), case Last < Chunk of
                        true -> erpc:call(node(Writer), ?MODULE, find_chunk_end, [Writer, Chunk], 5000);
                        false -> Last + 1
                    end}.

%% An empty log gives the offset before its start as that of its first chunk and of its last. In RabbitMQ 4.4,
%% `x-stream-initial-offset` sets the start.
-spec is_before_start(integer(), pid()) -> boolean().
is_before_start(Offset, _) when Offset < 0 -> true;
is_before_start(Offset, Writer) ->
    Settings = rabbit_stream_queue:update_stream_conf(find_record(Writer), #{}),
    Offset + 1 =:= maps:get(initial_offset, Settings, 0).

-spec find_chunk_end(pid(), non_neg_integer()) -> non_neg_integer().
find_chunk_end(Writer, Chunk) ->
    {ok, #{chunk_id := Chunk, num_records := Count}, Log} =
        osiris_log:read_header(open_log(Writer, Chunk)),
    ok = osiris_log:close(Log),
    Chunk + Count.

%% Returns the first offset of the log's last chunk; -1 if the log is empty.
-spec find_last_chunk(pid()) -> integer().
find_last_chunk(Writer) ->
    #{first_chunk_id := First, last_chunk_id := Last} = osiris:get_stats(Writer),
    case First =:= Last andalso is_before_start(Last, Writer) of true -> -1; false -> Last end.

%% Says whether a majority has all of the log. A new leader may know of less than the old one had committed.
-spec is_committed(pid()) -> boolean().
is_committed(Writer) ->
    #{committed_chunk_id := Committed, last_chunk_id := Last} = osiris:get_stats(Writer),
    Committed =:= Last.

%% Returns the messages from one offset to before another, until a budget of bytes is spent, the offset at
%% which to go on, and the last chunk. Not every offset has one. It runs on the writer's node.
-spec read(pid(), {non_neg_integer(), non_neg_integer()}, integer()) ->
          {[{non_neg_integer(), binary()}], non_neg_integer(), stamp()}.
read(Writer, {From, Until}, Budget) ->
    {Chunks, Next, Stamp} = read_chunks(Writer, {From, Until}, Budget),
    {[Message || #{first := First, data := Data} <- Chunks,
                 {Offset, _} = Message <- warren_replication_chunks:list_messages(First, Data),
                 Offset >= From, Offset < Until],
     Next, Stamp}.

%% Returns the whole chunks with these offsets, also those that have only tracking data.
-spec read_chunks(pid(), {non_neg_integer(), non_neg_integer()}, integer()) ->
          {[chunk()], non_neg_integer(), stamp()}.
read_chunks(_, {From, Until}, _) when From >= Until -> {[], From, none};
read_chunks(Writer, {From, Until}, Budget) -> read_chunks(open_log(Writer, From), {From, Until}, Budget, []).

-spec open_log(pid(), term()) -> term().
open_log(Writer, Start) ->
    {ok, Log} = osiris:init_reader(Writer, Start, {{?MODULE, self()}, []},
                                   #{transport => tcp, chunk_selector => all}),
    Log.

-spec read_chunks(term(), {non_neg_integer(), non_neg_integer()}, integer(), [chunk()]) ->
          {[chunk()], non_neg_integer(), stamp()}.
read_chunks(Log, {From, Until}, Budget, Read) ->
    case From < Until andalso Budget > 0 andalso osiris_log:read_chunk(Log) of
        {ok, Binary, Next} ->
            case warren_replication_chunks:decode(Binary) of
                #{first := First} when First >= Until -> close(Next, Read, Until);
                %% It tells of the next chunk.
                #{type := snapshot, next := After} = Chunk ->
                    read_chunks(Next, {max(From, After), Until}, Budget, [Chunk | Read]);
                #{next := After} = Chunk ->
                    read_chunks(Next, {max(From, min(Until, After)), Until}, Budget - byte_size(Binary),
                                [Chunk | Read])
            end;
        {end_of_stream, Last} -> close(Last, Read, max(From, min(Until, osiris_log:next_offset(Last))));
        false -> close(Log, Read, From)
    end.

-spec close(term(), [chunk()], non_neg_integer()) -> {[chunk()], non_neg_integer(), stamp()}.
close(Log, Read, Next) ->
    ok = osiris_log:close(Log),
    Stamp = case Read of [#{first := First, time := Time} | _] -> {First, Time}; [] -> none end,
    {lists:reverse(Read), Next, Stamp}.

%% Returns the chunk with an offset, or the first one from a time on. It runs on the writer's node.
-spec find_chunk(pid(), non_neg_integer() | {timestamp, integer()}) -> stamp().
find_chunk(Writer, Start) ->
    {Chunk, Log} = case osiris_log:read_header(open_log(Writer, Start)) of
                       {ok, #{chunk_id := First, timestamp := Time}, Next} -> {{First, Time}, Next};
                       {end_of_stream, Next} -> {none, Next}
                   end,
    ok = osiris_log:close(Log),
    Chunk.

%% Returns the first offset of each segment, in order. It runs on the writer's node.
-spec list_segments(pid()) -> [non_neg_integer()].
list_segments(Writer) ->
    #{dir := Directory} = osiris_util:get_reader_context(Writer),
    {ok, Files} = file:list_dir(Directory),
    lists:sort([Offset || File <- Files, {Offset, ".index"} <- [string:to_integer(File)]]).

%% Returns the size of the segments with the offsets from one on. It runs on the writer's node.
-spec count_bytes(pid(), non_neg_integer()) -> non_neg_integer().
count_bytes(Writer, From) ->
    #{dir := Directory} = osiris_util:get_reader_context(Writer),
    {Earlier, Later} = lists:splitwith(fun(First) -> First =< From end, list_segments(Writer)),
    lists:sum([filelib:file_size(filename:join(Directory, io_lib:format("~20..0b.segment", [First])))
               || First <- lists:sublist(lists:reverse(Earlier), 1) ++ Later]).

%% Returns the Bloom filter of a chunk with these filter values.
-spec build_filter([binary()]) -> binary().
build_filter([]) -> <<>>;
build_filter(Values) ->
    osiris_bloom:to_binary(lists:foldl(fun osiris_bloom:insert/2, osiris_bloom:init(16), Values)).

%% Returns when all entries are committed, and raises if that takes longer than so many milliseconds. The
%% stream drops an entry whose number is not above the last one of its producer, if it has a producer.
-spec write(pid(), [{Producer :: undefined | binary(), Number :: integer(), Data :: term()}], timeout()) ->
          ok.
write(Writer, Entries, Timeout) ->
    Monitor = monitor(process, Writer),
    _ = [ok = osiris:write(Writer, Producer, Number, Data) || {Producer, Number, Data} <- Entries],
    try await_written(#{{Producer, Number} => [] || {Producer, Number, _} <- Entries}, Monitor, Timeout)
    after demonitor(Monitor, [flush])
    end.

-spec await_written(#{{undefined | binary(), integer()} => []}, reference(), timeout()) -> ok.
await_written(Waiting, _, _) when map_size(Waiting) =:= 0 -> ok;
await_written(Waiting, Monitor, Timeout) ->
    receive
        {'$gen_cast', {queue_event, _, {osiris_written, _, Producer, Numbers}}} ->
            await_written(maps:without([{Producer, Number} || Number <- Numbers], Waiting), Monitor, Timeout);
        {'DOWN', Monitor, _, _, _} -> exit(no_leader)
    after Timeout -> exit(no_confirms)
    end.
