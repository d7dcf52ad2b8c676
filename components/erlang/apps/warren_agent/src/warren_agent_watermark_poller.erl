%% Asks the leader of each quorum queue for its oldest unacknowledged message, twice a second.
-module(warren_agent_watermark_poller).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, group_by_leader/2, query_oldest/3]).

-type broker() :: warren_agent_broker:broker().
-type queue() :: warren_agent_config:queue().
%% servers: the Raft server of each queue, as the metadata store had it at `looked`.
-type state() :: #{servers := #{warren_agent_config:queue() => {atom(), node()}},
                   wanted := [warren_agent_config:queue()], looked := integer()}.

%% Milliseconds. Queues rarely come and go; leaders are looked up each time.
-define(REFRESH_INTERVAL, 5000).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{servers => #{}, wanted => [], looked => 0}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, #{broker := Broker, clock := Clock} = Context) ->
    case warren_agent_node:is_active() of
        true ->
            Wanted = warren_agent_config:measured_queues(warren_agent_config:current()),
            #{servers := Servers} = Next = refresh_servers(State, Wanted, Broker, Clock()),
            _ = warren_agent_broker:run_parallel([fun() -> poll_node(Broker, Clock, Node, Queues) end
                                                  || Node := Queues <- group_by_leader(Servers, Broker)]),
            forget_removed_queues(Servers),
            Next;
        false ->
            warren_agent_cache:delete([watermark]),
            start(Context)
    end.

%% Forgets all watermarks if one is of a queue that is not measured any more.
-spec forget_removed_queues(#{queue() => term()}) -> ok.
forget_removed_queues(Keep) ->
    case [Queue
          || {watermark, Queue} <- maps:keys(warren_agent_cache:entries_of_kind(watermark)),
             not is_map_key(Queue, Keep)] of
        [] -> ok;
        _ -> warren_agent_cache:delete([watermark])
    end.

-spec refresh_servers(state(), [queue()], broker(), integer()) -> state().
refresh_servers(#{wanted := Wanted, looked := Looked} = State, Wanted, _, Now)
  when Now - Looked < ?REFRESH_INTERVAL ->
    State;
refresh_servers(State, Wanted, Broker, Now) ->
    case warren_agent_broker:find_raft_servers(Broker, Wanted) of
        {ok, Servers} -> #{servers => Servers, wanted => Wanted, looked => Now};
        {error, _} -> State
    end.

%% The queues by the node of their leader. For a queue with a member on the broker's node, the node's own
%% table has a new leader at once; for others the metadata store has it a little later.
-spec group_by_leader(#{queue() => {atom(), node()}}, broker()) -> #{node() => [{queue(), {atom(), node()}}]}.
group_by_leader(Servers, Broker) ->
    Queues = maps:to_list(Servers),
    Leaders = case warren_agent_broker:call_each(Broker, {ra_leaderboard, lookup_leader},
                                                 [Name || {_, {Name, _}} <- Queues]) of
                  {ok, Lookups} -> Lookups;
                  {error, _} -> [undefined || _ <- Queues]
              end,
    maps:groups_from_list(
      fun({_, {_, Node}}) -> Node end,
      [{Queue, case Leader of {_, _} -> Leader; _ -> Server end}
       || {{Queue, Server}, Leader} <- lists:zip(Queues, Leaders)]).

%% A leader uses its node's clock, so watermarks are converted to that of this agent. The duration of the
%% request is in the difference too, which makes a watermark too early, never too late.
-spec poll_node(broker(), fun(() -> integer()), node(), [{queue(), {atom(), node()}}]) -> ok.
poll_node(Broker, Clock, Node, Queues) ->
    Servers = [Server || {_, Server} <- Queues],
    Here = Clock(),
    maybe
        {ok, Asked} ?= warren_agent_broker:call_on(Broker, Node, erlang, system_time, [millisecond]),
        {ok, Logs} ?= warren_agent_broker:call_each_on(Broker, Node, {ra, key_metrics}, Servers),
        Leading = [{Queue, Server, Log}
                   || {{Queue, Server}, #{state := leader} = Log} <- lists:zip(Queues, Logs)],
        {ok, Answers} ?= query_oldest(Broker, Node, [Server || {_, Server, _} <- Leading]),
        lists:foreach(fun({{Queue, _, Log}, Answer}) ->
                              record_watermark(Queue, {Here, Asked}, Log, Answer)
                      end, lists:zip(Leading, Answers))
    else
        {error, Reason} ->
            warren_agent_log:failure(?MODULE, Node, "~ts did not tell its queues' oldest messages: ~ts",
                                     [Node, warren_agent_reasons:describe(Reason)])
    end.

%% All in one request; if one queue makes it fail, each by itself.
-spec query_oldest(broker(), node(), [{atom(), node()}]) -> warren_agent_broker:answer([term()]).
query_oldest(Broker, Node, Servers) ->
    case warren_agent_broker:call_each_on(Broker, Node, {ra, aux_command, oldest_entry_timestamp}, Servers) of
        {error, _} when length(Servers) > 1 ->
            {ok, [case warren_agent_broker:call_on(Broker, Node, ra, aux_command,
                                                   [Server, oldest_entry_timestamp]) of
                      {ok, Answer} -> Answer;
                      Error -> Error
                  end || Server <- Servers]};
        Answer -> Answer
    end.

%% Here, There: when it was asked, by both clocks.
-spec record_watermark(queue(), {integer(), integer()}, map(), term()) -> ok.
record_watermark(Queue, {Here, There}, #{last_index := Last, last_applied := Applied}, {ok, Oldest})
  when is_integer(Oldest) ->
    warren_agent_cache:put({watermark, Queue},
                           warren_agent_watermark:update(#{asked => Here, oldest => Oldest - There + Here,
                                                           last => Last, applied => Applied},
                                                         warren_agent_cache:get({watermark, Queue}, none)));
record_watermark(_, _, _, _) -> ok.
