%% Reads and writes the log of a stream, at its writer.
-module(warren_replication_osiris).

-export([find_writer/2, read_bounds/1, is_committed/1, read/3, find_chunk/2, write/3]).
%% Called at the writer.
-export([find_chunk_end/2]).

-export_type([entry/0]).

%% compressed: a sub-batch in a compression that Erlang lacks, or one that is too large.
-type entry() :: {Offset :: non_neg_integer(), binary() | compressed}.
%% Its first offset, and its time.
-type chunk() :: none | {non_neg_integer(), integer()}.

-define(GZIP, 1).
%% Bytes to which a sub-batch may unpack.
-define(LARGEST_BATCH, 16_777_216).

-spec find_writer(binary(), binary()) -> pid().
find_writer(Vhost, Name) ->
    {ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
    case amqqueue:get_pid(Record) of
        Writer when is_pid(Writer) -> Writer;
        _ -> exit({no_leader, Name})
    end.

%% Returns the first offset, and the one after the last that is committed.
-spec read_bounds(pid()) -> {non_neg_integer(), non_neg_integer()}.
read_bounds(Writer) ->
    #{first_chunk_id := First, committed_chunk_id := Chunk, committed_offset := Last} =
        osiris:get_stats(Writer),
    %% Members that have started without the feature flags of 4.3 acknowledge chunks alone, and then the
    %% offset is -1.
    {max(0, First), case Last < Chunk of
                        true -> erpc:call(node(Writer), ?MODULE, find_chunk_end, [Writer, Chunk], 5000);
                        false -> Last + 1
                    end}.

-spec find_chunk_end(pid(), non_neg_integer()) -> non_neg_integer().
find_chunk_end(Writer, Chunk) ->
    {ok, #{chunk_id := Chunk, num_records := Count}, Log} =
        osiris_log:read_header(open_log(Writer, Chunk, all)),
    ok = osiris_log:close(Log),
    Chunk + Count.

%% Says whether a majority has all of the log. A new leader may know of less than the old one had committed.
-spec is_committed(pid()) -> boolean().
is_committed(Writer) ->
    #{committed_chunk_id := Committed, last_chunk_id := Last} = osiris:get_stats(Writer),
    Committed =:= Last.

%% Returns the entries from one offset to before another, until a budget of bytes is spent, the offset at
%% which to go on, and the last chunk. Not every offset has an entry. It runs on the writer's node.
-spec read(pid(), {non_neg_integer(), non_neg_integer()}, integer()) ->
          {[entry()], non_neg_integer(), chunk()}.
read(_, {From, Until}, _) when From >= Until -> {[], From, none};
read(Writer, {From, Until}, Budget) -> read_chunks(open_log(Writer, From), {From, Until}, Budget, {[], none}).

-spec open_log(pid(), term()) -> term().
open_log(Writer, Start) -> open_log(Writer, Start, user_data).

-spec open_log(pid(), term(), user_data | all) -> term().
open_log(Writer, Start, Chunks) ->
    {ok, Log} = osiris:init_reader(Writer, Start, {{?MODULE, self()}, []},
                                   #{transport => tcp, chunk_selector => Chunks}),
    Log.

-spec read_chunks(term(), {non_neg_integer(), non_neg_integer()}, integer(), {[[entry()]], chunk()}) ->
          {[entry()], non_neg_integer(), chunk()}.
read_chunks(Log, {From, Until}, Budget, {Chunks, _} = Read) ->
    case From < Until andalso Budget > 0 andalso osiris_log:read_chunk_parsed(Log, with_header) of
        {ok, #{chunk_id := First}, _, Next} when First >= Until -> close(Next, Read, Until);
        {ok, #{chunk_id := First, timestamp := Time}, Records, Next} ->
            Entries = [Entry || Record <- Records, {Offset, _} = Entry <- unpack(Record), Offset >= From,
                                Offset < Until],
            Bytes = lists:sum([byte_size(Data) || {_, Data} <- Entries, is_binary(Data)]),
            read_chunks(Next, {max(From, min(Until, osiris_log:next_offset(Next))), Until}, Budget - Bytes,
                        {[Entries | Chunks], {First, Time}});
        {end_of_stream, Last} -> close(Last, Read, max(From, min(Until, osiris_log:next_offset(Last))));
        false -> close(Log, Read, From)
    end.

-spec close(term(), {[[entry()]], chunk()}, non_neg_integer()) -> {[entry()], non_neg_integer(), chunk()}.
close(Log, {Chunks, Last}, Next) ->
    ok = osiris_log:close(Log),
    {lists:append(lists:reverse(Chunks)), Next, Last}.

%% Returns the chunk with an offset, or the first one from a time on. It runs on the writer's node.
-spec find_chunk(pid(), non_neg_integer() | {timestamp, integer()}) -> chunk().
find_chunk(Writer, Start) ->
    {Chunk, Log} = case osiris_log:read_header(open_log(Writer, Start)) of
                       {ok, #{chunk_id := First, timestamp := Time}, Next} -> {{First, Time}, Next};
                       {end_of_stream, Next} -> {none, Next}
                   end,
    ok = osiris_log:close(Log),
    Chunk.

-spec unpack({non_neg_integer(), binary() | tuple()}) -> [entry()].
unpack({Offset, {batch, _, ?GZIP, _, Data}}) ->
    try lists:enumerate(Offset, [Entry || <<0:1, Size:31, Entry:Size/binary>> <= gunzip(Data)])
    catch error:_ -> [{Offset, compressed}]
    end;
unpack({Offset, {batch, _, _, _, _}}) -> [{Offset, compressed}];
unpack(Entry) -> [Entry].

-spec gunzip(binary()) -> binary().
gunzip(Data) ->
    Zlib = zlib:open(),
    ok = zlib:inflateInit(Zlib, 31, reset),
    try iolist_to_binary(inflate(Zlib, zlib:safeInflate(Zlib, Data), ?LARGEST_BATCH))
    after zlib:close(Zlib)
    end.

-spec inflate(zlib:zstream(), tuple(), Room :: integer()) -> iolist().
inflate(_, {finished, Last}, _) -> Last;
inflate(Zlib, {continue, Part}, Room) when Room > 0 ->
    [Part | inflate(Zlib, zlib:safeInflate(Zlib, []), Room - iolist_size(Part))].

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
