%% What the plugin assumes of RabbitMQ, and the compiler can't check: the layouts of records, since not every
%% image has the header files, and the functions that it calls by name. The image check compares both.
-module(warren_replication_layouts).

-export([list_records/0, list_dynamic_calls/0, find_changed/1]).
-export_type([layout/0]).

%% A module that knows the record, the record's name, and its fields: all if it is matched or built as
%% a tuple, and else the positions of the fields that are used.
-type layout() :: {module(), atom(), [atom()] | #{atom() => pos_integer()}}.

-spec list_records() -> [layout()].
list_records() ->
    [%% warren_replication_fifo
     {rabbit_fifo, rabbit_fifo, #{messages => 3, returns => 5, consumers => 10, dlx => 12, delayed => 18}},
     {rabbit_fifo, consumer, #{checked_out => 5}},
     {rabbit_fifo, delayed, #{tree => 2}},
     {rabbit_fifo_pq, pq, [buckets, len, bitmap]},
     {rabbit_fifo_dlx, rabbit_fifo_dlx, [consumer, discards, ra_indexes, msg_bytes, msg_bytes_checkout]},
     {rabbit_fifo_dlx, dlx_consumer, [pid, prefetch, checked_out, next_msg_id]},
     %% warren_replication_publishers
     {rabbit_queue_type, rabbit_queue_type, [ctxs]},
     {rabbit_queue_type, ctx, [module, state]},
     %% warren_replication_writer
     {gen_batch_server, state, #{state => 5}},
     {osiris_writer, osiris_writer, #{log => 3, tracking => 4}},
     {osiris_log, osiris_log, #{mode => 3}},
     {osiris_log, write, #{segment_size => 3}},
     %% warren_replication_stuck_members
     {rabbit_stream_coordinator, rabbit_stream_coordinator, #{streams => 2}},
     {rabbit_stream_coordinator, stream, #{members => 7}},
     {rabbit_stream_coordinator, member, #{current => 5}},
     %% warren_replication_dead_end
     {amqqueue, queue_target, [name, target]},
     %% warren_replication_alarms, warren_replication_stomp and warren_watchdog_access
     {rabbit_connection_tracking, tracked_connection,
      #{id => 2, pid => 6, protocol => 7, type => 8, username => 11}},
     %% Messages are stored and sent in this form.
     {mc, mc, [protocol, data, annotations]},
     %% Those of RabbitMQ's headers for plugins, which any module may match.
     {rabbit_binding, resource, [virtual_host, kind, name]},
     {rabbit_binding, binding, [source, key, destination, args]},
     {rabbit_binding, amqp_error, [name, explanation, method]},
     {rabbit_binding, user, #{username => 2}},
     {rabbit_binding, auth_user, [username, tags, impl]},
     %% The client's. AMQP 0-9-1 itself fixes the fields of its methods and properties.
     {amqp_connection, amqp_msg, [props, payload]},
     {amqp_connection, amqp_params_network, #{virtual_host => 4}},
     {amqp_connection, amqp_params_direct,
      [username, password, virtual_host, node, adapter_info, client_properties]}].

%% Returns the functions that are in no compiled module's imports.
-spec list_dynamic_calls() -> [mfa()].
list_dynamic_calls() ->
    [{rabbit_fifo, Function, Arity}
     || {Function, Arity} <- [{get_checked_out, 4}, {live_indexes, 1}, {overview, 1}, {query_consumers, 1},
                              {query_stat, 1}, {tick, 2}]]
        ++ warren_replication_tracer:list_traced()
        ++ [{rabbit_amqqueue, stat, 1}, {rabbit_federation_status, status, 0},
            {rabbit_cowboy_middleware, execute, 2}, {cowboy_router, execute, 2}, {cowboy_handler, execute, 2},
            {rabbit_mgmt_wm_global_parameter, init, 2}, {rabbit_sup, start_restartable_child, 1},
            {rabbit_connection_tracking, unregister_tracked, 1}].

%% Returns the names of the records that have another layout on the code path, and of those whose module has
%% no debug information to tell.
-spec find_changed([layout()]) -> {Changed :: [atom()], Unknown :: [atom()]}.
find_changed(Records) ->
    Found = [{Name, compare_layout(Layout, read_fields(Module, Name))} || {Module, Name, Layout} <- Records],
    {[Name || {Name, changed} <- Found], [Name || {Name, unknown} <- Found]}.

-spec compare_layout([atom()] | map(), unknown | [atom()]) -> same | changed | unknown.
compare_layout(_, unknown) -> unknown;
compare_layout(Fields, Fields) -> same;
compare_layout(#{} = Used, Fields) ->
    case maps:with(maps:keys(Used), #{Field => At || {At, Field} <- lists:enumerate(2, Fields)}) of
        Used -> same;
        _ -> changed
    end;
compare_layout(_, _) -> changed.

-spec read_fields(module(), atom()) -> unknown | [atom()].
read_fields(Module, Record) ->
    maybe
        {_, Beam, _} ?= code:get_object_code(Module),
        {ok, {_, [{abstract_code, {_, Forms}}]}} ?= beam_lib:chunks(Beam, [abstract_code]),
        [name_field(Field) || {attribute, _, record, {Name, Fields}} <- Forms, Name =:= Record,
                              Field <- Fields]
    else
        error -> [];
        _ -> unknown
    end.

-spec name_field(tuple()) -> atom().
name_field({typed_record_field, Field, _}) -> name_field(Field);
name_field(Field) -> element(3, element(3, Field)).
