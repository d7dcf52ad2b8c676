-module(warren_rollout_pods_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_rollout_fake, [build_set/1, build_pod/3]).
-import(warren_rollout_pods, [list_brokers/3]).

a_broker_without_a_pod_is_away_test() ->
    ?assertMatch([#{name := <<"rabbitmq-0">>, phase := stuck}], list_brokers(build_set(1), [], 0)).

a_broker_that_is_scaled_away_is_waited_for_and_not_restarted_test() ->
    ?assertMatch([#{name := <<"rabbitmq-1">>, phase := stopping, outdated := false}, #{phase := ready}],
                 list_brokers(build_set(1), [build_pod(N, old, ready) || N <- [0, 1]], 0)).

a_pod_is_stuck_only_after_its_grace_period_test() ->
    Pods = [build_pod(0, old, stopping)],
    ?assertMatch([#{phase := stopping}], list_brokers(build_set(1), Pods, 600)),
    ?assertMatch([#{phase := stuck}], list_brokers(build_set(1), Pods, 601)).

a_new_pod_without_a_status_is_starting_test() ->
    Pod = maps:remove(<<"status">>, build_pod(0, new, ready)),
    ?assertMatch([#{phase := starting}], list_brokers(build_set(1), [Pod], 0)).
