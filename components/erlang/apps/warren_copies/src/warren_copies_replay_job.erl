%% A job of a replay: publishes what a stream holds, from a position to its present end, to the queues that it
%% is for.
%%
%% Each job is a process. It reports its progress, and ends when all messages are confirmed. If it is
%% restarted, it goes on from the offset that it reported last, and delivers unconfirmed messages again.
-module(warren_copies_replay_job).

-export([start/3, run/3]).

-export_type([job/0, start_position/0]).

%% first: the stream's beginning; time: milliseconds since 1970, by the clock of the copied region.
-type start_position() :: first | {time, integer()} | {offset, integer()}.
%% floor: the offset before which it does not start in any case; known: the stream that the offsets are of,
%% none: of any; before: the progress when it ended early, from which it goes on counting.
-type job() :: #{vhost := binary(), exchange := binary(), stream := binary(), queues := [binary()],
                 route := warren_agent_config:route(), from := start_position(), floor := non_neg_integer(),
                 known := none | binary(), before := map()}.

%% marker: the message that marks the stream's end; next: the offset to start with; acked_at: when deliveries
%% were last acknowledged, up to `acked`.
-record(state, {broker :: warren_agent_broker:broker(), job :: job(), report :: fun((map()) -> term()),
                reader :: pid(), writer :: pid(), marker :: binary(),
                window :: warren_copies_replay_window:window(),
                progress :: map(), next = none :: integer() | none, reported_at = 0 :: integer(),
                acked_at = 0 :: integer(), acked = 0 :: non_neg_integer()}).

%% Messages that are read and not yet confirmed.
-define(IN_FLIGHT, 500).
%% Deliveries that are acknowledged together.
-define(ACK_BATCH, 100).
%% Milliseconds without a delivery that mean an error, since at least the end marker has to come.
-define(SILENCE, 30_000).
-define(REPORT_INTERVAL_MS, 1000).
%% Milliseconds before a message that a full queue refused is published again.
-define(REPUBLISH_DELAY, 500).
-define(MAX_HEAP_WORDS, 4 * 1024 * 1024).

