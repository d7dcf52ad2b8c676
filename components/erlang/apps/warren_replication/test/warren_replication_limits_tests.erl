-module(warren_replication_limits_tests).

-include_lib("eunit/include/eunit.hrl").

choose(Later, {Messages, Bytes}, Consumers) ->
    warren_replication_limits:choose_messages([30, 20, 10], Later, #{messages => Messages, bytes => Bytes,
                                                                     consumers => Consumers}).

messages_that_fit_are_delivered_test() -> ?assertEqual({deliver, 3}, choose(2, {5, 60}, busy)).

without_consumers_the_oldest_are_dropped_test() ->
    ?assertEqual([{drop, 1}, {drop, 2}, {drop, 3}],
                 [choose(0, {2, 99}, none), choose(0, {9, 29}, none), choose(9, {9, 99}, none)]).

with_consumers_none_is_dropped_test() ->
    ?assertEqual([{deliver, 0}, {deliver, 2}], [choose(9, {2, 99}, Consumers) || Consumers <- [busy, idle]]).

delayed_messages_hold_up_no_restore_while_there_is_room_test() ->
    ?assertEqual([{deliver, 2}, {deliver, 0}], [choose(9, {Room, 99}, waiting) || Room <- [2, 0]]).
