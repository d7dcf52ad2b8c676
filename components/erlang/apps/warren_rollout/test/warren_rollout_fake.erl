%% Pods as Kubernetes reports them, and a region in which a deleted pod comes back with the new template.
-module(warren_rollout_fake).

-export([build_set/1, build_pod/3, list_brokers/1, roll_out/2]).

build_set(Count) ->
    #{<<"metadata">> => #{<<"name">> => <<"rabbitmq">>, <<"generation">> => 2,
                          <<"annotations">> => #{<<"warren.dev/update-strategy">> => <<"RollingUpdate">>}},
      <<"spec">> => #{<<"replicas">> => Count},
      <<"status">> => #{<<"observedGeneration">> => 2, <<"updateRevision">> => <<"new">>}}.

build_pod(Number, Revision, State) ->
    Metadata = #{<<"name">> => <<"rabbitmq-", (integer_to_binary(Number))/binary>>,
                 <<"labels">> => #{<<"controller-revision-hash">> => atom_to_binary(Revision)}},
    case State of
        stopping -> #{<<"metadata">> => Metadata#{<<"deletionTimestamp">> => <<"1970-01-01T00:10:00Z">>},
                      <<"status">> => build_status(ready)};
        _ -> #{<<"metadata">> => Metadata, <<"status">> => build_status(State)}
    end.

build_status(unscheduled) ->
    #{<<"conditions">> => [#{<<"type">> => <<"PodScheduled">>, <<"status">> => <<"False">>,
                             <<"message">> => <<"Insufficient cpu">>}]};
build_status(ready) -> build_status(true, true, #{<<"ready">> => true, <<"started">> => true});
build_status(node_lost) -> build_status(false, true, #{<<"ready">> => true, <<"started">> => true});
build_status(agent_unready) -> build_status(false, false, #{<<"ready">> => true, <<"started">> => true});
build_status(drained) -> build_status(false, false, #{<<"ready">> => false, <<"started">> => true});
build_status(booting) -> build_status(false, false, #{<<"ready">> => false, <<"started">> => false});
build_status(crashing) ->
    Waiting = #{<<"waiting">> => #{<<"reason">> => <<"CrashLoopBackOff">>}},
    build_status(false, false, #{<<"state">> => Waiting}).

build_status(Ready, ContainersReady, Container) ->
    Conditions = [#{<<"type">> => Type, <<"status">> => string:titlecase(atom_to_binary(Value))}
                  || {Type, Value} <- [{<<"Ready">>, Ready}, {<<"ContainersReady">>, ContainersReady}]],
    Running = #{<<"name">> => <<"rabbitmq">>, <<"state">> => #{<<"running">> => #{}}},
    #{<<"conditions">> => Conditions, <<"containerStatuses">> => [maps:merge(Running, Container)]}.

%% Takes the revision and state of each pod, from the first to the last.
list_brokers(States) -> warren_rollout_pods:list_brokers(build_set(length(States)), build_pods(States), 0).

build_pods(States) ->
    [build_pod(Number, Revision, State) || {Number, {Revision, State}} <- lists:enumerate(0, States)].

%% Runs the job, and returns its result, its text, the ordinals that it deleted, and the seconds that it took.
%% Options: `returns`, a pod's state after its deletion; `then`, which changes all states after each deletion;
%% `unreachable`, the members that each broker can't reach; and any function of the region.
roll_out(States, Options) ->
    [put(Key, Value) || Key := Value <- #{states => States, deleted => [], time => 0, warnings => []}],
    Then = maps:get(then, Options, fun(Same) -> Same end),
    Delete = fun(#{<<"metadata">> := #{<<"name">> := <<"rabbitmq-", Digit>>}}) ->
                 {Before, [_ | After]} = lists:split(Digit - $0, get(states)),
                 put(states, Then(Before ++ [{new, maps:get(returns, Options, ready)} | After])),
                 put(deleted, get(deleted) ++ [Digit - $0]),
                 true
             end,
    Region = #{name => "east", namespace => "shop", delete => Delete, log => fun(_) -> ok end,
               fetch => fun() -> {build_set(length(States)), build_pods(get(states))} end,
               survey => fun(Some) -> [maps:get(unreachable, Options, count_stopped()) || _ <- Some] end,
               has_alarm => fun(_) -> true end,
               find_cause => fun(_) -> none end,
               warn => fun(Text) -> put(warnings, [{get(time), iolist_to_binary(Text)} | get(warnings)]) end,
               now => fun() -> get(time) end,
               pause => fun() -> put(time, get(time) + 1), ok end},
    {Result, Text} = warren_rollout:roll_out(maps:merge(Region, Options)),
    {Result, iolist_to_binary(Text), get(deleted), get(time)}.

count_stopped() -> length([State || {_, State} <- get(states), lists:member(State, [unscheduled, crashing])]).
