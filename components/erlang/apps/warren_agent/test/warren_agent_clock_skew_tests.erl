-module(warren_agent_clock_skew_tests).

-include_lib("eunit/include/eunit.hrl").

beat(Queue, Source) -> {beat, {<<"shop">>, Queue}, Source}.

ahead(Board) -> warren_agent_clock_skew:recent_skews(Board, 100_000).

arrival_before_sending_shows_a_clock_ahead_test_() ->
    [?_assertEqual(#{<<"east">> => By},
                   ahead(#{beat(<<"one">>, <<"east">>) => #{time => Time, arrived => 99_000}}))
     || {Time, By} <- [{102_500, 3500}, {99_000, 0}, {98_800, -200}]].

fastest_route_sets_the_skew_test() ->
    Board = #{beat(<<"one">>, <<"east">>) => #{time => 90_000, arrived => 99_500},
              beat(<<"two">>, <<"east">>) => #{time => 101_000, arrived => 98_000},
              {told, <<"east">>} => #{time => 100_000, arrived => 99_000}},
    ?assertEqual(#{<<"east">> => 3000}, ahead(Board)),
    ?assertEqual(#{<<"east">> => 1000}, ahead(maps:remove(beat(<<"two">>, <<"east">>), Board))).

skew_is_per_region_test() ->
    ?assertEqual(#{<<"east">> => 2000, <<"north">> => -50},
                 ahead(#{beat(<<"one">>, <<"east">>) => #{time => 101_000, arrived => 99_000},
                         {told, <<"north">>} => #{time => 98_950, arrived => 99_000}})).

%% A clock that was wrong and is put right: what comes by the right one is older than what came before, and
%% is not taken for newer.
old_messages_are_ignored_test_() ->
    [?_assertEqual(Found, ahead(#{beat(<<"one">>, <<"east">>) => #{time => 200_000, arrived => Arrived}}))
     || {Arrived, Found} <- [{90_001, #{<<"east">> => 109_999}}, {90_000, #{}}]].

lost_region_keeps_its_last_skew_test() ->
    ?assertEqual(#{<<"east">> => 5000},
                 warren_agent_clock_skew:last_skews(#{beat(<<"one">>, <<"east">>) => #{time => 6000,
                                                                                       arrived => 1000}})).

unrelated_cache_entries_are_ignored_test() ->
    ?assertEqual(#{}, ahead(#{{watermark, {<<"shop">>, <<"work">>}} =>
                                  #{time => 1, at => 2, arrived => 99_000},
                              {listening, {<<"shop">>, <<"one">>}} => 1})).
