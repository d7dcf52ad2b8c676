%% The agent beside each broker: measures what RabbitMQ's APIs do not report, fences the region, carries
%% out promotions and replays copies. This module starts and supervises its workers.
%%
%% Arguments of erl after -extra: the broker's node, the directory of this code, the configuration file, the
%% directory with the server's certificate, and the port of the pages.
-module(warden).

-behaviour(supervisor).

-export([start/0, main/1, start_link/1, init/1, workers/0]).

%% Called by `erl -s warden`.
-spec start() -> ok.
start() ->
    [Broker, Code, Config, Certificates, Port] = init:get_plain_arguments(),
    {ok, _} = application:ensure_all_started(ssl),
    Context = #{broker => list_to_atom(Broker), name => node(),
                clock => fun() -> erlang:system_time(millisecond) end,
                port => list_to_integer(Port),
                files => #{code => Code, config => Config,
                           certificate => filename:join(Certificates, "tls.crt"),
                           key => filename:join(Certificates, "tls.key"),
                           authority => filename:join(Certificates, "ca.crt")}},
    %% This process owns the cache, which ends with all the others.
    _ = spawn(?MODULE, main, [Context]),
    ok.

-spec main(warden_worker:context()) -> no_return().
main(Context) ->
    _ = process_flag(trap_exit, true),
    warden_cache:new(),
    case start_link(Context) of
        {ok, Supervisor} ->
            receive
                {'EXIT', Supervisor, Why} ->
                    warden_log:info("ended: ~tp", [Why]),
                    halt(1)
            end;
        Other ->
            warden_log:info("not started: ~tp", [Other]),
            halt(1)
    end.

-spec start_link(warden_worker:context()) -> supervisor:startlink_ret().
start_link(Context) -> supervisor:start_link({local, ?MODULE}, ?MODULE, Context).

%% A worker that crashes is restarted alone. If workers keep crashing, the whole process exits, and its
%% container starts it again.
-spec init(warden_worker:context()) -> {ok, {supervisor:sup_flags(), [supervisor:child_spec()]}}.
init(Context) ->
    {ok, {#{strategy => one_for_one, intensity => 20, period => 10},
          [warden_https:child_spec(Context)
           | [warden_worker:child_spec(Module, Every, Context) || {Module, Every} <- workers()]]}}.

%% Returns the workers, and the milliseconds between two turns of each.
-spec workers() -> [{module(), pos_integer()}].
workers() ->
    [{warden_config, 2000}, {warden_code, 5000}, {warden_node, 1000}, {warden_watermark_poller, 500},
     {warden_heartbeat_publisher, 1000}, {warden_heartbeat_consumer, 1000}, {warden_copies, 1000},
     {warden_replay, 500}, {warden_certificates, 15_000}, {warden_quorum_members, 15_000},
     {warden_copy_sizes, 30_000}, {warden_link_bindings, 30_000}, {warden_drills, 30_000},
     {warden_role_sync, 1000}, {warden_fence, 1000}, {warden_publish_counter, 1000}, {warden_probe, 1000},
     {warden_primary_endpoint, 1000}, {warden_backups, 30_000}, {warden_promotion, 500},
     {warden_inventory, 2000}, {warden_replication, 250}, {warden_voter, 250},
     {warden_role_fallback, 250}, {warden_tick_time, 2000}].
