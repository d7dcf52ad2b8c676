-module(warren_agent_lag_tests).

-include_lib("eunit/include/eunit.hrl").

-define(QUEUE, {<<"shop">>, <<"warren.heartbeats">>}).
-define(KEY, {beat, ?QUEUE, <<"east">>}).

lag(Region, Found, Now) when is_atom(Region) -> lag(warren_agent_fake:config(Region), Found, Now);
lag(Config, Found, Now) ->
    [{By, Lag, AtLeast} || #{by := By, milliseconds := Lag, at_least := AtLeast}
                               <- warren_agent_lag:link_lags(Config, Found, Now)].

the_latest_heartbeat_tells_the_lag_test_() ->
    Found = #{?KEY => #{time => 10_000}, {listening, ?QUEUE} => 1},
    [?_assertEqual([{<<"heartbeat">>, Lag, false}], lag(west, Found, Now))
     || {Now, Lag} <- [{10_100, 0}, {11_000, 0}, {11_500, 500}, {71_000, 60_000}, {9_000, 0}]].

%% A link that runs and carries nothing falls further and further behind.
lag_without_a_heartbeat_is_a_lower_bound_test_() ->
    [?_assertEqual([{<<"heartbeat">>, Now - 2000, true}], lag(west, #{{listening, ?QUEUE} => 1000}, Now))
     || Now <- [3000, 60_000]] ++ [?_assertEqual([], lag(west, #{}, 5))].

source_reports_the_backlog_age_test_() ->
    Outbound = {watermark, {<<"shop">>, <<"federation: news -> warren-test-west">>}},
    [?_assertEqual([{<<"backlog">>, Lag, false}], lag(east, #{Outbound => Watermark}, 9000))
     || {Watermark, Lag} <- [{#{empty => true, at => 100}, 0}, {#{empty => false, oldest => 2500}, 6500}]].

slowest_route_sets_the_link_lag_test() ->
    #{beats := [Beat | _]} = Config = warren_agent_fake:config(west),
    Found = #{?KEY => #{time => 10_000}, {beat, {<<"shop">>, <<"two">>}, <<"east">>} => #{time => 4000}},
    ?assertEqual([{<<"heartbeat">>, 6000, false}],
                 lag(Config#{beats := [Beat, Beat#{queue := <<"two">>}]}, Found, 11_000)).

peers_test_() ->
    Peers = fun(Found, Now) -> warren_agent_lag:peer_liveness(warren_agent_fake:config(west), Found, Now) end,
    [?_assertEqual(#{<<"east">> => Heard}, Peers(#{?KEY => #{arrived => 1000}}, Now))
     || {Now, Heard} <- [{1500, true}, {10_999, true}, {11_000, false}]]
        ++ [?_assertEqual(#{<<"east">> => false}, Peers(#{}, 5))].
