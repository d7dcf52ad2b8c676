%% Gives the StatefulSet's claim template the size and class of new volumes.
%%
%% The template is immutable. So the StatefulSet is deleted without its pods and created again, as the
%% RabbitMQ Cluster Operator does it.
-module(warren_maintenance_template).

-export([update_template/2, restore_set/1]).

-import(warren_maintenance_region, [delete_object/2, fetch_object/2]).
-import(warren_maintenance_volumes, [parse_quantity/1]).

-type region() :: warren_maintenance_region:region().

-spec update_template(map(), region()) -> ok.
update_template(#{<<"spec">> := #{<<"volumeClaimTemplates">> := [Template | More]} = Spec} = Set,
                #{storage := Size, storage_class := Declared} = Region) ->
    #{<<"spec">> := #{<<"resources">> := #{<<"requests">> := #{<<"storage">> := Old}}} = Claim} = Template,
    Present = maps:get(<<"storageClassName">>, Claim, null),
    Deployed = warren_maintenance_region:read_annotation(<<"warren.dev/storage">>, Set),
    %% A class that was never declared is from a caller's transformation, and stays.
    Class = case {Declared, string:find(Deployed, ", class ")} of
                {null, nomatch} -> Present;
                _ -> Declared
            end,
    case {parse_quantity(Old) - parse_quantity(Size), Present} of
        {0, Class} -> ok;
        _ ->
            New = Claim#{<<"resources">> := #{requests => #{storage => Size}},
                         <<"storageClassName">> => Class},
            Changed = Spec#{<<"volumeClaimTemplates">> := [Template#{<<"spec">> := New} | More]},
            warren_maintenance_region:log("updating the StatefulSet's claim template; its pods stay", Region),
            %% First, so that the next run creates it if this one is killed after the deletion.
            warren_maintenance_region:write_checkpoint("statefulset", Set#{<<"spec">> := Changed}, Region),
            delete_object(set, Region),
            restore_set(Region)
    end.

-spec restore_set(region()) -> ok.
restore_set(Region) ->
    case warren_maintenance_region:read_checkpoint("statefulset", Region) of
        none -> ok;
        #{<<"metadata">> := Metadata} = Saved ->
            warren_maintenance_region:await(fun() -> create_set(Saved, Region) end, Region),
            %% The fields belong to the engine again, whose next server-side apply would otherwise conflict.
            Owners = #{metadata => maps:with([<<"managedFields">>], Metadata)},
            warren_maintenance_region:patch_object(set, Owners, Region),
            delete_object({checkpoint, "statefulset"}, Region)
    end.

-spec create_set(map(), region()) -> [iodata()].
create_set(#{<<"metadata">> := Metadata} = Saved, Region) ->
    case fetch_object(set, Region) of
        #{<<"metadata">> := #{<<"deletionTimestamp">> := _}} -> ["the StatefulSet releases its pods"];
        #{} -> [];
        none ->
            Kept = maps:with([<<"name">>, <<"labels">>, <<"annotations">>], Metadata),
            Body = maps:remove(<<"status">>, Saved#{<<"metadata">> := Kept}),
            warren_maintenance_region:apply_object(set, Body, Region),
            []
    end.
