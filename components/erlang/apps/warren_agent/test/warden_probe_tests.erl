-module(warden_probe_tests).

-include_lib("eunit/include/eunit.hrl").

found(Confirmed, Open) ->
    warden_fake:agent(east),
    warden_cache:put(fence, #{open => Open, why => <<"so">>}),
    Context = warden_fake:context(warden_fake:amqp(#{{amqp_channel, wait_for_confirms} => Confirmed})),
    _ = warden_probe:tick(warden_probe:start(Context), Context),
    warden_probe:last_result().

probe_result_is_cached_test_() ->
    [?_assertMatch(#{result := Result}, found(Confirmed, true))
     || {Result, Confirmed} <- [{ok, true}, {{error, timeout}, timeout}, {{error, false}, false}]]
        %% A closed region is not asked.
        ++ [?_assertEqual(none, found(true, false))].

election_in_the_queue_does_not_lead_clients_away_test() ->
    _ = found(true, true),
    Context = warden_fake:context(warden_fake:amqp(#{{amqp_channel, wait_for_confirms} => timeout})),
    _ = warden_probe:tick(warden_probe:start(Context), Context),
    #{result := {error, timeout}} = Result = warden_probe:last_result(),
    ?assertMatch([{200, _}, {503, _}],
                 [warden_probe:primary_response(warden_fence:status(), Result, Now) || Now <- [107_000, 110_000]]).

primary_test_() ->
    Open = #{open => true, why => <<"so">>},
    Good = #{result => ok, confirmed => 1000},
    [?_assertMatch({Code, _}, warden_probe:primary_response(Finding, Found, Now))
     || {Code, Finding, Found, Now} <- [{200, Open, Good, 10_999}, {503, Open, Good, 11_000},
                                        {503, Open, #{result => {error, no}}, 1000},
                                        {503, Open, none, 1000}, {503, off, Good, 1000},
                                        {503, unknown, Good, 1000}]]
        ++ [?_assertEqual({503, ["closed: ", <<"so">>]},
                          warden_probe:primary_response(Open#{open := false}, Good, 1000))].
