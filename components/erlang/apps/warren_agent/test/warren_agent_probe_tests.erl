-module(warren_agent_probe_tests).

-include_lib("eunit/include/eunit.hrl").

found(Confirmed, Open) ->
    warren_agent_fake:agent(east),
    warren_agent_cache:put(fence, #{open => Open, why => <<"so">>}),
    Context =
        warren_agent_fake:context(warren_agent_fake:amqp(#{{amqp_channel, wait_for_confirms} => Confirmed})),
    _ = warren_agent_probe:tick(warren_agent_probe:start(Context), Context),
    warren_agent_probe:last_result().

probe_result_is_cached_test_() ->
    [?_assertMatch(#{result := Result}, found(Confirmed, true))
     || {Result, Confirmed} <- [{ok, true}, {{error, timeout}, timeout}, {{error, false}, false}]]
        %% A closed region is not asked.
        ++ [?_assertEqual(none, found(true, false))].

confirm_that_takes_half_a_minute_counts_test() ->
    Slow = fun([_, {Limit, millisecond}]) when Limit > 30_000 -> true; (_) -> timeout end,
    ?assert(warren_agent_probe:is_recent(found(Slow, true), 100_000)).

election_in_the_queue_does_not_lead_clients_away_test() ->
    _ = found(true, true),
    Context =
        warren_agent_fake:context(warren_agent_fake:amqp(#{{amqp_channel, wait_for_confirms} => timeout})),
    _ = warren_agent_probe:tick(warren_agent_probe:start(Context), Context),
    #{result := {error, timeout}} = Result = warren_agent_probe:last_result(),
    ?assertMatch([{200, _}, {503, _}],
                 [warren_agent_probe:primary_response(warren_agent_fence:status(), Result, Now)
                  || Now <- [107_000, 110_000]]).

primary_test_() ->
    Open = #{open => true, why => <<"so">>},
    Good = #{result => ok, confirmed => 1000},
    [?_assertMatch({Code, _}, warren_agent_probe:primary_response(Finding, Found, Now))
     || {Code, Finding, Found, Now} <- [{200, Open, Good, 10_999}, {503, Open, Good, 11_000},
                                        {503, Open, #{result => {error, no}}, 1000},
                                        {503, Open, none, 1000}, {503, off, Good, 1000},
                                        {503, unknown, Good, 1000}]]
        ++ [?_assertEqual({503, ["closed: ", <<"so">>]},
                          warren_agent_probe:primary_response(Open#{open := false}, Good, 1000))].

a_confirmed_probe_is_recorded_test() ->
    warren_agent_fake:agent(east),
    warren_agent_cache:put(fence, #{open => true, why => <<"so">>}),
    Broker = warren_agent_fake:amqp(#{{amqp_channel, wait_for_confirms} => true}),
    Context = warren_agent_fake:context(Broker),
    _ = warren_agent_probe:tick(warren_agent_probe:start(Context), Context),
    ?assertMatch(#{result := ok}, warren_agent_probe:last_result()).
