%% Lets other regions' requests and roles through while this region has a memory or disk alarm, in which
%% RabbitMQ stops reading from every connection that publishes.
-module(warren_replication_alarms).

-export([run/1, unblock_shovels/0, list_resources/0]).

-define(INTERVAL, 1000).
-define(ROLES_VHOST, <<"warren.replication">>).

%% Unblocks receivers, which only send small requests. A primary with a full disk could not hand its messages
%% over otherwise, just when that is needed.
-spec run(#{vhost := binary(), _ => _}) -> no_return().
run(#{vhost := Vhost} = Config) ->
    _ = [rabbit_reader:conserve_resources(Process, Resource, {false, false, node()})
         || Resource <- list_resources(),
            Process <- select_processes(network, rabbit_connection_tracking:list(Vhost))],
    timer:sleep(?INTERVAL),
    run(Config).

%% Unblocks this broker's shovels of roles, each of which fills a queue of one message. Without the voters'
%% grants a primary would close, and keep out the consumers that could end its alarm.
-spec unblock_shovels() -> ok.
unblock_shovels() ->
    _ = [rabbit_direct:conserve_resources(Process, Resource, {false, false, node()})
         || Resource <- list_resources(),
            Process
                <- select_processes(direct, rabbit_connection_tracking:list_on_node(node(), ?ROLES_VHOST))],
    ok.

%% Returns what the brokers of the region are short of.
-spec list_resources() -> [atom()].
list_resources() ->
    lists:usort([Resource || {{resource_limit, Resource, _}, _} <- rabbit_alarm:get_alarms()]).

%% A connection is #tracked_connection{id, node, vhost, name, pid, protocol, type, ...}.
-spec select_processes(network | direct, [tuple()]) -> [pid()].
select_processes(Type, Connections) -> [element(6, One) || One <- Connections, element(8, One) =:= Type].
