%% Deletes what is no longer declared, in an order that leaves a kept queue or vhost all that it needs.
%%
%% Which queues are kept is only known after their bindings are gone and the statistics are newer. So all that
%% any of them may need waits until then, and goes after the queues that need it.
-module(warren_topology_pruning).

-export([plan_removals/3, early_removals/1, remove_rest/3]).

-export_type([plan/0]).

-import(warren_topology_document, [item_vhost/1, sort_for_deletion/1]).

-type document() :: warren_topology_document:document().
-type item() :: warren_topology_document:item().
-type reasons() :: #{item() => warren_topology_kept:reason()}.

%% stale: declared earlier, and not now. queues: those that may go, each with what it needs; in a vhost that
%% goes also those that applications declared. vhosts: likewise. policies: to import before the document.
-type plan() :: #{stale := [item()], queues := #{item() => [item()]}, vhosts := #{item() => [item()]},
                  policies := warren_topology_document:document()}.

%% Only reads. It needs the policies as they are before the import. Before: what earlier documents declared.
-spec plan_removals(warren_topology_http:client(), document(), [item()]) -> plan().
plan_removals(Client, Document, Before) ->
    Declared = warren_topology_document:list_items(Document),
    Stale = Before -- Declared,
    Vhosts = #{Item => warren_topology_vhosts:list_dependencies(item_vhost(Item), Stale, Document)
               || {<<"vhosts">>, _} = Item <- Stale},
    Gone = [item_vhost(Item) || Item := _ <- Vhosts],
    Layouts = #{Vhost => warren_topology_layout:read(Client, Vhost)
                || Vhost <- lists:usort(Gone ++ [item_vhost(Item) || {<<"queues">>, _} = Item <- Stale])},
    InGoneVhosts = [warren_topology_document:build_item(<<"queues">>, Vhost, Name)
                    || Vhost <- Gone, Name := _ <- maps:get(queue, maps:get(Vhost, Layouts)),
                       %% warren_topology_unfetched deletes these.
                       string:prefix(Name, "federation: ") =:= nomatch],
    Queues = #{Item => queue_dependencies(Layouts, Item, Document)
               || {<<"queues">>, _} = Item <- lists:usort(Stale ++ InGoneVhosts)},
    Leaving = [Item || Item := _ <- Queues, not warren_topology_removal:is_buffer(Item)]
        ++ intersection([Item || {<<"exchanges">>, _} = Item <- Stale], all_dependencies(Queues)),
    Policies =
        warren_topology_own_policies:build_document(Layouts, Leaving, Before -- all_dependencies(Vhosts)),
    #{stale => lists:usort(Stale ++ warren_topology_document:list_items(Policies)), queues => Queues,
      vhosts => Vhosts, policies => Policies}.

