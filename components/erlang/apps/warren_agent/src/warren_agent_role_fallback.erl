%% Fetches another region's role messages while its shovel brings none.
%%
%% A shovel has one connection, runs on one broker, and tries one address at a time. Replacing any of them can
%% take longer than a lease. So while a region is silent, a new connection to it starts each second, beside
%% those that still wait, and consumes the shovel's source queue. Whichever delivers ends the others.
%%
%% Each consumer holds one message at most, so one that is dead keeps no later message from the rest.
-module(warren_agent_role_fallback).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, stop/2, plan_attempt/2, fetch_messages/3]).

%% since: when this agent began to listen; attempted: when it last connected. Monotonic milliseconds.
-record(source, {since :: integer(), attempted :: integer(), fetchers = [] :: [pid()]}).

-type state() :: #{warren_agent_config:role_queue() => #source{}}.

%% Milliseconds without a message, of which a region sends one a second.
-define(OVERDUE, 2000).
%% Milliseconds between two attempts; and the same once a region has been silent for ?LOST.
-define(RETRY, 1000).
-define(SLOW_RETRY, 10_000).
-define(LOST, 30_000).
%% Milliseconds after which a connection that delivers nothing is closed.
-define(IDLE, 3000).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, Context) ->
    Queues = case {warren_agent_node:is_active(), warren_agent_config:fence_config()} of
                 {true, #{ways := RoleQueues}} ->
                     [Queue || {in, _, _} = Queue <- warren_agent_role_sync:drop_replaced(RoleQueues)];
                 _ -> []
             end,
    stop(maps:without(Queues, State), Context),
    Now = erlang:monotonic_time(millisecond),
    New = #source{since = Now, attempted = Now - ?SLOW_RETRY},
    #{Queue => watch_source(Queue, maps:get(Queue, State, New), Now, Context) || Queue <- Queues}.

-spec watch_source(warren_agent_config:role_queue(), #source{}, integer(), warren_agent_worker:context()) ->
          #source{}.
watch_source({in, Vhost, <<"warren.role.from.", Region/binary>> = Shovel},
             #source{since = Since, attempted = Attempted, fetchers = Started} = Source, Now,
             #{broker := Broker, clock := Clock}) ->
    Fetchers = lists:filter(fun erlang:is_process_alive/1, Started),
    {Silence, Via} = case warren_agent_role_sync:last_messages() of
                         #{Region := #{arrived := Arrived, via := Last}} -> {Clock() - Arrived, Last};
                         _ -> {Now - Since, shovel}
                     end,
    case plan_attempt(Silence, Now - Attempted) of
        not_needed ->
            {Delivering, Spare} = lists:partition(fun(Fetcher) -> Fetcher =:= Via end, Fetchers),
            stop_fetchers(Spare),
            Source#source{fetchers = Delivering};
        later -> Source#source{fetchers = Fetchers};
        now ->
            Fetcher = spawn_link(?MODULE, fetch_messages, [Broker, Vhost, Shovel]),
            Source#source{attempted = Now, fetchers = [Fetcher | Fetchers]}
    end.

%% Says when to connect, from the milliseconds since the last message and since the last attempt. Pure.
-spec plan_attempt(integer(), integer()) -> not_needed | now | later.
plan_attempt(Silence, _) when Silence < ?OVERDUE -> not_needed;
plan_attempt(Silence, Waited) when Silence < ?LOST, Waited >= ?RETRY; Waited >= ?SLOW_RETRY -> now;
plan_attempt(_, _) -> later.

%% The entry point of a fetcher. Failures are not logged: the shovel has the same ones, and reports them.
-spec fetch_messages(warren_agent_broker:broker(), binary(), binary()) -> ok.
fetch_messages(Broker, Vhost, Shovel) ->
    maybe
        {ok, [_ | _] = Definition} ?=
            warren_agent_broker:call(Broker, rabbit_runtime_parameters, value, [Vhost, <<"shovel">>, Shovel]),
        #{<<"src-uri">> := OneOrMore, <<"src-queue">> := Queue} ?= maps:from_list(Definition),
        Uris = lists:flatten([OneOrMore]),
        {ok, Connection} ?=
            warren_agent_amqp:connect_by_uri(Broker, lists:nth(rand:uniform(length(Uris)), Uris)),
        consume_queue(Broker, Connection, Queue),
        warren_agent_amqp:close(Broker, Connection)
    else
        _ -> ok
    end.

-spec consume_queue(warren_agent_broker:broker(), pid(), binary()) -> ok.
consume_queue(Broker, Connection, Queue) ->
    maybe
        {ok, Channel} ?= warren_agent_amqp:open_channel(Broker, Connection),
        {ok, _} ?= warren_agent_amqp:consume(Broker, Channel, {Queue, <<>>}, 1),
        forward_messages(Broker, Channel)
    else
        {error, _} -> ok
    end.

-spec forward_messages(warren_agent_broker:broker(), pid()) -> ok.
forward_messages(Broker, Channel) ->
    receive
        {{'basic.deliver', _, Tag, _, _, _}, {amqp_msg, _, Body}} ->
            warren_agent_role_sync:deliver_message(Body),
            warren_agent_amqp:ack(Broker, Channel, Tag),
            forward_messages(Broker, Channel);
        stop -> ok
    after ?IDLE -> ok
    end.

%% By a message: a fetcher that is killed while it connects would leave its connection in the broker.
-spec stop_fetchers([pid()]) -> ok.
stop_fetchers(Fetchers) -> lists:foreach(fun(Fetcher) -> Fetcher ! stop end, Fetchers).

-spec stop(state(), warren_agent_worker:context()) -> ok.
stop(State, _) -> maps:foreach(fun(_, #source{fetchers = Fetchers}) -> stop_fetchers(Fetchers) end, State).
