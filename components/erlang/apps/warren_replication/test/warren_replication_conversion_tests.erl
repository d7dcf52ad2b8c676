-module(warren_replication_conversion_tests).

-include_lib("eunit/include/eunit.hrl").

ranks_keep_the_order_of_priorities_and_fit_a_quorum_queue_test() ->
    [begin
         Ranks = [warren_replication_conversion:rank_priority(Priority, Max)
                  || Priority <- [undefined | lists:seq(0, 255)]],
         ?assertEqual(lists:sort(Ranks), Ranks),
         ?assertEqual(lists:seq(0, min(Max, 31)), lists:usort(Ranks))
     end || Max <- lists:seq(1, 255)].

an_own_delivery_limit_is_not_lifted_test() ->
    Limited = [{<<"x-delivery-limit">>, long, 3}],
    ?assertEqual(other, warren_replication_conversion:read_intent(Limited)),
    Stored = warren_replication_conversion:convert([]),
    ?assertEqual(Limited, warren_replication_conversion:match_queue(Limited, Stored)).
