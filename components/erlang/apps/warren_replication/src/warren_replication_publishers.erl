%% Puts warren_replication_confirms between a synchronous queue and each process that publishes to it: a
%% channel, an AMQP 1.0 session, or a connection of MQTT or STOMP. All that depends on the protocol is here.
%%
%% Such a process keeps, for each of its queues, the module that handles the queue's events. Before a message
%% is routed, the process sends itself a system message that exchanges that module. It is handled after the
%% publish and before the queue's answer, so it holds for a new queue's first message too.
-module(warren_replication_publishers).

-export([intercept/4, note_method/2, check_awaited/2, reject_messages/2, is_supported/0]).

%% OTP tags a call that is answered by an alias with such a list.
-dialyzer({no_improper_lists, replace_state/1}).

-type config() :: warren_replication_config:config().

%% How many records deep a process has its queues at most.
-define(DEPTH, 5).
%% What MQTT has in the place of a packet id for a will message.
-define(WILL, 0).
-define(REASON, "no standby can store the messages of the synchronous ~ts").

-spec intercept(tuple(), map(), incoming | outgoing, map()) -> tuple().
intercept(Message, #{vhost := Vhost, protocol := Protocol} = Client, incoming, _) ->
    put({?MODULE, client}, Client),
    prepare(Vhost, Protocol),
    case warren_replication_refusal:find_refusing(Vhost, Message) of
        [] -> Message;
        [Queue | _] -> refuse_message(Queue, Message, Client)
    end;
intercept(Message, _, _, _) -> Message.

%% A channel calls it before it handles one of these methods. A transaction's messages are delivered at its
%% commit.
-spec note_method('confirm.select' | 'tx.select' | 'tx.commit', Vhost :: binary()) -> ok.
note_method('tx.commit', Vhost) -> prepare(Vhost, amqp091);
note_method(Mode, _) ->
    put({?MODULE, mode}, Mode),
    ok.

%% A publisher that asks for no answer could not learn of a refusal, so its message passes. A transaction ends
%% with its channel, since its commit would deliver its other messages.
-spec refuse_message(Queue :: tuple(), Message :: tuple(), Client :: map()) -> tuple().
refuse_message(Queue, Message, #{protocol := amqp091} = Client) ->
    case {get({?MODULE, mode}), can_reject(Client)} of
        {undefined, _} -> Message;
        {'confirm.select', true} -> warren_replication_dead_end:divert(Queue, Message);
        _ -> rabbit_misc:precondition_failed(?REASON, [rabbit_misc:rs(Queue)])
    end;
refuse_message(Queue, Message, #{protocol := Protocol}) ->
    IsQos0 = lists:member(Protocol, [mqtt310, mqtt311, mqtt50]) andalso not mc:is_persistent(Message),
    case IsQos0 of
        true -> Message;
        false -> warren_replication_dead_end:divert(Queue, Message)
    end.

%% Tells a function whether the client waits for the answer to a message that is being delivered. Only the
%% state of an AMQP 1.0 session shows whether the sender has settled the message, and only afterwards.
-spec check_awaited(Correlation :: term(), fun((boolean()) -> ok)) -> ok.
check_awaited({Handle, Id}, Continue) ->
    Check = fun(Session) ->
                    Continue([] =/= [Link || #{Handle := Link} <- tuple_to_list(Session), is_tuple(Link),
                                             #{Id := {#{}, _Settled = false, _}} <- tuple_to_list(Link)]),
                    Session
            end,
    replace_state(Check);
check_awaited(Correlation, Continue) -> Continue(Correlation =/= ?WILL).

%% Returns the actions that reject messages, or ends a publisher whose protocol has no rejection: STOMP would
%% send the receipt with that of a later message, and MQTT 3 sends a message again only on a new connection.
-spec reject_messages(Queue :: tuple(), Correlations :: list()) -> [tuple()].
reject_messages(_, []) -> [];
reject_messages(Queue, Correlations) ->
    case can_reject(get({?MODULE, client})) of
        true -> [{rejected, Queue, down, Correlations}];
        false ->
            Reason = unicode:characters_to_binary(io_lib:format(?REASON, [rabbit_misc:rs(Queue)])),
            exit({shutdown, {server_initiated_close, 506, Reason}})
    end.

%% In RabbitMQ 4.3, STOMP publishes by a channel inside the broker, which is named after its socket. Those of
%% shovels and federation links are named after a process. They must stay open, since each end of a link
%% counts towards the delivery limit of the messages that it held.
-spec can_reject(Client :: map()) -> boolean().
can_reject(#{protocol := amqp091, connection_name := Name}) ->
    not lists:member(rabbit_direct_client_sup, get('$ancestors')) orelse string:prefix(Name, "<") =/= nomatch;
can_reject(#{protocol := Protocol}) -> Protocol =:= amqp10 orelse Protocol =:= mqtt50.

%% A process calls it before it delivers messages.
-spec prepare(binary(), Protocol :: atom()) -> ok.
prepare(Vhost, Protocol) ->
    maybe
        undefined ?= get({?MODULE, pending}),
        #{} = Config ?= warren_replication_sync_config:read(),
        true ?= warren_replication_config:is_vhost_synchronous(Vhost, Config),
        put({?MODULE, pending}, true),
        replace_state(fun(State) -> change_state(State, Protocol, Config) end)
    else
        _ -> ok
    end.

%% The answer has the whole state. Sent to a reference that is no alias, it is dropped.
-spec replace_state(fun((tuple()) -> tuple())) -> ok.
replace_state(Replace) ->
    self() ! {system, {self(), [alias | make_ref()]}, {replace_state, Replace}},
    ok.

%% Says whether this RabbitMQ keeps a process's queues in the records that this module changes.
-spec is_supported() -> boolean().
is_supported() ->
    Name = {resource, <<"/">>, queue, <<"any">>},
    Add = fun(Queues) -> Queues#{Name => {ctx, warren_replication_confirms, none}} end,
    try
        State = update_at([], Add, rabbit_queue_type:init()),
        rabbit_queue_type:module(Name, State) =:= {ok, warren_replication_confirms}
    catch
        error:Reason:Stack -> warren_replication_faults:fall_back(false, Reason, Stack)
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
        error:Reason ->
            logger:error("warren_replication: a publisher is disconnected, since confirms can't be made to "
                         "wait in this version of RabbitMQ (~ts). Upgrade warren, or remove dr.synchronous",
                         [warren_replication_reasons:describe_for_log(Reason)]),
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
    _ = [persistent_term:put({rabbit_global_counters, Name, warren_replication_confirms},
                             persistent_term:get({rabbit_global_counters, Name, rabbit_quorum_queue}))
         || Name <- warren_replication_series:list_counted_protocols(Protocol)],
    ok.
