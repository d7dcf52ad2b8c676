%% Translates readers' stored offsets for streams whose messages have other offsets than at their origin.
%%
%% Between regions, a stored offset is the offset before the reader's next message at that message's origin.
%% Beyond a stream's last mismatch (warren_replication_placement) that is the stored offset itself.
%% Exports and imports run on the node of the stream's writer.
-module(warren_replication_offsets).

-export([export_offsets/2, import_offset/3, list_unread/2]).

-type offset() :: non_neg_integer().
-type head() :: warren_replication_writer:head().
-type chunk() :: warren_replication_chunks:chunk().
-type run() :: warren_replication_runs:run().
%% A stream's writer and its name.
-type stream() :: {pid(), binary()}.

%% Bytes that are read at a time.
-define(BUDGET, 65_536).

%% The writer is asked only if a reader has stored an offset.
-spec export_offsets(warren_replication_chunks:tracking(), stream()) -> warren_replication_chunks:tracking().
export_offsets(Tracking, {Writer, _} = Stream) ->
    case [{Key, Stored} || {offset, _} = Key := Stored <- Tracking] of
        [] -> Tracking;
        Offsets ->
            Head = warren_replication_writer:read_head(Writer),
            maps:merge(Tracking, #{Key => export_offset(Stored, Stream, Head) || {Key, Stored} <- Offsets})
    end.

%% Reads no more than one budget, since the replication of queues waits for it.
-spec export_offset(offset(), stream(), head()) -> offset().
export_offset(Stored, {Writer, Name}, #{next := End} = Head) ->
    case Stored < warren_replication_placement:read_mismatch(Head) of
        false -> Stored;
        true ->
            {Chunks, Next, _} = warren_replication_osiris:read_chunks(Writer, {Stored + 1, End}, ?BUDGET),
            First = lists:sublist([Chunk || #{type := messages} = Chunk <- Chunks], 1),
            case [Run || Chunk <- First, #{offset := Last} = Run <- list_runs(Chunk, Name), Last > Stored] of
                [#{offset := Last, count := Count} = Run | _] ->
                    max(0, max(Last - Count, Stored) + find_shift(Run));
                [] -> max(Stored, Next - 1)
            end
    end.

%% Returns the offset before the first message that the reader may lack, and never more than it was given.
-spec import_offset({Reader :: binary(), offset()}, stream(), head()) -> offset().
import_offset({Reader, Sent}, {Writer, _} = Stream, #{next := End, tracking := Tracking} = Head) ->
    Mismatch = warren_replication_placement:read_mismatch(Head),
    case Sent < Mismatch of
        false -> Sent;
        true ->
            Segments = warren_replication_osiris:list_segments(Writer),
            Previous = [Offset || #{{offset, Reader} := Offset} <- [Tracking], Offset =< Sent],
            Start = find_start(Sent, Stream, lists:reverse(lists:usort(Previous ++ Segments))),
            max(0, find_unread(Sent, Stream, {Start, min(End, Sent + 1)}) - 1)
    end.

%% Returns the last of these offsets up to which the reader has all. It has all up to its previous offset,
%% unless it has gone back, and a segment's first chunk tells the highest origins before it.
-spec find_start(offset(), stream(), [offset()]) -> offset().
find_start(_, _, []) -> 0;
find_start(Sent, {Writer, Name} = Stream, [Offset | Earlier]) ->
    {Chunks, _, _} = warren_replication_osiris:read_chunks(Writer, {Offset, Offset + 1}, 1),
    IsPast = fun(Chunk) ->
                     has_later_origin(Sent, Chunk)
                         orelse list_unread(Sent, Chunk, Name, {Offset, Offset + 1}) =/= []
             end,
    case Offset > Sent orelse lists:any(IsPast, Chunks) of
        true -> find_start(Sent, Stream, Earlier);
        false -> Offset
    end.

%% Returns the offset after the given one if no earlier message is unread.
-spec find_unread(offset(), stream(), {offset(), offset()}) -> offset().
find_unread(Sent, {Writer, Name} = Stream, {From, Until}) ->
    {Chunks, Next, _} = warren_replication_osiris:read_chunks(Writer, {From, Until}, 16 * ?BUDGET),
    case [Offset || Chunk <- Chunks, Offset <- list_unread(Sent, Chunk, Name, {From, Until})] of
        [First | _] -> First;
        [] when Next > From, Next < Until -> find_unread(Sent, Stream, {Next, Until});
        [] -> Sent + 1
    end.

%% A chunk that names its origins spares decoding its messages. The one after a snapshot names none.
-spec list_unread(offset(), chunk(), Name :: binary(), {offset(), offset()}) -> [offset()].
list_unread(Sent, #{tracking := Tracking} = Chunk, Name, {From, Until}) ->
    Runs = [Run || map_size(Tracking) =:= 0 orelse has_later_origin(Sent, Chunk),
                   #{offset := Last} = Run <- list_runs(Chunk, Name), Last >= From],
    [max(From, Offset) || Offset <- list_unread(Sent, Runs), Offset < Until].

%% Returns the offset of each run's first message that lies after a reader's offset at its origin. Pure.
-spec list_unread(offset(), [run()]) -> [offset()].
list_unread(Sent, Runs) ->
    [max(Last - Count, Sent - Shift) + 1
     || #{offset := Last, count := Count} = Run <- Runs, Shift <- [find_shift(Run)], Last + Shift > Sent].

-spec has_later_origin(offset(), chunk()) -> boolean().
has_later_origin(Sent, #{tracking := Tracking}) ->
    lists:any(fun(Index) -> Index - 1 > Sent end,
              maps:values(warren_replication_placement:select_origins(Tracking))).

%% A late message counts as published where it is.
-spec list_runs(chunk(), Name :: binary()) -> [run()].
list_runs(Chunk, Name) ->
    Runs = warren_replication_runs:list(Chunk, Name),
    case warren_replication_placement:classify_chunk(Chunk) of
        late -> [Run#{origin := none} || Run <- Runs];
        _ -> Runs
    end.

%% Returns by how much the offsets of a run's messages are higher at their origin.
-spec find_shift(run()) -> integer().
find_shift(#{offset := Last, origin := {_, _, Index}}) -> Index - 1 - Last;
find_shift(_) -> 0.
