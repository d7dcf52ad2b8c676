-module(warren_agent_heartbeat_tests).

-include_lib("eunit/include/eunit.hrl").

heartbeat_survives_a_round_trip_test() ->
    Heartbeat = #{source => <<"east">>, time => 7000},
    ?assertEqual({ok, Heartbeat}, warren_agent_heartbeat:decode(warren_agent_heartbeat:encode(Heartbeat))).

other_versions_and_messages_are_rejected_test_() ->
    [?_assertMatch({error, _}, warren_agent_heartbeat:decode(Body))
     || Body <- [<<"{\"v\":2,\"source\":\"e\",\"time\":1}">>, <<"hello">>, <<"[]">>, <<>>,
                 <<"{\"v\":1,\"source\":\"e\",\"time\":\"now\"}">>]].

unknown_fields_are_ignored_test() ->
    ?assertEqual({ok, #{source => <<"e">>, time => 1}},
                 warren_agent_heartbeat:decode(<<"{\"v\":1,\"source\":\"e\",\"time\":1,\"marks\":{}}">>)).
