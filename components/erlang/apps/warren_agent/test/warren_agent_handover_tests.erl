-module(warren_agent_handover_tests).

-include_lib("eunit/include/eunit.hrl").

-export([config/0, replica/1]).

-define(E, <<"east">>).
-define(W, <<"west">>).
-define(N, <<"north">>).

%% West, with replicas of east and north.
config() ->
    (warren_agent_fake:config(west))#{replication => #{sources => #{?E => <<"e">>, ?N => <<"n">>},
                                                       excluded => #{}}}.

replica(Changed) ->
    maps:merge(#{complete_until => 999_500, acknowledged_until => 999_000, answered => 999_900, messages => 0,
                 restored => 0, unreadable => [], errors => #{}}, Changed).

finding(Role, Open, Peers) -> #{role => Role, region => ?W, open => Open, reachable => Open, peers => Peers}.

direct(#{role := Role} = Finding, Promotions) ->
    warren_agent_handover:build_directive(Finding, #{role => Role, promotions => Promotions},
                                          #{?E => #{}, ?N => #{}}).

restoring() -> #{id => <<"id">>, from => ?E, state => <<"replaying">>, method => <<"replica">>}.

a_replica_that_the_plugin_does_not_report_is_unknown_test() ->
    Reported = #{?E => replica(#{})},
    ?assertEqual(Reported#{?N => unknown}, warren_agent_handover:select_replicas(config(), Reported)),
    ?assertEqual(#{}, warren_agent_handover:select_replicas(warren_agent_fake:config(west), Reported)).

a_standby_follows_and_releases_and_restores_nothing_test() ->
    ?assertEqual(#{epoch => 1, restore => [], adopt => #{}, follow => ?E, release => true, open => false,
                   promoting => [], switching => []},
                 direct(finding({1, ?E}, false, #{}), [])).

a_primary_restores_from_every_region_that_is_not_heard_to_be_open_test() ->
    ?assertMatch(#{restore := [?E, ?N], follow := none, release := false},
                 direct(finding({2, ?W}, true, #{}), [])),
    ?assertMatch(#{restore := [?N]},
                 direct(finding({2, ?W}, true, #{?E => #{heard => true, open => true}}), [])).

nothing_is_restored_before_the_promotion_has_begun_test() ->
    Finding = finding({2, ?W}, true, #{}),
    ?assertMatch(#{restore := []}, direct(Finding, [#{state => <<"waiting">>}])),
    ?assertMatch(#{restore := []},
                 warren_agent_handover:build_directive(Finding, #{role => {1, ?E}, promotions => []},
                                                       #{?E => #{}})).

a_closed_primary_restores_only_for_its_promotion_test() ->
    Finding = finding({2, ?W}, false, #{}),
    ?assertMatch(#{restore := [], release := false}, direct(Finding, [])),
    ?assertMatch(#{restore := [?E, ?N], adopt := #{?E := <<"id">>}}, direct(Finding, [restoring()])).

with_active_active_only_taken_regions_are_restored_test() ->
    ?assertMatch(#{restore := [?N], follow := none}, direct(finding({2, #{?N => ?W}}, true, #{}), [])),
    ?assertMatch(#{restore := [], follow := none, release := true},
                 direct(finding({2, #{?W => ?E}}, false, #{}), [])).

a_planned_change_waits_for_the_acknowledgements_from_before_the_close_test() ->
    Advance = fun(Replica) ->
                      Closed = {{told, ?E}, #{role => {2, ?W}, open => false, time => 1, arrived => 999_900}},
                      View = (warren_agent_fake:view([Closed]))#{replicas => #{?E => Replica}},
                      Waiting = #{id => <<"id">>, epoch => 2, from => ?E, to => ?W, kind => <<"planned">>,
                                  state => <<"waiting">>, began => 998_000, closed => 1, noticed => 998_500},
                      map_get(state, warren_agent_takeover:advance(Waiting, View))
              end,
    ?assertEqual(<<"replaying">>, Advance(replica(#{}))),
    [?assertEqual(<<"waiting">>, Advance(Replica))
     || Replica <- [unknown, replica(#{acknowledged_until => 998_000}),
                    replica(#{unreadable => [<<"v/q">>]})]].

a_restore_ends_with_its_last_message_and_the_definitions_test() ->
    Begun = warren_agent_handover:begin_restore(restoring(), #{?E => replica(#{restored => 5})}, 1),
    Finish = fun(Replica) -> warren_agent_handover:finish_restore(Begun, #{?E => Replica}, 2) end,
    [?assertEqual(Begun, Finish(Replica))
     || Replica <- [unknown, replica(#{}), replica(#{adopted => <<"id">>, messages => 1})]],
    ?assertMatch(#{state := <<"done">>, delivered := 7, lacking := []},
                 Finish(replica(#{adopted => <<"id">>, restored => 12}))).

a_closing_region_is_open_while_it_is_reachable_test() ->
    ?assertMatch(#{open := true}, direct((finding({2, ?E}, false, #{}))#{reachable := true}, [])).

only_running_promotions_from_replicas_are_named_test() ->
    Waiting = fun(From) -> #{from => From, state => <<"waiting">>} end,
    [?assertMatch(#{open := true, promoting := Sources}, direct(finding({2, ?W}, true, #{}), Promotions))
     || {Sources, Promotions} <- [{[?E, ?N], [restoring(), Waiting(?N)]}, {[], [Waiting(<<"unreplicated">>)]},
                                  {[], [maps:remove(method, restoring())]},
                                  {[], [(restoring())#{state := <<"done">>}]}]].

a_role_that_is_not_journaled_leaves_open_and_promoting_unknown_test() ->
    Directive = warren_agent_handover:build_directive(finding({2, ?W}, true, #{}), none, #{}),
    ?assertEqual(#{}, maps:with([open, promoting], Directive)).

%% Another agent finishes it, from the journal.
restore(Before, After) ->
    Begun = warren_agent_handover:begin_restore(restoring(), #{?E => replica(Before)}, 1),
    {ok, #{promotions := [Read]}} =
        warren_agent_journal:decode(warren_agent_journal:encode(#{role => {2, ?W}, promotions => [Begun]})),
    warren_agent_handover:finish_restore(Read, #{?E => replica(After#{adopted => <<"id">>})}, 2).

blocked_messages_do_not_hold_a_promotion_up_test() ->
    Blocked = #{blocked => 3, errors => #{restore => <<"v/q is classic. Delete it.">>}},
    ?assertMatch(#{state := <<"replaying">>}, restore(#{}, Blocked#{messages => 4})),
    ?assertMatch(#{state := <<"done">>,
                   lacking := [<<"3 messages of east wait in the replica: v/q is classic. Delete it">>]},
                 restore(#{}, Blocked#{messages => 3})).

undecodable_messages_are_journaled_as_lacking_test() ->
    ?assertMatch(#{lacking := [<<"why">>]}, restore(#{}, #{errors => #{messages => <<"why">>}})).

only_messages_dropped_during_a_promotion_are_journaled_as_lacking_test() ->
    ?assertMatch(#{lacking := []}, restore(#{dropped => 5}, #{dropped => 5})),
    ?assertMatch(#{lacking := [<<"10 old messages of east were dropped", _/binary>>], dropped := #{?E := 15}},
                 restore(#{dropped => 5}, #{dropped => 15})).

a_replica_that_was_never_complete_is_journaled_as_lacking_test() ->
    ?assertMatch(#{lacking := [_]}, warren_agent_handover:begin_restore(restoring(), #{?E => #{}}, 1)).

a_region_is_held_only_while_the_requested_restore_runs_test() ->
    Request = #{epoch => 2, order => true},
    Journal = fun(Epoch, State) -> #{role => {Epoch, ?W}, promotions => [#{state => State}]} end,
    ?assert(warren_agent_handover:is_held_for_restore(2, Request, Journal(1, <<"done">>))),
    ?assert(warren_agent_handover:is_held_for_restore(2, Request, Journal(2, <<"replaying">>))),
    ?assertNot(warren_agent_handover:is_held_for_restore(2, Request, Journal(2, <<"done">>))),
    ?assertNot(warren_agent_handover:is_held_for_restore(3, Request, none)),
    ?assertNot(warren_agent_handover:is_held_for_restore(2, #{epoch => 2}, none)).

the_lag_does_not_grow_once_a_region_is_silent_test() ->
    ?assertMatch(#{behind_seconds := 0.5, repeat_seconds := 1.0, silent_seconds := +0.0},
                 warren_agent_handover:describe_replica(replica(#{}), none, 1_000_000)),
    ?assertMatch(#{behind_seconds := 0.4, silent_seconds := 60.1},
                 warren_agent_handover:describe_replica(replica(#{}), none, 1_060_000)),
    ?assertMatch(#{behind_seconds := 60.5},
                 warren_agent_handover:describe_replica(replica(#{}), 1_059_000, 1_060_000)),
    ?assertMatch(#{complete_until := null, behind_seconds := null},
                 warren_agent_handover:describe_replica(#{}, 1, 2)).

replicas_are_links_on_the_pages_test() ->
    Built = warren_agent_report:build(config(), #{active => true}, #{}, 1_000_000),
    Report = warren_agent_report:add_replicas(Built, config(),
                                              #{replicas => #{?N => replica(#{messages => 3})}}, #{}),
    ?assertMatch([#{link := <<"n">>, milliseconds := 500}], maps:get(links, Report)),
    ?assertMatch(#{peers := #{?N := true}, replication := #{replicas := #{?N := #{messages := 3}}}}, Report).

only_a_switchover_from_a_region_that_is_or_was_heard_keeps_all_queues_in_order_test() ->
    List = fun(Whose, IsHeard, Promotion) ->
                   Finding = finding({2, Whose}, false, #{?E => #{heard => IsHeard, open => false}}),
                   maps:get(switching, direct(Finding, [Promotion]))
           end,
    Waiting = #{from => ?E, state => <<"waiting">>, kind => <<"planned">>},
    Restoring = (restoring())#{kind => <<"planned">>},
    ?assertEqual([[?E], [?E], [], [], []],
                 [List(?W, true, Waiting), List(?W, false, Restoring), List(?W, false, Waiting),
                  List(?W, true, Restoring#{kind := <<"failover">>}), List(#{?E => ?W}, true, Restoring)]).
