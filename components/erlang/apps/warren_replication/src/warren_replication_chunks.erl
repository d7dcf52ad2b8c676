%% The format of a stream's log: chunks, with their Bloom filter and their tracking data. Pure.
%%
%% A chunk has messages, or only tracking data. One with only tracking data reaches no reader, and takes as
%% many offsets as its header says. So a gap of any width is a few of these.
%%
%% An entry is one message, or a sub-batch of several. A copied chunk has the origin of its last message among
%% its tracking data, as a timestamp: the name is the stream's id and the cluster, the value the negated
%% index. No client can store a timestamp, and a writer forgets one from before 1970 with its next snapshot.
-module(warren_replication_chunks).

-export([decode/1, encode/2, encode_tracking/1, widest_gap/0, is_origin/1]).
-export([split_entries/2, count_entries/1, list_messages/2]).

-export_type([chunk/0, draft/0, tracking/0]).

-type offset() :: non_neg_integer().
-type origin() :: warren_replication_runs:origin().
%% Readers' stored offsets and producers' sequences, by their names.
-type tracking() :: #{{offset | sequence | timestamp, binary()} => integer()}.
%% next: the offset after it. A snapshot begins a segment, and has all tracking data of the stream.
%% The next chunk then has none of its own: `ahead` are the sequences of that chunk's messages.
-type chunk() :: #{type := messages | delta | snapshot, first := offset(), next := offset(),
                   time := integer(), filter := binary(), data := binary(), origin := none | origin(),
                   tracking := tracking(), ahead := [{sequence, binary()}]}.
%% A chunk that is yet to get its place. gap: the number of offsets that it takes.
-type draft() :: #{data := binary(), origin := none | origin(), filter := binary(), tracking := tracking()}
               | #{gap := pos_integer(), tracking := tracking()}.

-define(MAGIC, 16#50).
-define(GZIP, 1).
%% Bytes to which a sub-batch may unpack.
-define(LARGEST_BATCH, 16_777_216).

%% Returns the most offsets that one chunk can take.
-spec widest_gap() -> pos_integer().
widest_gap() -> 1 bsl 31 - 1.

-spec decode(binary()) -> chunk().
decode(<<?MAGIC, Type, _Entries:16, Records:32, Time:64/signed, _Epoch:64, First:64, _Crc:32, Size:32,
         TrailerSize:32, FilterSize, _:24, Filter:FilterSize/binary, Data:Size/binary,
         Trailer:TrailerSize/binary>>) ->
    Chunk = #{first => First, next => First + Records, time => Time, filter => Filter, data => <<>>,
              origin => none, ahead => []},
    case {Type, Data} of
        {0, _} ->
            Tracking = decode_delta(Trailer),
            Origins = [{Cluster, Producer, (1 bsl 64) - Value}
                       || {timestamp, <<Producer:31/binary, Cluster/binary>>} := Value <- Tracking,
                          Value >= 1 bsl 63],
            Chunk#{type => messages, data := Data, origin := hd(Origins ++ [none]), tracking => Tracking};
        {1, <<_:32, Delta/binary>>} -> Chunk#{type => delta, tracking => decode_delta(Delta)};
        {2, <<_:32, Snapshot/binary>>} ->
            All = decode_snapshot(Snapshot),
            Chunk#{type => snapshot, tracking => #{Key => Value || {Key, Value, _} <- All},
                   ahead := [Key || {Key, _, Written} <- All, Written >= First]}
    end.

%% Says whether a chunk can name an origin.
-spec is_origin(term()) -> boolean().
is_origin({<<Cluster/binary>>, <<"stream-", _:24/binary>>, Index}) when is_integer(Index) ->
    byte_size(Cluster) =< 200 andalso Index > 0 andalso Index < 1 bsl 63;
is_origin(_) -> false.

%% Returns each entry with its last offset and the number of its messages.
-spec split_entries(First :: offset(), binary()) -> [{integer(), non_neg_integer(), binary()}].
split_entries(_, <<>>) -> [];
split_entries(First, Data) ->
    {Count, Bytes} = case Data of
                         <<0:1, Size:31, _/binary>> -> {1, 4 + Size};
                         <<1:1, _:7, Messages:16, _:32, Size:32, _/binary>> -> {Messages, 11 + Size}
                     end,
    <<Entry:Bytes/binary, Rest/binary>> = Data,
    [{First + Count - 1, Count, Entry} | split_entries(First + Count, Rest)].

