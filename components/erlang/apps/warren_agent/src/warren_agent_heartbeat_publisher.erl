%% Publishes heartbeats on the route of each link that leads out of this region, once a second.
-module(warren_agent_heartbeat_publisher).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2]).

-type channels() :: warren_agent_channels:channels().
%% Vhost, exchange and routing key.
-type route() :: {binary(), binary(), binary()}.

-spec start(warren_agent_worker:context()) -> channels().
start(_) -> warren_agent_channels:new(?MODULE).

-spec tick(channels(), warren_agent_worker:context()) -> channels().
tick(Channels, #{broker := Broker, clock := Clock}) ->
    case warren_agent_node:is_active() of
        false -> warren_agent_channels:close_all(Broker, Channels);
        true ->
            #{region := Region} = Config = warren_agent_config:current(),
            lists:foldl(fun(Route, Open) ->
                                publish_heartbeat(Route, #{source => Region, time => Clock()}, Broker, Open)
                        end, Channels, heartbeat_routes(Config))
    end.

%% Links that share a route share its heartbeat.
-spec heartbeat_routes(warren_agent_config:config()) -> [route()].
heartbeat_routes(Config) ->
    lists:usort([{Vhost, Exchange, Key}
                 || #{vhost := Vhost, exchange := Exchange, routing_key := Key}
                        <- warren_agent_config:outgoing_heartbeats(Config)]).

-spec publish_heartbeat(route(), warren_agent_heartbeat:heartbeat(), warren_agent_broker:broker(),
                        channels()) -> channels().
publish_heartbeat({Vhost, Exchange, Key} = Route, Heartbeat, Broker, Channels) ->
    case warren_agent_channels:ensure_channel(Route, Vhost, Broker, Channels) of
        {none, Open} -> Open;
        {_, Channel, Open} ->
            _ = warren_agent_amqp:publish(Broker, Channel, {Exchange, Key},
                                          warren_agent_heartbeat:message_type(),
                                          warren_agent_heartbeat:encode(Heartbeat)),
            warren_agent_cache:increment({sent, beats}),
            Open
    end.

-spec handle_message(term(), channels(), warren_agent_worker:context()) -> channels().
handle_message(Message, Channels, #{broker := Broker}) ->
    warren_agent_channels:handle_closure(Message, Broker, Channels).

-spec stop(channels(), warren_agent_worker:context()) -> channels().
stop(Channels, #{broker := Broker}) -> warren_agent_channels:close_all(Broker, Channels).
