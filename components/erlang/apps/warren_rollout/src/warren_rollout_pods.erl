%% Reads the state of each broker from the StatefulSet and its pods.
-module(warren_rollout_pods).

-export([list_brokers/3]).

-export_type([broker/0]).

%% `outdated`: its pod has an earlier template, and is not being deleted.
%% `phase`: a broker that is `starting` or `stopping` needs only time, one that is `stuck` may need a person.
%% `process`: RabbitMQ is `serving`, has `started` and closed its listener since, or is `stopped`, which
%% includes its boot. It is `unknown` while its node does not report.
-type broker() :: #{name := binary(),
                    outdated := boolean(),
                    phase := ready | starting | stopping | stuck,
                    process := serving | started | stopped | unknown,
                    why := binary(),
                    pod := map()}.

-define(CONTAINER, <<"rabbitmq">>).
-define(NORMAL_WAITS, [<<"ContainerCreating">>, <<"PodInitializing">>]).

%% Returns the brokers from the last to the first, with those that a smaller StatefulSet is removing.
-spec list_brokers(map(), [map()], Seconds :: integer()) -> [broker()].
list_brokers(#{<<"metadata">> := #{<<"name">> := Set}, <<"spec">> := #{<<"replicas">> := Count},
               <<"status">> := #{<<"updateRevision">> := Revision}}, Pods, Now) ->
    Declared = [<<Set/binary, "-", (integer_to_binary(Number - 1))/binary>> || Number <- lists:seq(1, Count)],
    ByName = #{Name => Pod || #{<<"metadata">> := #{<<"name">> := Name}} = Pod <- Pods},
    [describe_broker(Name, maps:get(Name, ByName, #{}), lists:member(Name, Declared), Revision, Now)
     || Name <- lists:reverse(lists:usort(Declared ++ maps:keys(ByName)))].

-spec describe_broker(binary(), map(), boolean(), binary(), integer()) -> broker().
describe_broker(Name, Pod, IsDeclared, Revision, Now) ->
    Metadata = maps:get(<<"metadata">>, Pod, #{}),
    Status = maps:get(<<"status">>, Pod, #{}),
    Process = read_process(Status),
    {Phase, Why} =
        case Metadata of
            _ when map_size(Pod) =:= 0 -> {stuck, <<"it has no pod">>};
            _ when Process =:= unknown -> {stuck, <<"its node does not report">>};
            #{<<"deletionTimestamp">> := Deadline} -> read_deletion(Deadline, Now);
            _ when not IsDeclared -> {stopping, <<"it is being removed">>};
            _ -> read_phase(Status, Process)
        end,
    Outdated = case Metadata of
                   #{<<"deletionTimestamp">> := _} -> false;
                   #{<<"labels">> := #{<<"controller-revision-hash">> := Own}} -> Own =/= Revision;
                   _ -> false
               end,
    #{name => Name, outdated => Outdated andalso IsDeclared, phase => Phase, process => Process, why => Why,
      pod => Pod}.

%% The timestamp of a deletion is the end of the grace period.
-spec read_deletion(binary(), integer()) -> {stopping | stuck, binary()}.
read_deletion(Deadline, Now) ->
    case calendar:rfc3339_to_system_time(binary_to_list(Deadline)) < Now of
        true -> {stuck, <<"its pod does not end">>};
        false -> {stopping, <<"it is stopping">>}
    end.

-spec read_process(map()) -> serving | started | stopped | unknown.
read_process(Status) ->
    Own = [One || #{<<"name">> := ?CONTAINER} = One <- maps:get(<<"containerStatuses">>, Status, [])],
    %% For a silent node, Kubernetes changes the condition Ready and leaves all else as last reported.
    case {find_condition(<<"Ready">>, Status), find_condition(<<"ContainersReady">>, Status), Own} of
        {#{<<"status">> := <<"False">>}, #{<<"status">> := <<"True">>}, _} -> unknown;
        {_, _, [#{<<"ready">> := true}]} -> serving;
        {_, _, [#{<<"started">> := true}]} -> started;
        _ -> stopped
    end.

-spec read_phase(map(), serving | started | stopped) -> {ready | starting | stuck, binary()}.
read_phase(Status, Process) ->
    Containers = maps:get(<<"initContainerStatuses">>, Status, [])
        ++ maps:get(<<"containerStatuses">>, Status, []),
    Troubles = [<<"container ", Name/binary, ": ", Reason/binary>>
                || #{<<"name">> := Name, <<"state">> := State} <- Containers,
                   Reason <- list_troubles(State)],
    case {find_condition(<<"Ready">>, Status), find_condition(<<"PodScheduled">>, Status), Troubles} of
        {#{<<"status">> := <<"True">>}, _, _} -> {ready, <<"it is ready">>};
        {_, #{<<"status">> := <<"False">>} = Scheduled, _} ->
            Message = maps:get(<<"message">>, Scheduled, <<"Unschedulable">>),
            [Reason | _] = binary:split(Message, [<<" no new claims to deallocate">>, <<" preemption: ">>]),
            {stuck, <<"it has no node: ", Reason/binary>>};
        {_, _, [Trouble | _]} -> {stuck, Trouble};
        _ when Process =:= started -> {stuck, <<"its listener is closed">>};
        _ -> {starting, <<"it is starting">>}
    end.

-spec list_troubles(map()) -> [binary()].
list_troubles(#{<<"waiting">> := #{<<"reason">> := Reason}}) -> [Reason] -- ?NORMAL_WAITS;
list_troubles(#{<<"terminated">> := #{<<"exitCode">> := Code} = End}) when Code =/= 0 ->
    [maps:get(<<"reason">>, End, <<"Error">>)];
list_troubles(_) -> [].

-spec find_condition(binary(), map()) -> map().
find_condition(Type, Status) ->
    hd([One || #{<<"type">> := Own} = One <- maps:get(<<"conditions">>, Status, []), Own =:= Type] ++ [#{}]).
