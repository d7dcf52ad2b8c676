%% Consumes the heartbeats that other regions send to this one.
-module(warren_agent_heartbeat_consumer).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2]).

-type queue() :: warren_agent_config:queue().
-type channels() :: warren_agent_channels:channels().

-spec start(warren_agent_worker:context()) -> channels().
start(_) -> warren_agent_channels:new(?MODULE).

-spec tick(channels(), warren_agent_worker:context()) -> channels().
tick(Channels, #{broker := Broker, clock := Clock} = Context) ->
    case warren_agent_node:is_active() of
        false ->
            warren_agent_cache:delete([beat, listening]),
            stop(Channels, Context);
        true ->
            Wanted = list_heartbeat_queues(warren_agent_config:current()),
            Now = Clock(),
            Left = warren_agent_channels:close_all_except(Wanted, Broker, Channels),
            forget_removed_links(Wanted),
            lists:foldl(fun(Queue, Open) -> ensure_consumer(Queue, Broker, Now, Open) end, Left, Wanted)
    end.

-spec list_heartbeat_queues(warren_agent_config:config()) -> [queue()].
list_heartbeat_queues(Config) ->
    lists:usort([{Vhost, Queue}
                 || #{vhost := Vhost, queue := Queue} <- warren_agent_config:incoming_heartbeats(Config)]).

%% Forgets what came through links that are not declared any more.
-spec forget_removed_links([queue()]) -> ok.
forget_removed_links(Wanted) ->
    case [Queue || {listening, Queue} := _ <- warren_agent_cache:entries_of_kind(listening)] -- Wanted of
        [] -> ok;
        _ -> warren_agent_cache:delete([beat, listening])
    end.

-spec ensure_consumer(queue(), warren_agent_broker:broker(), integer(), channels()) -> channels().
ensure_consumer(Queue, Broker, Now, Channels) ->
    %% Without a heartbeat, the link is behind since this agent began to listen.
    warren_agent_cache:put({listening, Queue}, warren_agent_cache:get({listening, Queue}, Now)),
    warren_agent_channels:consume(Queue, Queue, Broker, Channels).

-spec handle_message(term(), channels(), warren_agent_worker:context()) -> channels().
handle_message({{'basic.deliver', Consumer, Tag, _, Exchange, _}, {amqp_msg, Properties, Body}}, Channels,
               #{broker := Broker, clock := Clock}) ->
    case warren_agent_channels:find_consumer(Consumer, Channels) of
        %% An application can reach the queue by the default exchange, which no federation link uses.
        {ok, _, Channel} when Exchange =:= <<>> -> warren_agent_amqp:ack(Broker, Channel, Tag);
        {ok, Queue, Channel} ->
            record_heartbeat(Queue, warren_agent_heartbeat:from_message(Properties, Body), Clock()),
            warren_agent_amqp:ack(Broker, Channel, Tag);
        none -> ok
    end,
    Channels;
handle_message(Message, Channels, #{broker := Broker}) ->
    warren_agent_channels:handle_closure(Message, Broker, Channels).

%% Keeps the latest heartbeat of each source, with the time when it arrived.
-spec record_heartbeat(queue(), {ok, warren_agent_heartbeat:heartbeat()} | {error, term()} | none,
                       integer()) -> ok.
record_heartbeat(Queue, {ok, #{source := From, time := Time} = Heartbeat}, Now) ->
    Key = {beat, Queue, From},
    warren_agent_cache:increment({received, beats}),
    case warren_agent_cache:get(Key, none) of
        #{time := Before} when Time < Before -> ok;
        _ -> warren_agent_cache:put(Key, Heartbeat#{arrived => Now})
    end;
record_heartbeat(_, {error, Reason}, _) ->
    warren_agent_log:failure(?MODULE, heartbeat, "a heartbeat can't be read: ~ts",
                             [warren_agent_reasons:describe(Reason)]);
record_heartbeat(_, none, _) -> ok.

-spec stop(channels(), warren_agent_worker:context()) -> channels().
stop(Channels, #{broker := Broker}) -> warren_agent_channels:close_all(Broker, Channels).
