-module(warren_replication_demands_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_demands, [new/0, add/2, record_part/4, take_stored/2]).

a_demand_is_not_met_before_the_part_that_completes_it_is_stored_test() ->
    Open = add(#{reference => one, goals => #{<<"a">> => 5}, until => 10}, new()),
    {false, Partly} = record_part(1, {fun(_) -> {4, 0} end, 0}, 0, Open),
    {true, Sent} = record_part(2, {fun(_) -> {5, 0} end, 0}, 0, Partly),
    ?assertEqual({[], Sent}, take_stored(1, Sent)),
    ?assertEqual({[one], new()}, take_stored(2, Sent)),
    ?assertEqual({false, new()}, record_part(2, {fun(_) -> {5, 0} end, 0}, 10, Partly)).

a_queue_with_new_dead_letters_waits_for_all_queues_and_not_for_later_ones_test() ->
    Open = add(#{reference => one, goals => #{<<"a">> => 5}, until => 10}, new()),
    {false, Waiting} = record_part(1, {fun(_) -> {5, 3} end, 2}, 0, Open),
    ?assertMatch({true, _}, record_part(2, {fun(_) -> {9, 8} end, 3}, 0, Waiting)).
