%% Counts the messages that applications' exchanges receive while the region is closed: no region delivers
%% them.
%%
%% Fencing refuses the users that it knows. Messages of any other user, such as one that was made by hand,
%% show here.
-module(warren_agent_publish_counter).

-behaviour(warren_agent_worker).

-export([published_while_closed/0]).
-export([start/1, tick/2]).

%% What the exchanges of each broker had received at the last turn, while the region is closed.
-type state() :: #{node() => non_neg_integer()}.

-define(TIMEOUT_MS, 1000).

%% Returns the count since this agent started.
-spec published_while_closed() -> non_neg_integer().
published_while_closed() -> warren_agent_cache:get(intake, 0).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{}.

%% Compares two turns in which the region is closed, so that nothing counts that came before.
-spec tick(state(), warren_agent_worker:context()) -> state().
tick(Before, #{broker := Broker}) ->
    case {warren_agent_node:is_active(), warren_agent_fence:status(), warren_agent_config:fence_config()} of
        {true, #{open := false, reachable := false}, #{exchanges := [_ | _] = Exchanges}} ->
            count_publishes(Before, Exchanges, Broker);
        _ -> #{}
    end.

-spec count_publishes(state(), [warren_agent_config:exchange()], warren_agent_broker:broker()) -> state().
count_publishes(Before, Exchanges, Broker) ->
    Nodes = maps:get(running, warren_agent_node:status()),
    %% The first figure in RabbitMQ's row of an exchange is the number of messages published to it.
    Rows = [{{{resource, Vhost, exchange, Name}, '$1', '_', '_', '_', '_'}, [], ['$1']}
            || {Vhost, Name} <- Exchanges],
    case warren_agent_broker:call(Broker, erpc, multicall,
                                  [Nodes, ets, select, [exchange_metrics, Rows], ?TIMEOUT_MS]) of
        {ok, Answers} when is_list(Answers) ->
            Now = #{Node => lists:sum(Counts) || {Node, {ok, Counts}} <- lists:zip(Nodes, Answers)},
            %% A broker that restarted counts from 0.
            More = lists:sum([max(0, Count - Old) || Node := Count <- Now, #{Node := Old} <- [Before]]),
            warren_agent_cache:put(intake, published_while_closed() + More),
            log_publishes(More),
            maps:merge(Before, Now);
        Other ->
            warren_agent_log:failure(?MODULE, unknown, "what exchanges take is unknown: ~ts",
                                     [warren_agent_reasons:describe(Other)]),
            Before
    end.

-spec log_publishes(non_neg_integer()) -> ok.
log_publishes(0) -> ok;
log_publishes(More) ->
    warren_agent_log:throttled({?MODULE, taken}, "~b messages were published to this region, which is closed",
                               [More]).
