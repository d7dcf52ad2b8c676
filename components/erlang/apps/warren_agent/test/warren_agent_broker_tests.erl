-module(warren_agent_broker_tests).

-include_lib("eunit/include/eunit.hrl").

call_returns_a_result_or_an_error_test_() ->
    [?_assertEqual({ok, 3}, warren_agent_broker:call(node(), erlang, '+', [1, 2])),
     ?_assertMatch({error, _}, warren_agent_broker:call(node(), erlang, '+', [1, a])),
     ?_assertMatch({error, _}, warren_agent_broker:call('rabbit@nowhere', erlang, node, [])),
     ?_assertMatch({error, {error, {erpc, timeout}}},
                   warren_agent_broker:call(node(), timer, sleep, [60_000]))].

call_each_sends_one_request_test_() ->
    [?_assertEqual({ok, [1, 2]}, warren_agent_broker:call_each(node(), {erlang, abs}, [-1, 2])),
     ?_assertEqual({ok, []}, warren_agent_broker:call_each('rabbit@nowhere', {erlang, abs}, [])),
     ?_assertEqual({ok, [5, 6]}, warren_agent_broker:call_each_on(node(), node(), {erlang, '+', 4}, [1, 2])),
     ?_assertMatch({error, _}, warren_agent_broker:call_each(node(), {erlang, abs}, [-1, a]))].

%% Another node is asked by way of the broker's.
calls_reach_other_brokers_test() ->
    Asked = fun(erpc, call, [Node, M, F, A, _]) -> {Node, M, F, A} end,
    ?assertEqual({ok, {'rabbit@b', m, f, [1]}}, warren_agent_broker:call_on(Asked, 'rabbit@b', m, f, [1])).

%% One that hangs or fails takes nothing from the others, and all of them end.
parallel_test() ->
    Before = erlang:monotonic_time(millisecond),
    ?assertMatch([{ok, 1}, {error, timeout}, {error, {_, _}}, {ok, 4}],
                 warren_agent_broker:run_parallel([fun() -> 1 end, fun() -> timer:sleep(60_000) end,
                                                   fun() -> erlang:error(no) end, fun() -> 4 end])),
    ?assert(erlang:monotonic_time(millisecond) - Before < 4000).
