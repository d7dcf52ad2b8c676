%% One turn of the fence: reads the brokers, decides (warren_agent_role), and applies the decision.
-module(warren_agent_enforcement).

-export([enforce/4]).

-export_type([clients/0]).

-type broker() :: warren_agent_broker:broker().
-type limits() :: warren_agent_broker_store:limits().
-type role() :: none | warren_agent_role:role().
%% The fenced users' connections: the number that RabbitMQ tracks of each, and those that it misses.
-type clients() :: {#{binary() => pos_integer()}, [warren_agent_connections:untracked()]}.

%% What the running brokers say. fenced: the users that a closed region refuses.
-record(cluster, {nodes :: [node()], brokers :: [warren_agent_broker_store:broker_state()],
                  stored :: role(), declared :: role(), fenced :: limits(),
                  memory :: warren_agent_role:memory(), lost :: warren_agent_role_lost:declarations(),
                  vouched :: none | warren_agent_role:vouched(), serving :: boolean()}).

%% Before: the users that were fenced at the last turn. Returns the region's status, its clients, and the
%% users that are fenced now. The first step that fails throws {failed, {Step, Reason}}.
-spec enforce(broker(), warren_agent_config:fence(), limits(), integer()) -> {map(), clients(), limits()}.
enforce(Broker, #{region := Region, members := Members} = Fence, Before, Now) ->
    #cluster{nodes = Nodes, fenced = Fenced, memory = #{boot := Boot, opened := Opened}} = Read =
        read_cluster(Broker, Now),
    Peers = warren_agent_role_sync:peers(Fence, Boot, Now),
    Cluster = Read#cluster{lost = warren_agent_role_lost:end_declarations(Peers, Opened, Read#cluster.lost)},
    Watchdogs = warren_agent_watchdog:describe(Broker, Nodes),
    Leased =
        warren_agent_watchdog:require_lease(decide_role(Cluster, Fence, Peers, Now), Fence, Watchdogs, Nodes),
    #{role := Role, open := Open} = Verdict = hold_opening(Broker, Leased, Cluster, Peers),
    store_role(Broker, Cluster#cluster.stored, Role),
    %% Nobody grants a lease before there is a role.
    Rules = case Role of none -> maps:remove(automatic, Fence); _ -> Fence end,
    ok = require("tell the watchdogs", warren_agent_watchdog:direct(Broker, Watchdogs, Open, Rules)),
    Users = limit_users(Broker, Before, Fenced, Open),
    update_brokers(Broker, Cluster, Verdict),
    ok = require("write which lost regions are back",
                 warren_agent_role_lost:store(Broker, Read#cluster.lost, Cluster#cluster.lost)),
    {Verdict#{region => Region, at => Now, members => Members, peers => Peers, boot => Boot,
              declared => Cluster#cluster.declared},
     find_clients(Broker, Nodes, Users, Open), Fenced}.

-spec read_cluster(broker(), integer()) -> #cluster{}.
read_cluster(Broker, Now) ->
    Nodes = require("reach a majority of the brokers", warren_agent_node:list_majority()),
    Brokers =
        require("ask the brokers what they remember", warren_agent_broker_store:read_brokers(Broker, Nodes)),
    Stored = require("read the region's role", warren_agent_broker_store:read_role(Broker)),
    #{declared := Declared, users := Fenced} = Stack =
        require("read what the stack declares", warren_agent_broker_store:read_declared(Broker)),
    Memories = [Remembered || #{memory := Remembered} <- Brokers, is_map(Remembered)],
    NewBoot = binary:encode_hex(crypto:strong_rand_bytes(8), lowercase),
    Memory = warren_agent_role:cluster_memory(Memories, NewBoot, Now),
    Vouched = require("read what a failover said", read_vouched_boot(Broker, Memory)),
    Serving = require("read whether the region serves",
                      is_already_serving(Broker, Memories, {Stored, Declared}, Fenced)),
    Lost = require("read which regions are declared lost", warren_agent_role_lost:read(Broker, Stack)),
    #cluster{nodes = Nodes, brokers = Brokers, stored = Stored, declared = Declared, fenced = Fenced,
             memory = Memory, lost = Lost, vouched = Vouched, serving = Serving}.

-spec decide_role(#cluster{}, warren_agent_config:fence(), map(), integer()) -> warren_agent_role:verdict().
decide_role(#cluster{memory = #{settled := Settled, boot := Boot} = Memory} = Cluster,
            #{region := Region, without_quorum := WithoutQuorum} = Fence, Peers, Now) ->
    %% With dr.automatic, silent regions may have elected another primary without a person.
    Lost = case Fence of
               #{automatic := _} -> [];
               _ -> warren_agent_role_lost:list_regions(Cluster#cluster.lost) -- [Region]
           end,
    warren_agent_role:decide(#{region => Region, without_quorum => WithoutQuorum, peers => Peers, now => Now,
                               members => warren_agent_config:list_voters(Fence), lost => Lost,
                               observers => warren_agent_role_sync:observers(Boot, Now),
                               declared => Cluster#cluster.declared, stored => Cluster#cluster.stored,
                               memory => Memory#{settled := Cluster#cluster.serving orelse Settled},
                               vouched => Cluster#cluster.vouched}).

%% A cluster that gets its first role while it serves applications is open already, and has no predecessor.
-spec hold_opening(broker(), warren_agent_role:verdict(), #cluster{}, map()) -> warren_agent_role:verdict().
hold_opening(_, Verdict, #cluster{serving = Serving, memory = #{role := none, settled := Settled}}, _)
  when Serving; Settled ->
    Verdict;
hold_opening(Broker, Verdict, #cluster{memory = Memory}, Peers) ->
    require("read a command's request",
            warren_agent_promotion:hold_for_restore(Broker, Verdict, Memory, Peers)).

-spec store_role(broker(), role(), role()) -> ok.
store_role(_, Same, Same) -> ok;
store_role(Broker, Stored, Role) ->
    ok = require("write the region's role", warren_agent_broker_store:raise_role(Broker, Stored, Role)).

%% Returns the fenced users, with those that follow from region to region.
-spec limit_users(broker(), limits(), limits(), boolean()) -> [binary()].
limit_users(Broker, Before, Fenced, Open) ->
    Released = maps:without(maps:keys(Fenced), Before),
    ok = require("give users their limits back",
                 warren_agent_broker_store:set_user_limits(Broker, Released, open)),
    Wanted = case Open of true -> open; false -> closed end,
    ok = require("set users' limits", warren_agent_broker_store:set_user_limits(Broker, Fenced, Wanted)),
    Followed = require("set other users' limits", warren_agent_replication:fence_users(Broker, Wanted)),
    maps:keys(Fenced) ++ Followed.

-spec update_brokers(broker(), #cluster{}, warren_agent_role:verdict()) -> ok.
update_brokers(Broker, #cluster{brokers = Brokers, memory = Memory},
               #{role := Role, settled := Settled, open := Open, why := Why}) ->
    Next = Memory#{settled := Settled, role := Role, why := Why, opened := opened_epoch(Open, Role)},
    ok = require("tell the brokers their role",
                 warren_agent_broker_store:write_memory(Broker, Brokers, Next)),
    ok = require("open the brokers' gates", warren_agent_broker_store:open_gates(Broker, Brokers)).

-spec find_clients(broker(), [node()], [binary()], boolean()) -> clients().
find_clients(Broker, Nodes, Users, Open) ->
    case require("count users' connections", warren_agent_connections:count_tracked(Broker, Nodes, Users)) of
        Connected when Open; map_size(Connected) > 0 -> {Connected, []};
        _ -> {#{}, require("look for connections that are not tracked",
                           warren_agent_connections:find_untracked(Broker, Nodes, Users))}
    end.

%% Whether the region gets its first role while it serves applications. It need not wait for other regions
%% then: before there were roles, no region was promoted. In a new region no fenced user may connect yet.
-spec is_already_serving(broker(), [warren_agent_role:memory()], {role(), role()}, limits()) ->
          warren_agent_broker:answer(boolean()).
is_already_serving(Broker, _, {none, none}, _) -> warren_agent_broker_store:is_deployed_unfenced(Broker);
is_already_serving(Broker, [#{role := none} | _], {none, {_, _}}, Fenced) ->
    warren_agent_broker_store:can_any_user_connect(Broker, Fenced);
is_already_serving(_, _, _, _) -> {ok, false}.

%% A region that has had its quorum does not need it, which saves the read.
-spec read_vouched_boot(warren_agent_broker:broker(), warren_agent_role:memory()) ->
          warren_agent_broker:answer(none | warren_agent_role:vouched()).
read_vouched_boot(_, #{settled := true}) -> {ok, none};
read_vouched_boot(Broker, _) -> warren_agent_broker_store:read_vouched_boot(Broker).

-spec opened_epoch(boolean(), role()) -> none | non_neg_integer().
opened_epoch(true, {Epoch, _}) -> Epoch;
opened_epoch(_, _) -> none.

-spec require(string(), ok | warren_agent_broker:answer(Value)) -> ok | Value.
require(Step, {error, Reason}) -> throw({failed, {Step, Reason}});
require(_, Answer) -> warren_agent_broker:unwrap(Answer).