%% The process is linked to the caller. Worker gets {replayed, Pid, Progress} about once a second.
-spec start(job(), warren_agent_broker:broker(), pid()) -> {pid(), reference()}.
start(Job, Broker, Worker) ->
    spawn_opt(?MODULE, run, [Job, Broker, fun(Progress) -> Worker ! {replayed, self(), Progress} end],
              [link, monitor, {max_heap_size, #{size => ?MAX_HEAP_WORDS, kill => true}}]).

-spec run(job(), warren_agent_broker:broker(), fun((map()) -> term())) -> ok.
run(#{vhost := Vhost, stream := Stream, route := Route, before := Before} = Planned, Broker, Report) ->
    {Made, Job} = unwrap(warren_copies_replay_stream:identify(Planned, Broker), stream),
    Connection = unwrap(warren_agent_amqp:connect(Broker, Vhost), connect),
    Writer = open_channel(Broker, Connection),
    ok = warren_copies_replay_route:declare(Broker, Writer, Route),
    ok = unwrap(warren_agent_amqp:subscribe_to_confirms(Broker, Writer), confirms),
    Marker =
        iolist_to_binary(json:encode(#{v => 1, 'end' => binary:encode_hex(crypto:strong_rand_bytes(16))})),
    Message = warren_agent_amqp:build_message(marker_type(), warren_agent_heartbeat:message_type(), Marker),
    _ = unwrap(warren_agent_amqp:publish(Broker, Writer, {Stream, <<>>, false}, Message), 'end'),
    ok = await_marker_confirm(),
    Reader = open_channel(Broker, Connection),
    Progress = maps:merge(#{read => 0, delivered => 0, refused => 0},
                          maps:with([read, delivered, refused, short_ms], Before)),
    State = #state{broker = Broker, job = Job, report = Report, reader = Reader, writer = Writer,
                   marker = Marker, window = warren_copies_replay_window:new(2),
                   progress = maps:merge(maps:with([vhost, exchange, queues], Job),
                                         Progress#{made => Made, state => <<"locating">>})},
    finish(replay_loop(start_consuming(locate_start(0, Connection, State))), Connection).

%% The type of the message that marks the stream's end when the job started.
-spec marker_type() -> binary().
marker_type() -> <<"warren.replay">>.

-spec unwrap(ok | warren_agent_broker:answer(Value), term()) -> ok | Value.
unwrap(ok, _) -> ok;
unwrap({ok, Value}, _) -> Value;
unwrap({error, Why}, What) -> exit({What, Why}).

-spec open_channel(warren_agent_broker:broker(), pid()) -> pid().
open_channel(Broker, Connection) ->
    Channel = unwrap(warren_agent_amqp:open_channel(Broker, Connection), channel),
    _ = monitor(process, Channel),
    Channel.

-spec await_marker_confirm() -> ok.
await_marker_confirm() ->
    receive
        {'basic.ack', 1, _} -> ok;
        {'basic.nack', _, _, _} -> exit({'end', refused});
        {'DOWN', _, process, _, Why} -> exit({channel, Why})
    after ?SILENCE -> exit({'end', unconfirmed})
    end.

-spec locate_start(non_neg_integer(), pid(), #state{}) -> #state{}.
locate_start(_, _, #state{job = #{from := {offset, Offset}}} = State) -> State#state{next = Offset};
locate_start(_, _, #state{job = #{from := first}} = State) -> State#state{next = 0};
locate_start(Attempt, Connection, #state{broker = Broker, job = #{from := {time, Time}, stream := Stream},
                                         reader = Reader, progress = Progress} = State) ->
    From = case warren_copies_replay_position:lookback_ms(Attempt) of
               first -> first;
               Back -> {timestamp, max(0, Time - Back) div 1000}
           end,
    Tag = <<"locate-", (integer_to_binary(Attempt))/binary>>,
    _ = unwrap(warren_agent_amqp:subscribe(Broker, Reader, Stream, Tag, From), consume),
    Position = warren_copies_replay_stream:search_heartbeats(Tag, warren_copies_replay_position:new(Time),
                                                             {Broker, Reader, State#state.marker}),
    _ = warren_agent_broker:call(Broker, amqp_channel, close, [Reader]),
    Next = State#state{reader = open_channel(Broker, Connection)},
    case Position of
        {at, Offset} -> Next#state{next = Offset};
        %% The whole stream, which starts too late.
        {later, none} when From =:= first -> Next#state{next = 0, progress = Progress#{short_ms => null}};
        {later, First} when From =:= first ->
            Next#state{next = 0, progress = Progress#{short_ms => First - Time}};
        {later, _} -> locate_start(Attempt + 1, Connection, Next)
    end.

-spec start_consuming(#state{}) -> #state{}.
start_consuming(#state{broker = Broker, reader = Reader, job = #{stream := Stream, floor := Floor},
                       next = Position, progress = Progress} = State) when is_integer(Position) ->
    Next = max(Position, Floor),
    _ = unwrap(warren_agent_amqp:consume(Broker, Reader, {Stream, <<"carry">>}, ?IN_FLIGHT,
                                         warren_agent_amqp:offset_arguments({offset, Next})), consume),
    report_progress(State#state{next = Next, acked_at = now_ms(),
                                progress = Progress#{state => <<"carrying">>, next => Next}}).

%% Runs until the end marker has been read, and all messages before it are confirmed.
-spec replay_loop(#state{}) -> #state{}.
replay_loop(#state{reader = Reader, writer = Writer, window = Window, progress = Progress,
                   reported_at = Reported} = State) ->
    Ended = is_map_key('end', Progress),
    Due = Reported + ?REPORT_INTERVAL_MS - now_ms(),
    case Ended andalso warren_copies_replay_window:unconfirmed_count(Window) =:= 0 of
        true -> State;
        %% Before the next message: on a busy machine there always is one.
        false when Due =< 0 -> replay_loop(report_progress(State));
        false ->
            receive
                {{'basic.deliver', <<"carry">>, Tag, _, _, Key}, Message} when not Ended ->
                    replay_loop(ack_confirmed(handle_delivery(Tag, Key, Message, State)));
                {{'basic.deliver', _, _, _, _, _}, _} -> replay_loop(State);
                {'basic.ack', Seq, Multiple} ->
                    replay_loop(ack_confirmed(handle_confirm(Seq, Multiple, State)));
                {'basic.nack', Seq, Multiple, _} -> replay_loop(republish(Seq, Multiple, State));
                {{'basic.return', _, _, _, _}, _} -> replay_loop(add_count(delivered, -1, State));
                {'DOWN', _, process, Channel, Why} when Channel =:= Reader; Channel =:= Writer ->
                    _ = report_progress(State),
                    exit({channel, Why});
                {'DOWN', _, process, _, _} -> replay_loop(State)
            after Due ->
                    replay_loop(check_silence(report_progress(State)))
            end
    end.

-spec check_silence(#state{}) -> #state{}.
check_silence(#state{window = Window, acked_at = Since} = State) ->
    case warren_copies_replay_window:unconfirmed_count(Window) =:= 0 andalso now_ms() - Since > ?SILENCE of
        true -> exit({carry, silence});
        false -> State
    end.

-spec handle_delivery(integer(), binary(), {amqp_msg, tuple(), binary()}, #state{}) -> #state{}.
handle_delivery(Tag, Key, {amqp_msg, Properties, Body},
                #state{marker = Marker, window = Window, next = Next} = State) ->
    Offset = warren_agent_amqp:stream_offset(Properties),
    Type = warren_agent_amqp:message_type(Properties),
    Own = Type =:= warren_agent_heartbeat:message_type() orelse Type =:= marker_type(),
    Passed = State#state{window = warren_copies_replay_window:add_skipped(Tag, Offset, Window)},
    case {Body, Own} of
        {Marker, true} -> Passed#state{progress = (State#state.progress)#{'end' => Offset}};
        {_, true} -> Passed;
        %% A stream delivers whole chunks.
        _ when is_integer(Next), Offset < Next -> Passed;
        _ ->
            Message = {Key, {amqp_msg, warren_agent_amqp:remove_offset(Properties), Body}},
            publish(Message, State),
            add_count(read, 1,
                      State#state{window = warren_copies_replay_window:add_published(Tag, Offset, Message,
                                                                                     Window)})
    end.

-spec publish({binary(), tuple()}, #state{}) -> ok.
publish({Key, Message}, #state{broker = Broker, writer = Writer, job = #{route := #{entry := Entry}}}) ->
    _ = unwrap(warren_agent_amqp:publish(Broker, Writer, {Entry, Key, true}, Message), publish),
    ok.

-spec handle_confirm(pos_integer(), boolean(), #state{}) -> #state{}.
handle_confirm(Seq, Multiple, #state{window = Window} = State) ->
    {Count, Left} = warren_copies_replay_window:record_confirm(Seq, Multiple, Window),
    add_count(delivered, Count, State#state{window = Left}).

%% Publishes messages again that a queue refused, since it is full or has no leader. A shovel would drop them.
-spec republish(pos_integer(), boolean(), #state{}) -> #state{}.
republish(Seq, Multiple, #state{window = Window} = State) ->
    timer:sleep(?REPUBLISH_DELAY),
    {Messages, Left} = warren_copies_replay_window:record_nack(Seq, Multiple, Window),
    lists:foreach(fun(Message) -> publish(Message, State) end, Messages),
    report_progress(add_count(refused, length(Messages), State#state{window = Left})).

%% Acknowledges the deliveries whose messages are confirmed.
-spec ack_confirmed(#state{}) -> #state{}.
ack_confirmed(#state{broker = Broker, reader = Reader, window = Window, progress = Progress,
                     acked = Acked} = State) ->
    case warren_copies_replay_window:take_settled(Window) of
        {none, _} -> State;
        {{Tag, Next}, Left} ->
            Now = State#state{window = Left, progress = Progress#{next => Next}, acked_at = now_ms()},
            case Tag - Acked >= ?ACK_BATCH orelse warren_copies_replay_window:unconfirmed_count(Left) =:= 0 of
                true ->
                    warren_agent_amqp:ack(Broker, Reader, Tag),
                    Now#state{acked = Tag};
                false -> Now
            end
    end.

-spec add_count(atom(), integer(), #state{}) -> #state{}.
add_count(What, Count, #state{progress = Progress} = State) ->
    State#state{progress = Progress#{What := maps:get(What, Progress) + Count}}.

-spec report_progress(#state{}) -> #state{}.
report_progress(#state{report = Report, progress = Progress} = State) ->
    _ = Report(Progress),
    State#state{reported_at = now_ms()}.

-spec finish(#state{}, pid()) -> ok.
finish(#state{broker = Broker, writer = Writer, job = #{route := Route}, progress = Progress} = State,
       Connection) ->
    ok = warren_copies_replay_route:remove(Broker, Writer, Route),
    _ = report_progress(State#state{progress = Progress#{state => <<"done">>}}),
    warren_agent_amqp:close(Broker, Connection).

-spec now_ms() -> integer().
now_ms() -> erlang:monotonic_time(millisecond).
