-module(warren_agent_streams_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ROLE, {2, <<"west">>}).

begin_agent(Report) ->
    warren_agent_fake:agent(west),
    warren_agent_cache:put({replication, report}, Report#{replicas => #{}}).

journal(State) ->
    #{role => ?ROLE,
      promotions => [#{epoch => 2, from => <<"east">>, to => <<"west">>, boot => <<"b">>, state => State}]}.

awaits(Journal, Boot, Now) -> warren_agent_streams:awaits_streams(?ROLE, {Journal, Boot}, Now).

ask(Peers) ->
    Status = #{role => ?ROLE, boot => <<"b">>, peers => Peers},
    maps:get(opening, warren_agent_streams:add_opening(#{epoch => 2}, Status, journal(<<"done">>)), none).

promoted_region_opens_when_its_streams_are_prepared_test() ->
    begin_agent(#{streams => #{count => 1}}),
    ?assertEqual(none, ask(#{})),
    ?assert(awaits(none, <<"b">>, 0)),
    ?assertEqual(#{from => <<"east">>, closed => false}, ask(#{})),
    warren_agent_streams:record_report(#{streams => #{prepared => 1}}, 10),
    ?assert(awaits(journal(<<"done">>), <<"b">>, 10)),
    warren_agent_streams:record_report(#{streams => #{prepared => 2}}, 20),
    ?assertEqual({false, none}, {awaits(journal(<<"done">>), <<"b">>, 20), ask(#{})}).

region_opens_without_the_plugins_answer_and_goes_on_asking_test() ->
    begin_agent(#{failure => <<"its store has no leader">>}),
    ?assertEqual([true, false], [awaits(journal(<<"waiting">>), <<"b">>, Now) || Now <- [0, 15_000]]),
    ?assertMatch(#{from := <<"east">>}, ask(#{})).

region_without_streams_or_with_an_earlier_plugin_does_not_wait_test_() ->
    [fun() -> begin_agent(Report), ?assertNot(awaits(journal(<<"waiting">>), <<"b">>, 0)) end
     || Report <- [#{streams => #{count => 0}}, #{}]].

restarted_primary_keeps_its_offsets_test() ->
    begin_agent(#{streams => #{count => 1}}),
    ?assertEqual({false, none}, {awaits(journal(<<"done">>), <<"later">>, 0), ask(#{})}).

old_primary_counts_as_closed_only_at_the_new_epoch_test() ->
    begin_agent(#{streams => #{count => 1}}),
    ?assert(awaits(journal(<<"waiting">>), <<"b">>, 0)),
    Closed = #{heard => true, open => false, role => ?ROLE},
    ?assertEqual([true, false, false],
                 [maps:get(closed, ask(#{<<"east">> => Peer}))
                  || Peer <- [Closed, Closed#{heard := false}, Closed#{role := {1, <<"east">>}}]]).
