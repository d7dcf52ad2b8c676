%% The owners of definitions other than the cluster itself: components that add a vhost or a link to it.
%%
%% Each owner has a record, the global parameter `warren_owner.<id>` (format 1), which only its own job
%% writes. An object has one owner, except for those that several links need, such as an exchange's
%% federation policy: each of these links shares it, and it goes with the last.
-module(warren_topology_owners).

-export([read/1, write/3, list_claimed/1, refuse_claimed/2, add_shared/3]).

-export_type([owner_record/0, records/0]).

-type item() :: warren_topology_document:item().
-type document() :: warren_topology_document:document().
%% claimed: what its document declares, without the shared objects. known: what it may have to delete.
%% regional: other regions have owners of their own for the same objects, and need no copy of this record.
%% revision: a JSON text, by which regions compare what they have of the owner
%% (warren_replication_owner_revisions).
-type owner_record() :: #{claimed := [item()], known := [item()], shared := document(), regional => true,
                          revision => binary()}.
%% By the owner's id.
-type records() :: #{binary() => owner_record()}.

-define(PREFIX, "warren_owner.").

-spec read(warren_topology_http:client()) -> records().
read(Client) ->
    #{Id => decode_record(Id, Value)
      || #{<<"name">> := <<?PREFIX, Id/binary>>, <<"value">> := Value}
             <- warren_topology_http:read(Client, "/api/global-parameters", [])}.

-spec decode_record(binary(), json:decode_value()) -> owner_record().
decode_record(_, #{<<"v">> := 1, <<"claimed">> := Claimed, <<"known">> := Known,
                   <<"shared">> := Shared} = Value) ->
    Revision = #{revision => Text || #{<<"revision">> := Text} <- [Value],
                                     not is_map_key(<<"copied">>, Value)},
    (maps:merge(Revision, #{regional => true || #{<<"regional">> := true} <- [Value]}))
        #{claimed => warren_topology_declared:decode_items(Claimed),
          known => warren_topology_declared:decode_items(Known), shared => json:decode(Shared)};
decode_record(Id, _) ->
    warren_topology_log:fail("the record of ~ts has an unknown format. Deploy this cluster with the newest "
                             "release of warren that any of its stacks uses.", [Id]).

%% An owner that has nothing left has no record.
-spec write(warren_topology_http:client(), binary(), owner_record()) -> ok.
write(Client, Id, #{known := [], claimed := []} = Record) when not is_map_key(revision, Record) ->
    _ = warren_topology_http:remove(Client, record_path(Id)),
    ok;
write(Client, Id, #{claimed := Claimed, known := Known, shared := Shared} = Record) ->
    %% The shared objects are text, since the broker returns an object without members as an empty list.
    Value = Record#{v => 1, claimed := warren_topology_declared:encode_items(Claimed),
                    known := warren_topology_declared:encode_items(Known),
                    shared := iolist_to_binary(json:encode(Shared))},
    warren_topology_http:write(Client, record_path(Id), #{name => <<?PREFIX, Id/binary>>, value => Value}).

-spec record_path(binary()) -> binary().
record_path(Id) -> warren_topology_document:api_path(["global-parameters", [?PREFIX, Id]]).

-spec list_claimed(records()) -> [item()].
list_claimed(Records) -> lists:usort([Item || _ := #{claimed := Claimed} <- Records, Item <- Claimed]).

%% Fails if another owner has claimed one of these items.
-spec refuse_claimed([item()], records()) -> ok.
refuse_claimed(Items, Others) ->
    Wanted = maps:from_keys(Items, true),
    Taken = [{Item, Id} || Id := #{claimed := Claimed} <- Others, Item <- Claimed,
                           is_map_key(Item, Wanted)],
    case lists:reverse(warren_topology_document:sort_for_deletion([Item || {Item, _} <- Taken])) of
        [] -> ok;
        [{_, Path} = Outermost | Rest] ->
            More = case Rest of
                       [] -> "";
                       _ -> io_lib:format(" (and ~b more)", [length(Rest)])
                   end,
            warren_topology_log:fail(
              "~ts~ts is already declared by ~ts, and an object can have only one owner. Choose another "
              "name, or remove it there first. Nothing was changed.",
              [Path, More, hd([Id || {Item, Id} <- Taken, Item =:= Outermost])])
    end.

%% Returns the document with what other owners share of these items. An upstream set gets the members of all,
%% and so do the lists of linked queues and of converting vhosts. Pure.
-spec add_shared(document(), [item()], records()) -> document().
add_shared(Document, Items, Others) ->
    Shared = [{Section, Object}
              || {_, #{shared := Objects}} <- lists:sort(maps:to_list(Others)),
                 Section := InSection <- Objects, Object <- InSection,
                 lists:member(to_item(Section, Object), Items)],
    lists:foldl(fun({Section, Object}, Merged) ->
                        Present = warren_topology_document:section(Section, Merged),
                        Merged#{Section => merge_object(Section, Object, Present)}
                end, Document, Shared).

-spec merge_object(binary(), warren_topology_document:object(), [warren_topology_document:object()]) ->
          [warren_topology_document:object()].
merge_object(Section, Object, Present) ->
    case lists:partition(fun(Other) -> to_item(Section, Other) =:= to_item(Section, Object) end, Present) of
        {[], _} -> Present ++ [Object];
        {[#{<<"value">> := Members} = Set], Rest}
          when map_get(<<"component">>, Set) =:= <<"federation-upstream-set">>;
               map_get(<<"name">>, Set) =:= <<"warren_linked">>;
               map_get(<<"name">>, Set) =:= <<"warren_converting">> ->
            Rest ++ [Set#{<<"value">> := lists:usort(Members ++ maps:get(<<"value">>, Object))}];
        _ -> Present
    end.

-spec to_item(binary(), warren_topology_document:object()) -> item().
to_item(Section, Object) -> hd(warren_topology_document:list_items(#{Section => [Object]})).
