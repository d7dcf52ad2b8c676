%% Counts, for each standby, the messages of this region that a failover would not carry.
%%
%% A failover does not contact the lost region, so role messages take a summary to the standbys. There the
%% running brokers remember the last one, for an agent that starts after the loss.
-module(warren_agent_inventory).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, current/0, summaries/1, received_summaries/0, describe_queues/3]).

-export_type([inventory/0, described/0]).

-type broker() :: warren_agent_broker:broker().
-type queue() :: warren_agent_config:queue().
%% By standby.
-type inventory() :: #{binary() => #{at := integer(), rows := [warren_agent_inventory_summary:row()]}}.
-type described() :: #{queue() => {warren_agent_coverage:kind(), Server :: term()}}.
-type state() :: #{queues := described(), described := integer()}.

%% Milliseconds after which known queues are looked up again: one may have been declared anew.
-define(DESCRIBE_EVERY, 60_000).
%% Queues that are looked up in one request.
-define(CHUNK, 250).
%% A key of the environment of RabbitMQ's application.
-define(MEMORY, warren_inventories).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{queues => #{}, described => 0}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, #{broker := Broker, clock := Clock} = Context) ->
    Config = warren_agent_config:current(),
    case warren_agent_node:is_active() andalso warren_agent_coverage:standby_regions(Config) of
        [_ | _] = Standbys ->
            remember_received(Broker),
            take_inventory(Broker, Standbys, Clock(), State);
        _ ->
            warren_agent_cache:delete([inventory]),
            start(Context)
    end.

-spec current() -> inventory().
current() -> warren_agent_cache:get({inventory, own}, #{}).

%% Returns a summary for each standby, which names at most MaxNamed queues.
-spec summaries(non_neg_integer()) -> #{binary() => warren_agent_inventory_summary:summary()}.
summaries(MaxNamed) ->
    #{Standby => warren_agent_inventory_summary:summarize(At, Rows, MaxNamed)
      || Standby := #{at := At, rows := Rows} <- current()}.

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

-spec take_inventory(broker(), Standbys :: [binary()], integer(), state()) -> state().
take_inventory(Broker, Standbys, Now, #{described := Described} = State)
  when Now - Described >= ?DESCRIBE_EVERY ->
    take_inventory(Broker, Standbys, Now, State#{queues := #{}, described := Now});
take_inventory(Broker, Standbys, Now, #{queues := Cached} = State) ->
    case list_queues(Broker, Cached) of
        {ok, Queues} ->
            Depths = read_depths(Broker),
            warren_agent_cache:put({inventory, own},
                                   #{Standby => #{at => Now, rows => list_unprotected(Standby, Queues, Depths)}
                                     || Standby <- Standbys}),
            State#{queues := Queues};
        {error, Reason} ->
            warren_agent_log:failure(?MODULE, list, "the queues could not be listed: ~ts",
                                     [warren_agent_reasons:describe(Reason)]),
            State
    end.

-spec list_unprotected(binary(), described(), #{queue() => non_neg_integer()}) ->
          [warren_agent_inventory_summary:row()].
list_unprotected(Standby, Queues, Depths) ->
    Config = warren_agent_config:current(),
    [#{vhost => Vhost, queue => Name, reason => Reason, messages => maps:get(Queue, Depths, 0),
       unexamined => if is_map_key(Queue, Depths) -> 0; true -> null end}
     || {Vhost, Name} = Queue := {Kind, _} <- Queues,
        Reason <- [warren_agent_coverage:decide_coverage(Queue, Kind, Standby, Config)], Reason =/= ignored].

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
