%% One pass over a cluster: imports a document, and deletes what its owner declared before and no longer does.
-module(warren_topology_pass).

-export([run/5]).

-export_type([options/0]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type item() :: warren_topology_document:item().
%% remember: records items before they exist, so that the next run deletes them if this one is killed.
%% other_users: users of another owner, whose permissions stay as long as their vhost does.
%% list_abandoned: the queues of the owner's federation links that are no longer declared.
-type options() :: #{remember := fun(([item()]) -> ok), other_users := [binary()],
                     list_abandoned := fun(() -> [warren_topology_unfetched:queue()])}.
%% kept: the items that are no longer declared, and stay. reasons: why queues and vhosts do.
-type result() :: #{kept := [item()], reasons := #{item() => warren_topology_kept:reason()}}.

%% Before: what earlier documents declared. Pause: milliseconds until statistics are new.
-spec run(client(), document(), [item()], options(), non_neg_integer()) -> result().
run(Client, Given, Before, #{remember := Remember, list_abandoned := ListAbandoned} = Options, Pause) ->
    warren_topology_vhosts:restore_access(Client, Before ++ warren_topology_document:list_items(Given)),
    warren_topology_checks:check_immutable(Client, Given),
    Declared = warren_topology_local_links:await_temporary_queues(Client, Given, Pause),
    Now = warren_topology_document:list_items(Declared),
    {EarlierDrains, Earlier} = lists:partition(fun warren_topology_drains:is_drain/1, Before),
    #{policies := Policies} = Plan =
        warren_topology_pruning:plan_removals(Client, add_other_users(Declared, Options), Earlier),
    Drains = warren_topology_drains:plan_drains(Now, Earlier),
    Moves = warren_topology_rings:plan_moves(Client, Declared, Earlier -- Now),
    Added = lists:flatmap(fun warren_topology_document:list_items/1, [Policies, Drains]),
    announce_new_items(Now, Added ++ warren_topology_rings:list_bridge_items(Moves), Remember),
    import_if_any(Client, Policies),
    lists:foreach(fun(Item) -> remove_item(Client, Item) end,
                  warren_topology_document:list_replaced_templates(Before, Declared)),
    New = warren_topology_upstreams:list_new(Client, Declared),
    Unfinished = warren_topology_document:drop_finished_shovels(Declared, Before),
    Wanted = lists:foldl(fun(Preserve, Document) -> Preserve(Client, Document) end, Unfinished,
                         [fun warren_topology_upstreams:preserve_expiries/2,
                          fun warren_topology_local_links:preserve_queue_types/2,
                          fun warren_topology_backlogs:preserve_room/2]),
    Early = warren_topology_pruning:early_removals(Plan),
    Narrowed = warren_topology_narrowed:record_users(Client, Wanted, Earlier -- Now, Early),
    import_if_any(Client, warren_topology_fenced_users:preserve_limits(Client, Wanted)),
    import_if_any(Client, Drains),
    warren_topology_effects:check_bindings(Client, Wanted),
    warren_topology_rings:move_destinations(Client, Moves),
    lists:foreach(fun(Item) -> remove_item(Client, Item) end, Early),
    warren_topology_connections:close_for_users(Client, warren_topology_document:user_names(Early), Pause),
    warren_topology_narrowed:disconnect_users(Client, Narrowed, Pause),
    warren_topology_stale_links:clear_stale_reports(Client, Wanted, Before ++ Now, Pause),
    warren_topology_upstreams:adopt_queue_expiries(Client, New, Pause, 0),
    AllDrains = lists:usort(EarlierDrains ++ warren_topology_document:list_items(Drains)),
    Draining = warren_topology_drains:finish_drains(Client, AllDrains, Now, Pause),
    Unfetched = warren_topology_unfetched:remove(Client, ListAbandoned(), Pause),
    {Kept, Reasons} = warren_topology_pruning:remove_rest(Client, Plan, Pause),
    warren_topology_checks:check_imported(Client, warren_topology_document:drop_self_deleting(Wanted)),
    #{kept => Kept ++ Draining, reasons => maps:merge(maps:from_keys(Unfetched, in_use), Reasons)}.

-spec add_other_users(document(), options()) -> document().
add_other_users(Document, #{other_users := Names}) ->
    Document#{<<"users">> => warren_topology_document:section(<<"users">>, Document)
                  ++ [#{<<"name">> => Name, <<"password_hash">> => <<"unknown">>} || Name <- Names]}.

%% The replication of queues takes what is not declared to other regions, so it has to know of new objects
%% before they exist. Added: what this pass makes besides the document.
-spec announce_new_items([item()], [item()], fun(([item()]) -> ok)) -> ok.
announce_new_items(Now, Added, Remember) ->
    Replicates =
        lists:member({<<"global_parameters">>, <<"/api/global-parameters/warren_replication">>}, Now),
    case [Item || Replicates, Item <- warren_topology_document:drop_shovel_items(Now)] ++ Added of
        [] -> ok;
        Items -> Remember(Items)
    end.

-spec import_if_any(client(), document()) -> ok.
import_if_any(Client, Document) ->
    case warren_topology_document:list_items(Document) of
        [] -> ok;
        _ -> warren_topology_import:import_document(Client, Document)
    end.

-spec remove_item(client(), item()) -> ok | kept.
remove_item(Client, {_, <<"/api/parameters/federation-upstream-set/", _/binary>>} = Set) ->
    Remove = fun() -> warren_topology_removal:remove(Client, Set) end,
    warren_topology_restarts:change_and_wait(Client, Remove);
remove_item(Client, Item) -> warren_topology_removal:remove(Client, Item).
