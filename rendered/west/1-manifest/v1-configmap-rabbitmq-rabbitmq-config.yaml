apiVersion: v1
data:
  enabled_plugins: |
    [rabbitmq_auth_mechanism_ssl,rabbitmq_consistent_hash_exchange,rabbitmq_federation,rabbitmq_federation_management,rabbitmq_federation_prometheus,rabbitmq_management,rabbitmq_peer_discovery_k8s,rabbitmq_prometheus,rabbitmq_shovel,rabbitmq_shovel_management,rabbitmq_shovel_prometheus,warren_replication].
  inter_node_tls.config: |
    [{server,[{cacertfile,"/etc/rabbitmq-distribution/ca.crt"},{certfile,"/etc/rabbitmq-distribution/tls.crt"},{keyfile,"/etc/rabbitmq-distribution/tls.key"},{secure_renegotiate,true},{verify,verify_peer},{sender_spawn_opts,[{fullsweep_after,0}]},{receiver_spawn_opts,[{fullsweep_after,0}]},{fail_if_no_peer_cert,true}]},{client,[{cacertfile,"/etc/rabbitmq-distribution/ca.crt"},{certfile,"/etc/rabbitmq-distribution/tls.crt"},{keyfile,"/etc/rabbitmq-distribution/tls.key"},{secure_renegotiate,true},{verify,verify_peer},{sender_spawn_opts,[{fullsweep_after,0}]},{receiver_spawn_opts,[{fullsweep_after,0}]}]}].
  preload.eval: |
    {ok, _, Beam0} = compile:file("/etc/rabbitmq/warren_broker_garbage.erl", [binary, report]),
    {module, _} = code:load_binary(warren_broker_garbage, "warren_broker_garbage.erl", Beam0),
    warren_broker_garbage:start().

    %% Loads RabbitMQ's modules at once, before RabbitMQ starts: a broker takes a quarter less of a processor to
    %% start, and a third less time. RabbitMQ loads them one by one, and Erlang looks for each in the directories
    %% of all plugins, some 35,000 times, since `rabbit_env` adds those to the code path without a cache.
    %%
    %% `erl` evaluates this file by ERL_AFLAGS, and goes on whatever comes of it.

    %% RabbitMQ starts other nodes, which need none of this.
    true = os:unsetenv("ERL_AFLAGS"),

    %% Erlang loads of its own what is needed, from a cached path.
    Erlang = code:root_dir(),
    %% Of these a broker needs few modules.
    Large = [amqp_client, cowlib, gun, prometheus],

    Collect = fun Collect(Application, Found) ->
        Directory = code:lib_dir(Application),
        Known = is_map_key(Application, Found) orelse not is_list(Directory),
        case Known orelse lists:prefix(Erlang, Directory) of
            true ->
                Found;
            false ->
                File = filename:join([Directory, "ebin", atom_to_list(Application) ++ ".app"]),
                {ok, [{application, Application, Keys}]} = file:consult(File),
                Modules = proplists:get_value(modules, Keys, []),
                Needs = proplists:get_value(applications, Keys, []),
                lists:foldl(Collect, Found#{Application => Modules}, Needs)
        end
    end,

    {ok, [Plugins]} = file:consult(os:getenv("RABBITMQ_ENABLED_PLUGINS_FILE", "/etc/rabbitmq/enabled_plugins")),
    Found = lists:foldl(Collect, #{}, [rabbit | Plugins]),
    %% An application at a time: the code of all of them would leave 30 MiB more behind.
    [code:ensure_modules_loaded(Modules) || Modules <- maps:values(maps:without(Large, Found))].
  rabbitmq.conf: |
    cluster_name = shop-dev-shop-west
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.target_cluster_size_hint = 3
    queue_leader_locator = client-local
    default_queue_type = quorum
    definitions.import_backend = local_filesystem
    definitions.local.path = /etc/rabbitmq/boot/definitions.json
    definitions.skip_if_unchanged = true
    total_memory_available_override_value = 3435973837
    vm_memory_high_watermark.relative = 0.6
    disk_free_limit.absolute = 2000000000
    heartbeat = 60
    channel_max = 2047
    collect_statistics_interval = 10000
    consumer_timeout = 1800000
    max_message_size = 16777216
    log.console = true
    log.console.level = info
    log.file = false
    net_ticktime = 5
    raft.adaptive_failure_detector.poll_interval = 2000
    listeners.tcp = none
    listeners.ssl.default = 5671
    ssl_options.verify = verify_peer
    ssl_options.fail_if_no_peer_cert = false
    ssl_options.depth = 2
    ssl_options.versions.1 = tlsv1.3
    ssl_options.versions.2 = tlsv1.2
    ssl_cert_login_from = common_name
    auth_mechanisms.1 = PLAIN
    auth_mechanisms.2 = EXTERNAL
    management.ssl.port = 15671
    management.ssl.versions.1 = tlsv1.3
    management.ssl.versions.2 = tlsv1.2
    prometheus.ssl.port = 15691
    prometheus.ssl.versions.1 = tlsv1.3
    prometheus.ssl.versions.2 = tlsv1.2
    ssl_options.cacertfile = /etc/rabbitmq-tls/ca.crt
    ssl_options.certfile = /etc/rabbitmq-tls/tls.crt
    ssl_options.keyfile = /etc/rabbitmq-tls/tls.key
    management.ssl.cacertfile = /etc/rabbitmq-tls/ca.crt
    management.ssl.certfile = /etc/rabbitmq-tls/tls.crt
    management.ssl.keyfile = /etc/rabbitmq-tls/tls.key
    prometheus.ssl.cacertfile = /etc/rabbitmq-tls/ca.crt
    prometheus.ssl.certfile = /etc/rabbitmq-tls/tls.crt
    prometheus.ssl.keyfile = /etc/rabbitmq-tls/tls.key
    connection_max = 0
  warren_broker_garbage.erl: |2






    -module(warren_broker_garbage).

    -export([start/0]).


    -define(INTERVAL, 3000).

    -spec start() -> pid().
    start() -> spawn(fun watch_alarms/0).

    -spec watch_alarms() -> no_return().
    watch_alarms() ->
        timer:sleep(?INTERVAL),
        _ = [garbage_collect(Process)
             || has_memory_alarm(), Process <- processes(), is_worth_collecting(Process)],
        watch_alarms().

    -spec has_memory_alarm() -> boolean().
    has_memory_alarm() ->
        try is_pid(whereis(rabbit_alarm)) andalso rabbit_alarm:get_alarms() of
            [_ | _] = Alarms -> lists:keymember({resource_limit, memory, node()}, 1, Alarms);
            _ -> false
        catch

            exit:_ -> false
        end.



    -spec is_worth_collecting(pid()) -> boolean().
    is_worth_collecting(Process) ->
        case process_info(Process, [total_heap_size, garbage_collection_info]) of
            [{_, Heap}, {_, Sizes}] ->
                #{bin_vheap_size := Young, bin_old_vheap_size := Old} = maps:from_list(Sizes),
                Young + Old > Heap;
            undefined -> false
        end.
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: shop-dev-shop-west
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-config
  namespace: rabbitmq
