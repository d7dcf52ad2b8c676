-module(warren_agent_amqp_tests).

-include_lib("eunit/include/eunit.hrl").

refusals_are_errors_test_() ->
    [?_assertMatch({error, _}, warren_agent_amqp:connect(warren_agent_fake:broker(Answers), <<"v">>))
     || Answers <- [#{}, #{{amqp_connection, start} => {error, not_allowed}},
                    #{{amqp_connection, start} => {ok, nothing}}]].

connects_without_user_or_password_test() ->
    Broker = warren_agent_fake:broker(#{{amqp_connection, start} =>
                                            fun([Direct, <<"warden">>]) -> exit(Direct) end}),
    ?assertEqual({error, {exit, {amqp_params_direct, none, none, <<"shop">>, node(), none, []}}},
                 warren_agent_amqp:connect(Broker, <<"shop">>)).

%% The connection ends with the process that uses it.
a_connection_is_linked_test() ->
    Broker = warren_agent_fake:amqp(),
    Linked = fun(Connection) -> {links, Links} = process_info(self(), links),
    lists:member(Connection, Links) end,
    {ok, Connection} = warren_agent_amqp:connect(Broker, <<"v">>),
    ?assert(Linked(Connection)),
    ok = warren_agent_amqp:close(Broker, Connection),
    ?assertNot(Linked(Connection)).

failed_qos_prevents_the_subscription_test() ->
    Broker = warren_agent_fake:broker(#{{amqp_channel, call} => closing}),
    ?assertEqual({error, closing}, warren_agent_amqp:consume(Broker, self(), {<<"q">>, <<"t">>}, 1)).
