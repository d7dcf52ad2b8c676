-module(warren_agent_watchdog_tests).

-include_lib("eunit/include/eunit.hrl").

watchdog(Changed) -> maps:merge(#{token => token, leased => true, limited => true, alarm => false}, Changed).

is_open(Watchdogs) ->
    Verdict = #{open => true, role => {1, <<"east">>}, why => <<>>},
    map_get(open, warren_agent_watchdog:require_lease(Verdict, #{automatic => #{}}, Watchdogs, [a, b])).

a_region_closes_when_no_broker_has_a_lease_test() ->
    Ended = watchdog(#{leased => false}),
    ?assertNot(is_open(#{a => Ended, b => Ended})),
    ?assert(is_open(#{a => Ended, b => watchdog(#{})})).

the_first_broker_with_a_watchdog_does_not_close_its_region_test() ->
    ?assert(is_open(#{a => watchdog(#{leased => false})})).

an_alarm_or_an_overdue_probe_is_a_stall_of_a_primary_that_has_its_lease_test() ->
    ?assertMatch([#{leased := true, stalled := false}, #{leased := true, stalled := true, alarm := true},
                  #{leased := true, stalled := true, alarm := false}, #{leased := false, stalled := true}],
                 [warren_agent_watchdog:summarize(#{a => watchdog(Changed)}, [a], Overdue)
                  || {Changed, Overdue} <- [{#{}, false}, {#{alarm => true}, false}, {#{}, true},
                                            {#{leased => false}, false}]]).

a_silent_broker_may_still_have_its_lease_test() ->
    Broker = warren_agent_fake:broker(#{{erpc, multicall} => [{ok, ok}, {error, timeout}]}),
    ?assertEqual({error, {silent, [b]}}, warren_agent_watchdog:revoke(Broker, [a, b], 2)),
    ?assertMatch(#{limited := false}, warren_agent_watchdog:summarize(#{a => watchdog(#{})}, [a, b], false)).
