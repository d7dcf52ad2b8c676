%% Keeps logins from outside, such as by LDAP, OAuth 2 or HTTP, out of warren's own vhosts.
%%
%% RabbitMQ asks only the backend that has let a user in, and LDAP's allows everything by default. So this
%% module takes the place of the outside backends: it passes each question on to them, unless the vhost is
%% warren's. The backend decides who is from outside, never the name. rabbitmq.conf does not name this module,
%% so that file works without it.
-module(warren_broker_logins).

-export([start/0, install/0]).
%% Callbacks of rabbit_authn_backend and rabbit_authz_backend.
-export([user_login_authentication/2, user_login_authorization/2, check_vhost_access/3,
         check_resource_access/4, check_topic_access/4, expiry_timestamp/1, update_state/2]).

%% An entry of `auth_backends`: one module, or one for the login and others for the rights.
-type backend() :: module() | {module(), module() | [module()]}.
%% RabbitMQ's #auth_user{}, with the #user{} of the outside backends; none if RabbitMQ asks those itself.
-type login() :: {auth_user, binary(), [atom()], tuple() | none}.
-type verdict() :: true | {false, string()}.

%% Every broker has it for the management API.
-define(PLUGIN, rabbitmq_web_dispatch).
-define(REASON, "this vhost is warren's own, and closed to logins from outside").
%% The LDAP plugin logs that it "will not work" unless an entry names it. This one refuses every login.
-define(MENTION(Module), {rabbit_auth_backend_dummy, Module}).

%% Before any listener, and before the fence reads the backends (warren_replication_logins).
-rabbit_boot_step({?MODULE, [{description, "warren's guard of its vhosts"}, {mfa, {?MODULE, install, []}},
                             {requires, auth_backend_plugins_check}, {enables, external_infrastructure}]}).

-spec start() -> ok | {error, term()}.
start() -> warren_broker_boot:add_to_plugin(?MODULE, ?PLUGIN).

%% RabbitMQ reads its configuration again before each start, also in the same Erlang VM.
-spec install() -> ok.
install() ->
    {ok, Backends} = application:get_env(rabbit, auth_backends),
    case lists:partition(fun is_internal/1, Backends) of
        {_, []} -> ok;
        {Internal, Outside} ->
            persistent_term:put(?MODULE, Outside),
            Mentions = [?MENTION(Module) || Module <- Outside, Module =:= rabbit_auth_backend_ldap],
            application:set_env(rabbit, auth_backends, Internal ++ Mentions ++ [?MODULE])
    end,
    case application:get_env(?PLUGIN, auth_backends) of
        {ok, OfApi} -> application:set_env(?PLUGIN, auth_backends, lists:map(fun add_veto/1, OfApi));
        undefined -> ok
    end.

-spec is_internal(backend()) -> boolean().
is_internal(rabbit_auth_backend_cache) ->
    is_internal(application:get_env(rabbitmq_auth_backend_cache, cached_backend, none));
is_internal(Backend) ->
    Backend =:= rabbit_auth_backend_internal orelse Backend =:= rabbit_auth_backend_internal_loopback.

%% The management API may have a list of its own, and a backend is not told which list has named it. There
%% this module only joins those that give rights. RabbitMQ then logs in twice, which a one-time password would
%% not survive; but the API logs in for each request anyway.
-spec add_veto(backend()) -> backend().
add_veto(?MODULE) -> ?MODULE;
%% RabbitMQ asks from the end of the list, and ends the whole login if a module follows one that has refused.
add_veto({Login, Rights}) -> {Login, (lists:flatten([Rights]) -- [?MODULE]) ++ [?MODULE]};
add_veto(Module) ->
    case is_internal(Module) of
        true -> Module;
        false -> add_veto({Module, Module})
    end.

-spec user_login_authentication(binary(), [term()]) -> {ok, login()} | {refused, string(), [term()]}.
user_login_authentication(Name, Properties) ->
    case rabbit_access_control:check_user_login(Name, Properties, persistent_term:get(?MODULE)) of
        {ok, User} -> {ok, wrap_user(User)};
        {refused, _, Format, Arguments} -> {refused, Format, Arguments}
    end.

-spec user_login_authorization(binary(), [term()]) -> {ok, none}.
user_login_authorization(_, _) -> {ok, none}.

-spec wrap_user(tuple()) -> login().
wrap_user({user, Name, Tags, _} = User) -> {auth_user, Name, Tags, User}.

-spec check_vhost_access(login(), binary(), map() | undefined) -> verdict().
check_vhost_access(Login, Vhost, undefined) -> check_vhost_access(Login, Vhost, #{});
check_vhost_access(Login, Vhost, Context) ->
    Check = fun(User) -> rabbit_access_control:check_vhost_access(User, Vhost, undefined, Context) end,
    check_access(Login, Vhost, Check).

%% The management API does not ask whether an administrator may enter the vhost.
-spec check_resource_access(login(), tuple(), atom(), map()) -> verdict().
check_resource_access(Login, {resource, Vhost, _, _} = Resource, Right, Context) ->
    Check = fun(User) -> rabbit_access_control:check_resource_access(User, Resource, Right, Context) end,
    check_access(Login, Vhost, Check).

-spec check_topic_access(login(), tuple(), atom(), map()) -> verdict().
check_topic_access(Login, {resource, Vhost, _, _} = Resource, Right, Context) ->
    Check = fun(User) -> rabbit_access_control:check_topic_access(User, Resource, Right, Context) end,
    check_access(Login, Vhost, Check).

%% A check that fails raises the error that the client would get without this module.
-spec check_access(login(), binary(), fun((tuple()) -> ok)) -> verdict().
check_access(_, <<"warren.replication">>, _) -> {false, ?REASON};
check_access(_, <<"warren-load-", _/binary>>, _) -> {false, ?REASON};
check_access({auth_user, _, _, none}, _, _) -> true;
check_access({auth_user, _, _, User}, _, Check) -> Check(User) =:= ok.

-spec expiry_timestamp(login()) -> integer() | never.
expiry_timestamp({auth_user, _, _, none}) -> never;
expiry_timestamp({auth_user, _, _, User}) -> rabbit_access_control:expiry_timestamp(User).

%% Refreshes a token.
-spec update_state(login(), term()) -> {ok, login()} | {refused, string(), [term()]} | {error, term()}.
update_state({auth_user, _, _, User}, Token) ->
    case rabbit_access_control:update_state(User, Token) of
        {ok, Refreshed} -> {ok, wrap_user(Refreshed)};
        Refusal -> Refusal
    end.
