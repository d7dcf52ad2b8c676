%% Deletes the user of `warren ui` when that command ends, also if it is killed or cut off.
-module(warren_queues_login).

-export([hold/1]).

-define(PREFIX, "warren.ui.").
%% Milliseconds between two questions to the command.
-define(PAUSE, 2000).

%% The command creates the user after the first report. Users that nobody holds are of commands that ended
%% together with their broker.
-spec hold(binary()) -> null.
hold(<<?PREFIX, _/binary>> = User) ->
    yes = global:register_name({?MODULE, User}, self()),
    _ = [delete_user(Name) || Listed <- rabbit_auth_backend_internal:list_users(),
                              {user, <<?PREFIX, _/binary>> = Name} <- Listed,
                              global:whereis_name({?MODULE, Name}) =:= undefined],
    try wait_for_end() after delete_user(User) end.

-spec wait_for_end() -> null.
wait_for_end() ->
    case warren_queues_command:ask(held) of
        continue -> timer:sleep(?PAUSE), wait_for_end();
        stop -> null
    end.

%% RabbitMQ closes its connections.
-spec delete_user(binary()) -> term().
delete_user(Name) -> rabbit_auth_backend_internal:delete_user(Name, <<"warren">>).
