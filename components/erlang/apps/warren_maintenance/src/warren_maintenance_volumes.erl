%% Grows the brokers' volumes one by one. It asks no broker first: a full disk may be why they grow.
%% Replaces the claims that have never got a volume.
-module(warren_maintenance_volumes).

-export([grow_volumes/2, replace_unbound_claims/1, has_any_volume/2, is_bound/1, parse_quantity/1]).

-import(warren_maintenance_region, [fetch_object/2, log/2, name_brokers/1, note/2]).

-type region() :: warren_maintenance_region:region().

%% After these seconds a file system that has not grown needs a new mount. A kubelet looks each minute.
-define(ONLINE, 180).

-spec grow_volumes(map(), region()) -> ok.
grow_volumes(#{<<"spec">> := #{<<"replicas">> := Count}} = Set,
             #{storage := Size, max_replicas := Most} = Region) ->
    Declared = warren_maintenance_region:read_annotation(<<"warren.dev/storage">>, Set),
    IsChange = not lists:member(hd(binary:split(Declared, <<",">>)), [Size, <<>>]),
    _ = [grow_volume(Broker, IsChange, Region)
         || Broker <- name_brokers(min(Count, Most)),
            is_smaller(fetch_object({claim, Broker}, Region), Size)],
    ok.

%% Earlier releases have deployed sizes that the class can't give. Such a stack's other updates go on.
-spec grow_volume(binary(), boolean(), region()) -> ok.
grow_volume(Broker, IsChange, #{storage := Size, region := Name} = Region) ->
    Patch = #{spec => #{resources => #{requests => #{storage => Size}}}},
    case warren_maintenance_region:send_request(merge, {claim, Broker}, Patch, Region) of
        {refused, Why} when IsChange ->
            throw({failed, ["cannot grow the volume of ", Broker, " to ", Size, ": ", Why, ". Set "
                            "allowVolumeExpansion in the storage class, or raise the quota. If the class "
                            "can't expand, replace each of three or more brokers by `warren forget --region ",
                            Name, " BROKER`: new volumes get the new size. Then run `up` again."]});
        {refused, Why} ->
            note(["the volume of ", Broker, " stays below ", Size, ": ", Why], Region);
        _ ->
            warren_maintenance_region:await(fun() -> follow_resize(Broker, Region) end, Region)
    end.

-spec follow_resize(binary(), region()) -> [iodata()].
follow_resize(Broker, #{storage := Size, namespace := Namespace} = Region) ->
    #{<<"status">> := Status} = Claim = fetch_object({claim, Broker}, Region),
    Mounts = [parse_time(Since)
              || #{<<"type">> := <<"FileSystemResizePending">>, <<"lastTransitionTime">> := Since}
                     <- maps:get(<<"conditions">>, Status, [])],
    case {is_smaller(Claim, Size), Status, Mounts} of
        {false, _, _} -> [];
        {_, #{<<"allocatedResourceStatuses">> := #{<<"storage">> := State},
              <<"allocatedResources">> := #{<<"storage">> := Size}}, _}
          when State =:= <<"ControllerResizeInfeasible">>; State =:= <<"NodeResizeInfeasible">> ->
            throw({failed, ["the storage driver refuses ", Size, " (kubectl -n ", Namespace,
                            " describe pvc data-", Broker, "). Correct `storage`, and run `up` again."]});
        {_, _, [Since]} -> follow_file_system(Broker, Since, Region);
        _ -> [["the volume of ", Broker, " grows to ", Size, explain_resize(Claim, Region)]]
    end.

%% A cloud may refuse for hours, as after an earlier change of the same disk. The earliest Event is quoted,
%% since each has another request's ID, and a new text counts as progress.
-spec explain_resize(map(), region()) -> iodata().
explain_resize(Claim, #{namespace := Namespace, request := Request}) ->
    Events = lists:reverse(warren_rollout_events:list_events(Claim, Namespace, Request)),
    lists:sublist([[": ", Message] || {<<"VolumeResizeFailed">>, Message} <- Events], 1).

-spec follow_file_system(binary(), integer(), region()) -> [iodata()].
follow_file_system(Broker, Since, #{now := Now} = Region) ->
    {[Own], Others} = lists:partition(fun(#{name := Name}) -> Name =:= Broker end,
                                      warren_maintenance_region:fetch_brokers(Region)),
    case Own of
        #{process := Process, pod := #{<<"spec">> := #{<<"nodeName">> := _}, <<"metadata">> := Metadata}}
          when Process =/= unknown ->
            IsOldMount = parse_time(map_get(<<"creationTimestamp">>, Metadata)) =< Since,
            IsDue = IsOldMount andalso Now() - Since >= ?ONLINE,
            [["the file system of ", Broker, " grows"]
             | [Why || IsDue, Why <- remount_volume(Own, [Name || #{name := Name} <- Others], Region)]];
        #{why := Why} ->
            note(["the file system of ", Broker, " grows when the broker starts; ", Why], Region),
            []
    end.

-spec remount_volume(warren_rollout_pods:broker(), [binary()], region()) -> [iodata()].
remount_volume(#{name := Name, process := Process}, Others, Region) ->
    case warren_maintenance_members:assess_cluster(Others, Region) of
        #{<<"unreliable">> := [_ | _] = Unreliable} when Process =/= stopped -> Unreliable;
        _ ->
            warren_maintenance_region:delete_object({pod, Name}, Region),
            [[Name, " restarts for a new mount"]]
    end.

%% A claim keeps the class and size that it was created with. The StatefulSet creates a missing one anew.
-spec replace_unbound_claims(region()) -> ok.
replace_unbound_claims(#{max_replicas := Most} = Region) ->
    #{<<"spec">> := #{<<"volumeClaimTemplates">> := [#{<<"spec">> := Wanted} | _]}} =
        fetch_object(set, Region),
    _ = [warren_maintenance_region:retry(fun() -> replace_unbound_claim(Broker, Wanted, Region) end, Region)
         || Broker <- name_brokers(Most)],
    ok.

-spec replace_unbound_claim(binary(), map(), region()) -> ok.
replace_unbound_claim(Broker, Wanted, Region) ->
    Keys = [<<"storageClassName">>, <<"resources">>],
    maybe
        #{<<"metadata">> := Metadata, <<"spec">> := Spec} = Claim ?= fetch_object({claim, Broker}, Region),
        false ?= is_bound(Claim),
        true ?= maps:with(Keys, Spec) =/= maps:with(Keys, Wanted),
        log(["replacing the claim of ", Broker, ", which has never had a volume"], Region),
        %% Kubernetes refuses if the claim has been bound since it was read.
        Options = #{preconditions => maps:with([<<"uid">>, <<"resourceVersion">>], Metadata)},
        case warren_maintenance_region:send_request(delete, {claim, Broker}, Options, Region) of
            {refused, Why} -> throw({api, Why});
            _ -> warren_maintenance_region:delete_object({pod, Broker}, Region)
        end
    else _ -> ok
    end.

%% Brokers without any volume have never run.
-spec has_any_volume(non_neg_integer(), region()) -> boolean().
has_any_volume(Count, Region) ->
    lists:any(fun(Broker) -> is_bound(fetch_object({claim, Broker}, Region)) end, name_brokers(Count)).

%% A claim that a person has pointed at a volume or a snapshot counts as bound.
-spec is_bound(map() | none) -> boolean().
is_bound(#{<<"spec">> := Spec, <<"status">> := #{<<"phase">> := <<"Pending">>}}) ->
    maps:with([<<"volumeName">>, <<"selector">>, <<"dataSource">>, <<"dataSourceRef">>], Spec) =/= #{};
is_bound(Claim) -> Claim =/= none.

%% A claim without a volume can't be changed.
-spec is_smaller(map() | none, binary()) -> boolean().
is_smaller(#{<<"status">> := #{<<"capacity">> := #{<<"storage">> := Capacity}}}, Size) ->
    parse_quantity(Capacity) < parse_quantity(Size);
is_smaller(_, _) -> false.

%% Returns the bytes of a quantity of Kubernetes.
-spec parse_quantity(binary()) -> integer().
parse_quantity(Text) ->
    {Digits, Unit} = string:take(Text, "0123456789."),
    Number = try binary_to_integer(Digits) catch error:badarg -> binary_to_float(Digits) end,
    Factor = case Unit of
                 <<>> -> 1;
                 <<"m">> -> 0.001;
                 <<Prefix, "i">> -> 1 bsl (10 * length(string:find("EPTGMK", [Prefix])));
                 <<Prefix>> -> compute_power_of_ten(3 * length(string:find("EPTGMk", [Prefix])));
                 <<_, Exponent/binary>> -> compute_power_of_ten(binary_to_integer(Exponent))
             end,
    round(Number * Factor).

-spec compute_power_of_ten(integer()) -> integer().
compute_power_of_ten(Exponent) -> list_to_integer([$1 | lists:duplicate(Exponent, $0)]).

-spec parse_time(binary()) -> integer().
parse_time(Text) -> calendar:rfc3339_to_system_time(binary_to_list(Text)).
