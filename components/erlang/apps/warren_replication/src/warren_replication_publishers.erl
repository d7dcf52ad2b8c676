%% Puts warren_replication_confirms between a synchronous queue and each process that publishes to it: a
%% channel, an AMQP 1.0 session or an MQTT connection.
%%
%% Such a process keeps, for each of its queues, the module that handles the queue's events. Before a message
%% is routed, the process sends itself a system message that exchanges that module. It is handled after the
%% publish and before the queue's answer, so it holds for a new queue's first message too.
-module(warren_replication_publishers).

-export([intercept/4, prepare/2, is_supported/0]).

%% OTP tags a call that is answered by an alias with such a list.
-dialyzer({no_improper_lists, prepare/2}).

-type config() :: warren_replication_config:config().

%% How many records deep a process has its queues at most.
-define(DEPTH, 5).

-spec intercept(tuple(), map(), incoming | outgoing, map()) -> tuple().
intercept(Message, #{vhost := Vhost, protocol := Protocol}, incoming, _) ->
    prepare(Vhost, Protocol),
    Message;
intercept(Message, _, _, _) -> Message.

%% A process calls it before it delivers messages.
-spec prepare(binary(), Protocol :: atom()) -> ok.
prepare(Vhost, Protocol) ->
    case get({?MODULE, pending}) =:= undefined andalso warren_replication_sync_config:read() of
        #{synchronous := #{queues := #{Vhost := _}}} = Config ->
            put({?MODULE, pending}, true),
            %% The answer has the whole state. Sent to a reference that is no alias, it is dropped.
            From = {self(), [alias | make_ref()]},
            self() ! {system, From, {replace_state, fun(State) -> change_state(State, Protocol, Config) end}},
            ok;
        _ -> ok
    end.

%% Says whether this RabbitMQ keeps a process's queues in the records that this module changes.
-spec is_supported() -> boolean().
is_supported() ->
    Name = {resource, <<"/">>, queue, <<"any">>},
    Add = fun(Queues) -> Queues#{Name => {ctx, warren_replication_confirms, none}} end,
    try
        State = update_at([], Add, rabbit_queue_type:init()),
        rabbit_queue_type:module(Name, State) =:= {ok, warren_replication_confirms}
    catch
        error:_ -> false
    end.

%% With a RabbitMQ that keeps its queues otherwise, the publisher gets no confirm at all.
-spec change_state(tuple(), atom(), config()) -> tuple().
change_state(State, Protocol, Config) ->
    erase({?MODULE, pending}),
    try
        Path = case get({?MODULE, path}) of
                   undefined -> [Found] = list_paths(State, ?DEPTH), Found;
                   Known -> Known
               end,
        put({?MODULE, path}, Path),
        update_at(Path, fun(Queues) -> wrap_queues(Queues, Protocol, Config) end, State)
    catch
        _:_ ->
            logger:error("warren_replication: a publisher is disconnected, since confirms can't be made to "
                         "wait in this version of RabbitMQ. Upgrade warren, or remove dr.synchronous"),
            exit(self(), kill),
            State
    end.

-spec list_paths(term(), non_neg_integer()) -> [[pos_integer()]].
list_paths({rabbit_queue_type, #{}}, _) -> [[]];
list_paths(Record, Depth) when is_tuple(Record), Depth > 0 ->
    [[Position | Path] || {Position, Field} <- lists:enumerate(tuple_to_list(Record)),
                          Path <- list_paths(Field, Depth - 1)];
list_paths(_, _) -> [].

-spec update_at([pos_integer()], fun((map()) -> map()), tuple()) -> tuple().
update_at([], Update, {rabbit_queue_type, Queues}) -> {rabbit_queue_type, Update(Queues)};
update_at([Position | Path], Update, Record) ->
    setelement(Position, Record, update_at(Path, Update, element(Position, Record))).

%% The names of the other quorum queues are kept, so that a pattern is not matched for each message.
-spec wrap_queues(map(), atom(), config()) -> map().
wrap_queues(Queues, Protocol, Config) ->
    Plain = maps:fold(fun(Name, {ctx, rabbit_quorum_queue, _}, Names) -> [Name | Names];
                         (_, {ctx, _, _}, Names) -> Names
                      end, [], Queues),
    New = case get({?MODULE, others}) of
              {Config, Plain} -> [];
              {Config, Others} -> Plain -- Others;
              _ -> Plain
          end,
    Selected = [Name || Name <- New, warren_replication_config:is_synchronous(Name, Config)],
    put({?MODULE, others}, {Config, Plain -- Selected}),
    lists:foldl(fun(Name, All) ->
                        share_counters(Protocol),
                        All#{Name := setelement(2, maps:get(Name, All), warren_replication_confirms)}
                end, Queues, Selected).

%% RabbitMQ finds the counters of deliveries by that module's name.
-spec share_counters(atom()) -> ok.
share_counters(Protocol) ->
    persistent_term:put({rabbit_global_counters, Protocol, warren_replication_confirms},
                        persistent_term:get({rabbit_global_counters, Protocol, rabbit_quorum_queue})).
