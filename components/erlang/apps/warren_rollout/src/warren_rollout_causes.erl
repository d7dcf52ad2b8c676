%% Finds why a broker does not start, and the argument that changes that.
-module(warren_rollout_causes).

-export([find_cause/4]).

-export_type([cause/0]).

-import(warren_rollout_events, [fetch_optional/3, list_events/3]).

%% No wait ends a `lasting` cause.
-type cause() :: {lasting | passing, binary()} | none.

%% Words of the scheduler and the kubelet, each with its remedy.
-define(REMEDIES,
        [{"Insufficient memory", "add a node, or lower `resources.memory`"},
         {"Insufficient cpu", "add a node, or lower `resources.cpu_request`"},
         {"pod anti-affinity", "add a node, lower `replicas`, or set `placement.host` to preferred"},
         {"topology spread", "add a node in another zone, or set `placement.zone` to preferred"},
         {"node affinity/selector", "add such a node, or correct `placement.node_selector`"},
         {"untolerated taint", "add a node, or add to `placement.tolerations`"},
         {"OOMKilled", "raise `resources.memory`"},
         {"Image", "correct `image` or `image_pull_secrets`"}]).

-spec find_cause(warren_rollout_pods:broker(), map(), iodata(), warren_rollout_events:request()) -> cause().
find_cause(#{pod := Pod, why := Why}, Set, Namespace, Request) when map_size(Pod) =:= 0 ->
    case list_events(Set, Namespace, Request) of
        [{<<"FailedCreate">>, Message} | _] -> {passing, <<Why/binary, ": ", Message/binary>>};
        _ -> {passing, Why}
    end;
find_cause(#{name := Name, pod := Pod, why := Why} = Broker, _, Namespace, Request) ->
    case fetch_optional(["persistentvolumeclaims/data-", Name], Namespace, Request) of
        #{<<"status">> := #{<<"phase">> := <<"Pending">>}} = Claim ->
            case explain_claim(list_events(Claim, Namespace, Request), Why) of
                none -> explain_pod(Broker, []);
                Cause -> Cause
            end;
        _ -> explain_pod(Broker, list_events(Pod, Namespace, Request))
    end.

-spec explain_claim([{binary(), binary()}], binary()) -> cause().
explain_claim([{<<"ProvisioningFailed">>, <<"storageclass.", _/binary>> = Message} | _], Why) ->
    %% An Event outlives its cause, but the scheduler's message does not.
    case string:find(Why, "unbound immediate") of
        nomatch -> none;
        _ -> {lasting, <<"it has no volume: ", Message/binary, "; correct `storage_class`, or add a class "
                         "that the program creates to `depends_on`">>}
    end;
explain_claim([{<<"FailedBinding">>, Message} | _], _) ->
    {passing, <<"it has no volume: ", Message/binary, "; name a class in `storage_class`">>};
explain_claim(Events, _) ->
    case lists:keyfind(<<"ProvisioningFailed">>, 1, Events) of
        {_, <<"storageclass.", _/binary>>} -> none;
        {_, Message} ->
            {passing, <<"it has no volume: ", Message/binary, "; check `storage` and `storage_class`">>};
        false -> none
    end.

-spec explain_pod(warren_rollout_pods:broker(), [{binary(), binary()}]) -> cause().
explain_pod(#{phase := stuck, why := Why}, _) ->
    Remedies = [["; ", Remedy] || {Words, Remedy} <- ?REMEDIES, string:find(Why, Words) =/= nomatch],
    {passing, iolist_to_binary([string:trim(Why, trailing, ". "), lists:sublist(Remedies, 1)])};
explain_pod(_, [{Reason, Message} | _])
  when Reason =:= <<"FailedMount">>; Reason =:= <<"FailedAttachVolume">> ->
    {passing, Message};
explain_pod(_, _) -> none.
