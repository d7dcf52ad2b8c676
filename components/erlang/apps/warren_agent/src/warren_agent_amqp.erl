%% AMQP 0-9-1 by the broker's own client, which runs in the broker: without a network connection or a
%% password, as for shovels whose URI names no host. Messages come to the process that subscribes.
%%
%% A connection is linked to the process that opens it, and ends with it.
-module(warren_agent_amqp).

-export([connect/2, connect_by_uri/2, open_channel/2, close/2, publish/5, consume/4, ack/3, enable_confirms/2,
         publish_and_confirm/4, message_type/1]).

%% The name of the agent's connections, as operators know it from the list of connections.
-define(NAME, <<"warden">>).
%% A slow confirm is still a confirm: giving up early would report a busy broker as one that confirms nothing.
-define(CONFIRM_TIMEOUT_MS, 60_000).
%% Positions in the properties (#'P_basic'{}), which are in the order of AMQP 0-9-1.
-define(CONTENT_TYPE, 2).
-define(DELIVERY_MODE, 5).
-define(TYPE, 12).

-spec connect(warren_agent_broker:broker(), binary()) -> warren_agent_broker:answer(pid()).
connect(Broker, Vhost) ->
    Node = if is_atom(Broker) -> Broker; true -> node() end,
    %% #amqp_params_direct{}: no user, so no password; the vhost; the broker's own node.
    Direct = {amqp_params_direct, none, none, Vhost, Node, none, []},
    maybe
        {ok, Connection} ?=
            expect_process(warren_agent_broker:call(Broker, amqp_connection, start, [Direct, ?NAME])),
        true = link(Connection),
        {ok, Connection}
    end.

%% Connects from the broker to another cluster, within the time limit that the URI has.
-spec connect_by_uri(warren_agent_broker:broker(), binary()) -> warren_agent_broker:answer(pid()).
connect_by_uri(Broker, Uri) ->
    maybe
        {ok, {ok, Parameters}} ?= warren_agent_broker:call(Broker, amqp_uri, parse, [binary_to_list(Uri)]),
        {ok, {ok, Connection}} ?=
            warren_agent_broker:call_within(infinity, Broker, amqp_connection, start, [Parameters, ?NAME]),
        true = link(Connection),
        {ok, Connection}
    else
        {_, Reason} -> {error, Reason}
    end.

-spec open_channel(warren_agent_broker:broker(), pid()) -> warren_agent_broker:answer(pid()).
open_channel(Broker, Connection) ->
    expect_process(warren_agent_broker:call(Broker, amqp_connection, open_channel, [Connection])).

%% Unwraps the AMQP client's own result, {ok, Process} or an error.
-spec expect_process(warren_agent_broker:answer(term())) -> warren_agent_broker:answer(pid()).
expect_process({ok, {ok, Process}}) when is_pid(Process) -> {ok, Process};
expect_process({ok, Other}) -> {error, Other};
expect_process({error, Reason}) -> {error, Reason}.

-spec close(warren_agent_broker:broker(), pid()) -> ok.
close(Broker, Connection) ->
    true = unlink(Connection),
    _ = warren_agent_broker:call(Broker, amqp_connection, close, [Connection]),
    ok.

%% Sends a synchronous method, and returns the broker's reply.
-spec call(warren_agent_broker:broker(), pid(), tuple()) -> warren_agent_broker:answer(term()).
call(Broker, Channel, Method) -> warren_agent_broker:call(Broker, amqp_channel, call, [Channel, Method]).

%% Publishes a persistent JSON message of a type to an exchange, with a routing key.
-spec publish(warren_agent_broker:broker(), pid(), {binary(), binary()}, binary(), binary()) ->
          warren_agent_broker:answer(term()).
publish(Broker, Channel, {Exchange, Key}, Type, Body) ->
    Fields = [{1, 'P_basic'}, {?CONTENT_TYPE, <<"application/json">>}, {?DELIVERY_MODE, 2}, {?TYPE, Type}],
    warren_agent_broker:call(Broker, amqp_channel, cast,
                             [Channel, {'basic.publish', 0, Exchange, Key, false, false},
                              {amqp_msg, erlang:make_tuple(15, undefined, Fields), Body}]).

%% Consumes a queue. The calling process gets the client's messages: {{'basic.deliver', Consumer, Tag,
%% Redelivered, Exchange, RoutingKey}, {amqp_msg, Properties, Body}}.
%% Prefetch: number of deliveries that may be unacknowledged.
-spec consume(warren_agent_broker:broker(), pid(), {binary(), binary()}, pos_integer()) ->
          warren_agent_broker:answer(term()).
consume(Broker, Channel, {Queue, Consumer}, Prefetch) ->
    Consume = {'basic.consume', 0, Queue, Consumer, false, false, false, false, []},
    maybe
        Limited = call(Broker, Channel, {'basic.qos', 0, Prefetch, false}),
        ok ?= warren_agent_broker:expect({'basic.qos_ok'}, Limited),
        warren_agent_broker:call(Broker, amqp_channel, subscribe, [Channel, Consume, self()])
    end.

%% Acknowledges all deliveries up to Tag. Waits until the client has taken it: if two overtook each other, the
%% broker would close the channel.
-spec ack(warren_agent_broker:broker(), pid(), integer()) -> ok.
ack(Broker, Channel, Tag) ->
    _ = warren_agent_broker:call(Broker, amqp_channel, cast, [Channel, {'basic.ack', Tag, true}]),
    ok.

%% Makes the broker confirm what this channel publishes.
-spec enable_confirms(warren_agent_broker:broker(), pid()) -> ok | {error, term()}.
enable_confirms(Broker, Channel) ->
    warren_agent_broker:expect({'confirm.select_ok'}, call(Broker, Channel, {'confirm.select', false})).

%% Publishes to an existing queue, and waits for the confirm.
-spec publish_and_confirm(warren_agent_broker:broker(), pid(), binary(), binary()) -> ok | {error, term()}.
publish_and_confirm(Broker, Channel, Queue, Body) ->
    Declare = {'queue.declare', 0, Queue, true, false, false, false, false, []},
    Limit = ?CONFIRM_TIMEOUT_MS + 1000,
    maybe
        %% A message that is routed to no queue is confirmed too.
        {ok, {'queue.declare_ok', _, _, _}} ?=
            warren_agent_broker:call_within(Limit, Broker, amqp_channel, call, [Channel, Declare]),
        {ok, _} ?= publish(Broker, Channel, {<<>>, Queue}, <<"warren.probe">>, Body),
        Confirmed = warren_agent_broker:call_within(Limit, Broker, amqp_channel, wait_for_confirms,
                                                    [Channel, {?CONFIRM_TIMEOUT_MS, millisecond}]),
        warren_agent_broker:expect(true, Confirmed)
    else
        {ok, Other} -> {error, Other};
        Error -> Error
    end.

-spec message_type(tuple()) -> term().
message_type(Properties) -> element(?TYPE, Properties).