-spec queue_dependencies(#{binary() => warren_topology_layout:layout()}, item(), document()) -> [item()].
queue_dependencies(Layouts, Queue, Document) ->
    [Vhost, Name] = warren_topology_document:path_parts(Queue),
    Declared = warren_topology_document:section(<<"queues">>, Document),
    Staying = #{Other => true || #{<<"vhost">> := In, <<"name">> := Other} <- Declared, In =:= Vhost},
    case warren_topology_removal:is_buffer(Queue) of
        true -> [];
        false -> warren_topology_needs:list_dependencies(maps:get(Vhost, Layouts), Name, Staying)
    end.

-spec all_dependencies(#{item() => [item()]}) -> [item()].
all_dependencies(Needs) -> lists:usort(lists:append(maps:values(Needs))).

-spec intersection([item()], [item()]) -> [item()].
intersection(Some, Others) -> Some -- (Some -- Others).

%% What goes at once, in order: links, users, and the bindings that feed the queues.
-spec early_removals(plan()) -> [item()].
early_removals(#{stale := Stale, queues := Queues, vhosts := Vhosts}) ->
    Unneeded = (Stale -- all_dependencies(Queues)) -- all_dependencies(Vhosts),
    sort_for_deletion([Item || Item <- Unneeded, not warren_topology_document:can_hold_messages(Item)]).

%% Deletes the rest, but for what is kept. Returns the stale items that stay, and why queues and vhosts do.
%% Pause: milliseconds until statistics are new.
-spec remove_rest(warren_topology_http:client(), plan(), non_neg_integer()) -> {[item()], reasons()}.
remove_rest(Client, #{stale := Stale, queues := Queues, vhosts := Vhosts} = Plan, Pause) ->
    Logs = warren_topology_removal:read_log_ends(Client, maps:keys(Queues)),
    Queues =:= #{} orelse timer:sleep(Pause),
    KeptQueues = remove_queues(Client, Plan, Logs, Pause),
    KeptVhosts = #{Item => in_use || Item := _ <- Vhosts,
                                     warren_topology_vhosts:remove(Client, item_vhost(Item)) =:= kept},
    Deleted = [item_vhost(Item) || Item := _ <- Vhosts, not is_map_key(Item, KeptVhosts)],
    Reasons = maps:merge(KeptQueues, KeptVhosts),
    Staying = lists:usort(maps:keys(Reasons)
                          ++ all_dependencies(maps:with(maps:keys(Reasons), maps:merge(Queues, Vhosts)))),
    Rest = [Item || {Kind, _} = Item <- sort_for_deletion((Stale -- early_removals(Plan)) -- Staying),
                    Kind =/= <<"queues">>, not lists:member(item_vhost(Item), Deleted)],
    InUse = [Item || Item <- Rest, warren_topology_removal:remove(Client, Item) =:= kept],
    {intersection(Stale, Staying) ++ InUse, Reasons}.

%% All are judged before one is deleted, since dead letters may go in a circle. Then a queue goes before those
%% that it dead-letters to, which have fewer needs: it may yet turn out not to be empty.
-spec remove_queues(warren_topology_http:client(), plan(), warren_topology_removal:logs(),
                    non_neg_integer()) -> reasons().
remove_queues(Client, #{queues := Queues}, Logs, Pause) ->
    InUse = #{Item => in_use
              || Item := _ <- Queues, warren_topology_removal:check_removable(Client, Item, Logs) =:= kept},
    Empty = lists:sort([{-length(Needs), Item} || Item := Needs <- Queues, not is_map_key(Item, InUse)]),
    remove_empty(Client, Queues, [Item || {_, Item} <- Empty], Logs, InUse, Pause).

%% A deleted queue's worker for dead letters ends with it, and the queues that it published to note that in
%% their logs, as they would a message. So these are judged anew once their logs are at rest.
-spec remove_empty(warren_topology_http:client(), #{item() => [item()]}, [item()],
                   warren_topology_removal:logs(), reasons(), non_neg_integer()) -> reasons().
remove_empty(Client, Queues, Empty, Logs, KeptBefore, Pause) ->
    Judged = lists:foldl(
               fun(Item, SoFar) ->
                       Sources = #{Why => Path || {_, Path} = One := Why <- SoFar,
                                                  lists:member(Item, maps:get(One, Queues))},
                       SoFar#{Item => remove_after_sources(Client, Item, Sources, Logs)}
               end, KeptBefore, Empty),
    Kept = #{Item => Why || Item := Why <- Judged, Why =/= removed, Why =/= later},
    case [Item || Item <- Empty, map_get(Item, Judged) =:= later] of
        [] -> Kept;
        Later ->
            timer:sleep(Pause),
            AtRest = warren_topology_removal:read_log_ends(Client, Later),
            timer:sleep(Pause),
            remove_empty(Client, Queues, Later, AtRest, Kept, Pause)
    end.

%% Sources: for each fate of the queues that dead-letter to this one, the path of one of them.
-spec remove_after_sources(warren_topology_http:client(), item(), #{term() => binary()},
                           warren_topology_removal:logs()) -> removed | later | in_use | dead_letters.
remove_after_sources(_, {_, Path}, #{in_use := Source}, _) ->
    warren_topology_log:note("KEPT queue ~ts, which is no longer declared: it gets the dead letters of ~ts.",
                             [Path, Source]),
    dead_letters;
remove_after_sources(_, _, Sources, _) when is_map_key(removed, Sources); is_map_key(later, Sources) -> later;
remove_after_sources(Client, Item, _, Logs) ->
    case warren_topology_removal:remove(Client, Item, Logs) of
        ok -> removed;
        kept -> in_use
    end.
