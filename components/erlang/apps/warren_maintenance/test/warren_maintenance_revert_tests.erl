%% A mistake changes nothing that the former settings can't undo.
-module(warren_maintenance_revert_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_maintenance_fake,
        [assert_refused/2, change/2, create_region/1, create_region/2, kill_update/2, list_changes/0,
         list_changes/1, run_update/1]).

-define(SET, <<"statefulsets/rabbitmq">>).
-define(AUTOSCALER, <<"horizontalpodautoscalers/rabbitmq">>).
-define(CLAIM(Number), <<"persistentvolumeclaims/data-rabbitmq-", Number>>).
-define(MISSING, #{storage_class => <<"missing">>}).

read_spec(Path) -> map_get(<<"spec">>, map_get(Path, get(objects))).

%% Leaves out what stays: grown volumes, and those of removed brokers.
describe_brokers() ->
    #{?SET := Set} = Objects = get(objects),
    Marked = [Broker || Broker <- get(members),
                        warren_maintenance_region:is_leaving(
                          map_get(<<"persistentvolumeclaims/data-", Broker/binary>>, Objects))],
    LockedOut = [Broker || Broker <- get(members), map_get(Broker, get(cookies)) =/= get(cookie)],
    {Set, get(members), Marked, LockedOut, [Name || <<"configmaps/", Name/binary>> := _ <- Objects]}.

an_update_that_is_killed_at_any_step_is_undone_by_the_former_settings_test_() ->
    [{lists:flatten(io_lib:format("~b, ~0p", [Count, Change])), fun() -> revert_each_step(Count, Change) end}
     || {Count, Change} <- [{3, #{replicas => 5}}, {5, #{replicas => 3}}, {1, #{replicas => 3}},
                            {3, #{replicas => 1, accepts_loss => true}}, {3, #{storage => <<"2Gi">>}},
                            {3, #{storage_class => <<"fast">>}}, {3, #{cookie_generation => <<"2">>}},
                            {5, #{storage => <<"2Gi">>, storage_class => <<"fast">>,
                                  cookie_generation => <<"2">>}}]].

revert_each_step(Count, Change) ->
    create_region(Count),
    Before = describe_brokers(),
    ok = run_update(Change),
    [begin
         create_region(Count),
         kill_update(Change, At),
         ?assertEqual({At, ok}, {At, run_update(#{replicas => Count})}),
         ?assertEqual({At, Before}, {At, describe_brokers()})
     end || At <- lists:seq(0, length(list_changes()) - 1)].

an_invalid_class_is_refused_before_the_stateful_set_is_deleted_test() ->
    create_region(3),
    assert_refused(#{storage_class => <<"Premium_LRS">>}, "Correct `storage_class`"),
    ?assertEqual([], list_changes()).

a_stateful_set_that_0_8_has_saved_with_an_invalid_class_comes_back_test() ->
    [begin
         create_region(3, Former),
         Before = describe_brokers(),
         Claim = #{storageClassName => 'Premium_LRS', resources => #{requests => #{storage => '1Gi'}}},
         change(?SET, #{spec => #{volumeClaimTemplates => [#{spec => Claim}]}}),
         {Saved, Others} = maps:take(?SET, get(objects)),
         put(objects, Others),
         Json = iolist_to_binary(json:encode(#{time => 0, values => Saved})),
         change(<<"configmaps/warren-unfinished-statefulset">>, #{data => #{'checkpoint.json' => Json}}),
         ok = run_update(Former),
         ?assertEqual(map_get(<<"spec">>, element(1, Before)), read_spec(?SET))
     end || Former <- [#{}, #{storage_class => <<"fast">>}]].

an_accepted_loss_stops_no_broker_during_an_alarm_test() ->
    [begin
         create_region(From),
         put(cluster, #{risks => ['rabbitmq-1 has a disk alarm']}),
         assert_refused(#{replicas => To, accepts_loss => true}, "disk alarm"),
         ?assertEqual([], list_changes()),
         ?assertEqual(ok, run_update(#{replicas => From}))
     end || {From, To} <- [{3, 1}, {5, 3}]].

stopped_members_come_back_although_no_broker_runs_test() ->
    create_region(3),
    change(?SET, #{spec => #{replicas => 1}}),
    put(cluster, #{running => #{}, risks => ['no broker is ready']}),
    assert_refused(#{replicas => 5}, "First set `replicas` to 3"),
    ok = run_update(#{}),
    ?assertEqual("", [Digit || ?CLAIM(Digit) <- list_changes(delete)]).

a_kept_volume_grows_when_its_broker_comes_back_test() ->
    create_region(3),
    change(?SET, #{spec => #{replicas => 1}}),
    ok = run_update(#{storage => <<"2Gi">>}),
    ?assertMatch(#{?CLAIM("2") := #{<<"status">> := #{<<"capacity">> := #{<<"storage">> := <<"2Gi">>}}}},
                 get(objects)).

queues_lose_their_replicas_only_if_that_is_accepted_test() ->
    create_region(3),
    put(cluster, #{replicated => [orders]}),
    assert_refused(#{replicas => 1}, "accept_loss"),
    ?assertEqual(ok, run_update(#{replicas => 1, accepts_loss => true})).

brokers_do_not_stop_for_a_first_broker_that_is_a_cluster_of_its_own_test() ->
    create_region(3),
    put(cluster, #{members => ['rabbitmq-0']}),
    assert_refused(#{replicas => 1, accepts_loss => true}, "rabbitmq-2 runs in another cluster").

claims_of_a_missing_class_are_replaced_test() ->
    [begin
         create_region(3, ?MISSING),
         ok = run_update(#{replicas => Count, storage_class => Class}),
         ?assertEqual(Count, length(get(members)))
     end || Count <- [1, 3, 5], Class <- [null, <<"fast">>]].

a_claim_that_is_bound_or_restores_a_snapshot_is_not_replaced_test() ->
    create_region(3, ?MISSING),
    change(?CLAIM("0"), #{spec => #{volumeName => disk}}),
    change(?CLAIM("1"), #{spec => #{dataSource => #{name => snapshot}}}),
    ok = run_update(#{}),
    ?assertEqual("2", [Digit || ?CLAIM(Digit) <- list_changes(delete)]).

a_claim_that_is_bound_just_before_its_deletion_stays_test() ->
    create_region(1, ?MISSING),
    Bind = fun(["replacing the claim" ++ _ | _]) ->
                   change(?CLAIM("0"), #{metadata => #{resourceVersion => '2'},
                                         spec => #{volumeName => disk}});
              (_) -> ok
           end,
    ok = run_update(#{replicas => 1, log => Bind}),
    ?assertMatch(#{<<"volumeName">> := _}, read_spec(?CLAIM("0"))).

a_removed_autoscaler_brings_no_broker_back_until_that_is_undone_test() ->
    create_region(5),
    change(?AUTOSCALER, #{spec => #{minReplicas => 5, maxReplicas => 7}}),
    Before = read_spec(?AUTOSCALER),
    ok = run_update(#{}),
    ?assertEqual([3, 3], maps:values(read_spec(?AUTOSCALER))),
    ok = run_update(#{replicas => 5, max_replicas => 7}),
    ?assertEqual(Before, read_spec(?AUTOSCALER)).
