%% The number of running members of each quorum queue. RabbitMQ's metrics also count a member whose process
%% has ended while its broker goes on.
-module(warren_agent_quorum_members).

-behaviour(warren_agent_worker).

-export([measure/1]).

-spec measure(warren_agent_worker:context()) -> #{warren_agent_config:queue() => non_neg_integer()}.
measure(#{broker := Broker}) ->
    Queues = [Queue
              || warren_agent_node:is_active(),
                 Queue <- warren_agent_config:measured_queues(warren_agent_config:current())],
    case warren_agent_broker:find_raft_servers(Broker, Queues) of
        {ok, Servers} ->
            Names = [Name || {Name, _} <- maps:values(Servers)],
            Running = [running_members(Names, Node, Broker)
                       || Node <- maps:get(running, warren_agent_node:status())],
            #{Queue => length([1 || Members <- Running, is_map_key(Name, Members)])
              || Queue := {Name, _} <- Servers};
        {error, Reason} ->
            warren_agent_log:failure(?MODULE, unknown, "how many members of queues run is unknown: ~ts",
                                     [warren_agent_reasons:describe(Reason)]),
            #{}
    end.

%% The members that run on a node; none if it does not answer.
-spec running_members([atom()], node(), warren_agent_broker:broker()) -> #{atom() => true}.
running_members(Names, Node, Broker) ->
    case warren_agent_broker:call_each_on(Broker, Node, {ra, key_metrics}, [{Name, Node} || Name <- Names]) of
        {ok, Metrics} -> #{Name => true || {Name, #{state := State}} <- lists:zip(Names, Metrics),
                                           State =/= noproc};
        {error, _} -> #{}
    end.
