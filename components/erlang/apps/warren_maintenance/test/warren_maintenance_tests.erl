-module(warren_maintenance_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_maintenance_fake,
        [assert_refused/2, change/2, create_region/1, describe_region/0, kill_update/2, list_changes/0,
         list_changes/1, run_update/1]).

-define(LARGER, #{storage => <<"2Gi">>}).
-define(CLAIM(Number), <<"persistentvolumeclaims/data-rabbitmq-", Number>>).

list_restarts() -> [Digit || <<"pods/rabbitmq-", Digit>> <- list_changes(delete)].

an_update_that_is_killed_before_any_change_is_finished_by_the_next_test() ->
    [begin
         Target = #{replicas => To, storage => <<"2Gi">>, storage_class => <<"fast">>,
                    cookie_generation => <<"2">>, series => <<"4.3">>},
         create_region(From),
         ok = run_update(Target),
         {Wanted, Changes} = {describe_region(), list_changes()},
         [begin
              create_region(From),
              kill_update(Target, At),
              ok = run_update(Target),
              ?assertEqual({At, Wanted, []}, {At, describe_region(), lists:usort(Changes) -- list_changes()})
          end || At <- lists:seq(0, length(Changes) - 1)]
     end || {From, To} <- [{3, 5}, {5, 3}]].

volumes_grow_during_an_alarm_without_a_restart_test() ->
    create_region(3),
    put(cluster, #{risks => ['rabbitmq-0 has a disk alarm']}),
    ok = run_update(?LARGER),
    {#{?CLAIM("2") := #{<<"status">> := Status}, <<"statefulsets/rabbitmq">> := Set}, _} = describe_region(),
    #{<<"spec">> := #{<<"volumeClaimTemplates">> := [#{<<"spec">> := #{<<"resources">> := Asked}}]}} = Set,
    ?assertEqual([#{<<"storage">> => <<"2Gi">>}], lists:usort(maps:values(Status) ++ maps:values(Asked))),
    ?assertEqual("", list_restarts()).

a_file_system_gets_a_new_mount_only_while_the_others_run_test() ->
    create_region(3),
    put(resize, offline),
    put(cluster, #{unreliable => ['rabbitmq-1 is not running']}),
    assert_refused(?LARGER, "rabbitmq-1 is not running"),
    ?assertEqual("", list_restarts()),
    put(cluster, #{}),
    ok = run_update(?LARGER),
    ?assertEqual("012", list_restarts()).

a_class_that_cannot_expand_fails_only_the_update_that_asks_for_it_test() ->
    create_region(3),
    put(resize, never),
    assert_refused(?LARGER, "allowVolumeExpansion"),
    change(<<"statefulsets/rabbitmq">>, #{metadata => #{annotations => #{'warren.dev/storage' => '2Gi'}}}),
    ?assertEqual(ok, run_update(?LARGER)),
    ?assertMatch([{'Note', <<"the volume of rabbitmq-2 stays below 2Gi", _/binary>>} | _], get(warnings)).

a_volume_that_the_cloud_does_not_grow_is_reported_once_with_the_reason_test() ->
    create_region(3),
    put(resize, later),
    assert_refused(?LARGER, "wait six hours"),
    ?assertEqual([{'Waiting', <<"the volume of rabbitmq-0 grows to 2Gi: wait six hours">>}], get(warnings)).

unsafe_scaling_is_refused_before_any_change_test() ->
    [begin
         create_region(5),
         put(cluster, Cluster),
         assert_refused(#{replicas => To, storage => <<"2Gi">>}, "reason"),
         ?assertEqual([], list_changes())
     end || {To, Cluster} <- [{3, #{risks => [reason]}}, {3, #{stranded => [reason]}},
                              {7, #{risks => [reason], running => #{'rabbitmq-0' => '4.2.9'}}}]].

an_accepted_loss_of_classic_queues_still_moves_members_test() ->
    create_region(5),
    put(cluster, #{stranded => [reason]}),
    ok = run_update(#{accepts_loss => true}),
    ?assertEqual([<<"rabbitmq-4">>, <<"rabbitmq-3">>], list_changes(remove_broker)).

a_refusal_leaves_no_broker_with_the_old_cookie_test() ->
    create_region(5),
    put(cluster, #{stranded => [reason]}),
    assert_refused(#{cookie_generation => <<"2">>}, "reason"),
    ?assertEqual(5, length(list_changes(install_cookie))).

a_broker_that_does_not_run_gets_the_cookie_with_a_new_pod_test() ->
    create_region(3),
    put(members, [<<"rabbitmq-0">>, <<"rabbitmq-2">>]),
    ok = run_update(#{cookie_generation => <<"2">>}),
    ?assertEqual({"1", 2}, {list_restarts(), length(list_changes(install_cookie))}).

an_undone_removal_deletes_only_the_volume_of_the_broker_that_has_left_test() ->
    create_region(5),
    kill_update(#{}, 3),
    ok = run_update(#{replicas => 5}),
    ?assertEqual({"34", "4", [5]}, {list_restarts(), [Digit || ?CLAIM(Digit) <- list_changes(delete)],
                                    list_changes(grow_members)}).

no_volume_is_deleted_while_another_broker_is_away_test() ->
    create_region(5),
    ok = run_update(#{}),
    put(cluster, #{running => #{'rabbitmq-0' => '4.2.9', 'rabbitmq-1' => '4.2.9'}}),
    assert_refused(#{replicas => 5}, "rabbitmq-2 is not running"),
    ?assertEqual("", [Digit || ?CLAIM(Digit) <- list_changes(delete)]).

members_that_an_earlier_release_has_stopped_are_forgotten_test() ->
    create_region(5),
    change(<<"statefulsets/rabbitmq">>, #{spec => #{replicas => 3}}),
    ok = run_update(#{}),
    ?assertEqual(3, length(get(members))).

flags_are_enabled_once_and_no_running_series_is_skipped_test() ->
    create_region(3),
    assert_refused(#{series => <<"4.4">>, oldest_series => <<"4.3">>}, "has to go to 4.3 first"),
    [ok = run_update(#{series => Series}) || Series <- [<<"4.2">>, <<"4.3">>, <<"4.3">>]],
    ?assertEqual(1, length(list_changes(enable_flags))).

quantities_are_compared_in_bytes_test() ->
    ?assertEqual([1536, 1536, 1536, 2000000000, 2000000000, 1 bsl 40],
                 [warren_maintenance_volumes:parse_quantity(list_to_binary(Text))
                  || Text <- ["1.5Ki", "1536", "1536000m", "2G", "2e9", "1Ti"]]).
