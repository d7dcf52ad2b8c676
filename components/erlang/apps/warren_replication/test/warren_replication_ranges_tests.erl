-module(warren_replication_ranges_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_ranges, [from_list/1, to_list/1]).

random_list() -> [Index || Index <- lists:seq(0, 40), rand:uniform(3) > 1].

operations_agree_with_lists_test() ->
    _ = rand:seed(exsss, 1),
    [begin
         {One, Other, Cut} = {random_list(), random_list(), rand:uniform(42) - 1},
         {A, B} = {from_list(One), from_list(Other)},
         ?assert(warren_replication_ranges:is_valid(A)),
         ?assertEqual({One, length(One)}, {to_list(A), warren_replication_ranges:count(A)}),
         ?assertEqual(from_list(One -- Other), warren_replication_ranges:subtract(A, B)),
         ?assertEqual(from_list(lists:usort(One ++ Other)), warren_replication_ranges:union(A, B)),
         ?assertEqual(from_list(One -- (One -- Other)), warren_replication_ranges:intersect(A, B)),
         ?assertEqual({from_list([I || I <- One, I =< Cut]), from_list([I || I <- One, I > Cut])},
                      warren_replication_ranges:split(Cut, A))
     end || _ <- lists:seq(1, 500)].

a_sequence_of_ra_is_reversed_and_joined_test() ->
    ?assertEqual([{1, 2}, {5, 10}], warren_replication_ranges:from_sequence([10, {5, 9}, 2, 1])).

ranges_that_touch_overlap_or_descend_are_invalid_test() ->
    [?assertNot(warren_replication_ranges:is_valid(Ranges))
     || Ranges <- [[{1, 2}, {3, 4}], [{1, 5}, {4, 6}], [{5, 6}, {1, 2}], [{2, 1}], [{-1, 1}], [{a, b}],
                   none]].
