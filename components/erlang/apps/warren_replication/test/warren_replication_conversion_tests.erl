-module(warren_replication_conversion_tests).

-include_lib("eunit/include/eunit.hrl").

ranks_keep_the_order_of_priorities_and_fit_a_quorum_queue_test() ->
    [begin
         Ranks = [warren_replication_conversion:choose_rank(Priority, [Max])
                  || Priority <- [undefined | lists:seq(0, 255)]],
         ?assertEqual(lists:sort(Ranks), Ranks),
         ?assertEqual(lists:seq(0, min(Max, 31)), lists:usort(Ranks))
     end || Max <- lists:seq(1, 255)].

a_message_keeps_its_priority_if_its_queues_disagree_test() ->
    ?assertEqual([undefined, 5, 9, 9, 9, 9],
                 [warren_replication_conversion:choose_rank(9, Orders)
                  || Orders <- [[fifo, fifo], [3, 5], [fifo, 5], [fifo, own], [5, own], []]]).

a_queue_that_is_deleted_during_its_declaration_comes_back_converted_test() ->
    Asked = [{<<"x-max-priority">>, long, 5}],
    Stored = warren_replication_conversion:convert(Asked),
    ?assertEqual(Stored, warren_replication_conversion:match_queue(Asked, Stored)).

an_own_delivery_limit_is_not_lifted_test() ->
    Limited = [{<<"x-delivery-limit">>, long, 3}],
    ?assertEqual(other, warren_replication_conversion:read_intent(Limited)),
    Stored = warren_replication_conversion:convert([]),
    ?assertEqual(Limited, warren_replication_conversion:match_queue(Limited, Stored)).
