%% Counts the dead letters that quorum queues still hold, because no other queue has taken them yet.
%%
%% RabbitMQ's own metrics count them neither as ready nor as unacknowledged.
-module(warren_agent_dead_letters).

-behaviour(warren_agent_worker).

-export([measure/1, list_waiting/2]).

-type broker() :: warren_agent_broker:broker().
-type row() :: #{vhost := binary(), queue := binary(), count := pos_integer()}.

%% Clients decide how many queues there are, so only those with the most get series.
-define(CAP, 100).

-spec measure(warren_agent_worker:context()) -> [row()].
measure(#{broker := Broker}) ->
    [Row || warren_agent_node:is_active(),
            Row <- list_waiting(Broker, maps:get(running, warren_agent_node:status()))].

%% A queue's leader has its statistics. Only a queue with more messages than the ready and the unacknowledged
%% ones can hold dead letters.
-spec list_waiting(broker(), [node()]) -> [row()].
list_waiting(Broker, Nodes) ->
    Suspects = [{{'$1', '$2', '$3', '$4', '_'}, [{'>', '$4', {'+', '$2', '$3'}}], ['$1']}],
    Counts = #{Queue => Count
               || Node <- Nodes,
                  {ok, Queues} <- [warren_agent_broker:call_on(Broker, Node, ets, select,
                                                               [queue_coarse_metrics, Suspects])],
                  Queue <- Queues,
                  {ok, [{_, Statistics, _}]} <- [warren_agent_broker:call_on(Broker, Node, ets, lookup,
                                                                             [queue_metrics, Queue])],
                  {messages_dlx, Count} <- Statistics, is_integer(Count), Count > 0},
    Ranked = lists:sort([{-Count, Vhost, Name} || {resource, Vhost, queue, Name} := Count <- Counts]),
    [#{vhost => Vhost, queue => Name, count => -Count}
     || {Count, Vhost, Name} <- lists:sublist(Ranked, ?CAP)].
