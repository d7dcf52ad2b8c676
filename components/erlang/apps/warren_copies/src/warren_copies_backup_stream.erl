%% Writes what is new in a standby copy to a file: applications' messages, and the heartbeats between them.
%%
%% A position has the offset and the digest of the last message that was read. If the stream no longer has
%% that message, it was truncated or created again: then it is read from its beginning, as a new series.
-module(warren_copies_backup_stream).

-export([export/4]).

-export_type([open/0, from/0, message/0]).

%% last: the beginning of the last chunk.
-type from() :: first | last | non_neg_integer().
%% properties: as AMQP 0-9-1 encodes them.
-type message() :: #{offset := non_neg_integer(), key := binary(), type := binary() | undefined,
                     properties := binary(), body := binary()}.
%% The next message, if one comes within some milliseconds.
-type next() :: fun((timeout()) -> message() | idle).
%% Runs a function on the messages of a vhost's stream.
-type open() :: fun((binary(), binary(), from(), fun((next()) -> term())) -> term()).

%% goal: the offset to reach; room: bytes after which it stops before that; part: its entry in the manifest.
-record(state,
        {next :: next(), file :: file:io_device(), hash :: crypto:hash_state(), goal :: non_neg_integer(),
         room :: integer(), part :: map(), series :: binary(), last = none :: message() | none}).

%% Milliseconds without a message: where one has to come, and after the goal. A live region sends two
%% heartbeats a second.
-define(SILENCE, 30_000).
-define(SILENCE_AFTER_GOAL, 3000).

%% Returns the copy's entry in the manifest; with `error` and the old position if the stream can't be read.
-spec export(open(), map(), file:filename(), integer()) -> map().
export(Open, #{<<"vhost">> := Vhost, <<"stream">> := Stream} = Copy, Path, Room) ->
    Nothing = Copy#{<<"messages">> => 0, <<"bytes">> => 0},
    From = fun(Offset, Read) -> Open(Vhost, Stream, Offset, Read) end,
    try
        case Room > 0 andalso From(last, fun(Next) -> Next(?SILENCE) end) of
            false -> Nothing#{<<"more">> => true};
            idle -> Nothing;
            #{offset := Goal} ->
                resume(From, Nothing,
                       fun(Next, Part, Last) -> write_file(Next, Part, Last, {Path, Goal, Room}) end)
        end
    catch
        throw:{failed, Why} ->
            _ = file:delete(Path),
            Nothing#{<<"error">> => Why}
    end.

-spec resume(function(), map(), function()) -> map().
resume(From, #{<<"position">> := null} = Part, Write) ->
    From(first, fun(Next) -> Write(Next, Part, none) end);
resume(From, #{<<"position">> := #{<<"offset">> := Offset, <<"digest">> := Digest}} = Part, Write) ->
    Continue = fun(Next) ->
                       Last = Next(?SILENCE),
                       is_map(Last) andalso message_digest(Last) =:= Digest
                           andalso Write(Next, Part#{<<"after">> => Offset}, Last)
               end,
    case From(Offset, Continue) of
        false -> resume(From, Part#{<<"position">> := null, <<"gap">> => true}, Write);
        Written -> Written
    end.

-spec write_file(next(), map(), message() | none, {file:filename(), non_neg_integer(), integer()}) -> map().
write_file(Next, #{<<"position">> := Position} = Part, Last, {Path, Goal, Room}) ->
    {ok, File} = file:open(Path, [write, raw, binary, delayed_write]),
    Series = case Position of
                 null -> binary:encode_hex(crypto:strong_rand_bytes(8), lowercase);
                 #{<<"series">> := Same} -> Same
             end,
    try
        copy_messages(#state{next = Next, file = File, hash = crypto:hash_init(sha256), goal = Goal,
                             room = Room, series = Series, last = Last,
                             part = Part#{<<"file">> => list_to_binary(filename:basename(Path))}})
    after
        ok = file:close(File)
    end.

%% Copies until the first heartbeat beyond the goal, so that a restore can go to the time when the backup
%% began.
-spec copy_messages(#state{}) -> map().
copy_messages(#state{next = Next, goal = Goal, last = Last, room = Room,
                     part = #{<<"bytes">> := Bytes}} = State) ->
    Reached = is_map(Last) andalso maps:get(offset, Last) >= Goal,
    case Bytes < Room andalso Next(if Reached -> ?SILENCE_AFTER_GOAL; true -> ?SILENCE end) of
        false -> (finish_part(State))#{<<"more">> => not Reached};
        idle when Reached -> finish_part(State);
        idle -> warren_topology_log:fail("the stream delivers nothing", []);
        #{type := <<"warren.heartbeat">>} = Message when Reached ->
            finish_part(handle_message(Message, State));
        Message -> copy_messages(handle_message(Message, State))
    end.

-spec finish_part(#state{}) -> map().
finish_part(#state{part = Part, hash = Hash, series = Series, last = #{offset := Offset} = Last}) ->
    Part#{<<"sha256">> => binary:encode_hex(crypto:hash_final(Hash), lowercase),
          <<"position">> := #{<<"series">> => Series, <<"offset">> => Offset,
                              <<"digest">> => message_digest(Last)}}.

-spec handle_message(message(), #state{}) -> #state{}.
handle_message(#{type := <<"warren.replay">>} = Message, State) -> State#state{last = Message};
handle_message(#{type := <<"warren.heartbeat">>, body := Body} = Message, #state{part = Part} = State) ->
    try record_heartbeat(json:decode(Body), Part) of
        Heard -> append_record($H, Message, State#state{part = Heard})
    catch error:_ -> State#state{last = Message}
    end;
handle_message(Message, #state{part = #{<<"messages">> := Count} = Part} = State) ->
    append_record($M, Message, State#state{part = Part#{<<"messages">> := Count + 1}}).

%% Notes the times of the first and the last heartbeat, and the earliest watermark.
-spec record_heartbeat(term(), map()) -> map().
record_heartbeat(#{<<"v">> := 1, <<"time">> := Time, <<"marks">> := Watermarks}, Part)
  when is_integer(Time) ->
    Part#{<<"from">> => min(Time, maps:get(<<"from">>, Part, Time)),
          <<"until">> => max(Time, maps:get(<<"until">>, Part, Time)),
          <<"oldest">> => lists:min([maps:get(<<"oldest">>, Part, Time) | maps:values(Watermarks)])}.

-spec append_record(char(), message(), #state{}) -> #state{}.
append_record(Kind, #{offset := Offset, key := Key, properties := Properties, body := Body} = Message,
              #state{file = File, hash = Hash, part = #{<<"bytes">> := Bytes} = Part} = State) ->
    Record = [<<Kind, Offset:64, (byte_size(Key)), (byte_size(Properties)):32, (byte_size(Body)):32>>,
              Key, Properties, Body],
    ok = file:write(File, Record),
    State#state{last = Message, hash = crypto:hash_update(Hash, Record),
                part = Part#{<<"bytes">> := Bytes + iolist_size(Record)}}.

%% Without the properties, which another release of RabbitMQ may convert otherwise.
-spec message_digest(message()) -> binary().
message_digest(#{offset := Offset, body := Body}) ->
    binary:encode_hex(crypto:hash(sha256, [<<Offset:64>>, Body]), lowercase).
