%% Adds whole chunks to a stream's log, inside the process of its writer.
%%
%% The writer's own calls can neither leave a gap, nor keep a chunk's Bloom filter, nor store an offset
%% without taking one. So the chunks go into its log between two of its batches, in the way in which a replica
%% takes them. The writer then replicates and commits them like its own.
-module(warren_replication_writer).

-export([read_head/1, extend/3, describe_segment/1, await_commit/2]).

-export_type([head/0]).

-type draft() :: warren_replication_chunks:draft().
%% next: the offset after the log. written: by producer, the offset of the chunk with its last sequence.
-type head() :: #{next := non_neg_integer(), tracking := warren_replication_chunks:tracking(),
                  written := #{binary() => non_neg_integer()}}.
%% The writer's log and tracking data.
-type state() :: {tuple(), term()}.

%% Positions in #state{} of gen_batch_server, #osiris_writer{}, #osiris_log{} and #write{}.
-define(CALLBACK_STATE, 5).
-define(LOG, 3).
-define(TRACKING, 4).
-define(MODE, 3).
-define(SEGMENT_SIZE, 3).
%% Bytes of a chunk's header.
-define(HEADER, 48).
%% Milliseconds.
-define(TIMEOUT, 5000).

%% `next` is the offset after the last committed one.
-spec read_head(pid()) -> head().
read_head(Writer) ->
    {_, Next} = warren_replication_osiris:read_bounds(Writer),
    describe_head(Next, osiris:read_tracking(Writer)).

