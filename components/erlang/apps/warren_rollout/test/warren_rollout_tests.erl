-module(warren_rollout_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_rollout_fake, [build_set/1, build_pod/3, roll_out/2]).

-define(OLD, {old, ready}).
-define(NEW, {new, ready}).

healthy_brokers_restart_from_the_last_to_the_first_test() ->
    ?assertMatch({ok, _, [2, 1, 0], _}, roll_out([?OLD, ?OLD, ?OLD], #{})).

no_broker_restarts_while_another_stays_away_test() ->
    {error, Text, Deleted, _} = roll_out([{old, unscheduled}, ?OLD, ?OLD], #{returns => unscheduled}),
    ?assertEqual([0], Deleted),
    ?assertEqual(<<"Not all brokers of east are running: rabbitmq-0 (it has no node: Insufficient cpu). "
                   "Another restart could stop the region, so these keep their earlier settings: "
                   "rabbitmq-1, rabbitmq-2. Bring the missing broker back (kubectl -n shop describe pod "
                   "rabbitmq-0), or correct or undo the change. Then run `up` again.">>, Text).

a_broker_that_goes_away_during_the_rollout_stops_it_test() ->
    Then = fun([_ | Others]) -> [{old, node_lost} | Others] end,
    ?assertMatch({error, _, [2], _}, roll_out([?OLD, ?OLD, ?OLD], #{then => Then})).

the_broker_that_the_update_repairs_goes_first_test() ->
    ?assertMatch({ok, _, [0, 2, 1], _}, roll_out([{old, crashing}, ?OLD, ?OLD], #{})).

a_region_without_a_running_broker_is_repaired_test() ->
    ?assertMatch({ok, _, [2, 1, 0], _}, roll_out([{old, crashing}, {old, booting}, {old, unscheduled}], #{})).

a_template_that_does_not_start_stops_one_broker_test() ->
    [?assertMatch({error, _, [2], _}, roll_out([?OLD, ?OLD, ?OLD], #{returns => State}))
     || State <- [crashing, unscheduled, booting, agent_unready]].

a_restarted_broker_has_time_to_get_a_new_node_test() ->
    {error, _, _, Seconds} = roll_out([?OLD, ?OLD, ?OLD], #{returns => unscheduled}),
    ?assert(Seconds >= 300).

a_broker_that_crashes_again_and_again_ends_the_job_test() ->
    Fetch = fun() ->
                State = case get(time) rem 100 of 0 -> booting; _ -> crashing end,
                {build_set(1), [build_pod(0, new, State)]}
            end,
    ?assertMatch({error, _, [], Seconds} when Seconds < 400, roll_out([?NEW], #{fetch => Fetch})).

the_last_restarted_broker_has_to_return_test() ->
    ?assertMatch({error, _, [0], _}, roll_out([?OLD, ?NEW, ?NEW], #{returns => crashing})).

an_undone_change_needs_only_a_majority_test() ->
    ?assertMatch({ok, <<"No restart is due", _/binary>>, [0], _},
                 roll_out([{old, unscheduled}, ?NEW, ?NEW], #{returns => unscheduled})),
    ?assertMatch({error, _, [], _}, roll_out([{new, unscheduled}, {new, unscheduled}, ?NEW], #{})).

a_new_cluster_needs_all_its_brokers_test() ->
    ?assertMatch({error, _, [], _}, roll_out([?NEW, ?NEW, {new, unscheduled}], #{unreachable => 0})).

a_job_of_an_earlier_update_leaves_a_region_with_on_delete_alone_test() ->
    #{<<"metadata">> := Metadata} = Set = build_set(1),
    Annotations = #{<<"warren.dev/update-strategy">> => <<"OnDelete">>},
    Held = Set#{<<"metadata">> := Metadata#{<<"annotations">> := Annotations}},
    Fetch = fun() -> {Held, [build_pod(0, old, ready)]} end,
    ?assertMatch({error, _, [], _}, roll_out([?OLD], #{fetch => Fetch})).

a_status_from_before_the_change_does_not_end_the_job_test() ->
    #{<<"status">> := Status} = Set = build_set(1),
    Stale = Set#{<<"status">> := Status#{<<"observedGeneration">> := 1}},
    Fetch = fun() -> {Stale, [build_pod(0, new, ready)]} end,
    ?assertMatch({error, _, [], _}, roll_out([?NEW], #{fetch => Fetch})).

an_unreachable_api_is_reported_with_the_way_around_it_test() ->
    {error, Text, [], _} = roll_out([?OLD], #{fetch => fun() -> throw({api, timeout}) end}),
    ?assertNotEqual(nomatch, string:find(Text, "update_strategy: OnDelete")).

added_brokers_have_time_to_get_new_nodes_test() ->
    ?assertMatch({error, _, [], Seconds} when Seconds >= 300,
                 roll_out([?OLD, {new, unscheduled}, {new, unscheduled}], #{unreachable => 0})).

an_alarm_with_a_new_image_stops_the_rollout_test() ->
    Pods = [(build_pod(Number, Age, ready))#{
                <<"spec">> => #{<<"containers">> => [#{<<"name">> => <<"rabbitmq">>, <<"image">> => Age}]}}
            || {Number, Age} <- [{0, old}, {1, old}, {2, new}]],
    {error, Text, [], _} = roll_out([?OLD, ?OLD, ?NEW], #{fetch => fun() -> {build_set(3), Pods} end}),
    ?assertNotEqual(nomatch, string:find(Text, "rabbitmq-2 (it has an alarm with the new image)")).

a_cause_that_may_pass_is_told_once_and_waited_for_test() ->
    Fetch = fun() ->
                State = case get(time) < 180 of true -> unscheduled; false -> ready end,
                {build_set(1), [build_pod(0, new, State)]}
            end,
    FindCause = fun(_) -> {passing, <<"no node">>} end,
    ?assertMatch({ok, _, [], 180}, roll_out([?NEW], #{fetch => Fetch, find_cause => FindCause})),
    ?assertEqual([{10, <<"rabbitmq-0: no node">>}], get(warnings)).

a_lasting_cause_ends_the_job_early_test() ->
    {error, Text, [], 30} =
        roll_out([{new, unscheduled}], #{find_cause => fun(_) -> {lasting, <<"class">>} end}),
    ?assertNotEqual(nomatch, string:find(Text, "rabbitmq-0 (class)")).

a_failure_of_the_api_is_no_erlang_term_test() ->
    [begin
         {error, Text, [], _} = roll_out([?OLD], #{fetch => fun() -> throw({api, Reason}) end}),
         ?assertNotEqual(nomatch, string:find(Text, ["this Job: ", Words, ". "]))
     end || {Reason, Words} <- [{{403, <<"{\"message\": \"forbidden\"}">>}, "forbidden"},
                                {socket_closed_remotely, "socket closed remotely"},
                                {{failed_connect, [{to_address, {"api", 443}}, {inet, [inet], econnrefused}]},
                                 "connection refused"}]].
