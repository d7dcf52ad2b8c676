%% Makes a classic queue of a delay queue that an application declares without a type.
%%
%% Symfony and Laravel keep a delayed job in a queue with `x-expires` and a dead-letter exchange, which they
%% declare again for each job. That renews the expiry of a classic queue. A quorum queue, the default of
%% warren's vhosts, expires with its jobs. Where the replication's plugin runs, it converts such a queue
%% instead (warren_replication_methods).
-module(warren_broker_delays).

%% rabbit_registry insists on it, and the compiler does not see RabbitMQ.
-behaviour(rabbit_channel_interceptor).
-compile(nowarn_undefined_behaviour).
-dialyzer(no_undefined_callbacks).

-export([start/0, description/0, applies_to/0, init/1, intercept/3]).

%% Not every image has RabbitMQ's header files.
-record('queue.declare', {ticket, queue, passive, durable, exclusive, auto_delete, nowait, arguments}).

-define(TYPE, <<"x-queue-type">>).
%% Whoever gives one of these has chosen a type.
-define(TYPED,
        [?TYPE, <<"x-delivery-limit">>, <<"x-dead-letter-strategy">>, <<"x-quorum-initial-group-size">>,
         <<"x-delayed-retry-type">>]).

-rabbit_boot_step({?MODULE,
                   [{description, "classic queues for delayed jobs"},
                    {mfa, {rabbit_registry, register, [channel_interceptor, <<"warren_delays">>, ?MODULE]}},
                    {requires, recovery}, {enables, routing_ready}]}).

-spec start() -> ok | {error, term()}.
start() -> warren_broker_boot:add_to_plugin(?MODULE, rabbitmq_management_agent).

-spec description() -> [{description, binary()}].
description() -> [{description, <<"Gives applications classic queues for their delayed jobs">>}].

%% RabbitMQ passes every method to every interceptor, and ends all channels if two name the same method.
-spec applies_to() -> [].
applies_to() -> [].

-spec init(tuple()) -> Vhost :: binary().
init(Channel) -> rabbit_channel:get_vhost(Channel).

-spec intercept(tuple(), Content, Vhost :: binary()) -> {tuple(), Content}.
intercept(#'queue.declare'{passive = false, queue = Name, arguments = Arguments} = Method, Content, Vhost) ->
    Keys = [Key || {Key, _, _} <- Arguments],
    IsDelay = [<<"x-expires">>, <<"x-dead-letter-exchange">>] -- Keys =:= [] andalso Keys -- ?TYPED =:= Keys,
    case IsDelay andalso not has_plugin() andalso can_be_classic(rabbit_misc:r(Vhost, queue, Name)) of
        true -> {Method#'queue.declare'{arguments = [{?TYPE, longstr, <<"classic">>} | Arguments]}, Content};
        false -> {Method, Content}
    end;
intercept(Method, Content, _) -> {Method, Content}.

-spec has_plugin() -> boolean().
has_plugin() ->
    rabbit_registry:lookup_module(channel_interceptor, warren_replication_methods) =/= {error, not_found}.

%% A queue that exists keeps its type, and RabbitMQ refuses a declaration with another one.
-spec can_be_classic(tuple()) -> boolean().
can_be_classic(Name) ->
    case rabbit_amqqueue:lookup(Name) of
        {ok, Queue} -> amqqueue:get_type(Queue) =:= rabbit_classic_queue;
        {error, not_found} -> true
    end.
