%% Keeps the broker's net_ticktime as it is configured.
%%
%% A RabbitMQ node adopts the value of each node that it calls (rabbit_misc:rpc_call/5). So a value from
%% before a rolling restart would outlive all the brokers that were configured with it.
-module(warren_agent_tick_time).

-behaviour(warren_agent_worker).

-export([tick/2]).

-spec tick(none, warren_agent_worker:context()) -> none.
tick(none, #{broker := Broker}) ->
    case {warren_agent_broker:call(Broker, application, get_env, [kernel, net_ticktime]),
          warren_agent_broker:call(Broker, net_kernel, get_net_ticktime, [])} of
        {{ok, {ok, Configured}}, {ok, Current}} when is_integer(Current), Current =/= Configured ->
            warren_agent_broker:cast(Broker, net_kernel, set_net_ticktime, [Configured, 0]);
        _ -> ok
    end,
    none.
