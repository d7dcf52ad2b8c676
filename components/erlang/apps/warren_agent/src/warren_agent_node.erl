%% The connection to the broker beside this agent, and which agent of the region is active.
%%
%% Only the active agent measures, fences and votes. It stays active while it answers and its broker runs: a
%% handover to the agent of a broker that is still starting can cost the lease. If it is gone, the agent with
%% the lowest name takes over. The agents ask each other, and need no lock. Two active agents for a moment do
%% no harm: heartbeats are sent twice, and only one of them can store a ballot.
%%
%% A broker runs if it says so within a second. RabbitMQ's own list waits ten seconds for a silent one.
-module(warren_agent_node).

-behaviour(warren_agent_worker).

-export([is_active/0, status/0, list_majority/0, elect_active/2, agent_node/1]).
-export([start/1, tick/2]).

-export_type([status/0]).

%% connected: to the broker beside this agent; active_node: the active agent; running, absent: the region's
%% brokers; unresponsive: those of the absent that are still connected, and so may only be slow. since: when
%% this agent became active, in milliseconds since 1970. Other agents read the status.
-type status() :: #{connected := boolean(), active := boolean(), active_node := node() | none,
                    running := [node()], absent := [node()], unresponsive := [node()], since => integer()}.
-type brokers() :: #{running := [node()], absent := [node()], unresponsive := [node()]}.
-type agents() :: #{node() => status() | silent}.
%% Turns in a row: that have failed; and in which no agent has said that it is active.
-type state() :: #{failures := non_neg_integer(), waits := non_neg_integer()}.

-define(UNKNOWN, #{connected => false, active => false, active_node => none, running => [], absent => [],
                   unresponsive => []}).
%% Turns for which the status stays while the broker beside this agent, or another agent, is too busy to
%% answer.
-define(PATIENCE, 2).
%% Milliseconds; less than a call to another broker may take.
-define(ANSWER_WITHIN, 900).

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

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{failures => ?PATIENCE, waits => 0}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(#{failures := Failures, waits := Waits} = State, #{broker := Broker, name := Name} = Context) ->
    {Status, Next} = case ensure_connected(Broker) andalso read_brokers(Broker, Name) of
                         {ok, {Brokers, Attended}} -> decide_status(Brokers, Attended, Waits, Context);
                         {error, _} when Failures < ?PATIENCE -> {status(), State#{failures := Failures + 1}};
                         {error, _} -> {maps:put(connected, true, ?UNKNOWN), State};
                         false -> {?UNKNOWN, start(Context)}
                     end,
    log_change(status(), Status),
    warren_agent_cache:put(node, Status),
    Next.

-spec ensure_connected(warren_agent_broker:broker()) -> boolean().
ensure_connected(Broker) when is_atom(Broker) ->
    lists:member(Broker, nodes(hidden)) orelse net_kernel:connect_node(Broker) =:= true;
ensure_connected(_) -> true.

%% Returns the brokers as in the status, and the running ones that have their agent connected.
-spec read_brokers(warren_agent_broker:broker(), node()) -> warren_agent_broker:answer({brokers(), [node()]}).
read_brokers(Broker, Name) ->
    maybe
        {ok, Members} ?= warren_agent_broker:call(Broker, rabbit_nodes, list_members, []),
        {ok, Connected} ?= warren_agent_broker:call(Broker, rabbit_nodes, list_reachable, []),
        {ok, Answers} ?= warren_agent_broker:collect_answers(Broker, Connected, rabbit, is_running, []),
        Running = lists:sort([Node || Node := true <- Answers]),
        {ok, Hidden} ?= warren_agent_broker:collect_answers(Broker, Running, erlang, nodes, [hidden]),
        Unresponsive = Connected -- maps:keys(Answers),
        [] ?= [Node || Node <- Unresponsive ++ (Running -- maps:keys(Hidden)), agent_node(Node) =:= Name],
        {ok, {#{running => Running, absent => lists:sort(Members -- Running), unresponsive => Unresponsive},
              [Node || Node := Nodes <- Hidden, lists:member(agent_node(Node), Nodes)]}}
    else
        {error, Reason} -> {error, Reason};
        Own -> {error, {silent, Own}}
    end.

-spec decide_status(brokers(), [node()], non_neg_integer(), warren_agent_worker:context()) ->
          {status(), state()}.
decide_status(#{running := Running, absent := Absent, unresponsive := Unresponsive} = Brokers, Attended,
              Waits, #{broker := Broker, name := Name, clock := Clock}) ->
    %% The agent of a broker that is cut off is active for itself, and must not be the senior when it returns.
    IsCutOff = length(Running) + length(Unresponsive) =< length(Absent -- Unresponsive),
    Since = case status() of
                #{active := true, since := Earlier} when not IsCutOff -> Earlier;
                _ -> Clock()
            end,
    Own = maps:merge(status(), Brokers#{connected => true, since => Since}),
    {Here, Others} = lists:partition(fun(Node) -> agent_node(Node) =:= Name end, Attended),
    Agents = maps:merge(ask_agents(Broker, Others), #{Name => Own || _ <- Here}),
    Active = elect_active(Agents, Waits < ?PATIENCE),
    IsVacant = [] =:= [Agent || Agent := #{active := true} <- Agents],
    {Own#{active := Active =:= Name, active_node := Active},
     #{failures => 0, waits => if IsVacant -> Waits + 1; true -> 0 end}}.

-spec ask_agents(warren_agent_broker:broker(), [node()]) -> agents().
ask_agents(Broker, Nodes) ->
    Ask = fun(Node) ->
                  Request = [agent_node(Node), ?MODULE, status, [], ?ANSWER_WITHIN],
                  fun() -> warren_agent_broker:call_on(Broker, Node, erpc, call, Request) end
          end,
    #{agent_node(Node) => case Answer of {ok, {ok, #{} = Status}} -> Status; _ -> silent end
      || {Node, Answer} <- lists:zip(Nodes, warren_agent_broker:run_parallel(lists:map(Ask, Nodes)))}.

%% Returns the agent that has been active longest; if there is none, the first one that is ready. While this
%% agent is patient, it takes a silent agent for the active one. Pure.
-spec elect_active(agents(), IsPatient :: boolean()) -> node() | none.
elect_active(Agents, IsPatient) ->
    Active = [{Since, Agent} || Agent := #{active := true, since := Since} <- Agents],
    Silent = [Agent || IsPatient, Agent := silent <- Agents],
    Ready = [Agent || Agent := #{running := Running} <- Agents, Node <- Running, agent_node(Node) =:= Agent],
    hd([Agent || {_, Agent} <- lists:sort(Active)] ++ lists:sort(Silent) ++ lists:sort(Ready) ++ [none]).

%% The node of the agent beside a broker. Agents of all releases have the node name `warden`.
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
