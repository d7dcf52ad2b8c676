%% Counts MQTT's retained messages, which no standby has.
%%
%% RabbitMQ keeps them in a table of each broker, for each vhost, and does not even copy them between brokers.
-module(warren_agent_retained).

-export([count/2]).

%% Returns those of all vhosts. A topic that several brokers retain counts once for each.
-spec count(warren_agent_broker:broker(), [node()]) -> non_neg_integer().
count(Broker, Running) ->
    maybe
        %% Calling a module that a broker lacks would make it search its code path.
        {ok, Pid} ?= warren_agent_broker:call(Broker, erlang, whereis, [rabbit_mqtt_retainer_sup]),
        true ?= is_pid(Pid),
        {ok, Vhosts} ?= warren_agent_broker:call(Broker, rabbit_vhost, list_names, []),
        {ok, Tables} ?=
            warren_agent_broker:call_each(Broker, {rabbit_mqtt_util, vhost_name_to_table_name}, Vhosts),
        lists:sum([Size || Node <- Running,
                           {ok, Sizes} <- [warren_agent_broker:call_each_on(Broker, Node, {dets, info, size},
                                                                            Tables)],
                           Size <- Sizes, is_integer(Size)])
    else
        _ -> 0
    end.
