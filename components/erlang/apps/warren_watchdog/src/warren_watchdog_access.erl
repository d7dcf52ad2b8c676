%% Keeps applications out of a closed broker, whatever their protocol and whoever checks their login.
%%
%% Each publish is compared with the clock, as a message interceptor. While the broker is closed this module
%% is also the only authentication backend that lets anybody in, and connections are closed; that alone stops
%% the stream protocol, which has no interceptors. The management API keeps the configured backends.
-module(warren_watchdog_access).

-export([install/0, admit/3, close_connections/1, is_refused/1, is_exempt/2]).
%% Callbacks of rabbit_msg_interceptor and rabbit_authn_backend.
-export([intercept/4, user_login_authentication/2]).

-define(REASON, "this region is closed to applications").
-define(NEVER, -(1 bsl 58)).
-define(FOREVER, 1 bsl 58).
%% Positions in #tracked_connection{}.
-define(ID, 2).
-define(PID, 6).
-define(USERNAME, 11).

%% Closes the broker. RabbitMQ may be started again in the same Erlang VM, with what an earlier run has left.
-spec install() -> ok.
install() ->
    warren_replication_logins:install(),
    _ = persistent_term:get({?MODULE, deadline}, none) =/= none orelse set_up(),
    admit(false, none, []),
    warren_replication_logins:add_guard(fun ?MODULE:is_refused/1),
    ok = rabbit_msg_interceptor:remove([{?MODULE, #{}}]),
    ok = rabbit_msg_interceptor:add([{?MODULE, #{}}]).

-spec set_up() -> ok.
set_up() ->
    Management =
        application:get_env(rabbitmq_web_dispatch, auth_backends, warren_replication_logins:list_backends()),
    ok = application:set_env(rabbitmq_web_dispatch, auth_backends, Management, [{persistent, true}]),
    persistent_term:put({?MODULE, deadline}, atomics:new(1, [])).

%% Lets applications publish until a deadline, and log in if the broker is open now.
-spec admit(boolean(), warren_watchdog_state:deadline(), [binary()]) -> ok.
admit(Open, Until, Exempt) ->
    %% Writing the same value again costs nothing.
    persistent_term:put({?MODULE, exempt}, Exempt),
    atomics:put(persistent_term:get({?MODULE, deadline}), 1,
                case Until of none -> ?NEVER; infinity -> ?FOREVER; _ -> Until end),
    Backends = [warren_replication_logins | if Open -> warren_replication_logins:list_backends();
                                               true -> [{?MODULE, rabbit_auth_backend_internal}]
                                            end],
    _ = application:get_env(rabbit, auth_backends) =:= {ok, Backends}
        orelse application:set_env(rabbit, auth_backends, Backends),
    ok.

-spec intercept(Message, #{username := binary(), _ => _}, incoming | outgoing, map()) -> Message.
intercept(Message, #{username := User} = Client, incoming, _) ->
    _ = is_refused(User) andalso refuse_publisher(Client),
    Message;
intercept(Message, _, outgoing, _) -> Message.

-spec refuse_publisher(map()) -> no_return().
refuse_publisher(#{connection_name := Name}) ->
    warren_replication_stomp:stop_reader(rabbit_connection_tracking:lookup(Name, [node()]), ?REASON),
    rabbit_misc:protocol_error(connection_forced, ?REASON, []).

%% Says whether the broker is closed to a user now.
-spec is_refused(term()) -> boolean().
is_refused(User) ->
    erlang:monotonic_time(millisecond) >= atomics:get(persistent_term:get({?MODULE, deadline}), 1)
        andalso not is_exempt(User).

-spec user_login_authentication(binary(), [term()]) -> tuple().
user_login_authentication(User, Properties) ->
    case is_exempt(User) of
        true -> rabbit_auth_backend_internal:user_login_authentication(User, Properties);
        false -> {refused, ?REASON, []}
    end.

%% Tells this broker's connections of applications to close, and kills those that were told before. Returns
%% their processes.
-spec close_connections([pid()]) -> [pid()].
close_connections(Asked) ->
    Before = maps:from_keys(Asked, true),
    [close_connection(Connection, is_map_key(element(?PID, Connection), Before))
     || Connection <- list_connections(), not is_exempt(element(?USERNAME, Connection))].

%% RabbitMQ's table does not exist early in its start.
-spec list_connections() -> [tuple()].
list_connections() -> try rabbit_connection_tracking:list_on_node(node()) catch error:badarg -> [] end.

-spec close_connection(tuple(), boolean()) -> pid().
close_connection(Connection, false) ->
    _ = spawn(warren_replication_stomp, close_connection, [Connection, ?REASON]),
    element(?PID, Connection);
close_connection(Connection, true) ->
    true = exit(element(?PID, Connection), kill),
    %% A killed connection sends no event, and RabbitMQ would count it for ever, also against limits.
    _ = spawn(rabbit_connection_tracking, unregister_tracked, [element(?ID, Connection)]),
    element(?PID, Connection).

-spec is_exempt(term()) -> boolean().
is_exempt(User) -> is_exempt(User, persistent_term:get({?MODULE, exempt})).

%% Says whether a user may connect to a closed broker: one that the agent names, a link of another region, a
%% temporary user of warren's commands, or "none", the broker's own client, which RabbitMQ tracks as an atom.
%% Pure.
-spec is_exempt(term(), [binary()]) -> boolean().
is_exempt(User, _) when User =:= <<"none">>; User =:= none -> true;
is_exempt(<<"link:", _/binary>>, _) -> true;
is_exempt(<<"warren.", _/binary>>, _) -> true;
is_exempt(<<"warren-load-", _/binary>>, _) -> true;
is_exempt(User, Exempt) -> lists:member(User, Exempt).
