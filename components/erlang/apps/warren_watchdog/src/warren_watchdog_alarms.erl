%% Lets other regions' roles in while this one has a memory or disk alarm.
%%
%% RabbitMQ then blocks the shovels that bring them. Without the voters' grants a primary would close, and
%% keep out the consumers that could end its alarm. Each of these shovels fills a queue of one message.
-module(warren_watchdog_alarms).

-export([list_resources/0, unblock_shovels/0]).

-define(VHOST, <<"warren.replication">>).

%% Returns what the brokers of the region are short of.
-spec list_resources() -> [atom()].
list_resources() ->
    lists:usort([Resource || {{resource_limit, Resource, _}, _} <- rabbit_alarm:get_alarms()]).

-spec unblock_shovels() -> ok.
unblock_shovels() ->
    %% #tracked_connection{id, node, vhost, name, pid, protocol, type, ...}
    _ = [rabbit_direct:conserve_resources(element(6, Connection), Resource, {false, false, node()})
         || Resource <- list_resources(),
            Connection <- rabbit_connection_tracking:list_on_node(node(), ?VHOST),
            element(8, Connection) =:= direct],
    ok.
