%% The agent beside each broker: measures what RabbitMQ's APIs do not report, fences the region, and
%% carries out promotions. This module starts and supervises its workers.
%%
%% Arguments of erl after -extra: the broker's node, the directory of this code, the configuration file, the
%% directory with the server's certificate, and the port of the pages.
-module(warren_agent).

-behaviour(supervisor).

-export([start/0, main/1, start_link/1, init/1, workers/0]).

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

-spec main(warren_agent_worker:context()) -> no_return().
main(Context) ->
    _ = process_flag(trap_exit, true),
    warren_agent_cache:new(),
    case start_link(Context) of
        {ok, Supervisor} ->
            receive
                {'EXIT', Supervisor, Why} ->
                    warren_agent_log:info("ended: ~tp", [Why]),
                    halt(1)
            end;
        Other ->
            warren_agent_log:info("not started: ~tp", [Other]),
            halt(1)
    end.

-spec start_link(warren_agent_worker:context()) -> supervisor:startlink_ret().
start_link(Context) -> supervisor:start_link({local, ?MODULE}, ?MODULE, Context).

%% A worker that crashes is restarted alone. If workers keep crashing, the whole process exits, and its
%% container starts it again.
-spec init(warren_agent_worker:context()) -> {ok, {supervisor:sup_flags(), [supervisor:child_spec()]}}.
init(Context) ->
    {ok, {#{strategy => one_for_one, intensity => 20, period => 10},
          [warren_agent_https:child_spec(Context)
           | [warren_agent_worker:child_spec(Module, Every, Context) || {Module, Every} <- workers()]]}}.

%% Returns the workers, and the milliseconds between two turns of each.
-spec workers() -> [{module(), pos_integer()}].
workers() ->
    [{warren_agent_config, 2000}, {warren_agent_code, 5000}, {warren_agent_node, 1000},
     {warren_agent_watermark_poller, 500}, {warren_agent_heartbeat_publisher, 1000},
     {warren_agent_heartbeat_consumer, 1000}, {warren_agent_certificates, 15_000},
     {warren_agent_quorum_members, 15_000}, {warren_agent_link_bindings, 30_000},
     {warren_agent_drills, 30_000}, {warren_agent_role_sync, 1000}, {warren_agent_fence, 1000},
     {warren_agent_publish_counter, 1000}, {warren_agent_probe, 1000}, {warren_agent_primary_endpoint, 1000},
     {warren_agent_backups, 30_000}, {warren_agent_promotion, 500}, {warren_agent_inventory, 2000},
     {warren_agent_dead_letters, 15_000},
     {warren_agent_replication, 250}, {warren_agent_voter, 250}, {warren_agent_role_fallback, 250},
     {warren_agent_tick_time, 2000}, {warren_agent_revision, 1000}, {warren_agent_spare_exchanges, 5000},
     {warren_agent_leaked_links, 5000}, {warren_agent_client_queues, 15_000},
     {warren_agent_invalid_names, 15_000}, {warren_agent_backlogs, 15_000}].
