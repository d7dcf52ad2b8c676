%% Refuses a message before any queue has it, by routing it to a queue type that stores nothing.
%%
%% An interceptor can neither drop a message nor answer it. Only a queue type can, so this module is one, and
%% RabbitMQ then rejects the message in each protocol's own way. Two of RabbitMQ's caches lead there, both in
%% this broker's memory alone: its table of routing targets gets a row, and its routing function for the
%% exchange's type is wrapped. Neither changes the way of another message.
-module(warren_replication_dead_end).

-export([divert/2, uninstall/0]).
%% Called by rabbit_queue_type.
-export([supports_stateful_delivery/0, deliver/3, handle_event/3, state_info/1, close/1]).
%% Called in the process of the metadata store, which owns the table.
-export([add_target/2]).

%% queue: the one that refuses the message.
-record(refused, {queue :: tuple(), message :: tuple(), correlation :: term()}).

%% No client can declare a queue with this prefix.
-define(NAME, <<"amq.warren.refused">>).
-define(TARGETS, rabbit_khepri_queue_target).
%% Milliseconds.
-define(TIMEOUT, 5000).
-define(SECOND, 1000).
%% Rejections that a publisher gets at once in a second. Further ones come a second later, since shovels and
%% federation links send a rejected message again without a pause.
-define(BURST, 100).

%% An interceptor calls it with a queue that refuses a message, and passes on the message that it returns.
-spec divert(Queue :: tuple(), Message :: tuple()) -> tuple().
divert({resource, Vhost, queue, _} = Queue, Message) ->
    Name = rabbit_misc:r(Vhost, queue, ?NAME),
    ensure_target(Name),
    put({?MODULE, diverted}, {Queue, Message}),
    case mc:exchange(Message) of
        <<>> -> mc:set_annotation(rk, [?NAME], Message);
        Exchange ->
            Record = rabbit_exchange:lookup_or_die(rabbit_misc:r(Vhost, exchange, Exchange)),
            [{type, Type}] = rabbit_exchange:info(Record, [type]),
            wrap_routing(Type),
            put({?MODULE, route}, Name),
            Message
    end.

%% RabbitMQ would confirm a message without a target as unroutable, so a failure here ends the publisher.
-spec ensure_target(tuple()) -> ok.
ensure_target(Name) ->
    _ = rabbit_db_queue:get_targets([Name]) =:= []
        andalso ra:local_query({rabbit_khepri:get_store_id(), node()}, {?MODULE, add_target, [Name]},
                               ?TIMEOUT),
    [?MODULE] = [amqqueue:get_type(Target) || Target <- rabbit_db_queue:get_targets([Name])],
    ok.

-spec add_target(tuple(), StoreState :: term()) -> boolean().
add_target(Name, _) ->
    ets:info(?TARGETS, owner) =:= self() andalso ets:insert(?TARGETS, {Name, {?MODULE, none, none}}).

-spec wrap_routing(atom()) -> ok.
wrap_routing(Type) ->
    case is_wrapped(Type) of
        true -> ok;
        false ->
            {ok, Module} = rabbit_registry:lookup_module(exchange, Type),
            persistent_term:put(Type, {fun(Exchange, Message, Options) ->
                                               route_message(Module, Exchange, Message, Options)
                                       end, 3})
    end.

-spec is_wrapped(atom()) -> boolean().
is_wrapped(Type) ->
    case persistent_term:get(Type, none) of
        {Route, _} -> erlang:fun_info(Route, module) =:= {module, ?MODULE};
        none -> false
    end.

-spec route_message(module(), tuple(), tuple(), map()) -> list().
route_message(Module, Exchange, Message, Options) ->
    case {erase({?MODULE, route}), erlang:function_exported(Module, route, 3)} of
        {undefined, true} -> Module:route(Exchange, Message, Options);
        {undefined, false} -> Module:route(Exchange, Message);
        {Name, _} -> [Name]
    end.

%% RabbitMQ fills its cache again with its own functions.
-spec uninstall() -> ok.
uninstall() ->
    _ = [persistent_term:erase(Type) || {Type, _} <- rabbit_registry:lookup_all(exchange), is_wrapped(Type)],
    ok.

%% RabbitMQ would look for a queue's record to make a state. It keeps the one that deliver/3 returns.
-spec supports_stateful_delivery() -> false.
supports_stateful_delivery() -> false.

-spec deliver([{Target :: tuple(), stateless}], tuple(), map()) -> {[{tuple(), none}], [tuple()]}.
deliver([{Target, _} | _], _, Options) ->
    case {erase({?MODULE, diverted}), Options} of
        {{Queue, Message}, #{correlation := Correlation}} ->
            Refused = #refused{queue = Queue, message = Message, correlation = Correlation},
            put({?MODULE, unanswered}, queue:in(Refused, list_unanswered())),
            warren_replication_publishers:check_awaited(Correlation, fun answer_oldest/1),
            {[{Target, none}], []};
        %% A client has used the name as a routing key.
        {_, #{correlation := Correlation}} ->
            {[], [{rejected, amqqueue:get_name(Target), down, [Correlation]}]};
        %% A STOMP client that asks for no receipt could not learn of a refusal.
        {{Queue, Message}, _} ->
            pass_message(#refused{queue = Queue, message = Message}),
            {[], []};
        _ -> {[], []}
    end.

%% A rejection that no client hears of only frees the publisher's credit.
-spec answer_oldest(IsAwaited :: boolean()) -> ok.
answer_oldest(IsAwaited) ->
    {{value, #refused{queue = {resource, Vhost, _, _} = Queue} = Refused}, Later} =
        queue:out(list_unanswered()),
    put({?MODULE, unanswered}, Later),
    Delay = case IsAwaited of
                true -> choose_delay();
                false -> pass_message(Refused), 0
            end,
    Event = {queue_event, rabbit_misc:r(Vhost, queue, ?NAME), {reject, Queue, Refused#refused.correlation}},
    _ = erlang:send_after(Delay, self(), {'$gen_cast', Event}),
    ok.

-spec pass_message(#refused{}) -> ok.
pass_message(#refused{queue = {resource, Vhost, _, _}, message = Message}) ->
    _ = rabbit_queue_type:publish_at_most_once(rabbit_misc:r(Vhost, exchange, mc:exchange(Message)), Message),
    ok.

-spec choose_delay() -> non_neg_integer().
choose_delay() ->
    Now = warren_replication_clock:now_ms(),
    {_, Count} = Burst = case get({?MODULE, burst}) of
                             {Since, Earlier} when Now - Since < ?SECOND -> {Since, Earlier + 1};
                             _ -> {Now, 1}
                         end,
    put({?MODULE, burst}, Burst),
    case Count =< ?BURST of true -> 0; false -> ?SECOND end.

-spec list_unanswered() -> queue:queue(#refused{}).
list_unanswered() ->
    case get({?MODULE, unanswered}) of
        undefined -> queue:new();
        Refused -> Refused
    end.

-spec handle_event(tuple(), {reject, tuple(), term()}, none) -> {ok, none, [tuple()]}.
handle_event(_, {reject, Queue, Correlation}, State) ->
    {ok, State, warren_replication_publishers:reject_messages(Queue, [Correlation])}.

-spec state_info(none) -> #{}.
state_info(_) -> #{}.

%% A publisher that has gone hears no rejection.
-spec close(none) -> ok.
close(_) ->
    Unanswered = list_unanswered(),
    erase({?MODULE, unanswered}),
    lists:foreach(fun pass_message/1, queue:to_list(Unanswered)).
