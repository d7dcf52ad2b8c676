-module(warren_agent_publish_counter_tests).

-include_lib("eunit/include/eunit.hrl").

%% A turn with a broker whose exchanges have received this much; `gone`: it does not answer.
turn(Before, Taken) ->
    Answer = fun([['rabbit@a'], ets, select,
                  [exchange_metrics,
                   [{{{resource, <<"shop">>, exchange, <<"orders">>}, '$1', '_', '_', '_', '_'},
                     [], ['$1']}]], _]) ->
                     [case Taken of gone -> {error, {erpc, noconnection}}; _ -> {ok, Taken} end]
             end,
    Broker = warren_agent_fake:broker(#{{erpc, multicall} => Answer}),
    warren_agent_publish_counter:tick(Before, warren_agent_fake:context(Broker)).

fence(Open, Reachable) -> warren_agent_cache:put(fence, #{open => Open, reachable => Reachable}).

%% The agent of a closed region.
closed() ->
    warren_agent_fake:agent(east),
    fence(false, false).

publishes_to_a_closed_region_are_counted_test() ->
    closed(),
    Counted = fun(Before, Taken) ->
                      Next = turn(Before, Taken),
                      {Next, warren_agent_publish_counter:published_while_closed()}
              end,
    {First, 0} = Counted(#{}, [40]),
    {Second, 3} = Counted(First, [43]),
    %% It was restarted, and counts anew; then it does not answer for a moment.
    {Third, 5} = Counted(turn(Second, []), [2]),
    {_, 6} = Counted(turn(Third, gone), [3]).

%% Neither while it is open, nor while it closes.
publishes_before_the_close_are_not_counted_test_() ->
    [?_test(begin
                closed(),
                Closed = turn(#{}, [40]),
                fence(Open, true),
                ?assertEqual(#{}, turn(Closed, [50])),
                fence(false, false),
                _ = turn(turn(#{}, [60]), [60]),
                ?assertEqual(0, warren_agent_publish_counter:published_while_closed())
            end) || Open <- [true, false]].

passive_agent_queries_nothing_test() ->
    closed(),
    warren_agent_fake:active(false),
    ?assertEqual(#{}, turn(#{'rabbit@a' => 1}, [9])).

failed_query_is_counted_as_a_failure_test() ->
    closed(),
    Broken = warren_agent_fake:context(warren_agent_fake:broker(#{})),
    ?assertEqual(#{'rabbit@a' => 1}, warren_agent_publish_counter:tick(#{'rabbit@a' => 1}, Broken)),
    ?assertEqual(1, warren_agent_cache:get({failures, warren_agent_publish_counter}, 0)).
