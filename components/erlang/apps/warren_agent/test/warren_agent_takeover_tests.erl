-module(warren_agent_takeover_tests).

-include_lib("eunit/include/eunit.hrl").

-define(E, <<"east">>).
-define(W, <<"west">>).

%% East's last role. The present is at 1000 s.
role(Epoch, Open, Time) -> {{told, ?E}, #{role => {Epoch, ?W}, open => Open, time => Time, arrived => Time}}.

waiting(Changed) ->
    maps:merge(#{id => <<"id">>, epoch => 2, from => ?E, to => ?W, kind => <<"planned">>,
                 state => <<"waiting">>, began => 990_000}, Changed).

%% With a replica that has east's acknowledgements until 999 s.
advance(Promotion, Role, Changed) ->
    View = (warren_agent_fake:view([Role]))#{replicas := #{?E => warren_agent_handover_tests:replica(#{})}},
    warren_agent_takeover:advance(Promotion, maps:merge(View, Changed)).

describe(#{state := <<"waiting">>}) -> wait;
describe(#{state := <<"replaying">>, kind := Kind}) -> binary_to_atom(Kind).

a_promotion_waits_for_the_old_primary_unless_it_is_lost_test_() ->
    {Heard, Silent, LongSilent} = {role(1, true, 999_900), role(1, true, 990_000), role(1, true, 970_000)},
    [?_assertEqual(Expected, describe(advance(waiting(Promotion), Role, View)))
     || {Expected, Promotion, Role, View} <-
            [{wait, #{}, Heard, #{}},
             {wait, #{}, Heard, #{lost => [?E]}},
             {wait, #{}, Silent, #{}},
             {wait, #{}, role(2, false, 999_900), #{}},
             {wait, #{asked => <<"planned">>}, LongSilent, #{}},
             {wait, #{asked => <<"failover">>}, Heard, #{replicas => #{?E => unknown}}},
             {planned, #{closed => 1, noticed => 998_000}, role(2, false, 999_900), #{}},
             {failover, #{}, Silent, #{lost => [?E]}},
             {failover, #{}, LongSilent, #{}},
             {failover, #{began => 700_000}, Heard, #{}},
             {wait, #{began => 700_000}, Heard, #{following => true}},
             {failover, #{asked => <<"planned">>}, Heard,
              #{following => true, request => #{epoch => 2, kind => <<"failover">>}}},
             {failover, #{asked => <<"failover">>}, Heard, #{}}]].

a_planned_change_that_ends_as_a_failover_loses_its_id_test() ->
    ?assertMatch(#{id := <<"epoch-2-east">>, kind := <<"failover">>},
                 advance(waiting(#{asked => <<"planned">>}), role(1, true, 990_000), #{lost => [?E]})).

a_promotion_without_a_replica_says_that_nothing_was_delivered_test() ->
    View = warren_agent_fake:view([role(2, false, 999_900)]),
    ?assertMatch(#{state := <<"done">>, kind := <<"planned">>, delivered := 0,
                   lacking := [<<"no messages of east are replicated to this region">>]},
                 warren_agent_takeover:advance(warren_agent_takeover:advance(waiting(#{}), View), View)).

an_unfinished_replay_of_standby_copies_never_counts_as_done_test() ->
    Stored = waiting(#{state => <<"replaying">>, marks => #{?E => #{<<"shop/work">> => 1}}}),
    ?assertEqual(Stored, advance(Stored, role(2, false, 999_900), #{})).
