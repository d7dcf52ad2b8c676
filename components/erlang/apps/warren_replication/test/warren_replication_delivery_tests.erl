-module(warren_replication_delivery_tests).

-include_lib("eunit/include/eunit.hrl").

a_message_keeps_the_rest_of_the_shorter_time_to_live_test() ->
    ?assertEqual([undefined, 70, 20, 20, 0, 100],
                 [warren_replication_delivery:find_remaining_ttl(Queue, Message, Age)
                  || {Queue, Message, Age} <- [{undefined, undefined, 30}, {100, undefined, 30},
                                               {undefined, 50, 30}, {100, 50, 30}, {100, 50, 99},
                                               {100, 200, -5}]]).
