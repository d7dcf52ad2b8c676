%% The topology job: imports a definitions document into the running cluster, and deletes what an earlier
%% document declared and this one does not. It only uses RabbitMQ's management API.
-module(warren_topology_reconcile).

-export([main/1, run/3]).

-type item() :: warren_topology_document:item().

%% Milliseconds after which the numbers of messages and consumers are newer than an earlier step:
%% collect_statistics_interval is 10 s by default.
-define(STATISTICS_ARE_NEW, 12000).

-spec main([string()]) -> ok | no_return().
main([Base, DocumentFile, PasswordFile, CaFile, User]) ->
    {ok, Password} = file:read_file(PasswordFile),
    {ok, Body} = file:read_file(DocumentFile),
    try
        run(warren_topology_http:connect(Base, User, string:trim(Password), CaFile),
            warren_topology_document:unpack(Body),
            ?STATISTICS_ARE_NEW)
    catch
        throw:{failed, Why} ->
            warren_topology_log:info("FAILED: ~ts", [Why]),
            halt(1)
    end;
main(_) ->
    warren_topology_log:info("FAILED: usage: reconcile.escript BASE_URL DOCUMENT PASSWORD_FILE CA_FILE USER",
                             []),
    halt(1).

%% Pause: milliseconds until statistics are new.
-spec run(warren_topology_http:client(), binary(), non_neg_integer()) -> ok.
run(Client, Body, Pause) ->
    Declared = json:decode(Body),
    warren_topology_http:wait_until_up(Client),
    Before = warren_topology_declared:read(Client),
    Now = warren_topology_document:list_items(Declared),
    warren_topology_vhosts:restore_access(Client, Before ++ Now),
    warren_topology_checks:check_immutable(Client, Declared),
    #{policies := Policies, kept := KeptBefore} = Plan =
        warren_topology_pruning:plan_removals(Client, Declared, Before),
    Announced = announce_new_items(Client, Now, Before),
    import_own_policies(Client, Policies, Announced),
    New = warren_topology_upstreams:list_new(Client, Declared),
    Unfinished = warren_topology_document:drop_finished_shovels(Declared, Before),
    Wanted = warren_topology_upstreams:preserve_expiries(Client, Unfinished),
    Fenced = warren_topology_fenced_users:preserve_limits(Client, Wanted),
    import_definitions(Client, iolist_to_binary(json:encode(Fenced)), Wanted),
    Early = warren_topology_pruning:early_removals(Plan),
    lists:foreach(fun(Item) -> warren_topology_removal:remove(Client, Item) end, Early),
    warren_topology_connections:close_for_users(Client, warren_topology_document:user_names(Early), Pause),
    warren_topology_stale_links:clear_stale_reports(Client, Wanted, Before ++ Now, Pause),
    warren_topology_upstreams:adopt_queue_expiries(Client, New, Pause, 0),
    Unfetched = warren_topology_unfetched:remove(Client, Wanted, Pause),
    {Kept, Reasons} = warren_topology_pruning:remove_rest(Client, Plan, Pause),
    AllReasons = maps:merge(maps:from_keys(Unfetched, in_use), Reasons),
    KeptNow = #{Path => warren_topology_kept:encode_reason(Reason) || {_, Path} := Reason <- AllReasons},
    warren_topology_kept:write(Client, KeptBefore, KeptNow),
    warren_topology_checks:check_imported(Client, warren_topology_document:drop_self_deleting(Wanted)),
    warren_topology_declared:write(Client, Now ++ Kept),
    warren_topology_log:info("done", []).

%% The replication of queues takes what is not declared to other regions, so it has to know of new objects
%% before they exist. A shovel that ends by itself counts as created once it is known, and so is left out.
-spec announce_new_items(warren_topology_http:client(), [item()], [item()]) -> [item()].
announce_new_items(Client, Now, Before) ->
    case lists:member({<<"global_parameters">>, <<"/api/global-parameters/warren_replication">>}, Now) of
        false -> Before;
        true ->
            New = [Item
                   || {_, Path} = Item <- Now, string:prefix(Path, "/api/parameters/shovel/") =:= nomatch],
            Announced = lists:usort(Before ++ New),
            warren_topology_declared:write(Client, Announced),
            Announced
    end.

%% They are remembered first, so that the next run deletes them if this one is killed.
-spec import_own_policies(warren_topology_http:client(), warren_topology_document:document(), [item()]) -> ok.
import_own_policies(Client, Policies, Before) ->
    case warren_topology_document:list_items(Policies) of
        [] -> ok;
        Items ->
            warren_topology_declared:write(Client, lists:usort(Before ++ Items)),
            import_definitions(Client, iolist_to_binary(json:encode(Policies)), Policies)
    end.

-spec import_definitions(warren_topology_http:client(), binary(), warren_topology_document:document()) -> ok.
import_definitions(Client, Body, Wanted) ->
    case warren_topology_http:post(Client, "/api/definitions", Body) of
        {Code, _} when Code =:= 200; Code =:= 204 ->
            warren_topology_log:info("imported ~ts", [warren_topology_document:summarize(Wanted)]);
        {error, Reason} ->
            warren_topology_log:fail("the broker did not answer to the definitions: ~ts",
                                     [warren_topology_log:describe_answer({error, Reason})]);
        {Code, Reason} ->
            warren_topology_log:fail("the broker refused the definitions (HTTP ~b): ~ts", [Code, Reason])
    end.
