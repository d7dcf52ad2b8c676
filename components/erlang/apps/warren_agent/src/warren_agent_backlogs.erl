%% The size of each link's outbound queue, and the limit in effect on it.
%%
%% The queues are found by their names, since the agent's configuration lacks those of removed links.
-module(warren_agent_backlogs).

-behaviour(warren_agent_worker).

-export([measure/1, list_backlogs/1]).

-type broker() :: warren_agent_broker:broker().
%% In bytes. abandoned: its link was removed. Neither such a queue has a limit, nor that of a federation
%% which somebody else runs.
-type backlog() :: #{vhost := binary(), queue := binary(), bytes := integer(), limit => integer(),
                     abandoned => true}.

%% The policy for the queues of removed links (`link_definitions/orphaned_queues.py`).
-define(UNFETCHED, <<"warren.unfetched">>).

-spec measure(warren_agent_worker:context()) -> [backlog()].
measure(#{broker := Broker}) ->
    [Backlog || warren_agent_node:is_active(), Backlog <- list_backlogs(Broker)].

%% Leaves out the queues that have no statistics, such as those without a leader.
-spec list_backlogs(broker()) -> [backlog()].
list_backlogs(Broker) ->
    [Backlog || {ok, Queues} <- [warren_agent_broker:call(Broker, rabbit_amqqueue, list_names, [])],
                {resource, _, queue, Name} = Queue <- lists:sort(Queues), is_outbound_queue(Name),
                #{} = Backlog <- [measure_queue(Broker, Queue)]].

%% Heartbeats may be dropped.
-spec is_outbound_queue(binary()) -> boolean().
is_outbound_queue(<<"federation: warren.heartbeat -> ", _/binary>>) -> false;
is_outbound_queue(<<"federation: ", _/binary>>) -> true;
is_outbound_queue(<<"warren.tee.", Rest/binary>>) -> binary:match(Rest, <<".shovel:">>) =/= nomatch;
is_outbound_queue(_) -> false.

-spec measure_queue(broker(), {resource, binary(), queue, binary()}) -> backlog() | unknown.
measure_queue(Broker, {resource, Vhost, queue, Name} = Resource) ->
    maybe
        {ok, {ok, Queue}} ?= warren_agent_broker:call(Broker, rabbit_amqqueue, lookup, [Resource]),
        {ok, Limit} ?= warren_agent_broker:call(Broker, rabbit_policy, get, [<<"max-length-bytes">>, Queue]),
        {ok, Policy} ?= warren_agent_broker:call(Broker, rabbit_policy, name, [Queue]),
        {ok, Server} ?= warren_agent_broker:call(Broker, amqqueue, get_pid, [Queue]),
        {ok, Node} ?= find_node(Server),
        {ok, [{_, Statistics, _}]} ?=
            warren_agent_broker:call_on(Broker, Node, ets, lookup, [queue_metrics, Resource]),
        {_, Bytes} ?= lists:keyfind(message_bytes, 1, Statistics),
        Backlog = #{vhost => Vhost, queue => Name, bytes => Bytes},
        if Policy =:= ?UNFETCHED -> Backlog#{abandoned => true};
           Limit =:= undefined -> Backlog;
           true -> Backlog#{limit => Limit}
        end
    else
        _ -> unknown
    end.

%% The node of a quorum queue's leader, or of a classic queue, has the statistics.
-spec find_node(term()) -> {ok, node()} | error.
find_node({_, Node}) -> {ok, Node};
find_node(Process) when is_pid(Process) -> {ok, node(Process)};
find_node(_) -> error.
