%% The store behind RabbitMQ's retainers of MQTT messages (`rabbit_mqtt_retained_msg_store`), which makes
%% those messages the cluster's. RabbitMQ's own stores keep a message in the broker that got it.
%%
%% Every broker has all of them (warren_broker_retained_server), and the newest version of a topic wins. So
%% no publish waits for another broker, and nothing needs a majority or passes the metadata store.
%%
%% No callback raises. A retainer that ends takes its vhost's subscribers with it, and after a few such ends
%% all MQTT connections of the broker.
-module(warren_broker_retained).

-export([start/0, install/0]).
%% RabbitMQ's retainers call these.
-export([new/2, recover/2, insert/3, lookup/2, delete/2, info/1, terminate/1]).
%% As a handler of RabbitMQ's events.
-export([init/1, handle_event/2, handle_call/2]).

-define(SERVER, warren_broker_retained_server).

-rabbit_boot_step({?MODULE, [{description, "the cluster's retained MQTT messages"},
                             {mfa, {?MODULE, install, []}}, {requires, recovery}, {enables, routing_ready}]}).

-spec start() -> ok | {error, term()}.
start() -> warren_broker_boot:add_to_plugin(?MODULE, rabbitmq_mqtt).

%% rabbitmq.conf does not name this module, so a broker that starts without it has RabbitMQ's own store.
-spec install() -> ok.
install() ->
    ok = rabbit_sup:start_delayed_restartable_child(?SERVER),
    ok = gen_event:add_handler(rabbit_event, ?MODULE, []),
    application:set_env(rabbitmq_mqtt, retained_message_store, ?MODULE).

-spec new(file:name_all(), Vhost) -> Vhost when Vhost :: binary().
new(_, Vhost) -> Vhost.

%% The retainer gets no timers, since the server expires messages.
-spec recover(file:name_all(), Vhost) -> {ok, Vhost, #{}} when Vhost :: binary().
recover(Directory, Vhost) ->
    ok = guard(fun() -> warren_broker_retained_files:take_over(Directory, Vhost) end, ok),
    {ok, Vhost, #{}}.

-spec insert(binary(), tuple(), binary()) -> ok.
insert(Topic, Message, Vhost) ->
    guard(fun() -> ?SERVER:write({Vhost, Topic}, warren_broker_retained_files:to_value(Message)) end, ok).

%% A retainer also looks a topic up before each insert, for the limits that info/1 takes from it.
-spec lookup(binary(), binary()) -> tuple() | undefined.
lookup(Topic, Vhost) ->
    case is_called_from(handle_cast) orelse guard(fun() -> ?SERVER:read({Vhost, Topic}) end, cleared) of
        true -> undefined;
        cleared -> undefined;
        Value -> warren_broker_retained_files:to_message(Topic, Value)
    end.

%% A retainer's timer deletes a topic when the message that this broker got expires. By then another broker
%% may have got a newer one.
-spec delete(binary(), binary()) -> ok.
delete(Topic, Vhost) ->
    case is_called_from(handle_info) of
        true -> ok;
        false -> guard(fun() -> ?SERVER:write({Vhost, Topic}, cleared) end, ok)
    end.

%% The server applies the limits: it counts what it refuses, and retainers before 4.3.6 have none.
-spec info(binary()) -> #{count := 0, size_bytes := 0}.
info(_) -> #{count => 0, size_bytes => 0}.

-spec terminate(binary()) -> ok.
terminate(_) -> ok.

-spec init([]) -> {ok, []}.
init([]) -> {ok, []}.

-spec handle_event(term(), []) -> {ok, []}.
handle_event({event, vhost_deleted, Properties, _, _}, []) ->
    ok = ?SERVER:clear_vhost(proplists:get_value(name, Properties)),
    {ok, []};
handle_event(_, []) -> {ok, []}.

-spec handle_call(term(), []) -> {ok, ok, []}.
handle_call(_, []) -> {ok, ok, []}.

%% The callbacks have no argument that says why a retainer calls them.
-spec is_called_from(handle_cast | handle_info) -> boolean().
is_called_from(Function) ->
    {current_stacktrace, Stack} = process_info(self(), current_stacktrace),
    lists:member({rabbit_mqtt_retainer, Function}, [{Module, Name} || {Module, Name, _, _} <- Stack]).

%% The log gets no arguments, which are messages.
-spec guard(fun(() -> Result), Result) -> Result.
guard(Function, Default) ->
    try Function()
    catch
        _:Reason ->
            _ = ?SERVER:is_time_to_log(failure) andalso
                logger:error("warren: the store of retained MQTT messages has failed: ~0tP", [Reason, 4]),
            Default
    end.