-spec describe_head(non_neg_integer(), map()) -> head().
describe_head(Next, #{sequences := Sequences, offsets := Offsets, timestamps := Timestamps}) ->
    Tracking = [{{sequence, Name}, Value} || Name := {_, Value} <- Sequences]
        ++ [{{offset, Name}, Value} || Name := Value <- Offsets]
        ++ [{{timestamp, Name}, Value} || Name := Value <- Timestamps],
    #{next => Next, tracking => maps:from_list(Tracking),
      written => #{Name => Chunk || Name := {Chunk, _} <- Sequences}}.

%% Writes the chunks that a pure function plans for the log as it is then. Returns the function's result, and
%% the log's last chunk. With `copies`, the writer takes no offset for itself afterwards. It runs on the
%% writer's node.
-spec extend(pid(), copies | own, fun((head()) -> {[draft()], Result})) -> {Result, Chunk :: integer()}.
extend(Writer, Kind, Plan) ->
    Caller = alias([reply]),
    Extend = fun(Server) ->
                     {Next, Reply} = extend_state(element(?CALLBACK_STATE, Server), Kind, Plan),
                     Caller ! {Caller, Reply},
                     setelement(?CALLBACK_STATE, Server, Next)
             end,
    %% The reason of a failure has the state and the messages.
    _ = try sys:replace_state(Writer, Extend, ?TIMEOUT)
        catch
            error:{callback_failed, _, {_, Reason}} -> exit(Reason);
            exit:_ -> exit(no_leader)
        end,
    %% The writer tells its replicas of new chunks after each batch.
    _ = osiris:read_tracking(Writer, <<>>),
    receive {Caller, Reply} -> Reply end.

%% An error leaves the writer with its old state, which is only right while nothing is written.
-spec extend_state(tuple(), copies | own, fun((head()) -> {[draft()], Result})) ->
          {tuple(), {Result, integer()}}.
extend_state(State, Kind, Plan) when element(1, State) =:= osiris_writer ->
    {Log, Tracking} = {element(?LOG, State), element(?TRACKING, State)},
    {Drafts, Result} = Plan(describe_head(osiris_log:next_offset(Log), osiris_tracking:overview(Tracking))),
    Before = {resume_rollover(Log), Tracking},
    {Written, Tracked} = try lists:foldl(fun write_chunk/2, Before, Drafts)
                         catch _:Reason:Stack ->
                                 warren_replication_faults:fall_back(exit(self(), kill), Reason, Stack)
                         end,
    Last = case osiris_log:tail_info(Written) of {_, {_, Chunk, _}} -> Chunk; {_, empty} -> -1 end,
    Left = case Kind of copies -> postpone_rollover(Written); own -> Written end,
    {setelement(?TRACKING, setelement(?LOG, State, Left), Tracked), {Result, Last}}.

%% A member recovers the tracking data from its last segment alone, so a segment's first chunk has it all.
-spec write_chunk(draft(), state()) -> state().
write_chunk(#{tracking := Changes} = Draft, {Log, Before}) ->
    First = osiris_log:next_offset(Log),
    Changed =
        osiris_tracking:append_trailer(First, warren_replication_chunks:encode_tracking(Changes), Before),
    {Trailer, Tracking} = case is_full(Log) of
                              true -> take_snapshot(Log, Changed);
                              false -> {Changes, Changed}
                          end,
    Place = #{first => First, epoch => osiris_log:get_current_epoch(Log),
              time => erlang:system_time(millisecond)},
    {osiris_log:accept_chunk(warren_replication_chunks:encode(Draft#{tracking := Trailer}, Place), Log),
     Tracking}.

-spec take_snapshot(tuple(), term()) -> {warren_replication_chunks:tracking(), term()}.
take_snapshot(Log, Tracking) ->
    {_, Kept} =
        osiris_tracking:snapshot(osiris_log:first_offset(Log), osiris_log:first_timestamp(Log), Tracking),
    {maps:get(tracking, describe_head(0, osiris_tracking:overview(Kept))), Kept}.

%% A writer whose segment is full writes a snapshot at once, which takes an offset that the primary may give
%% to a message. So a full segment passes for one that the next chunk will fill.
-spec postpone_rollover(tuple()) -> tuple().
postpone_rollover(Log) ->
    {Bytes, Chunks} = read_segment_limits(Log),
    case is_full(Log) of
        true -> set_segment_size({Bytes - 1, Chunks - 1}, Log);
        false -> Log
    end.

%% size: the bytes at which a segment is full. room: the bytes that the present one takes at least.
%% retention: the limits in effect. It runs on the writer's node.
-spec describe_segment(pid()) -> #{size := integer(), room := integer(), retention := list()}.
describe_segment(Writer) ->
    Log = element(?LOG, element(?CALLBACK_STATE, sys:get_state(Writer, ?TIMEOUT))),
    {{Bytes, Chunks}, {MostBytes, MostChunks}} = {read_segment_size(Log), read_segment_limits(Log)},
    #{size => MostBytes, room => min(MostBytes - Bytes, (MostChunks - Chunks) * ?HEADER),
      retention => maps:get(retention, osiris_log:format_status(Log))}.

-spec resume_rollover(tuple()) -> tuple().
resume_rollover(Log) ->
    {Bytes, Chunks} = Limits = read_segment_limits(Log),
    case read_segment_size(Log) =:= {Bytes - 1, Chunks - 1} of
        true -> set_segment_size(Limits, Log);
        false -> Log
    end.

-spec is_full(tuple()) -> boolean().
is_full(Log) ->
    {{Bytes, Chunks}, {MostBytes, MostChunks}} = {read_segment_size(Log), read_segment_limits(Log)},
    Bytes >= MostBytes orelse Chunks >= MostChunks.

-spec read_segment_limits(tuple()) -> {Bytes :: integer(), Chunks :: integer()}.
read_segment_limits(Log) ->
    #{max_segment_size_bytes := Bytes, max_segment_size_chunks := Chunks} = osiris_log:format_status(Log),
    {Bytes, Chunks}.

-spec read_segment_size(tuple()) -> {Bytes :: integer(), Chunks :: integer()}.
read_segment_size(Log) -> {_, _} = element(?SEGMENT_SIZE, element(?MODE, Log)).

-spec set_segment_size({integer(), integer()}, tuple()) -> tuple().
set_segment_size(Size, Log) -> setelement(?MODE, Log, setelement(?SEGMENT_SIZE, element(?MODE, Log), Size)).

%% Returns when a majority of the stream's members has a chunk, and raises after so many milliseconds.
-spec await_commit({pid(), Chunk :: integer()}, timeout()) -> ok.
await_commit({Writer, Chunk}, Timeout) ->
    Monitor = monitor(process, Writer),
    ok = osiris:register_offset_listener(Writer, Chunk),
    try
        receive
            {'$gen_cast', {queue_event, _, {osiris_offset, _, Committed}}} when Committed >= Chunk -> ok;
            {'DOWN', Monitor, _, _, _} -> exit(no_leader)
        after Timeout -> exit(no_confirms)
        end
    after
        demonitor(Monitor, [flush])
    end.
