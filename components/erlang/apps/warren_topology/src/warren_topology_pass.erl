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
run(Client, Declared, Before, #{remember := Remember, list_abandoned := ListAbandoned} = Options, Pause) ->
    Now = warren_topology_document:list_items(Declared),
    warren_topology_vhosts:restore_access(Client, Before ++ Now),
    warren_topology_checks:check_immutable(Client, Declared),
    #{policies := Policies} = Plan =
        warren_topology_pruning:plan_removals(Client, add_other_users(Declared, Options), Before),
    announce_new_items(Now, Policies, Remember),
    _ = warren_topology_document:list_items(Policies) =:= [] orelse import_definitions(Client, Policies),
    New = warren_topology_upstreams:list_new(Client, Declared),
    Unfinished = warren_topology_document:drop_finished_shovels(Declared, Before),
    Wanted = warren_topology_upstreams:preserve_expiries(Client, Unfinished),
    import_definitions(Client, warren_topology_fenced_users:preserve_limits(Client, Wanted)),
    Early = warren_topology_pruning:early_removals(Plan),
    lists:foreach(fun(Item) -> warren_topology_removal:remove(Client, Item) end, Early),
    warren_topology_connections:close_for_users(Client, warren_topology_document:user_names(Early), Pause),
    warren_topology_stale_links:clear_stale_reports(Client, Wanted, Before ++ Now, Pause),
    warren_topology_upstreams:adopt_queue_expiries(Client, New, Pause, 0),
    Unfetched = warren_topology_unfetched:remove(Client, ListAbandoned(), Pause),
    {Kept, Reasons} = warren_topology_pruning:remove_rest(Client, Plan, Pause),
    warren_topology_checks:check_imported(Client, warren_topology_document:drop_self_deleting(Wanted)),
    #{kept => Kept, reasons => maps:merge(maps:from_keys(Unfetched, in_use), Reasons)}.

-spec add_other_users(document(), options()) -> document().
add_other_users(Document, #{other_users := Names}) ->
    Document#{<<"users">> => warren_topology_document:section(<<"users">>, Document)
                  ++ [#{<<"name">> => Name, <<"password_hash">> => <<"unknown">>} || Name <- Names]}.

%% The replication of queues takes what is not declared to other regions, so it has to know of new objects
%% before they exist. Policies: the own ones of queues that leave the document.
-spec announce_new_items([item()], document(), fun(([item()]) -> ok)) -> ok.
announce_new_items(Now, Policies, Remember) ->
    Replicates =
        lists:member({<<"global_parameters">>, <<"/api/global-parameters/warren_replication">>}, Now),
    case [Item || Replicates, Item <- warren_topology_document:drop_shovel_items(Now)]
        ++ warren_topology_document:list_items(Policies) of
        [] -> ok;
        Items -> Remember(Items)
    end.

-spec import_definitions(client(), document()) -> ok.
import_definitions(Client, Document) ->
    case warren_topology_http:post(Client, "/api/definitions", json:encode(Document)) of
        {Code, _} when Code =:= 200; Code =:= 204 ->
            warren_topology_log:info("imported ~ts", [warren_topology_document:summarize(Document)]);
        {error, Reason} ->
            warren_topology_log:fail("the broker did not answer to the definitions: ~ts",
                                     [warren_topology_log:describe_answer({error, Reason})]);
        {Code, Reason} ->
            warren_topology_log:fail("the broker refused the definitions (HTTP ~b): ~ts~ts",
                                     [Code, Reason, suggest_remedy(Reason)])
    end.

-spec suggest_remedy(unicode:chardata()) -> string().
suggest_remedy(Reason) ->
    case re:run(Reason, "component warren-primary-[a-z-]+ not found", [unicode, {capture, none}]) of
        match -> " The brokers still run an older plugin of warren: run `warren restart`, and then up again.";
        nomatch -> ""
    end.