%% Returns the numbers of entries and of messages, or error for what are no whole entries.
-spec count_entries(binary()) -> {non_neg_integer(), non_neg_integer()} | error.
count_entries(Data) -> count_entries(Data, 0, 0).

-spec count_entries(binary(), Count, Count) -> {Count, Count} | error when Count :: non_neg_integer().
count_entries(<<0:1, Size:31, _:Size/binary, Rest/binary>>, Entries, Messages) ->
    count_entries(Rest, Entries + 1, Messages + 1);
count_entries(<<1:1, _:7, Count:16, _:32, Size:32, _:Size/binary, Rest/binary>>, Entries, Messages) ->
    count_entries(Rest, Entries + 1, Messages + Count);
count_entries(<<>>, Entries, Messages) -> {Entries, Messages};
count_entries(_, _, _) -> error.

%% Returns the messages with their offsets, but for those of sub-batches that it can't unpack.
-spec list_messages(First :: offset(), binary()) -> [{offset(), binary()}].
list_messages(First, Data) ->
    [Message || {Last, Count, Entry} <- split_entries(First, Data),
                Message <- lists:enumerate(Last - Count + 1, unpack_entry(Entry))].

%% A client writes both the count and the content, and they need not agree.
-spec unpack_entry(binary()) -> [binary()].
unpack_entry(<<0:1, _:31, Message/binary>>) -> [Message];
unpack_entry(<<1:1, Compression:3, _:4, Count:16, _:64, Batch/binary>>) ->
    try
        Plain = case Compression of 0 -> Batch; ?GZIP -> gunzip(Batch) end,
        lists:sublist([Message || <<0:1, Size:31, Message:Size/binary>> <= Plain], Count)
    catch
        error:_ -> []
    end.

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

-spec decode_delta(binary()) -> tracking().
decode_delta(Delta) ->
    #{{name_type(Type), Name} => Value || <<Type, Size, Name:Size/binary, Value:64>> <= Delta}.

%% A sequence also has the chunk that wrote it.
-spec decode_snapshot(binary()) -> [{{atom(), binary()}, integer(), Chunk :: integer()}].
decode_snapshot(<<>>) -> [];
decode_snapshot(<<0, Size, Name:Size/binary, Chunk:64, Value:64, Rest/binary>>) ->
    [{{sequence, Name}, Value, Chunk} | decode_snapshot(Rest)];
decode_snapshot(<<Type, Size, Name:Size/binary, Value:64, Rest/binary>>) ->
    [{{name_type(Type), Name}, Value, -1} | decode_snapshot(Rest)].

-spec name_type(0..2) -> sequence | offset | timestamp.
name_type(Type) -> element(Type + 1, {sequence, offset, timestamp}).

-spec encode_tracking(tracking()) -> binary().
encode_tracking(Tracking) ->
    << <<(case Type of sequence -> 0; offset -> 1; timestamp -> 2 end), (byte_size(Name)), Name/binary,
         Value:64>> || {Type, Name} := Value <- Tracking >>.

-spec encode(draft(), #{first := offset(), epoch := non_neg_integer(), time := integer()}) -> binary().
encode(#{gap := Count, tracking := Tracking}, Place) ->
    Delta = encode_tracking(Tracking),
    encode({1, {1, Count}}, <<>>, <<0:1, (byte_size(Delta)):31, Delta/binary>>, <<>>, Place);
encode(#{data := Data, origin := Origin, filter := Filter, tracking := Tracking}, Place) ->
    Named = #{{timestamp, <<Producer/binary, Cluster/binary>>} => -Index
              || {Cluster, Producer, Index} <- [Origin]},
    encode({0, count_entries(Data)}, Filter, Data, encode_tracking(maps:merge(Tracking, Named)), Place).

-spec encode({Type :: 0 | 1, {Entries :: integer(), Records :: integer()}}, binary(), binary(), binary(),
             map()) ->
          binary().
encode({Type, {Entries, Records}}, Filter, Data, Trailer, #{first := First, epoch := Epoch, time := Time}) ->
    <<?MAGIC, Type, Entries:16, Records:32, Time:64/signed, Epoch:64, First:64, (erlang:crc32(Data)):32,
      (byte_size(Data)):32, (byte_size(Trailer)):32, (byte_size(Filter)), 0:24, Filter/binary, Data/binary,
      Trailer/binary>>.
