%% The connection to the broker beside this agent, and which agent of the region is active.
%%
%% Only the active agent measures and sends heartbeats: the one beside the running broker with the lowest
%% name. All agents see the same brokers, so they need no lock. If a broker or its agent is gone, the next
%% turn finds another one. Two active agents for a moment do no harm: heartbeats are sent twice.
%%
%% A broker runs if it says so within a second. RabbitMQ's own list waits ten seconds for a silent one.
-module(warren_agent_node).

-behaviour(warren_agent_worker).

-export([is_active/0, status/0, list_majority/0, elect_active/1, agent_node/1]).
-export([start/1, tick/2]).

-export_type([status/0]).

%% connected: to the broker beside this agent; active_node: the active agent; running, absent: the region's
%% brokers; unresponsive: those of the absent that are still connected, and so may only be slow.
-type status() :: #{connected := boolean(), active := boolean(), active_node := node() | none,
                    running := [node()], absent := [node()], unresponsive := [node()]}.

-define(UNKNOWN, #{connected => false, active => false, active_node => none, running => [], absent => [],
                   unresponsive => []}).
%% Turns for which the status stays while the broker beside this agent is too busy to answer.
-define(PATIENCE, 2).

-spec is_active() -> boolean().
is_active() -> maps:get(active, status()).

-spec status() -> status().
status() -> warren_agent_cache:get(node, ?UNKNOWN).

%% Returns the running brokers if they are a majority. What fewer remember says nothing of the region: one
%% that was cut off has lost its lease, and one that has restarted its memory.
-spec list_majority() -> warren_agent_broker:answer([node()]).
list_majority() ->
    case status() of
        #{running := Running, absent := Absent} when length(Running) > length(Absent) -> {ok, Running};
        #{absent := Absent} -> {error, {silent, Absent}}
    end.

%% The state is the number of turns that have failed in a row.
-spec start(warren_agent_worker:context()) -> non_neg_integer().
start(_) -> ?PATIENCE.

-spec tick(non_neg_integer(), warren_agent_worker:context()) -> non_neg_integer().
tick(Failures, #{broker := Broker, name := Name}) ->
    {Status, Next} = case ensure_connected(Broker) andalso read_status(Broker, Name) of
                         {ok, Read} -> {Read, 0};
                         {error, _} when Failures < ?PATIENCE -> {status(), Failures + 1};
                         {error, _} -> {maps:put(connected, true, ?UNKNOWN), Failures};
                         false -> {?UNKNOWN, ?PATIENCE}
                     end,
    log_change(status(), Status),
    warren_agent_cache:put(node, Status),
    Next.

-spec ensure_connected(warren_agent_broker:broker()) -> boolean().
ensure_connected(Broker) when is_atom(Broker) ->
    lists:member(Broker, nodes(hidden)) orelse net_kernel:connect_node(Broker) =:= true;
ensure_connected(_) -> true.

-spec read_status(warren_agent_broker:broker(), node()) -> warren_agent_broker:answer(status()).
read_status(Broker, Name) ->
    maybe
        {ok, Members} ?= warren_agent_broker:call(Broker, rabbit_nodes, list_members, []),
        {ok, Connected} ?= warren_agent_broker:call(Broker, rabbit_nodes, list_reachable, []),
        {ok, Answers} ?= warren_agent_broker:collect_answers(Broker, Connected, rabbit, is_running, []),
        Running = lists:sort([Node || Node := true <- Answers]),
        {ok, Hidden} ?= warren_agent_broker:collect_answers(Broker, Running, erlang, nodes, [hidden]),
        Active = elect_active(lists:sort(maps:to_list(Hidden))),
        {ok, #{connected => true, active_node => Active, active => Active =:= Name, running => Running,
               absent => lists:sort(Members -- Running), unresponsive => Connected -- maps:keys(Answers)}}
    end.

%% Returns the agent of the first broker that has one connected.
-spec elect_active([{node(), [node()]}]) -> node() | none.
elect_active(Brokers) ->
    case [Agent || {Node, Hidden} <- Brokers, Agent <- [agent_node(Node)], lists:member(Agent, Hidden)] of
        [Agent | _] -> Agent;
        [] -> none
    end.

%% The node of the agent beside a broker.
-spec agent_node(node()) -> node().
agent_node(Node) ->
    [_, Host] = string:split(atom_to_list(Node), "@"),
    %% One atom for each broker of the cluster, which are few.
    list_to_atom("warden@" ++ Host).

-spec log_change(status(), status()) -> ok.
log_change(#{connected := C, active := A}, #{connected := C, active := A}) -> ok;
log_change(_, #{connected := false}) -> warren_agent_log:info("the broker's node can't be reached", []);
log_change(_, #{active := true}) -> warren_agent_log:info("this agent measures and sends heartbeats", []);
log_change(_, #{active_node := none}) -> warren_agent_log:info("this agent waits for a broker to start", []);
log_change(_, #{active_node := Node}) -> warren_agent_log:info("~ts measures; this agent waits", [Node]).
