%% Counts, for each standby, the messages of this region that a failover would not carry.
%%
%% A failover does not contact the lost region, so role messages take a summary to the standbys. There the
%% running brokers remember the last one, for an agent that starts after the loss.
-module(warren_agent_inventory).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, current/0, summaries/1, received_summaries/0, describe_queues/3]).

-export_type([inventory/0, subject/0, described/0]).

-type broker() :: warren_agent_broker:broker().
-type queue() :: warren_agent_config:queue().
%% By standby. carried: queues whose messages were all examined, and would all be carried. retained:
%% MQTT's retained messages, which are in no queue.
-type inventory() :: #{binary() => #{at := integer(), rows := [warren_agent_inventory_summary:row()],
                                     carried := [queue()], retained := non_neg_integer()}}.
%% A queue that is copied, and the exchanges whose messages are.
-type subject() :: {queue(), [binary()]}.
-type described() :: #{queue() => {warren_agent_coverage:kind(), Server :: term()}}.
-type state() :: #{queues := described(), described := integer(), scans := #{subject() => map()}}.

%% Milliseconds after which known queues are looked up again: one may have been declared anew.
-define(DESCRIBE_EVERY, 60_000).
%% Queues that are looked up in one request.
-define(CHUNK, 250).
%% A key of the environment of RabbitMQ's application.
-define(MEMORY, warren_inventories).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{queues => #{}, described => 0, scans => #{}}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, #{broker := Broker, clock := Clock} = Context) ->
    Config = warren_agent_config:current(),
    case warren_agent_node:is_active() andalso warren_agent_coverage:standby_regions(Config) of
        [_ | _] = Standbys ->
            remember_received(Broker),
            Indexes = #{Standby => warren_agent_coverage:build_index(Config, Standby) || Standby <- Standbys},
            take_inventory(Broker, Indexes, Clock(), State);
        _ ->
            warren_agent_cache:delete([inventory]),
            start(Context)
    end.

-spec current() -> inventory().
current() -> warren_agent_cache:get({inventory, own}, #{}).

%% Returns a summary for each standby, which names at most MaxNamed queues.
-spec summaries(non_neg_integer()) -> #{binary() => warren_agent_inventory_summary:summary()}.
summaries(MaxNamed) ->
    #{Standby => warren_agent_inventory_summary:add_retained(
                   Counted, warren_agent_inventory_summary:summarize(At, Rows, MaxNamed))
      || Standby := #{at := At, rows := Rows} = Counted <- current()}.

%% Returns each other region's last summary of what a failover to this one would not carry.
-spec received_summaries() -> #{binary() => warren_agent_inventory_summary:summary()}.
received_summaries() ->
    #{region := Region} = warren_agent_config:current(),
    maps:merge(warren_agent_cache:get({inventory, received}, #{}),
               #{Source => Summary
                 || Source := #{inventory := #{Region := Summary}}
                        <- warren_agent_role_sync:last_messages()}).

-spec remember_received(broker()) -> ok.
remember_received(Broker) ->
    Running = maps:get(running, warren_agent_node:status()),
    case warren_agent_broker:multicall(Broker, Running, application, get_env, [rabbit, ?MEMORY, #{}]) of
        {ok, Memories} ->
            Newer = fun(_, #{at := One} = First, #{at := Other} = Second) ->
                            if One > Other -> First; true -> Second end
                    end,
            Remembered = lists:foldl(fun(One, All) -> maps:merge_with(Newer, One, All) end, #{}, Memories),
            warren_agent_cache:put({inventory, received}, Remembered),
            Received = received_summaries(),
            _ = lists:all(fun(Memory) -> Memory =:= Received end, Memories) orelse
                warren_agent_broker:multicall(Broker, Running, application, set_env,
                                              [rabbit, ?MEMORY, Received]),
            warren_agent_cache:put({inventory, received}, Received);
        {error, _} -> warren_agent_cache:put({inventory, received}, received_summaries())
    end.

-spec take_inventory(broker(), #{binary() => warren_agent_coverage:index()}, integer(), state()) -> state().
take_inventory(Broker, Indexes, Now, #{described := Described} = State)
  when Now - Described >= ?DESCRIBE_EVERY ->
    take_inventory(Broker, Indexes, Now, State#{queues := #{}, described := Now});
take_inventory(Broker, Indexes, Now, #{queues := Cached, scans := Before} = State) ->
    case list_queues(Broker, Cached) of
        {ok, Queues} ->
            Decisions = #{Standby => [{Queue, warren_agent_coverage:decide_coverage(Queue, Kind, Index)}
                                      || Queue := {Kind, _} <- Queues]
                          || Standby := Index <- Indexes},
            Subjects = lists:usort([{Queue, Exchanges}
                                    || _ := All <- Decisions, {Queue, {exchanges, Exchanges}} <- All]),
            Depths = read_depths(Broker),
            Scans = warren_agent_copies:scan_logs(Broker, Subjects, Queues, Before, Now),
            Retained = warren_agent_retained:count(Broker, maps:get(running, warren_agent_node:status())),
            warren_agent_cache:put({inventory, own},
                                   #{Standby => (count_unprotected(All, Depths, Scans, Now))
                                                    #{retained => Retained}
                                     || Standby := All <- Decisions}),
            State#{queues := Queues, scans := Scans};
        {error, Reason} ->
            warren_agent_log:failure(?MODULE, list, "the queues could not be listed: ~ts",
                                     [warren_agent_reasons:describe(Reason)]),
            State
    end.

-spec count_unprotected([{queue(), warren_agent_coverage:decision()}], #{queue() => non_neg_integer()},
                        #{subject() => map()}, integer()) -> map().
count_unprotected(Decisions, Depths, Scans, Now) ->
    Rows = [case {Decision, Depths} of
                {{none, Reason}, #{Queue := Depth}} -> build_row(Queue, Reason, Depth, 0);
                {{none, Reason}, _} -> build_row(Queue, Reason, 0, null);
                {{exchanges, Exchanges}, _} ->
                    case Scans of
                        #{{Queue, Exchanges} := #{cursor := #{bypassed := Count, unexamined := Left}}} ->
                            build_row(Queue, bypassed, Count, Left);
                        _ -> build_row(Queue, bypassed, 0, maps:get(Queue, Depths, null))
                    end
            end || {Queue, Decision} <- Decisions, Decision =/= ignored],
    {Carried, Others} =
        lists:partition(fun(#{reason := Reason, messages := Count, unexamined := Left}) ->
                                {Reason, Count, Left} =:= {bypassed, 0, 0}
                        end, Rows),
    #{at => lists:min([Now | [At || _ := #{at := At} <- Scans]]), rows => Others,
      carried => lists:sort([{Vhost, Name} || #{vhost := Vhost, queue := Name} <- Carried])}.

-spec build_row(queue(), warren_agent_coverage:reason(), non_neg_integer(), non_neg_integer() | null) ->
          warren_agent_inventory_summary:row().
build_row({Vhost, Name}, Reason, Messages, Unexamined) ->
    #{vhost => Vhost, queue => Name, reason => Reason, messages => Messages, unexamined => Unexamined}.

%% Applications' queues of all vhosts. Only new ones are looked up.
-spec list_queues(broker(), described()) -> warren_agent_broker:answer(described()).
list_queues(Broker, Cached) ->
    maybe
        {ok, Names} ?= warren_agent_broker:call(Broker, rabbit_amqqueue, list_names, []),
        Queues = [{Vhost, Name}
                  || {resource, Vhost, queue, Name} <- Names,
                     not warren_agent_coverage:is_internal_queue(Name)],
        describe_queues(Broker, [Queue || Queue <- Queues, not is_map_key(Queue, Cached)],
                        maps:with(Queues, Cached))
    end.

-spec describe_queues(broker(), [queue()], described()) -> warren_agent_broker:answer(described()).
describe_queues(_, [], Cached) -> {ok, Cached};
describe_queues(Broker, Queues, Cached) ->
    {Chunk, Rest} = lists:split(min(?CHUNK, length(Queues)), Queues),
    Resources = [{resource, Vhost, queue, Name} || {Vhost, Name} <- Chunk],
    maybe
        {ok, Lookups} ?= warren_agent_broker:call_each(Broker, {rabbit_amqqueue, lookup}, Resources),
        {Existing, Records} =
            lists:unzip([{Queue, Record} || {Queue, {ok, Record}} <- lists:zip(Chunk, Lookups)]),
        {ok, Types} ?= warren_agent_broker:call_each(Broker, {amqqueue, get_type}, Records),
        {ok, Durable} ?= warren_agent_broker:call_each(Broker, {amqqueue, is_durable}, Records),
        {ok, AutoDelete} ?= warren_agent_broker:call_each(Broker, {amqqueue, is_auto_delete}, Records),
        {ok, Owners} ?= warren_agent_broker:call_each(Broker, {amqqueue, get_exclusive_owner}, Records),
        {ok, Servers} ?= warren_agent_broker:call_each(Broker, {amqqueue, get_pid}, Records),
        Kinds = lists:zipwith(fun queue_kind/2, Types, lists:zip3(Durable, AutoDelete, Owners)),
        describe_queues(Broker, Rest,
                        maps:merge(Cached, maps:from_list(lists:zip(Existing, lists:zip(Kinds, Servers)))))
    end.

-spec queue_kind(module(), {boolean(), boolean(), term()}) -> warren_agent_coverage:kind().
queue_kind(rabbit_quorum_queue, _) -> quorum;
queue_kind(rabbit_stream_queue, _) -> stream;
queue_kind(_, {true, false, none}) -> classic;
queue_kind(_, _) -> temporary.

%% As each queue's leader reports it, every five seconds. A queue that is new or down is missing.
-spec read_depths(broker()) -> #{queue() => non_neg_integer()}.
read_depths(Broker) ->
    %% Sorted, so that the highest stays if a former leader still has a number.
    maps:from_list(
      lists:sort([{{Vhost, Name}, Depth}
                  || Node <- maps:get(running, warren_agent_node:status()),
                     {ok, Rows} <- [warren_agent_broker:call_on(Broker, Node, ets, tab2list,
                                                                [queue_coarse_metrics])],
                     {{resource, Vhost, queue, Name}, _, _, Depth, _} <- Rows, is_integer(Depth)])).
