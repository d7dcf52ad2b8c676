-module(warren_agent_heartbeat_tests).

-include_lib("eunit/include/eunit.hrl").

heartbeat_survives_a_round_trip_test() ->
    Heartbeat = #{source => <<"east">>, time => 7000, marks => #{<<"q ä"/utf8>> => 1},
                  holes => [<<"orders">>]},
    Body = warren_agent_heartbeat:encode(Heartbeat),
    ?assertEqual({ok, Heartbeat}, warren_agent_heartbeat:decode(Body)),
    %% Agents of an earlier release want it.
    ?assertMatch(#{<<"seq">> := 7}, json:decode(Body)).

other_versions_and_messages_are_rejected_test_() ->
    [?_assertMatch({error, _}, warren_agent_heartbeat:decode(Body))
     || Body <- [<<"{\"v\":2,\"source\":\"e\",\"time\":1}">>, <<"hello">>, <<"[]">>, <<>>,
                 <<"{\"v\":1,\"source\":\"e\",\"time\":\"now\"}">>,
                 <<"{\"v\":1,\"source\":\"e\",\"time\":1,\"marks\":3}">>]].

missing_fields_default_to_empty_test() ->
    ?assertMatch({ok, #{marks := #{}, holes := []}},
                 warren_agent_heartbeat:decode(<<"{\"v\":1,\"source\":\"e\",\"time\":1}">>)).
