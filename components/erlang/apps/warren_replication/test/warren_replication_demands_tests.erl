-module(warren_replication_demands_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_demands, [new/0, add/2, list_wanted/1, record_part/4, take_stored/2]).

demand() -> add(#{reference => one, goals => #{<<"a">> => 5}, until => 10}, new()).

extent(Fields) -> maps:merge(#{index => 0, time => 0, died => 0, targets => []}, Fields).

a_demand_is_not_met_before_the_part_that_completes_it_is_stored_test() ->
    {false, Partly} = record_part(1, {#{<<"a">> => extent(#{index => 4})}, 9}, 0, demand()),
    Whole = {#{<<"a">> => extent(#{index => 5})}, 0},
    {true, Sent} = record_part(2, Whole, 0, Partly),
    ?assertEqual({[], Sent}, take_stored(1, Sent)),
    ?assertEqual({[one], new()}, take_stored(2, Sent)),
    ?assertEqual({false, new()}, record_part(2, Whole, 10, Partly)).

a_queue_with_new_dead_letters_waits_for_their_queues_and_no_other_test() ->
    Died = #{<<"a">> => extent(#{index => 5, died => 3, targets => [<<"b">>]})},
    {false, Waiting} = record_part(1, {Died#{<<"b">> => extent(#{time => 2})}, 0}, 0, demand()),
    ?assertEqual([{<<"b">>, 3}], list_wanted(Waiting)),
    ?assertMatch({true, _}, record_part(2, {Died#{<<"b">> => extent(#{time => 3})}, 0}, 0, Waiting)).

a_dead_letter_that_died_again_is_followed_but_a_cycle_ends_test() ->
    Extents = #{<<"a">> => extent(#{index => 5, died => 3, targets => [<<"b">>]}),
                <<"b">> => extent(#{time => 3, died => 6, targets => [<<"a">>]})},
    {false, Waiting} = record_part(1, {Extents, 0}, 0, demand()),
    ?assertEqual([{<<"a">>, 6}], list_wanted(Waiting)),
    Later = Extents#{<<"a">> := extent(#{index => 7, time => 6, died => 9, targets => [<<"b">>]})},
    ?assertMatch({true, _}, record_part(2, {Later, 0}, 0, Waiting)).

dead_letters_without_a_known_queue_wait_for_all_queues_test() ->
    Died = #{<<"a">> => extent(#{index => 5, died => 3, targets => [all]})},
    {false, Waiting} = record_part(1, {Died, 2}, 0, demand()),
    ?assertEqual([], list_wanted(Waiting)),
    ?assertMatch({true, _}, record_part(2, {Died, 3}, 0, Waiting)).
