-module(warren_agent_channels_tests).

-include_lib("eunit/include/eunit.hrl").

new() ->
    warren_agent_fake:reset(),
    warren_agent_channels:new(test).

one_connection_per_vhost_and_one_channel_per_purpose_test() ->
    All = new(),
    Broker = warren_agent_fake:amqp(),
    {new, A, One} = warren_agent_channels:ensure_channel({a}, <<"v">>, Broker, All),
    {open, A, One} = warren_agent_channels:ensure_channel({a}, <<"v">>, Broker, One),
    {new, B, Two} = warren_agent_channels:ensure_channel({b}, <<"v">>, Broker, One),
    {new, _, #{connections := Connections} = Three} =
        warren_agent_channels:ensure_channel({c}, <<"w">>, Broker, Two),
    ?assertNotEqual(A, B),
    ?assertEqual([<<"v">>, <<"w">>], maps:keys(Connections)),
    Left = warren_agent_channels:close_all_except([{a}, {b}], Broker, Three),
    ?assertEqual([{a}, {b}], lists:sort(warren_agent_channels:open_purposes(Left))),
    ?assertEqual(All, warren_agent_channels:close_all(Broker, Three)),
    ?assertEqual([channel, connection, connection, none],
                 [warren_agent_fake:got(closed) || _ <- lists:seq(1, 4)]).

a_lost_connection_is_opened_again_test() ->
    Broker = warren_agent_fake:amqp(),
    {new, _, #{connections := #{<<"v">> := Connection}} = One} =
        warren_agent_channels:ensure_channel({a}, <<"v">>, Broker, new()),
    Lost = warren_agent_channels:handle_closure({'EXIT', Connection, noconnection}, Broker, One),
    {new, _, #{connections := #{<<"v">> := Other}}} = warren_agent_channels:ensure_channel({b}, <<"v">>,
                                                                                           Broker, Lost),
    ?assertNotEqual(Connection, Other).

other_messages_change_nothing_test() ->
    All = new(),
    ?assertEqual([All, All], [warren_agent_channels:handle_closure(Message, none, All)
                              || Message <- [{'basic.consume_ok', <<"t">>},
                                             {'DOWN', make_ref(), process, self(), x}]]).

%% The broker answers no basic.qos.
failed_consume_starts_a_backoff_test() ->
    Broker = warren_agent_fake:amqp(#{{amqp_channel, call} => closing}),
    Consume =
        fun(Channels) -> warren_agent_channels:consume({a}, {<<"v">>, <<"q">>}, Broker, Channels) end,
    Failed = Consume(new()),
    ?assertEqual({[], Failed}, {warren_agent_channels:open_purposes(Failed), Consume(Failed)}),
    ?assertEqual(1, warren_agent_cache:get({failures, test}, 0)).
