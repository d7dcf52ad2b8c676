%% Gives the StatefulSet's claim template the size and class of new volumes.
%%
%% The template is immutable. So the StatefulSet is deleted without its pods and created again, as the
%% RabbitMQ Cluster Operator does it.
-module(warren_maintenance_template).

-export([update_template/2, restore_set/1]).

-import(warren_maintenance_region, [delete_object/2, fetch_object/2, read_annotation/2, send_request/4]).
-import(warren_maintenance_volumes, [parse_quantity/1]).

-type region() :: warren_maintenance_region:region().

%% The StatefulSet's annotation with the class that this job gave it. The update may end before the engine's.
-define(GIVEN_CLASS, <<"warren.dev/given-class">>).

-spec update_template(map(), region()) -> ok.
update_template(#{<<"spec">> := #{<<"volumeClaimTemplates">> := [#{<<"spec">> := Claim} | _]}} = Set,
                #{storage := Size, storage_class := Declared} = Region) ->
    #{<<"resources">> := #{<<"requests">> := #{<<"storage">> := Old}}} = Claim,
    Present = maps:get(<<"storageClassName">>, Claim, null),
    Deployed = read_annotation(<<"warren.dev/storage">>, Set),
    %% A class that was never declared is from a caller's transformation, and stays.
    Class = case {Declared, string:find(Deployed, ", class "), read_annotation(?GIVEN_CLASS, Set)} of
                {null, nomatch, <<>>} -> Present;
                _ -> Declared
            end,
    case {parse_quantity(Old) - parse_quantity(Size), Present} of
        {0, Class} -> ok;
        _ ->
            Fields = #{<<"resources">> => #{requests => #{storage => Size}}, <<"storageClassName">> => Class},
            Changed = record_class(Declared, change_claim(Fields, Set)),
            warren_maintenance_region:refuse_if_any(
              "change the volumes' template", list_objections(Changed, Region),
              "Correct `storage_class` or `storage`, or undo the change."),
            warren_maintenance_region:log("updating the StatefulSet's claim template; its pods stay", Region),
            %% First, so that the next run creates it if this one is killed after the deletion.
            warren_maintenance_region:write_checkpoint("statefulset", Changed, Region),
            delete_object(set, Region),
            restore_set(Region)
    end.

-spec change_claim(map(), map()) -> map().
change_claim(Fields, #{<<"spec">> := #{<<"volumeClaimTemplates">> := [Template | More]} = Spec} = Set) ->
    Changed = maps:update_with(<<"spec">>, fun(Claim) -> maps:merge(Claim, Fields) end, Template),
    Set#{<<"spec">> := Spec#{<<"volumeClaimTemplates">> := [Changed | More]}}.

-spec record_class(binary() | null, map()) -> map().
record_class(Class, #{<<"metadata">> := Metadata} = Set) ->
    Others = maps:remove(?GIVEN_CLASS, maps:get(<<"annotations">>, Metadata, #{})),
    Annotations = case Class of
                      null -> Others;
                      _ -> Others#{?GIVEN_CLASS => Class}
                  end,
    Set#{<<"metadata">> := Metadata#{<<"annotations">> => Annotations}}.

%% Asks by a dry run whether Kubernetes would create the StatefulSet. Under its own name that would be an
%% update. A quota is checked last, and counts one StatefulSet too many here.
-spec list_objections(map(), region()) -> [binary()].
list_objections(Set, Region) ->
    [Why || {refused, Why} <- [send_request(dry_run, trial, build_set(<<"rabbitmq-dry-run">>, Set), Region)],
            string:find(Why, "exceeded quota") =:= nomatch].

-spec build_set(binary(), map()) -> map().
build_set(Name, #{<<"metadata">> := Metadata} = Saved) ->
    Kept = maps:with([<<"labels">>, <<"annotations">>], Metadata),
    maps:remove(<<"status">>, Saved#{<<"metadata">> := Kept#{<<"name">> => Name}}).

%% Brings back a StatefulSet that an earlier run has deleted. `update_template` then applies the target.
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
create_set(Saved, Region) ->
    case fetch_object(set, Region) of
        #{<<"metadata">> := #{<<"deletionTimestamp">> := _}} -> ["the StatefulSet releases its pods"];
        #{} -> [];
        none ->
            %% The jobs of 0.8.0 made no dry run, and may have saved a class whose name is invalid.
            Valid = case string:find(list_objections(Saved, Region), "storageClassName") of
                        nomatch -> Saved;
                        _ -> change_claim(#{<<"storageClassName">> => null}, Saved)
                    end,
            warren_maintenance_region:apply_object(set, build_set(<<"rabbitmq">>, Valid), Region),
            []
    end.
