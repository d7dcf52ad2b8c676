%% Replays this region's copies of another region when the brokers have an order for it.
%%
%% The order and the progress are global parameters, so that another agent can go on. Whoever writes the order
%% decides what to replay, and from when.
-module(warren_copies_replay).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2]).

-type key() :: warren_copies_replay_order:key().
%% The replay of one region's copies. id: of the order; running: processes of jobs; resting: when failed jobs
%% are started again; told: the progress of each job.
-type source() :: #{id := binary(),
                    jobs := #{warren_copies_replay_order:key() => warren_copies_replay_job:job()},
                    running := #{pid() => warren_copies_replay_order:key()},
                    resting := #{warren_copies_replay_order:key() => integer()},
                    told := #{warren_copies_replay_order:key() => warren_copies_replay_order:progress()}}.
-type state() :: #{binary() => source()}.

%% Jobs of a source at a time: each reads a stream by itself.
-define(MAX_JOBS, 4).
%% Milliseconds before a failed job is started again.
-define(BACKOFF, 2000).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, #{broker := Broker} = Context) ->
    Config = warren_agent_config:current(),
    Sources = lists:usort([Source || warren_agent_node:is_active(),
                                     #{source := Source} <- warren_agent_config:local_copies(Config)]),
    stop(maps:without(Sources, State), Context),
    #{Source => save_progress(Source, start_waiting_jobs(follow_order(Source, State, Config, Broker), Broker),
                              Broker)
      || Source <- Sources}.

-spec idle_source() -> source().
idle_source() -> #{id => <<>>, jobs => #{}, running => #{}, resting => #{}, told => #{}}.

