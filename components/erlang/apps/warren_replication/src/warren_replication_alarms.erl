%% Lets other regions' requests through while this region has a memory or disk alarm.
%%
%% RabbitMQ then stops reading from every connection that publishes. A primary with a full disk could not hand
%% its messages over, just when that is needed. Receivers only send small requests.
-module(warren_replication_alarms).

-export([run/1]).

-define(INTERVAL, 1000).

-spec run(warren_replication_config:config()) -> no_return().
run(#{vhost := Vhost} = Config) ->
    Resources = lists:usort([Resource || {{resource_limit, Resource, _}, _} <- rabbit_alarm:get_alarms()]),
    %% #tracked_connection{id, node, vhost, name, pid, protocol, type, ...}
    _ = [rabbit_reader:conserve_resources(element(6, Connection), Resource, {false, false, node()})
         || Resource <- Resources, Connection <- rabbit_connection_tracking:list(Vhost),
            element(8, Connection) =:= network],
    timer:sleep(?INTERVAL),
    run(Config).
