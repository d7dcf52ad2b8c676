%% Applies the document of an owner that adds a vhost or a link to a cluster (warren_topology_owners).
%%
%% `components/topology/owned.py` writes and describes the document's key `owner`. A document without objects
%% removes the owner.
-module(warren_topology_addition).

-export([run/4]).

-import(warren_topology_document, [list_items/1, section/2]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type item() :: warren_topology_document:item().
-type owner() :: #{binary() => json:decode_value()}.

%% What a refusal calls the owner of the cluster's own document.
-define(CLUSTER, <<"the stack of the cluster itself">>).

%% Passes after which other owners must have stopped changing what they share with this one.
-define(PASSES, 10).

%% Pause: milliseconds until statistics are new.
-spec run(client(), owner(), document(), non_neg_integer()) -> ok.
run(Client, #{<<"id">> := Id} = Owner, Own, Pause) ->
    Shared = maps:get(<<"shared">>, Owner, #{}),
    Now = list_items(Own),
    Regional = #{regional => true || #{<<"regional">> := true} <- [Owner]},
    Claim = Regional#{claimed => Now -- list_items(Shared), shared => Shared},
    Before = claim(Client, Owner, Claim, Now),
    lists:foreach(fun(Vhost) -> delete_vhost(Client, Vhost, Before) end,
                  maps:get(<<"force_destroy">>, Owner, [])),
    Probes = maps:get(<<"awaited">>, Owner, []),
    ReadLinks = fun() -> [warren_topology_http:read(Client, Path, none)
                          || Probes =/= [], {<<"parameters">>, Path} <- maps:get(claimed, Claim)]
                end,
    LinksBefore = ReadLinks(),
    Kept = apply_until_stable(Client, Owner, Own, Before, Pause, ?PASSES),
    Applied = maps:with([<<"serial">>, <<"regions">>], maps:get(<<"revision">>, Owner, #{})),
    Record = add_revision(Claim#{known => lists:usort(Now ++ Kept)}, Owner, Applied),
    warren_topology_owners:write(Client, Id, Record),
    warren_topology_effects:check_document(Client, Own),
    warren_topology_link_states:await_running(Client, Probes, ReadLinks() =/= LinksBefore).

%% Applied: the fields of the last revision that a job has finished here.
-spec add_revision(map(), owner(), Applied :: map()) -> map().
add_revision(Record, #{<<"revision">> := #{<<"group">> := Group, <<"serial">> := Serial}}, Applied) ->
    Record#{revision => iolist_to_binary(json:encode(Applied#{<<"group">> => Group, <<"begun">> => Serial}))};
add_revision(Record, _, _) -> Record.

%% Returns what the owner declared before and nobody has claimed since. The claim is written before the others
%% are read, so of two jobs that run at once, one sees the other.
-spec claim(client(), owner(), map(), [item()]) -> [item()].
claim(Client, #{<<"id">> := Id} = Owner, #{claimed := Claimed, shared := Shared} = Claim, Now) ->
    #{known := Before} = Record = maps:get(Id, warren_topology_owners:read(Client),
                                           #{claimed => [], known => [], shared => #{}}),
    Known = lists:usort(Before ++ warren_topology_document:drop_shovel_items(Now)),
    Applied = json:decode(maps:get(revision, Record, <<"{}">>)),
    warren_topology_owners:write(Client, Id, add_revision(Claim#{known => Known}, Owner, Applied)),
    Others = (read_others(Client, Id))#{?CLUSTER => read_cluster_record(Client)},
    try warren_topology_owners:refuse_claimed(Claimed ++ list_items(Shared), Others)
    catch
        throw:Refusal ->
            warren_topology_owners:write(Client, Id, Record),
            throw(Refusal)
    end,
    Before -- warren_topology_owners:list_claimed(Others).

-spec read_others(client(), binary()) -> warren_topology_owners:records().
read_others(Client, Id) -> maps:remove(Id, warren_topology_owners:read(Client)).

%% A vhost that the cluster's stack has given up, and kept for its messages, is free for another owner.
-spec read_cluster_record(client()) -> warren_topology_owners:owner_record().
read_cluster_record(Client) ->
    Free = [warren_topology_document:item_vhost({<<"vhosts">>, Path})
            || <<"/api/vhosts/", _/binary>> = Path := _ <- warren_topology_kept:read(Client)],
    #{claimed => [Item || Item <- warren_topology_declared:read(Client),
                          not lists:member(warren_topology_document:item_vhost(Item), Free)],
      known => [], shared => #{}}.

-spec delete_vhost(client(), binary(), [item()]) -> ok.
delete_vhost(Client, Vhost, Before) ->
    Item = {<<"vhosts">>, warren_topology_document:api_path(["vhosts", Vhost])},
    _ = lists:member(Item, Before) andalso warren_topology_removal:remove(Client, Item),
    ok.

%% Returns the items that were kept. Jobs of several owners run at once, so a pass is repeated if another
%% owner has meanwhile changed what both share.
-spec apply_until_stable(client(), owner(), document(), [item()], non_neg_integer(), non_neg_integer()) ->
          [item()].
apply_until_stable(_, _, _, _, _, 0) ->
    warren_topology_log:fail("other links of this cluster keep changing. Run up again when they are done.",
                             []);
apply_until_stable(Client, #{<<"id">> := Id} = Owner, Own, Before, Pause, Passes) ->
    Ours = lists:usort(Before ++ list_items(Own)),
    Merge = fun() -> warren_topology_owners:add_shared(Own, Ours, read_others(Client, Id)) end,
    Merged = Merge(),
    Fenced = warren_topology_fenced_users:preserve_tags(Client, Merged),
    #{kept := Kept} =
        warren_topology_pass:run(Client, Fenced, Before, build_options(Client, Owner, Merged), Pause),
    case Merge() of
        Merged -> Kept;
        _ -> apply_until_stable(Client, Owner, Own, lists:usort(Ours ++ Kept), Pause, Passes - 1)
    end.

-spec build_options(client(), owner(), document()) -> warren_topology_pass:options().
build_options(Client, #{<<"id">> := Id} = Owner, Document) ->
    #{remember => fun(Items) -> remember(Client, Id, Items) end,
      other_users => maps:get(<<"operators">>, Owner, []),
      list_abandoned =>
          fun() ->
                  [Queue || #{<<"fetched">> := #{<<"vhost">> := Vhost, <<"pattern">> := Pattern}} <- [Owner],
                            {In, _} = Queue <- warren_topology_unfetched:list_abandoned(
                                                 Client, [Pattern], section(<<"policies">>, Document)),
                            In =:= Vhost]
          end}.

-spec remember(client(), binary(), [item()]) -> ok.
remember(Client, Id, Items) ->
    #{known := Known} = Record = maps:get(Id, warren_topology_owners:read(Client)),
    warren_topology_owners:write(Client, Id, Record#{known := lists:usort(Known ++ Items)}).
