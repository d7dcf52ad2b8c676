-module(warren_agent_heartbeat_publisher_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_agent_fake, [got/1]).

-define(EXCHANGE, <<"warren.heartbeat">>).

%% The agent of east, with these heartbeats to send.
begun(Beats, Broker) ->
    warren_agent_fake:agent(east, #{beats => Beats}),
    Context = warren_agent_fake:context(Broker),
    {warren_agent_heartbeat_publisher:tick(warren_agent_heartbeat_publisher:start(Context), Context),
     Context}.

sent() -> [Beat] = warren_agent_config:outgoing_heartbeats(warren_agent_fake:config(east)), Beat.

active_agent_sends_one_heartbeat_per_turn_test() ->
    Beat = sent(),
    %% Two links with one route share a heartbeat; another region's are not sent.
    {Open, Context} = begun([Beat, Beat#{link := <<"again">>}, Beat#{source := <<"north">>}],
                            warren_agent_fake:amqp()),
    {Publish, {amqp_msg, Properties, Body}} = got(published),
    ?assertEqual({'basic.publish', 0, ?EXCHANGE, <<>>, false, false}, Publish),
    ?assertEqual({'P_basic', <<"application/json">>, undefined, undefined, 2,
                  undefined, undefined, undefined, undefined, undefined, undefined,
                  <<"warren.heartbeat">>, undefined, undefined, undefined}, Properties),
    ?assertMatch({ok, #{time := 100_000}}, warren_agent_heartbeat:decode(Body)),
    ?assertEqual(none, got(published)),
    ?assertEqual(Open, warren_agent_heartbeat_publisher:tick(Open, Context)),
    ?assertMatch({_, _}, got(published)),
    warren_agent_fake:active(false),
    ?assertEqual(warren_agent_heartbeat_publisher:start(Context),
                 warren_agent_heartbeat_publisher:tick(Open, Context)),
    ?assertEqual({connection, none}, {got(closed), got(published)}).

failed_route_backs_off_without_blocking_others_test() ->
    Beat = sent(),
    {#{channels := Channels} = Open, Context} = begun([Beat, Beat#{routing_key := <<"gone">>}],
                                                      warren_agent_fake:amqp()),
    {_, {Channel, _}} = lists:keyfind({<<"shop">>, ?EXCHANGE, <<"gone">>}, 1, maps:to_list(Channels)),
    _ = [got(published), got(published)],
    Channel ! stop,
    Lost = receive
               {'DOWN', _, _, Channel, _} = Down ->
                   warren_agent_heartbeat_publisher:handle_message(Down, Open, Context)
           end,
    _ = warren_agent_heartbeat_publisher:tick(Lost, Context),
    ?assertMatch({{_, _, _, <<>>, _, _}, _}, got(published)),
    ?assertEqual(none, got(published)).

a_broker_that_refuses_is_counted_test() ->
    _ = begun([sent()], warren_agent_fake:amqp(#{{amqp_connection, start} => {error, not_allowed}})),
    ?assertEqual(1, warren_agent_cache:get({failures, warren_agent_heartbeat_publisher}, 0)).
