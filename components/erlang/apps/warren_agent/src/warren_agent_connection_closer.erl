%% Closes connections of users that are refused, each by itself.
%%
%% RabbitMQ closes a user's connections one after the other and waits for each. One that hangs while it closes
%% its socket (rabbitmq/rabbitmq-server#17313, in 4.2 and 4.3) would keep all later ones open, and each
%% attempt leaves a waiting process in the broker. So each connection is asked separately, at growing
%% intervals.
-module(warren_agent_connection_closer).

-export([close_connections/4]).

%% When a connection is next asked to close, and the pause after that, in milliseconds.
-type schedule() :: {integer(), pos_integer()}.

-define(FIRST_PAUSE, 1000).
-define(MAX_PAUSE, 3_600_000).
-define(CLOSE_REASON, "this region is closed to applications").

%% Does not wait for the connections. Untracked: those that RabbitMQ's connection tracking misses.
-spec close_connections(warren_agent_broker:broker(), [binary()], [warren_agent_connections:untracked()],
                        integer()) ->
          ok.
close_connections(Broker, Users, Untracked, Now) ->
    case warren_agent_broker:call_each(Broker, {rabbit_connection_tracking, list_of_user}, Users) of
        {ok, Tracked} ->
            Previous = warren_agent_cache:get(closing, #{}),
            Plans = #{Connection => maps:get(Connection, Previous, {Now, ?FIRST_PAUSE})
                      || Connection <- lists:append([Untracked | Tracked])},
            {Stomp, Others} =
                lists:partition(fun is_stomp/1, [Connection || Connection := {At, _} <- Plans, At =< Now]),
            lists:foreach(fun(Connection) -> request_close(Broker, Connection) end, Others),
            close_stomp(Broker, Stomp),
            warren_agent_cache:put(closing,
                                   #{Connection => reschedule(Plan, Now) || Connection := Plan <- Plans});
        %% Too many to be listed in time.
        {error, _} ->
            lists:foreach(fun(User) ->
                                  warren_agent_broker:cast(Broker, rabbit_networking,
                                                           close_all_user_connections, [User, ?CLOSE_REASON])
                          end, Users)
    end.

-spec is_stomp(pid() | tuple()) -> boolean().
is_stomp(Connection) -> is_tuple(Connection) andalso lists:keymember('STOMP', 1, tuple_to_list(Connection)).

%% warren's plugin, if the broker has it, spares the clients an ERROR frame.
-spec close_stomp(warren_agent_broker:broker(), [tuple()]) -> ok.
close_stomp(_, []) -> ok;
close_stomp(Broker, Connections) ->
    Close = case warren_agent_broker:call(Broker, code, ensure_loaded, [warren_replication_stomp]) of
                {ok, {module, Plugin}} ->
                    fun(One) ->
                            warren_agent_broker:cast(Broker, Plugin, close_connection, [One, ?CLOSE_REASON])
                    end;
                _ -> fun(One) -> request_close(Broker, One) end
            end,
    lists:foreach(Close, Connections).

%% A tracked connection is a record of RabbitMQ's, any other one a process. Those of other protocols than AMQP
%% end by a message (`rabbit_connection_tracking:close_connection/2`).
-spec request_close(warren_agent_broker:broker(), pid() | tuple()) -> ok.
request_close(Broker, Connection) when is_pid(Connection) ->
    warren_agent_broker:cast(Broker, rabbit_networking, close_connection, [Connection, ?CLOSE_REASON]);
request_close(Broker, {other, Process}) ->
    warren_agent_broker:cast(Broker, erlang, send, [Process, {shutdown, ?CLOSE_REASON}]);
request_close(Broker, Connection) ->
    warren_agent_broker:cast(Broker, rabbit_connection_tracking, close_connections,
                             [[Connection], ?CLOSE_REASON, 0]).

-spec reschedule(schedule(), integer()) -> schedule().
reschedule({At, Pause}, Now) when At =< Now -> {Now + Pause, min(2 * Pause, ?MAX_PAUSE)};
reschedule(Plan, _) -> Plan.
