%% Makes a closed region look like a broker that is down: a fenced user's connection ends without an answer.
%% Some clients take any refusal for final, and all try again after a lost connection.
%%
%% This module is RabbitMQ's first authentication backend. It gives a fenced user a stand-in that has no
%% rights, and ends the connection when the stand-in opens a vhost. That is after the login, since clients
%% take a connection that ends during the login for a wrong password. It never lets anybody in: the users'
%% limits and the watchdog are the fence.
-module(warren_replication_logins).

-export([install/0, uninstall/0, list_backends/0, add_guard/1]).
%% Callbacks of rabbit_authn_backend and rabbit_authz_backend.
-export([user_login_authentication/2, check_vhost_access/3, check_resource_access/4, check_topic_access/4,
         expiry_timestamp/1]).

%% A reserved name, so that it has no connection limit, which RabbitMQ would answer first.
-define(STAND_IN, <<"warren.closed">>).
%% The modules whose processes own clients' sockets. Cowboy's are those of the protocols over WebSocket.
-define(READERS, [rabbit_reader, rabbit_mqtt_reader, rabbit_stomp_reader, rabbit_stream_reader, cowboy_clear,
                  cowboy_tls]).

-spec install() -> ok.
install() ->
    {ok, Backends} = application:get_env(rabbit, auth_backends),
    _ = persistent_term:get({?MODULE, backends}, none) =/= none
        orelse persistent_term:put({?MODULE, backends}, Backends -- [?MODULE]),
    application:set_env(rabbit, auth_backends, [?MODULE | Backends -- [?MODULE]]).

-spec uninstall() -> ok.
uninstall() ->
    {ok, Backends} = application:get_env(rabbit, auth_backends),
    application:set_env(rabbit, auth_backends, Backends -- [?MODULE]).

%% Returns the backends that the broker is configured with.
-spec list_backends() -> [term()].
list_backends() -> persistent_term:get({?MODULE, backends}).

%% Has a function say of each name whether the fence keeps it out. Each part of the fence has one.
-spec add_guard(fun((binary()) -> boolean())) -> ok.
add_guard(IsFenced) -> persistent_term:put({?MODULE, guards}, lists:usort([IsFenced | list_guards()])).

-spec list_guards() -> [fun((binary()) -> boolean())].
list_guards() -> persistent_term:get({?MODULE, guards}, []).

%% A refusal passes the login on to the next backend, which also tells a client of its wrong password.
-spec user_login_authentication(binary(), [term()]) -> {ok, tuple()} | {refused, string(), []}.
user_login_authentication(Name, Properties) ->
    maybe
        true ?= lists:any(fun(IsFenced) -> IsFenced(Name) end, list_guards()),
        [Reader | _] ?= find_readers(),
        {ok, _} ?= rabbit_access_control:check_user_login(Name, Properties, list_backends()),
        logger:notice("warren_replication: ends a connection of user ~0tp: this region is closed to "
                      "applications", [Name]),
        {ok, {auth_user, ?STAND_IN, [], fun() -> Reader end}}
    else
        _ -> {refused, "the next backend decides", []}
    end.

%% In 4.3, STOMP logs in through a direct connection: its reader waits for that, which waits for this process.
%% Shovels, commands and the management API have no reader, and get RabbitMQ's own answer.
-spec find_readers() -> [pid()].
find_readers() ->
    case proc_lib:initial_call(self()) of
        false -> [Pid || Connection <- list_waiting(self()), Pid <- list_waiting(Connection), is_reader(Pid)];
        _ -> lists:filter(fun is_reader/1, [self()])
    end.

-spec list_waiting(pid()) -> [pid()].
list_waiting(Process) ->
    [Pid || {monitored_by, All} <- [process_info(Process, monitored_by)], Pid <- All, is_pid(Pid),
            node(Pid) =:= node()].

-spec is_reader(pid()) -> boolean().
is_reader(Process) -> lists:member(element(1, proc_lib:translate_initial_call(Process)), ?READERS).

%% No supervisor logs the reason `shutdown`. A reader that waits for another process only heeds `kill`.
-spec check_vhost_access(tuple(), binary(), term()) -> false.
check_vhost_access({auth_user, _, _, FindReader}, _, _) ->
    _ = case FindReader() of
            Reader when Reader =:= self() -> process_flag(trap_exit, false), exit(Reader, shutdown);
            Reader -> exit(Reader, kill)
        end,
    false.

-spec check_resource_access(tuple(), tuple(), atom(), map()) -> false.
check_resource_access(_, _, _, _) -> false.

-spec check_topic_access(tuple(), tuple(), atom(), map()) -> false.
check_topic_access(_, _, _, _) -> false.

-spec expiry_timestamp(tuple()) -> never.
expiry_timestamp(_) -> never.
