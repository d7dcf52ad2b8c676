%% Holds a broker that is about to stop until the other brokers can go on without it.
%%
%% RabbitMQ's own check counts any member that runs, however far behind, and knows only RabbitMQ's Raft
%% clusters. But a majority that includes a member which still catches up confirms nothing. So this module
%% also compares the progress of each Raft cluster's members: quorum queues, metadata, and a plugin's store.
-module(warren_broker_stop).

-export([await_peers/1]).

%% Each member's applied index; `none` unless it runs and votes.
-type progress() :: #{node() => non_neg_integer() | none}.

%% Milliseconds. A member has caught up if it has applied what the foremost one had an interval earlier.
-define(INTERVAL, 1000).
-define(TIMEOUT, 5000).
-define(ONLINE_TIMEOUT, 20_000).
-define(ROUNDS_PER_LOG, 10).
-define(STORE, warren_replicas).
-define(HANDOVERS, 10).

%% Each wait runs in a process of its own, since a call to a silent broker may outlast the time limit.
-spec await_peers(Seconds :: non_neg_integer()) -> ok | timeout.
await_peers(Seconds) ->
    Waits = maps:from_list([spawn_monitor(fun() -> repeat_checks(#{}, 0) end),
                            spawn_monitor(fun announce_stop/0)]),
    try
        receive
            {'DOWN', _, process, Ended, normal} when is_map_key(Ended, Waits) -> ok;
            {'DOWN', _, process, Ended, Reason} when is_map_key(Ended, Waits) -> error(Reason)
        after min(Seconds * 1000, 16#ffffffff) ->
            logger:warning("warren: the other brokers have not caught up in ~b s; this broker stops",
                           [Seconds]),
            timeout
        end
    after
        maps:foreach(fun(Process, Monitor) -> demonitor(Monitor, [flush]), exit(Process, kill) end, Waits)
    end.

%% The registered name tells the others that this broker is about to stop.
-spec announce_stop() -> ok.
announce_stop() ->
    _ = is_pid(whereis(?MODULE)) orelse register(?MODULE, self()),
    await_full_stop().

%% Returns once no other broker goes on, as when all are deleted: then there is no majority to keep.
-spec await_full_stop() -> ok.
await_full_stop() ->
    timer:sleep(?INTERVAL),
    case lists:all(fun is_stopping/1, nodes()) of
        true -> ok;
        false -> await_full_stop()
    end.

-spec is_stopping(node()) -> boolean().
is_stopping(Node) ->
    is_pid(rpc:call(Node, erlang, whereis, [?MODULE], ?TIMEOUT))
        orelse rpc:call(Node, rabbit_maintenance, is_being_drained_local_read, [Node], ?TIMEOUT) =:= true.

-spec repeat_checks(#{atom() => progress()}, non_neg_integer()) -> ok.
repeat_checks(Earlier, Round) ->
    IsOnline = rabbit_upgrade_preparation:await_online_quorum_plus_one(?ONLINE_TIMEOUT),
    Clusters = read_clusters(),
    IsWaiting = fun(Name, Now) -> needs_this_broker(Now, maps:get(Name, Earlier, Now)) end,
    case lists:sort(maps:keys(maps:filter(IsWaiting, Clusters))) of
        [] when IsOnline -> hand_over_store(maps:get(?STORE, Clusters, #{}), ?HANDOVERS);
        Waiting ->
            log_wait(Waiting, Round),
            timer:sleep(?INTERVAL),
            repeat_checks(Clusters, Round + 1)
    end.

%% The replication runs beside the store's leader, and reads the queues' members there, which a drain stops.
%% A drain moves only RabbitMQ's own leaders. If no attempt succeeds, the others elect one when this one ends.
-spec hand_over_store(progress(), non_neg_integer()) -> ok.
hand_over_store(Progress, Attempts) ->
    Others = [{Index, Node} || {Node, Index} <- maps:to_list(Progress), Node =/= node(), is_integer(Index)],
    case {Others, ra:key_metrics({?STORE, node()})} of
        {[_ | _], #{state := leader}} when Attempts > 0 ->
            {_, Foremost} = lists:max(Others),
            _ = ra:transfer_leadership({?STORE, node()}, {?STORE, Foremost}),
            timer:sleep(?INTERVAL div 5),
            hand_over_store(Progress, Attempts - 1);
        _ -> ok
    end.

-spec log_wait([atom()], non_neg_integer()) -> ok.
log_wait([_ | _] = Waiting, Round) when Round rem ?ROUNDS_PER_LOG =:= 1 ->
    logger:notice("warren: this broker stops when the others have caught up with ~0tP", [Waiting, 10]);
log_wait(_, _) -> ok.

%% No wait gives a cluster of one or two members a majority without this one.
-spec needs_this_broker(progress() | silent, progress() | silent) -> boolean().
needs_this_broker(Now, Earlier) when Now =:= silent; Earlier =:= silent -> true;
needs_this_broker(Now, Earlier) ->
    Goal = lists:max([0 | [Index || Index <- maps:values(Earlier), is_integer(Index)]]),
    Current = [Index || Index <- maps:values(maps:remove(node(), Now)), is_integer(Index), Index >= Goal],
    map_size(Now) > 2 andalso 2 * length(Current) =< map_size(Now).

%% Returns the Raft clusters that have a running member here; `silent` if that member does not answer.
-spec read_clusters() -> #{atom() => progress() | silent}.
read_clusters() ->
    %% By RabbitMQ's list, since a member outlives a queue that was deleted while this broker was cut off.
    Queues = [Name || Queue <- rabbit_amqqueue:list_local_quorum_queues(), {Name, _} <- [amqqueue:get_pid(Queue)]],
    Own = [rabbitmq_metadata, rabbit_stream_coordinator, rabbit_sole_conn_ra, ?STORE],
    Names = [Name || Name <- Own ++ Queues, is_pid(whereis(Name))],
    Applied = maps:from_list(lists:append([read_applied(Names, Node) || Node <- [node() | nodes()]])),
    maps:from_list([{Name, read_progress(Name, Applied)} || Name <- Names]).

-spec read_progress(atom(), #{{atom(), node()} => non_neg_integer()}) -> progress() | silent.
read_progress(Name, Applied) ->
    case ra:members({local, {Name, node()}}, ?TIMEOUT) of
        {ok, Members, _} -> maps:from_list([{Node, maps:get(Id, Applied, none)} || {_, Node} = Id <- Members]);
        _ -> silent
    end.

%% Asks by Ra's own function, since a broker of an earlier release lacks this module.
-spec read_applied([atom()], node()) -> [{{atom(), node()}, non_neg_integer()}].
read_applied(Names, Node) ->
    Members = [{Name, Node} || Name <- Names],
    try erpc:call(Node, lists, map, [fun ra:key_metrics/1, Members], ?TIMEOUT) of
        Metrics ->
            [{Member, Index}
             || {Member, #{state := State, membership := Membership, last_applied := Index}}
                    <- lists:zip(Members, Metrics),
                State =:= leader orelse State =:= follower,
                Membership =/= promotable, Membership =/= non_voter]
    catch
        error:_ -> []
    end.
