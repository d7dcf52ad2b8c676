%% Tells a channel's interceptor, which runs before RabbitMQ's own check, what the channel's user may do.
%%
%% RabbitMQ shows an interceptor the user only when the channel opens, and not when a token is refreshed. So a
%% refusal is final only for credentials that can't expire.
-module(warren_replication_permissions).

-export([remember_user/1, read_username/0, run_if_permitted/3, is_refused/2]).

-type permission() :: configure | write | read.

%% Position in #user{}.
-define(USERNAME, 2).

-spec remember_user(Channel :: tuple()) -> ok.
remember_user(Channel) ->
    put(?MODULE, rabbit_channel:get_user(Channel)),
    ok.

-spec read_username() -> binary().
read_username() -> element(?USERNAME, get(?MODULE)).

%% Runs a function if the user has one of the permissions: now, or with a refreshed token after this method.
-spec run_if_permitted(fun(() -> ok), Record :: tuple(), [permission()]) -> ok.
run_if_permitted(Function, Record, Permissions) ->
    Channel = self(),
    Retry = fun(State) ->
                    remember_user(State),
                    case is_permitted(Record, Permissions) of true -> Function(); false -> ok end
            end,
    case is_permitted(Record, Permissions) of
        true -> Function();
        false ->
            _ = can_expire() andalso spawn(fun() -> ok = gen_server2:with_state(Channel, Retry) end),
            ok
    end.

%% Says whether RabbitMQ is sure to refuse the method.
-spec is_refused(Record :: tuple(), permission()) -> boolean().
is_refused(Record, Permission) -> not (can_expire() orelse is_permitted(Record, [Permission])).

-spec can_expire() -> boolean().
can_expire() -> rabbit_access_control:permission_cache_can_expire(get(?MODULE)).

-spec is_permitted(tuple(), [permission()]) -> boolean().
is_permitted(_, []) -> false;
is_permitted(Record, [Permission | Others]) ->
    try rabbit_access_control:check_resource_access(get(?MODULE), amqqueue:get_name(Record), Permission, #{})
    of ok -> true
    catch exit:{amqp_error, access_refused, _, _} -> is_permitted(Record, Others)
    end.
