%% Notices each purge and each deletion of a queue or a vhost on this broker, and records it as a discard
%% (warren_replication_discards).
%%
%% RabbitMQ has no event for a purge, and a queue drops the command from its log at once. Its event for a
%% deletion comes when a restore may have declared the queue again. But all protocols, the management API and
%% rabbitmqctl call the same few functions after their checks. So this process traces those functions, in a
%% session of its own, which costs other calls nothing.
%%
%% The caller is suspended until the discard is stored, so that the answer to a client holds through any
%% failure. It is waiting for Raft at that time anyway. If it has its answer before this process runs, the
%% discard is recorded all the same, and only a step that was under way still delivers its messages.
-module(warren_replication_tracer).

-export([run/0, spare/1, list_traced/0]).

-type target() :: warren_replication_discards:target().
%% Each is [Vhost] or [Vhost, Name], by the monitor of the process that has asked for it.
-type spared() :: #{reference() => [binary()]}.

%% Milliseconds for which a caller is suspended at most, and for one question.
-define(PATIENCE, 10_000).
-define(TIMEOUT, 5000).
%% The plugin, RabbitMQ, and x-expires. A queue that has expired here may owe dead letters of another region.
-define(NO_CLIENTS, [<<"warren">>, <<"rmq-internal">>, <<"expired">>]).

-spec list_traced() -> [mfa()].
list_traced() ->
    [{rabbit_quorum_queue, purge, 1}, {rabbit_quorum_queue, delete, 4}, {rabbit_stream_queue, delete, 4},
     {rabbit_vhost, delete_ignoring_protection, 2}].

-spec run() -> no_return().
run() ->
    true = register(?MODULE, self()),
    _ = process_flag(priority, high),
    ok = code:ensure_modules_loaded([Module || {Module, _, _} <- list_traced()]),
    Session = trace:session_create(?MODULE, self(), []),
    _ = [1 = trace:function(Session, Function, [{'_', [], [{exception_trace}]}], [meta])
         || Function <- list_traced()],
    try serve(Session, #{}) after trace:session_destroy(Session) end.

%% Says that the next deletion of a queue, or those in a vhost, discard nothing. That ends with the caller.
-spec spare([binary()]) -> ok.
spare(Names) ->
    Monitor = monitor(process, ?MODULE, [{alias, reply_demonitor}]),
    %% With the node, a name that is not registered is no error.
    {?MODULE, node()} ! {spare, Names, self(), Monitor},
    receive
        {Monitor, spared} -> ok;
        {'DOWN', Monitor, _, _, _} -> ok
    end.

-spec serve(trace:session(), spared()) -> no_return().
serve(Session, Spared) ->
    serve(Session,
          receive
              {trace_ts, Caller, call, Call, _} -> handle_call(Session, Caller, Call, Spared);
              {spare, Names, Owner, Alias} ->
                  Alias ! {Alias, spared},
                  Spared#{monitor(process, Owner) => Names};
              {'DOWN', Monitor, _, _, _} -> maps:remove(Monitor, Spared);
              {resume, Caller} ->
                  resume(Caller),
                  Spared;
              _ -> Spared
          end).

-spec handle_call(trace:session(), pid(), {module(), atom(), [term()]}, spared()) -> spared().
handle_call(Session, Caller, {_, Function, Arguments} = Call, Spared) ->
    IsSuspended = try erlang:suspend_process(Caller) catch error:_ -> false end,
    Target = find_target(Call),
    Sparing = #{Monitor => Names
                || Function =/= purge, Monitor := Names <- Spared, lists:prefix(Names, Target)},
    _ = case map_size(Sparing) =:= 0 andalso is_by_client(Call) andalso list_sources(Target) of
            [_ | _] = Sources ->
                IsWaiting = IsSuspended andalso not has_returned(Session, Caller),
                Discard = fun() -> discard({Function, hd(Arguments)}, Target, Sources, IsWaiting) end,
                Tracer = self(),
                spawn(fun() ->
                              run_briefly(Discard),
                              IsSuspended andalso (Tracer ! {resume, Caller})
                      end);
            _ -> IsSuspended andalso resume(Caller)
        end,
    Used = [Monitor || Monitor := [_, _] <- Sparing],
    lists:foreach(fun erlang:demonitor/1, Used),
    maps:without(Used, Spared).

-spec find_target({module(), atom(), [term()]}) -> target().
find_target({rabbit_vhost, _, [Vhost | _]}) -> [Vhost];
find_target({Module, _, [Record | _]}) ->
    {resource, Vhost, _, Name} = amqqueue:get_name(Record),
    [Vhost, Name, case Module of rabbit_stream_queue -> <<"stream">>; _ -> <<"quorum">> end].

%% A quorum queue refuses `if-unused` and `if-empty`, and a stream ignores them.
-spec is_by_client({module(), atom(), [term()]}) -> boolean().
is_by_client({_, purge, _}) -> true;
is_by_client({rabbit_quorum_queue, _, [_, IfUnused, IfEmpty, _]}) when IfUnused; IfEmpty -> false;
is_by_client({rabbit_vhost, _, [Vhost, User]}) ->
    rabbit_vhost:exists(Vhost) andalso not lists:member(User, ?NO_CLIENTS);
is_by_client({_, _, Arguments}) -> not lists:member(lists:last(Arguments), ?NO_CLIENTS).

-spec list_sources(target()) -> [binary()].
list_sources([Vhost | _]) ->
    [Source || warren_replication_role:read_openness() =/= closed,
               #{} = Config <- [warren_replication_config:read()],
               warren_replication_config:is_vhost_included(Vhost, Config),
               Source <- warren_replication_discards:list_sources(Config)].

%% A process's returns are traced in order, so the first one is that of the call in hand or of a later one.
-spec has_returned(trace:session(), pid()) -> boolean().
has_returned(Session, Caller) ->
    Delivered = trace:delivered(Session, Caller),
    receive {trace_delivered, Caller, Delivered} -> ok end,
    receive {trace_ts, Caller, End, _, _, _} when End =:= return_from; End =:= exception_from -> true
    after 0 -> false
    end.

%% A purge that fails for want of a majority discards nothing. A step may have delivered messages just after
%% the client's purge, so the queue is purged again. Any new message that this takes was published before the
%% client had its answer.
-spec discard({atom(), term()}, target(), [binary()], IsWaiting :: boolean()) -> term().
discard({purge, Record}, Target, Sources, IsWaiting) ->
    Leader = warren_replication_enqueue:find_leader(Record),
    {ok, _, _} = ra:consistent_query(Leader, {erlang, is_tuple, []}, ?TIMEOUT),
    warren_replication_discards:record(Target, Sources),
    IsWaiting andalso ra:process_command(Leader, warren_replication_commands:make_purge(), ?TIMEOUT);
discard(_, Target, Sources, _) -> warren_replication_discards:record(Target, Sources).

%% The function must not go on once the caller has its answer.
-spec run_briefly(fun(() -> term())) -> ok.
run_briefly(Function) ->
    {Process, Monitor} =
        spawn_monitor(fun() ->
                              try Function()
                              catch _:Reason:Stack -> warren_replication_faults:fall_back(ok, Reason, Stack)
                              end
                      end),
    _ = timer:kill_after(?PATIENCE, Process),
    receive {'DOWN', Monitor, _, _, _} -> ok end.

-spec resume(pid()) -> boolean().
resume(Caller) -> try erlang:resume_process(Caller) catch error:badarg -> false end.
