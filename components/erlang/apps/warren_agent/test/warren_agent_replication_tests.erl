-module(warren_agent_replication_tests).

-include_lib("eunit/include/eunit.hrl").

-define(E, <<"east">>).

begin_agent() ->
    warren_agent_fake:agent(west, maps:with([replication], warren_agent_handover_tests:config())).

tick(Last, Answers) ->
    warren_agent_replication:tick(Last, warren_agent_fake:context(warren_agent_fake:broker(Answers))).

report() ->
    #{now => 40_000, replicas => #{?E => #{complete_until => 39_000}}, unreleased => #{counted => 39_500}}.

the_plugins_times_are_converted_to_the_agents_clock_test() ->
    begin_agent(),
    ?assertEqual(100_000, tick(0, #{{warren_replication, direct} => report()})),
    ?assertEqual(#{replicas => #{?E => #{complete_until => 99_000}}, unreleased => #{counted => 99_500}},
                 warren_agent_replication:last_report()).

a_notices_time_is_converted_to_the_agents_clock_test() ->
    begin_agent(),
    Replicas = #{?E => #{notices => [#{kind => dropped, time => 30_000}]}},
    tick(0, #{{warren_replication, direct} => (report())#{replicas := Replicas}}),
    ?assertMatch(#{replicas := #{?E := #{notices := [#{kind := dropped, time := 90_000}]}}},
                 warren_agent_replication:last_report()).

a_report_outlasts_an_election_and_no_more_test() ->
    begin_agent(),
    tick(0, #{{warren_replication, direct} => report()}),
    tick(99_000, #{}),
    ?assertMatch(#{replicas := #{?E := _}}, warren_agent_replication:last_report()),
    tick(90_000, #{}),
    ?assertMatch(#{failure := _}, warren_agent_replication:last_report()),
    ?assertEqual(#{}, maps:get(replicas, warren_agent_replication:last_report())).

a_fence_fails_with_the_plugin_and_does_not_ask_without_it_test() ->
    begin_agent(),
    Fence =
        fun(Answers) -> warren_agent_replication:fence_users(warren_agent_fake:broker(Answers), closed) end,
    ?assertEqual({ok, [<<"ann">>]},
                 Fence(#{{warren_replication, fence_users} => fun([closed]) -> [<<"ann">>] end})),
    ?assertMatch({error, _}, Fence(#{})),
    ?assertEqual({ok, []},
                 Fence(#{{warren_replication, fence_users} => fun(_) -> error({exception, undef, []}) end})),
    warren_agent_fake:agent(west),
    ?assertEqual({ok, []}, Fence(#{})).

awaits(Replica, Now) -> awaits(Replica, [], Now).

awaits(Replica, Heard, Now) -> awaits(Replica, Heard, #{}, Now).

awaits(Replica, Heard, More, Now) ->
    warren_agent_cache:put({replication, report}, #{replicas => #{?E => Replica}}),
    Regions = maps:merge(#{heard => Heard, lost => [], awaited => []}, More),
    warren_agent_replication:awaits_definitions(2, Regions, Now).

region_opens_with_the_last_definitions_or_after_a_short_wait_test() ->
    begin_agent(),
    ?assert(awaits(#{followed_until => 0, answered => 9900}, 10_000)),
    ?assert(awaits(#{followed_until => 9999, answered => 10_400}, 10_500)),
    ?assertNot(awaits(#{followed_until => 10_100, answered => 10_400}, 10_500)),
    ?assertNot(awaits(#{followed_until => 0, answered => 12_000}, 12_000)).

switchover_waits_for_definitions_that_travel_behind_a_large_message_test() ->
    begin_agent(),
    Behind = #{followed_until => 4000, answered => 5000},
    ?assert(awaits(Behind, [?E], 10_000)),
    ?assert(awaits(Behind, [?E], 24_999)),
    ?assertNot(awaits(Behind, [<<"north">>], 13_000)),
    ?assertNot(awaits(Behind#{followed_until := 10_000}, [?E], 13_000)),
    ?assertNot(awaits(Behind#{followed_until := none}, [?E], 13_000)),
    ?assert(awaits(Behind, [?E], 3_600_000)),
    ?assertEqual([unlimited, none], [warren_agent_replication:find_wait(Epoch) || Epoch <- [2, 3]]).

region_that_is_declared_lost_is_not_waited_for_without_a_limit_test() ->
    begin_agent(),
    Behind = #{followed_until => 4000, answered => 5000},
    ?assertEqual([true, true, false],
                 [awaits(Behind, [?E], #{lost => [?E]}, Now) || Now <- [10_000, 24_999, 25_000]]).

switchover_waits_while_a_restarted_plugin_reports_nothing_test() ->
    begin_agent(),
    ?assertEqual([true, false], [awaits(#{}, Heard, #{awaited => [?E]}, 10_000) || Heard <- [[?E], []]]).

a_report_wakes_the_fence_only_while_it_waits_for_definitions_test_() ->
    {spawn,
     fun() ->
             begin_agent(),
             true = register(warden_fence, self()),
             Wakes = fun(Until) ->
                             _ = awaits(#{followed_until => Until}, [?E], 100_000),
                             _ = tick(0, #{{warren_replication, direct} => report()}),
                             receive {'$gen_cast', soon} -> true after 0 -> false end
                     end,
             ?assertEqual([true, false], [Wakes(0), Wakes(100_000)]),
             true = unregister(warden_fence)
     end}.

silent_primary_and_other_standbys_are_not_waited_for_test() ->
    begin_agent(),
    ?assertNot(awaits(#{followed_until => 0, answered => 5000}, 10_000)),
    ?assertNot(awaits(#{followed_until => none, answered => 9900}, 10_000)).
