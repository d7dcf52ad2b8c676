%% The functions of RabbitMQ and its libraries that agents call in a broker. No release promises to keep them.
%% A new image is checked for them before the first broker runs it: without one of them, the gate of each
%% broker that restarts would stay shut (`warren_agent_broker_store`).
-module(warren_agent_rabbitmq).

-export([check/0, required_functions/0, list_missing/1]).

%% Called by `erl -s`, with the code path of a broker. Returns only if all is there.
-spec check() -> ok.
check() ->
    try list_missing(required_functions()) of
        [] -> ok;
        Missing ->
            print_line("FAILED: this image lacks functions that agents call: ~ts. Its brokers would take no "
                       "clients. Stay with the image before it (broker.version, broker.image), or use a "
                       "release of warren that knows this one.",
                       [lists:join(", ", [io_lib:format("~ts:~ts/~b", [M, F, A]) || {M, F, A} <- Missing])]),
            halt(1)
    catch
        Class:Reason ->
            print_line("FAILED: the image could not be asked: ~tp", [{Class, Reason}]),
            halt(1)
    end.

-spec print_line(string(), [term()]) -> ok.
print_line(Format, Arguments) -> io:format(Format ++ "~n", Arguments).

-spec list_missing([mfa()]) -> [mfa()].
list_missing(Functions) ->
    [{Module, Function, Arity} || {Module, Function, Arity} <- Functions,
                                  code:ensure_loaded(Module) =/= {module, Module}
                                      orelse not erlang:function_exported(Module, Function, Arity)].

-spec required_functions() -> [mfa()].
required_functions() ->
    [{amqp_channel, call, 2}, {amqp_channel, cast, 2}, {amqp_channel, cast, 3}, {amqp_channel, close, 1},
     {amqp_channel, subscribe, 3}, {amqp_channel, wait_for_confirms, 2},
     {amqp_connection, close, 1}, {amqp_connection, open_channel, 1}, {amqp_connection, start, 2},
     {amqp_uri, parse, 1},
     {amqqueue, get_arguments, 1},
     {amqqueue, get_exclusive_owner, 1}, {amqqueue, get_pid, 1}, {amqqueue, get_type, 1},
     {amqqueue, is_auto_delete, 1}, {amqqueue, is_durable, 1},
     {khepri, compare_and_swap, 4}, {khepri, create, 3},
     {ra, aux_command, 2}, {ra, key_metrics, 1},
     {ra_leaderboard, lookup_leader, 1},
     {rabbit, is_running, 0},
     {rabbit_amqqueue, list_names, 0}, {rabbit_amqqueue, lookup, 1}, {rabbit_amqqueue, stat, 1},
     {rabbit_auth_backend_internal, get_user_limits, 1}, {rabbit_auth_backend_internal, list_users, 0},
     {rabbit_auth_backend_internal, set_user_limits, 3},
     {rabbit_binding, add, 2}, {rabbit_binding, list_for_destination, 1},
     {rabbit_binding, list_for_source_and_destination, 2},
     {rabbit_connection_tracking, close_connections, 3},
     {rabbit_connection_tracking, count_local_tracked_items_of_user, 1},
     {rabbit_connection_tracking, list_of_user, 1}, {rabbit_connection_tracking, list_on_node, 1},
     {rabbit_db_rtparams, khepri_global_rp_path, 1},
     {rabbit_exchange, declare, 7}, {rabbit_exchange, delete, 3}, {rabbit_exchange, info, 2},
     {rabbit_exchange, list_names, 0}, {rabbit_exchange, lookup, 1},
     {rabbit_feature_flags, get_stability, 1},
     {rabbit_feature_flags, is_enabled, 2},
     {rabbit_khepri, get_many, 2}, {rabbit_khepri, get_store_id, 0},
     {rabbit_networking, close_all_user_connections, 2}, {rabbit_networking, close_connection, 2},
     {rabbit_networking, connection_info, 2}, {rabbit_networking, local_connections, 0},
     {rabbit_networking, local_non_amqp_connections, 0},
     {rabbit_nodes, list_members, 0}, {rabbit_nodes, list_reachable, 0},
     {rabbit_policy, get, 2},
     {rabbit_policy, name, 1},
     {rabbit_runtime_parameters, set_global, 3}, {rabbit_runtime_parameters, value, 3},
     {rabbit_runtime_parameters, value_global, 1}].