%% Follows the current order. One that can't be read changes nothing.
-spec follow_order(binary(), state(), warren_agent_config:config(), warren_agent_broker:broker()) -> source().
follow_order(Source, State, Config, Broker) ->
    #{id := Id} = Current = maps:get(Source, State, idle_source()),
    maybe
        {ok, Value} ?=
            warren_agent_parameter:read(Broker, warren_copies_replay_order:order_parameter(Source)),
        {ok, #{id := Other} = Order} ?= warren_copies_replay_order:decode_order(Value),
        true ?= Other =/= Id,
        {ok, Text} ?=
            warren_agent_parameter:read(Broker, warren_copies_replay_order:progress_parameter(Source)),
        kill_jobs(Current),
        begin_replay(Source, Order, Config, warren_copies_replay_order:decode_progress(Text))
    else
        false -> Current;
        none ->
            kill_jobs(Current),
            idle_source();
        Error ->
            warren_agent_log:throttled({?MODULE, Source}, "the order to replay ~ts can't be read: ~ts",
                                       [Source, warren_agent_reasons:describe(Error)]),
            Current
    end.

-spec begin_replay(binary(), warren_copies_replay_order:order(), warren_agent_config:config(),
                   {binary(), #{key() => warren_copies_replay_order:progress()}}) ->
          source().
begin_replay(Source, #{id := Id} = Order, Config, {Last, Before} = Progress) ->
    Jobs = maps:from_list(warren_copies_replay_order:plan_jobs(Source, Order, Config, Progress)),
    Waiting = #{Key => warren_copies_replay_order:initial_progress(Job) || Key := Job <- Jobs},
    warren_agent_log:info("replay ~ts of ~ts: ~b jobs", [Id, Source, map_size(Jobs)]),
    (idle_source())#{id := Id, jobs := Jobs,
                     told := case Last of Id -> maps:merge(Waiting, Before); _ -> Waiting end}.

-spec start_waiting_jobs(source(), warren_agent_broker:broker()) -> source().
start_waiting_jobs(#{jobs := Jobs, running := Running, resting := Resting} = Source, Broker) ->
    Now = erlang:monotonic_time(millisecond),
    Ready = [Key || Key <- lists:sort(maps:keys(Jobs)) -- maps:values(Running),
                    maps:get(Key, Resting, Now) =< Now],
    Chosen = lists:sublist(Ready, max(0, ?MAX_JOBS - map_size(Running))),
    Started = #{element(1, warren_copies_replay_job:start(maps:get(Key, Jobs), Broker, self())) => Key
                || Key <- Chosen},
    Source#{running := maps:merge(Running, Started)}.

%% Writes the progress unless the brokers have it. They are asked each time: a late write of the agent that
%% was active before can replace the last report, and the replay would never be seen to end.
-spec save_progress(binary(), source(), warren_agent_broker:broker()) -> source().
save_progress(_, #{id := <<>>} = Source, _) -> Source;
save_progress(Name, #{id := Id, told := Progress} = Source, Broker) ->
    Parameter = warren_copies_replay_order:progress_parameter(Name),
    Text = warren_copies_replay_order:encode_progress(Id, Progress),
    case warren_agent_parameter:read(Broker, Parameter) =:= {ok, Text} orelse
        warren_agent_parameter:write(Broker, Parameter, Text) of
        true -> ok;
        ok -> ok;
        Other ->
            warren_agent_log:throttled({?MODULE, kept}, "how far a replay is can't be kept: ~ts",
                                       [warren_agent_reasons:describe(Other)])
    end,
    Source.

-spec handle_message(term(), state(), warren_agent_worker:context()) -> state().
handle_message({replayed, Pid, Report}, State, _) ->
    update_job_source(Pid, fun(Key, #{told := Progress, jobs := Jobs} = Source) ->
                                   %% Why the job was restarted stays in the progress.
                                   Why = maps:with([why], maps:get(Key, Progress, #{})),
                                   Source#{told := Progress#{Key => maps:merge(Why, Report)},
                                           jobs := record_resume_point(Key, Report, Jobs)}
                           end, State);
handle_message({'DOWN', _, process, Pid, Why}, State, _) ->
    update_job_source(Pid, fun(Key, Source) -> handle_job_exit(Pid, Key, Why, Source) end, State);
handle_message(_, State, _) -> State.

-spec update_job_source(pid(), fun((key(), source()) -> source()), state()) -> state().
update_job_source(Pid, Change, State) ->
    maps:map(fun(_, #{running := #{Pid := Key}} = Source) -> Change(Key, Source);
                (_, Source) -> Source
             end, State).

%% A job that is restarted goes on from here.
-spec record_resume_point(key(), map(), #{key() => warren_copies_replay_job:job()}) ->
          #{key() => warren_copies_replay_job:job()}.
record_resume_point(Key, #{next := Next} = Report, Jobs) ->
    #{Key := Job} = Jobs,
    Jobs#{Key := Job#{from := {offset, Next}, known := maps:get(made, Report, none), before := Report}};
record_resume_point(_, _, Jobs) -> Jobs.

-spec handle_job_exit(pid(), key(), term(), source()) -> source().
handle_job_exit(Pid, Key, normal, #{jobs := Jobs, running := Running} = Source) ->
    Source#{jobs := maps:remove(Key, Jobs), running := maps:remove(Pid, Running)};
handle_job_exit(Pid, Key, Why, #{running := Running, resting := Resting, told := Progress} = Source) ->
    Reason = warren_agent_reasons:describe(Why),
    warren_agent_log:failure(?MODULE, Key, "the replay into ~ts failed and begins again: ~ts",
                             [element(3, Key), Reason]),
    Source#{running := maps:remove(Pid, Running),
            resting := Resting#{Key => erlang:monotonic_time(millisecond) + ?BACKOFF},
            told := Progress#{Key => (maps:get(Key, Progress, #{}))#{why => Reason}}}.

-spec kill_jobs(source()) -> ok.
kill_jobs(#{running := Running}) ->
    lists:foreach(fun(Pid) ->
                          true = unlink(Pid),
                          true = exit(Pid, kill)
                  end, maps:keys(Running)).

-spec stop(state(), warren_agent_worker:context()) -> ok.
stop(State, _) -> lists:foreach(fun kill_jobs/1, maps:values(State)).
