%% Consumes the heartbeats that other regions send to this one, from queues and from the end of streams.
-module(warren_agent_heartbeat_consumer).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2, merge_heartbeat/3]).

%% Vhost and name of a queue that receives heartbeats, and whether it is a stream.
-type source() :: {binary(), binary(), boolean()}.
%% tries: how often a consumer was started for each source, and when last.
-type state() :: #{channels := warren_agent_channels:channels(),
                   tries := #{source() => {pos_integer(), integer()}}}.

%% Seconds before the present from which a stream is read at the start: a few heartbeats. If there are none,
%% the region may be lost, and a replay needs its last watermarks: then more, and finally all.
-define(LOOKBACKS, [5, 120, 3600, 86_400]).
%% Milliseconds without a heartbeat after which a stream is read from further back.
-define(REWIND_AFTER, 4000).
%% Deliveries that are acknowledged together, unless there is a heartbeat among them.
-define(ACK_BATCH, 5).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{channels => warren_agent_channels:new(?MODULE), tries => #{}}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(#{channels := Channels} = State, #{broker := Broker, clock := Clock} = Context) ->
    case warren_agent_node:is_active() of
        false ->
            warren_agent_cache:delete([beat, listening]),
            _ = stop(State, Context),
            start(Context);
        true ->
            Wanted = heartbeat_sources(warren_agent_config:current()),
            Now = Clock(),
            Left = warren_agent_channels:close_all_except(Wanted -- streams_to_rewind(Wanted, Now, State),
                                                          Broker, Channels),
            forget_removed_links(Wanted),
            lists:foldl(fun(Source, All) -> ensure_consumer(Source, Broker, Now, All) end,
                        State#{channels := Left}, Wanted)
    end.

%% Returns the streams that gave no heartbeat, and that can be read from an earlier position.
-spec streams_to_rewind([source()], integer(), state()) -> [source()].
streams_to_rewind(Wanted, Now, #{tries := Tries, channels := Channels}) ->
    Open = warren_agent_channels:open_purposes(Channels),
    [Source || {Vhost, Queue, true} = Source <- Wanted, lists:member(Source, Open),
               #{Source := {Times, At}} <- [Tries],
               Times =< length(?LOOKBACKS), Now - At >= ?REWIND_AFTER, not has_heartbeat({Vhost, Queue})].

-spec has_heartbeat(warren_agent_config:queue()) -> boolean().
has_heartbeat(Queue) ->
    lists:any(fun({beat, One, _}) -> One =:= Queue end, maps:keys(warren_agent_cache:entries_of_kind(beat))).

-spec heartbeat_sources(warren_agent_config:config()) -> [source()].
heartbeat_sources(Config) ->
    lists:usort([{Vhost, Queue, Stream}
                 || #{vhost := Vhost, queue := Queue, stream := Stream}
                     <- warren_agent_config:incoming_heartbeats(Config)]).

%% Forgets what came through links that are not declared any more.
-spec forget_removed_links([source()]) -> ok.
forget_removed_links(Wanted) ->
    Listening = [Queue || {listening, Queue} <- maps:keys(warren_agent_cache:entries_of_kind(listening))],
    case Listening -- [{Vhost, Queue} || {Vhost, Queue, _} <- Wanted] of
        [] -> ok;
        _ -> warren_agent_cache:delete([beat, listening])
    end.

-spec ensure_consumer(source(), warren_agent_broker:broker(), integer(), state()) -> state().
ensure_consumer({Vhost, Queue, _} = Source, Broker, Now, #{channels := Channels, tries := Tries} = State) ->
    %% Without a heartbeat, the link is behind since this agent began to listen.
    Since = warren_agent_cache:get({listening, {Vhost, Queue}}, Now),
    warren_agent_cache:put({listening, {Vhost, Queue}}, Since),
    {Before, _} = maps:get(Source, Tries, {0, Now}),
    case warren_agent_channels:consume(Source, {Vhost, Queue}, start_position(Source, Before, Now), Broker,
                                       Channels) of
        {new, Open} -> State#{channels := Open, tries := Tries#{Source => {Before + 1, Now}}};
        {_, Open} -> State#{channels := Open}
    end.

%% Before: the number of earlier tries.
-spec start_position(source(), non_neg_integer(), integer()) -> warren_agent_amqp:start_position().
start_position({_, _, false}, _, _) -> none;
start_position({Vhost, Queue, true}, Before, Now) ->
    case has_heartbeat({Vhost, Queue}) of
        true -> {timestamp, Now div 1000 - hd(?LOOKBACKS)};
        false when Before < length(?LOOKBACKS) ->
            {timestamp, max(0, Now div 1000 - lists:nth(Before + 1, ?LOOKBACKS))};
        false -> first
    end.

-spec handle_message(term(), state(), warren_agent_worker:context()) -> state().
handle_message({{'basic.deliver', Consumer, Tag, _, Exchange, _}, {amqp_msg, Properties, Body}},
               #{channels := Channels} = State, #{broker := Broker, clock := Clock}) ->
    case warren_agent_channels:find_consumer(Consumer, Channels) of
        %% An application can reach the queue by the default exchange, which no federation link uses.
        {ok, {_, _, false}, Channel} when Exchange =:= <<>> ->
            warren_agent_amqp:ack(Broker, Channel, Tag),
            State;
        {ok, {Vhost, Queue, _}, Channel} ->
            Read = warren_agent_heartbeat:from_message(Properties, Body),
            record_heartbeat({Vhost, Queue}, Read, Clock()),
            _ = (Read =/= none orelse Tag rem ?ACK_BATCH =:= 0)
                andalso warren_agent_amqp:ack(Broker, Channel, Tag),
            State;
        none -> State
    end;
handle_message(Message, #{channels := Channels, tries := Tries} = State, #{broker := Broker}) ->
    Left = warren_agent_channels:handle_closure(Message, Broker, Channels),
    State#{channels := Left, tries := maps:with(warren_agent_channels:open_purposes(Left), Tries)}.

-spec record_heartbeat(warren_agent_config:queue(),
                       {ok, warren_agent_heartbeat:heartbeat()} | {error, term()} | none, integer()) -> ok.
record_heartbeat(Queue, {ok, #{source := From} = Heartbeat}, Now) ->
    Key = {beat, Queue, From},
    warren_agent_cache:increment({received, beats}),
    warren_agent_cache:put(Key, merge_heartbeat(Heartbeat, Now, warren_agent_cache:get(Key, none)));
record_heartbeat(_, {error, Reason}, _) ->
    warren_agent_log:failure(?MODULE, heartbeat, "a heartbeat can't be read: ~ts",
                             [warren_agent_reasons:describe(Reason)]);
record_heartbeat(_, none, _) -> ok.

%% The latest heartbeat, with the time when it arrived, and for each watermark the time when it was sent. If a
%% heartbeat lacks a queue, since its leader was not found, the last watermark stays: an older one is safe.
-spec merge_heartbeat(warren_agent_heartbeat:heartbeat(), integer(), none | map()) -> map().
merge_heartbeat(#{time := Time, marks := Watermarks} = Heartbeat, Now, Last) ->
    SentAt = #{Queue => Time || Queue := _ <- Watermarks},
    case Last of
        none -> Heartbeat#{arrived => Now, sent_at => SentAt};
        #{time := Before, marks := Previous, sent_at := Times} when Time >= Before ->
            Heartbeat#{arrived => Now, marks := maps:merge(Previous, Watermarks),
                       sent_at => maps:merge(Times, SentAt)};
        _ -> Last
    end.

-spec stop(state(), warren_agent_worker:context()) -> warren_agent_channels:channels().
stop(#{channels := Channels}, #{broker := Broker}) -> warren_agent_channels:close_all(Broker, Channels).
