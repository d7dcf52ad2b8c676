-module(warren_dns_choice_tests).

-include_lib("eunit/include/eunit.hrl").

next(Held, Answers) -> warren_dns_choice:choose_region(Held, Answers).

primary_is_chosen_test() ->
    ?assertEqual(<<"west">>, next(<<"east">>, #{<<"east">> => no, <<"west">> => {primary, 2}})).

higher_epoch_wins_test() ->
    Both = #{<<"east">> => {primary, 10}, <<"west">> => {primary, 9}},
    ?assertEqual(<<"east">>, next(<<"west">>, Both)),
    ?assertEqual(<<"east">>, next(<<"east">>, Both)).

current_region_wins_a_tie_test() ->
    Both = #{<<"east">> => {primary, 3}, <<"north">> => no, <<"west">> => {primary, 3}},
    ?assertEqual(<<"west">>, next(<<"west">>, Both)),
    ?assertEqual(<<"east">>, next(<<"east">>, Both)),
    ?assertEqual(<<"east">>, next(<<"north">>, Both)).

name_stays_while_no_region_is_primary_test() ->
    ?assertEqual(<<"west">>, next(<<"west">>, #{<<"east">> => no, <<"west">> => no})),
    ?assertEqual(<<"west">>, next(<<"west">>, #{})).
