%% Closes the connections of deleted users, and of users that have lost a right.
%%
%% RabbitMQ does it when a user is deleted, if its connection tracking has them. If tracking has failed on a
%% node, the connections there stay open, with the permissions that their channels remember. So the
%% connections that the management API still lists are closed by name.
%%
%% A connection may hang while it closes its socket (rabbitmq/rabbitmq-server#17313, in 4.2 and 4.3). Then it
%% reads nothing any more, and does not answer until its broker restarts. The others and the job do not wait
%% for it.
-module(warren_topology_connections).

-export([close_for_users/3, close_for_users/4, close_for_logins/3, request_close/2]).

%% The node of each connection, by its name.
-type connections() :: #{binary() => binary()}.

%% Milliseconds in which RabbitMQ can close them itself, and before each further check.
-define(PAUSE, 1000).

%% The API can close a new connection only when its statistics have it, which takes some seconds.
-define(ATTEMPTS, 20).

%% Milliseconds in which a connection closes that does not hang: RabbitMQ gives its channels 3 s and its
%% socket 5 s.
-define(CLOSE_TIMEOUT, 10000).

%% Connections that are closed at once: so few that all can answer in that time. A user may have thousands.
-define(BATCH, 20).

%% Pause: the longest time between two checks, in milliseconds.
-spec close_for_users(warren_topology_http:client(), [binary()], non_neg_integer()) -> ok.
close_for_users(Client, Users, Pause) -> close_for_users(Client, Users, Pause, ?CLOSE_TIMEOUT).

%% Timeout: milliseconds after which a connection counts as hanging.
-spec close_for_users(warren_topology_http:client(), [binary()], non_neg_integer(), non_neg_integer()) -> ok.
close_for_users(_, [], _, _) -> ok;
close_for_users(Client, Users, Pause, Timeout) ->
    ListOpen = fun() -> list_open(Client, Users) end,
    close_remaining(Client, ListOpen, {min(Pause, ?PAUSE), Timeout}, ?ATTEMPTS, []).

%% Closes what these users have open in these vhosts now, and none of the connections that replace it.
-spec close_for_logins(warren_topology_http:client(), [{Vhost :: binary(), User :: binary()}],
                       non_neg_integer()) -> ok.
close_for_logins(_, [], _) -> ok;
close_for_logins(Client, Logins, Pause) ->
    Names = maps:keys(list_logged_in(Client, Logins)),
    ListOpen = fun() -> maps:with(Names, list_logged_in(Client, Logins)) end,
    close_remaining(Client, ListOpen, {min(Pause, ?PAUSE), ?CLOSE_TIMEOUT}, ?ATTEMPTS, []).

%% The list of a user comes from the tracking, which has a connection before the statistics do.
-spec list_logged_in(warren_topology_http:client(), [{binary(), binary()}]) -> connections().
list_logged_in(Client, Logins) ->
    Tracked = [warren_topology_document:api_path(["connections", "username", User]) || {_, User} <- Logins],
    #{Name => Node
      || Path <- ["/api/connections?columns=name,user,vhost,node" | lists:usort(Tracked)],
         #{<<"name">> := Name, <<"user">> := User, <<"vhost">> := Vhost, <<"node">> := Node}
             <- warren_topology_http:read(Client, Path, []),
         lists:member({Vhost, User}, Logins)}.

%% Hanging: names of connections that hang.
-spec close_remaining(warren_topology_http:client(), fun(() -> connections()),
                      {non_neg_integer(), non_neg_integer()}, non_neg_integer(), [binary()]) -> ok.
close_remaining(Client, ListOpen, {Pause, Timeout} = Times, Attempts, Hanging) ->
    timer:sleep(Pause),
    Open = ListOpen(),
    case {maps:keys(maps:without(Hanging, Open)), Attempts} of
        {[], _} -> maps:foreach(fun log_hanging/2, Open);
        {Names, 0} ->
            warren_topology_log:fail("~b connection(s) with revoked rights could not be ended: ~ts",
                                     [length(Names), lists:join(", ", Names)]);
        {Names, _} -> close_remaining(Client, ListOpen, Times, Attempts - 1,
                                      close_by_name(Client, Names, Timeout) ++ Hanging)
    end.

-spec list_open(warren_topology_http:client(), [binary()]) -> connections().
list_open(Client, Users) ->
    #{Name => maps:get(<<"node">>, Connection, <<"(unknown)">>)
      || #{<<"name">> := Name, <<"user">> := User} = Connection
             <- warren_topology_http:read(Client, "/api/connections?columns=name,user,node", []),
         lists:member(User, Users)}.

%% Closes connections, and returns the names of those that hang.
-spec close_by_name(warren_topology_http:client(), [binary()], non_neg_integer()) -> [binary()].
close_by_name(Client, Names, Timeout) when length(Names) > ?BATCH ->
    {Some, Rest} = lists:split(?BATCH, Names),
    close_by_name(Client, Some, Timeout) ++ close_by_name(Client, Rest, Timeout);
close_by_name(Client, Names, Timeout) ->
    Deadline = erlang:monotonic_time(millisecond) + Timeout,
    Requests = [{Name, spawn_monitor(?MODULE, request_close, [Client, Name])} || Name <- Names],
    [Name || {Name, Process} <- Requests, not await_close(Name, Process, Deadline)].

%% The entry point of each process of close_by_name/3.
-spec request_close(warren_topology_http:client(), binary()) -> no_return().
request_close(Client, Name) -> exit({told, warren_topology_http:delete(Client, connection_path(Name))}).

-spec await_close(binary(), {pid(), reference()}, integer()) -> boolean().
await_close(Name, {Process, Monitor}, Deadline) ->
    receive
        {'DOWN', Monitor, process, Process, {told, {204, _}}} ->
            warren_topology_log:info("ended connection ~ts with revoked rights", [Name]),
            true;
        {'DOWN', Monitor, process, Process, {told, {404, _}}} -> true;
        {'DOWN', Monitor, process, Process, {told, Answer}} ->
            warren_topology_log:fail_on_answer(connection_path(Name), Answer);
        {'DOWN', Monitor, process, Process, Other} ->
            warren_topology_log:fail_on_answer(connection_path(Name), Other)
    after max(0, Deadline - erlang:monotonic_time(millisecond)) ->
            true = erlang:demonitor(Monitor, [flush]),
            true = exit(Process, kill),
            false
    end.

-spec log_hanging(binary(), binary()) -> ok.
log_hanging(Name, Node) ->
    warren_topology_log:note(
      "NOTE: connection ~ts with revoked rights hangs as it ends. Its client is out; "
      "messages that it had not acknowledged may stay with it until node ~ts restarts.",
      [Name, Node]).

-spec connection_path(binary()) -> binary().
connection_path(Name) -> warren_topology_document:api_path(["connections", Name]).
