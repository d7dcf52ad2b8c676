%% The format of a stream's log: chunks, with their Bloom filter and their tracking data. Pure.
%%
%% A chunk has messages, or only tracking data. One with only tracking data reaches no reader, and takes as
%% many offsets as its header says. So a gap of any width is a few of these.
-module(warren_replication_chunks).

-export([decode/1, encode/2, encode_tracking/1, widest_gap/0]).

-export_type([chunk/0, draft/0, entry/0, tracking/0]).

-type offset() :: non_neg_integer().
%% compressed: a sub-batch in a compression that Erlang lacks, or one that is too large.
-type entry() :: {offset(), binary() | compressed}.
%% Readers' stored offsets and producers' sequences, by their names. Clients can't store a timestamp.
-type tracking() :: #{{offset | sequence | timestamp, binary()} => integer()}.
%% next: the offset after it. A snapshot begins a segment, and has all tracking data of the stream.
%% The next chunk then has none of its own: `ahead` are the sequences of that chunk's messages.
-type chunk() :: #{type := messages | delta | snapshot, first := offset(), next := offset(),
                   time := integer(), filter := binary(), entries := [entry()], tracking := tracking(),
                   ahead := [{sequence, binary()}]}.
%% A chunk that is yet to get its place. gap: the number of offsets that it takes.
-type draft() :: #{messages := [binary(), ...], filter := binary(), tracking := tracking()}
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
    Chunk = #{first => First, next => First + Records, time => Time, filter => Filter, entries => [],
              ahead => []},
    case {Type, Data} of
        {0, _} ->
            Chunk#{type => messages, entries := split_entries(First, Data),
                   tracking => decode_delta(Trailer)};
        {1, <<_:32, Delta/binary>>} -> Chunk#{type => delta, tracking => decode_delta(Delta)};
        {2, <<_:32, Snapshot/binary>>} ->
            All = decode_snapshot(Snapshot),
            Chunk#{type => snapshot, tracking => #{Key => Value || {Key, Value, _} <- All},
                   ahead := [Key || {Key, _, Written} <- All, Written >= First]}
    end.

-spec split_entries(offset(), binary()) -> [entry()].
split_entries(_, <<>>) -> [];
split_entries(Offset, <<0:1, Size:31, Entry:Size/binary, Rest/binary>>) ->
    [{Offset, Entry} | split_entries(Offset + 1, Rest)];
split_entries(Offset, <<1:1, Compression:3, _:4, Count:16, _:32, Size:32, Batch:Size/binary, Rest/binary>>) ->
    unpack_batch(Offset, {Compression, Count}, Batch) ++ split_entries(Offset + Count, Rest).

%% A client writes both the count and the content, and they need not agree.
-spec unpack_batch(offset(), {0..7, non_neg_integer()}, binary()) -> [entry()].
unpack_batch(Offset, {Compression, Count}, Batch) ->
    try
        Plain = case Compression of 0 -> Batch; ?GZIP -> gunzip(Batch) end,
        lists:enumerate(Offset, lists:sublist([Entry || <<0:1, Size:31, Entry:Size/binary>> <= Plain], Count))
    catch
        error:_ -> [{Offset, compressed}]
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
    encode({1, Count}, <<>>, [encode_tracking(Tracking)], <<>>, Place);
encode(#{messages := Messages, filter := Filter, tracking := Tracking}, Place) ->
    encode({0, length(Messages)}, Filter, Messages, encode_tracking(Tracking), Place).

-spec encode({Type :: 0 | 1, Records :: pos_integer()}, binary(), [binary()], binary(), map()) -> binary().
encode({Type, Records}, Filter, Entries, Trailer, #{first := First, epoch := Epoch, time := Time}) ->
    Data = [[<<0:1, (byte_size(Entry)):31>>, Entry] || Entry <- Entries],
    Header = <<?MAGIC, Type, (length(Entries)):16, Records:32, Time:64/signed, Epoch:64, First:64,
               (erlang:crc32(Data)):32, (iolist_size(Data)):32, (byte_size(Trailer)):32, (byte_size(Filter)),
               0:24>>,
    iolist_to_binary([Header, Filter, Data, Trailer]).
