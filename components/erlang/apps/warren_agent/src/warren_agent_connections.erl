%% The connections of users that a closed region refuses.
%%
%% RabbitMQ's connection tracking counts them by user, but can miss some: if its event handler fails on a
%% node, later connections there are not listed. So if it has none, a closed region also asks the connections
%% of the listeners. An open region has thousands of these.
-module(warren_agent_connections).

-export([count_tracked/3, find_untracked/3]).

-export_type([untracked/0]).

%% An AMQP connection, or one of another protocol, which is queried and closed in another way.
-type untracked() :: pid() | {other, pid()}.
-type broker() :: warren_agent_broker:broker().

%% The number of connections of each user that has any. Asks each broker for its own: RabbitMQ's sum takes a
%% broker that does not answer for one without connections.
-spec count_tracked(broker(), [node()], [binary()]) ->
          warren_agent_broker:answer(#{binary() => pos_integer()}).
count_tracked(_, _, []) -> {ok, #{}};
count_tracked(Broker, Running, Users) ->
    Count =
        warren_agent_broker:external_fun({rabbit_connection_tracking, count_local_tracked_items_of_user}, 1),
    case warren_agent_broker:multicall(Broker, Running, lists, map, [Count, Users]) of
        {ok, ByNode} ->
            Sums = lists:foldl(fun(Counts, Sum) -> lists:zipwith(fun erlang:'+'/2, Counts, Sum) end,
                               [0 || _ <- Users], ByNode),
            {ok, #{User => Sum || {User, Sum} <- lists:zip(Users, Sums), Sum > 0}};
        Error -> Error
    end.

%% Connections that tracking misses, of these users or of an unknown one.
-spec find_untracked(broker(), [node()], [binary()]) -> warren_agent_broker:answer([untracked()]).
find_untracked(_, _, []) -> {ok, []};
find_untracked(Broker, Running, Users) ->
    maybe
        {ok, Open} ?=
            warren_agent_broker:multicall(Broker, Running, rabbit_networking, local_connections, []),
        {ok, Others} ?= warren_agent_broker:multicall(Broker, Running, rabbit_networking,
                                                      local_non_amqp_connections, []),
        {ok, Tracked} ?=
            warren_agent_broker:call_each(Broker, {rabbit_connection_tracking, list_on_node}, Running),
        TrackedPids = [Part || One <- lists:append(Tracked), Part <- tuple_to_list(One), is_pid(Part)],
        Missed = (lists:append(Open) -- TrackedPids)
            ++ [{other, One} || One <- lists:append(Others) -- TrackedPids],
        Owners = #{One => connection_user(Broker, One) || One <- Missed},
        warren_agent_cache:put(untracked, maps:filter(fun(_, User) -> User =/= none end, Owners)),
        {ok, [One || One := User <- Owners, User =:= unknown orelse lists:member(User, Users)]}
    end.

%% Asks each connection once, since one that hangs would leave a waiting process in the broker each time; and
%% again as long as it has opened no vhost. Such a one can't publish, and the limit refuses it: applications
%% that keep reconnecting would otherwise hold up a switchover.
-spec connection_user(broker(), untracked()) -> binary() | none | unknown.
connection_user(Broker, Connection) ->
    case warren_agent_cache:get(untracked, #{}) of
        #{Connection := User} -> User;
        _ ->
            case query_user(Broker, Connection) of
                {ok, [{user, _}, {vhost, Vhost}]} when not is_binary(Vhost) -> none;
                {ok, [{user, User} | _]} when is_binary(User) -> User;
                {ok, [{user, _} | _]} -> none;
                %% It has ended meanwhile.
                {error, {exit, {exception, {Reason, _}}}} when Reason =:= noproc; Reason =:= normal -> none;
                _ -> unknown
            end
    end.

%% Connections of other protocols are listed only once they are admitted.
-spec query_user(broker(), untracked()) -> warren_agent_broker:answer(term()).
query_user(Broker, {other, Process}) ->
    warren_agent_broker:call(Broker, gen_server, call, [Process, {info, [user]}]);
query_user(Broker, Process) ->
    warren_agent_broker:call(Broker, rabbit_networking, connection_info, [Process, [user, vhost]]).
