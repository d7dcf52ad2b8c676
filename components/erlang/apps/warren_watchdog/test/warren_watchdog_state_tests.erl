-module(warren_watchdog_state_tests).

-include_lib("eunit/include/eunit.hrl").

-define(OPEN, {direct, #{open => true, needs_lease => true}}).

until(Orders) ->
    warren_watchdog_state:open_until(
      lists:foldl(fun warren_watchdog_state:apply_order/2, warren_watchdog_state:new(<<"life">>), Orders)).

extend(Epoch, Asked) -> {extend, Epoch, {<<"life">>, Asked}, 9000}.

a_broker_needs_both_the_role_and_the_lease_test() ->
    ?assertEqual([none, none, none, 9100],
                 [until(Orders) || Orders <- [[], [?OPEN], [extend(1, 100)], [?OPEN, extend(1, 100)]]]).

a_late_order_neither_extends_nor_shortens_the_lease_test() ->
    ?assertEqual(14_000, until([?OPEN, extend(1, 5000), extend(1, 100)])).

a_token_of_another_run_is_ignored_test() ->
    ?assertEqual(none, until([?OPEN, {extend, 1, {<<"earlier">>, 100}, 9000}])).

a_revoked_lease_does_not_come_back_test() ->
    ?assertEqual(none, until([?OPEN, extend(1, 100), {revoke, 2}, extend(1, 200)])),
    ?assertEqual(9300, until([?OPEN, {revoke, 2}, extend(3, 300), {revoke, 2}])).

an_open_broker_is_not_interrupted_when_leases_begin_test() ->
    Unleased = {direct, #{open => true, needs_lease => false}},
    ?assertEqual(infinity, until([Unleased, ?OPEN])),
    ?assertEqual(9100, until([Unleased, ?OPEN, extend(1, 100)])),
    ?assertEqual(infinity, until([?OPEN, extend(1, 100), Unleased])).

the_lease_ends_at_its_deadline_test() ->
    ?assertEqual([true, false], [warren_watchdog_state:is_before(Now, -100) || Now <- [-101, -100]]).
