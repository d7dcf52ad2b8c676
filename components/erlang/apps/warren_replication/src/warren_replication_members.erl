%% Keeps a member of the store on each broker of the region, as brokers are added, removed or lose their
%% disks.
-module(warren_replication_members).

-export([start_system/0, stop_system/0, run/0, should_form/1, plan_change/2]).
%% Called in other brokers of the region.
-export([has_member/0, has_entries/0, start_member/2]).

%% A Ra system of its own, so that replicas do not share a write-ahead log with the applications' queues.
-define(SYSTEM, warren_replication).
%% Ra keeps the entries of up to two such logs in memory.
-define(WAL_BYTES, 16_777_216).
%% Milliseconds.
-define(INTERVAL, 2000).
-define(TIMEOUT, 5000).

%% Each broker's answer; unknown if it is down or lacks the plugin.
-type brokers() :: #{node() => boolean() | unknown}.

-spec start_system() -> ok.
start_system() ->
    Directory = filename:join([rabbit:data_dir(), "warren_replication", node()]),
    Config = (ra_system:default_config())#{name => ?SYSTEM, names => ra_system:derive_names(?SYSTEM),
                                           data_dir => Directory, wal_data_dir => Directory,
                                           wal_max_size_bytes => ?WAL_BYTES,
                                           segment_max_size_bytes => ?WAL_BYTES,
                                           default_max_append_entries_rpc_batch_size => 16,
                                           default_max_pipeline_count => 128,
                                           server_recovery_strategy => registered},
    case ra_system:start(Config) of
        {ok, _} -> ok;
        {error, {already_started, _}} -> ok
    end.

-spec stop_system() -> ok.
stop_system() ->
    _ = ra_system:stop(?SYSTEM),
    ok.

-spec run() -> no_return().
run() ->
    _ = case {has_member(), warren_replication_store:is_leader()} of
            {true, true} -> change(plan_change(list_members(), ask_brokers(has_member)));
            {true, false} -> _ = restart_member(), form_store();
            {false, _} -> form_store()
        end,
    timer:sleep(?INTERVAL),
    run().

%% All brokers vote from the first entry on, so the store never depends on a single one of them. It deletes no
%% member, and goes on where an earlier attempt has ended.
-spec form_store() -> term().
form_store() ->
    maybe
        false ?= has_entries(),
        Brokers = ask_brokers(has_entries),
        true ?= should_form(Brokers),
        Nodes = lists:sort(maps:keys(Brokers)),
        Members = lists:map(fun to_member/1, Nodes),
        _ = [erpc:call(Node, ?MODULE, start_member, [Members, voter], ?TIMEOUT)
             || Node <- Nodes, not erpc:call(Node, ?MODULE, has_member, [], ?TIMEOUT)],
        ra:trigger_election(warren_replication_store:member())
    end.

%% The store is formed once, by the first broker, when all say that they have none of its entries. Pure.
-spec should_form(brokers()) -> boolean().
should_form(Brokers) ->
    lists:usort(maps:values(Brokers)) =:= [false] andalso lists:min(maps:keys(Brokers)) =:= node().

%% Returns the next change, by which brokers have a member.
%% A member that has lost its disk has forgotten its votes, so it leaves and joins as a new one. Pure.
-spec plan_change([node(), ...], brokers()) -> none | {add | remove, node()}.
plan_change(Members, Brokers) ->
    hd([{remove, Node} || Node <- Members, maps:get(Node, Brokers, false) =:= false]
       ++ [{add, Node} || Node := Answer <- Brokers, Answer =/= unknown, not lists:member(Node, Members)]
       ++ [none]).

-spec change(none | {add | remove, node()}) -> term().
change(none) -> ok;
change({remove, Node}) -> ra:remove_member(warren_replication_store:member(), to_member(Node), ?TIMEOUT);
change({add, Node}) ->
    %% It votes once it has caught up.
    New = erpc:call(Node, ?MODULE, start_member, [[to_member(Other) || Other <- list_members()], promotable],
                    ?TIMEOUT),
    ra:add_member(warren_replication_store:member(), New, ?TIMEOUT).

-spec to_member(node()) -> {atom(), node()}.
to_member(Node) -> setelement(2, warren_replication_store:member(), Node).

-spec list_members() -> [node(), ...].
list_members() ->
    {ok, Members, _} = ra:members({local, warren_replication_store:member()}, ?TIMEOUT),
    [Node || {_, Node} <- Members].

-spec ask_brokers(has_member | has_entries) -> brokers().
ask_brokers(Question) ->
    %% Empty if the metadata store does not answer.
    [_ | _] = Nodes = rabbit_nodes:list_members(),
    #{Node => case Answer of {ok, Has} -> Has; _ -> unknown end
      || {Node, Answer} <- lists:zip(Nodes, erpc:multicall(Nodes, ?MODULE, Question, [], ?TIMEOUT))}.

%% Raises while the plugin does not run here.
-spec has_member() -> boolean().
has_member() ->
    true = is_pid(whereis(warren_replication)),
    {Name, _} = warren_replication_store:member(),
    warren_replication_raft:has_server(?SYSTEM, Name).

%% A member that does not answer may have some. Raises while the plugin does not run here.
-spec has_entries() -> boolean().
has_entries() ->
    case has_member() andalso ra:member_overview(warren_replication_store:member(), ?TIMEOUT) of
        false -> false;
        {ok, #{log := #{last_index := Index}}, _} -> Index > 0;
        _ -> true
    end.

%% Ra's supervisor gives up on a member that keeps crashing, as on a full disk.
-spec restart_member() -> term().
restart_member() ->
    {Name, _} = Member = warren_replication_store:member(),
    is_pid(whereis(Name)) orelse ra:restart_server(?SYSTEM, Member).

%% Starts an empty member here, in place of one that no longer belongs to the store.
-spec start_member([{atom(), node()}], voter | promotable) -> map().
start_member(Members, Membership) ->
    {Name, _} = Member = warren_replication_store:member(),
    _ = has_member() andalso ra:force_delete_server(?SYSTEM, Member),
    Uid = ra:new_uid(atom_to_binary(Name)),
    New = #{id => Member, uid => Uid, membership => Membership},
    ok = ra:start_server(?SYSTEM, New#{cluster_name => Name, initial_members => Members,
                                       machine => {module, warren_replication_machine, #{}},
                                       log_init_args => #{uid => Uid, min_snapshot_interval => 0,
                                                          major_compaction_strategy => {num_minors, 4}}}),
    New.
