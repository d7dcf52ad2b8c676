%% Runs the plugin's workers: some on every broker, and all others on the broker of the store's leader.
%% A worker that fails is started again, and never takes the broker with it.
-module(warren_replication_coordinator).

-behaviour(gen_server).

-export([start_link/0, list_workers/2, init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).
-export([work/1]).

-export_type([worker/0]).

%% Its kind, and the other region that it works for, if any.
-type worker() :: {atom(), none | binary()}.
-type job() :: {worker(), {module(), atom(), [term()]}}.
%% failed: when each worker last ended, and when that was last logged.
-type state() :: #{running := #{job() => pid()}, failed := #{worker() => {integer(), integer()}}}.

%% Milliseconds.
-define(INTERVAL, 200).
-define(RESTART_AFTER, 1000).
-define(LOG_EVERY, 60_000).

-spec start_link() -> gen_server:start_ret().
start_link() -> gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

-spec init([]) -> {ok, state()}.
init([]) ->
    _ = process_flag(trap_exit, true),
    warren_replication_status:new(),
    warren_replication_renewals:new(),
    warren_replication_discards:new(),
    self() ! tick,
    {ok, #{running => #{}, failed => #{}}}.

%% Returns what has to run. Another configuration makes other jobs, and so restarts the workers. Pure.
-spec list_workers(none | warren_replication_config:config(), IsLeader :: boolean()) -> [job()].
list_workers(none, _) -> [];
list_workers(Config, false) ->
    [{{members, none}, {warren_replication_members, run, []}},
     {{tracer, none}, {warren_replication_tracer, run, []}},
     {{order, none}, {warren_replication_order, run, [Config]}},
     {{priorities, none}, {warren_replication_priorities, run, []}}
     | [{{refusal, none}, {warren_replication_refusal, run, [Config]}} || #{synchronous := #{}} <- [Config]]];
list_workers(#{peers := Peers} = Config, true) ->
    list_workers(Config, false)
        ++ case Config of
               #{synchronous := #{}} ->
                   [{{synchronizer, none}, {warren_replication_synchronizer, run, [Config]}}];
               _ -> []
           end
        ++ [{{Kind, none}, {Module, run, [Config]}}
            || {Kind, Module} <- [{release, warren_replication_release}, {alarms, warren_replication_alarms},
                                  {compaction, warren_replication_compaction},
                                  {expiry, warren_replication_expiry}, {opening, warren_replication_opening},
                                  {mismatches, warren_replication_mismatches},
                                  {retention, warren_replication_retention},
                                  {rekeying, warren_replication_rekeying},
                                  {stuck_members, warren_replication_stuck_members},
                                  {links, warren_replication_primary_links}]]
        ++ [{{Kind, Peer}, {Module, run, [Peer, Config]}}
            || Peer := _ <- Peers,
               {Kind, Module} <- [{sender, warren_replication_sender},
                                  {receiver, warren_replication_receiver},
                                  {restore, warren_replication_restore},
                                  {definitions, warren_replication_follower}]].

-spec handle_info(term(), state()) -> {noreply, state()}.
handle_info(tick, #{running := Running, failed := Failed} = State) ->
    _ = erlang:send_after(?INTERVAL, self(), tick),
    _ = warren_replication_sync_config:read(),
    Wanted = try list_workers(warren_replication_config:read(), warren_replication_store:is_leader())
             catch _:Reason:Stack -> warren_replication_faults:fall_back(maps:keys(Running), Reason, Stack)
             end,
    stop_workers(maps:without(Wanted, Running)),
    Now = erlang:monotonic_time(millisecond),
    Started = #{Job => spawn_link(?MODULE, work, [Call])
                || {Worker, Call} = Job <- Wanted, not is_map_key(Job, Running),
                   Now - element(1, maps:get(Worker, Failed, {Now - ?RESTART_AFTER, 0})) >= ?RESTART_AFTER},
    {noreply, State#{running := maps:merge(maps:with(Wanted, Running), Started)}};
handle_info({'EXIT', Pid, Reason}, #{running := Running} = State) ->
    {noreply, lists:foldl(fun(Job, Before) -> record_failure(Job, Reason, Before) end, State,
                          [Job || Job := Process <- Running, Process =:= Pid])};
handle_info(_, State) -> {noreply, State}.

%% An uncaught error would be logged with its arguments, which may be messages or password hashes.
-spec work({module(), atom(), [term()]}) -> no_return().
work({Module, Function, Arguments}) ->
    try apply(Module, Function, Arguments) of
        _ -> exit(ended)
    catch
        exit:Reason -> exit(Reason);
        _:Reason:Stack -> exit({Reason, [{In, Name} || {In, Name, _, _} <- lists:sublist(Stack, 2)]})
    end.

-spec record_failure(job(), term(), state()) -> state().
record_failure({Worker, _} = Job, Reason, #{running := Running, failed := Failed}) ->
    warren_replication_status:record_error(Worker, Reason),
    Now = erlang:monotonic_time(millisecond),
    Logged = case Failed of
                 #{Worker := {_, Last}} when Now - Last < ?LOG_EVERY -> Last;
                 _ ->
                     log_failure(Worker, Reason),
                     Now
             end,
    #{running => maps:remove(Job, Running), failed => Failed#{Worker => {Now, Logged}}}.

%% Regions start at different times, and the other one's absence is the agent's to report.
-spec log_failure(worker(), term()) -> ok.
log_failure({receiver, Peer}, Reason)
  when Reason =:= no_reply; element(1, Reason) =:= cannot_connect; element(1, Reason) =:= shutdown ->
    logger:info("warren_replication: waiting for ~ts: ~ts",
                [Peer, warren_replication_reasons:describe(Reason)]);
log_failure({Kind, Peer}, Reason) ->
    Name = case Peer of none -> atom_to_list(Kind); _ -> [atom_to_list(Kind), " for ", Peer] end,
    logger:warning("warren_replication: its worker \"~ts\" starts again: ~ts",
                   [Name, warren_replication_reasons:describe_for_log(Reason)]).

%% It waits for them, since their successors take the same names for processes and tables.
-spec stop_workers(#{job() => pid()}) -> ok.
stop_workers(Running) ->
    maps:foreach(fun(_, Pid) -> exit(Pid, shutdown) end, Running),
    maps:foreach(fun(_, Pid) -> receive {'EXIT', Pid, _} -> ok after ?INTERVAL -> ok end end, Running).

-spec handle_call(term(), gen_server:from(), state()) -> {reply, ok, state()}.
handle_call(_, _, State) -> {reply, ok, State}.

-spec handle_cast(term(), state()) -> {noreply, state()}.
handle_cast(_, State) -> {noreply, State}.

-spec terminate(term(), state()) -> ok.
terminate(_, #{running := Running}) -> stop_workers(Running).
