-module(warren_agent_role_tests).

-include_lib("eunit/include/eunit.hrl").

-define(E, <<"east">>).
-define(W, <<"west">>).
-define(N, <<"north">>).

memory(Changed) ->
    maps:merge(warren_agent_role:cluster_memory([], <<"boot">>, 1000), Changed).

peer(Role) -> #{role => Role, open => false, heard => true, answered => true}.

%% East, of two regions, has just started as the primary that it was.
seen(Changed) ->
    maps:merge(#{region => ?E, members => [?E, ?W], lost => [], without_quorum => closed, declared => {1, ?E},
                 stored => {1, ?E}, memory => memory(#{}), now => 2000, vouched => none, peers => #{},
                 observers => #{}},
               Changed).

decide(Changed) -> warren_agent_role:decide(seen(Changed)).

open(Changed) -> maps:get(open, decide(Changed)).

why(Changed) -> binary_to_list(maps:get(why, decide(Changed))).

says(Text, Changed) ->
    ?assert(string:find(why(Changed), Text) =/= nomatch, why(Changed)).

%% Who promotes a region that has just started says so of that start, and of no other.
vouched_region_opens_test_() ->
    Promoted = #{declared => {1, ?W}, stored => {2, ?E}},
    [?_assertNot(open(Promoted)),
     ?_assert(open(Promoted#{vouched => {2, <<"boot">>}})),
     ?_assertNot(open(Promoted#{vouched => {2, <<"an earlier one">>}})),
     ?_assertNot(open(Promoted#{vouched => {1, <<"boot">>}})),
     ?_assertNot(open(#{stored => {2, ?W}, vouched => {2, <<"boot">>}})),
     %% Whoever is seen to be open still is to close first.
     ?_assertNot(open(Promoted#{vouched => {2, <<"boot">>},
                                peers => #{?W => (peer({1, ?W}))#{open := true, answered := false}}}))].

%% After a start.

restarted_region_is_closed_until_a_peer_answers_test_() ->
    [?_assertNot(open(#{})),
     ?_assertNot(open(#{stored => none})),
     ?_test(says("0 of 1 other regions answered since, and 1 must", #{})),
     ?_assert(open(#{peers => #{?W => peer({1, ?E})}})),
     ?_assert(open(#{stored => none, peers => #{?W => peer({1, ?E})}})),
     ?_assertMatch(#{role := none, open := false}, decide(#{declared => none, stored => none})),
     ?_assertMatch(#{role := {2, ?W}},
                   decide(#{declared => none, stored => none, peers => #{?W => peer({2, ?W})}})),
     ?_assert(open(#{declared => none, peers => #{?W => peer({1, ?E})}})),
     %% Heard, and not of this start: what was on its way before.
     ?_assertNot(open(#{peers => #{?W => (peer({1, ?E}))#{answered => false}}})),
     %% Who answered since, and is silent by now, has answered.
     ?_assert(open(#{peers => #{?W => (peer({1, ?E}))#{heard => false}}}))].

two_of_three_regions_are_a_quorum_test_() ->
    Three = [?E, ?W, ?N],
    Silent = #{role => {1, ?E}, open => false, heard => false, answered => false},
    [?_assertNot(open(#{members => Three})),
     ?_assert(open(#{members => Three, peers => #{?W => Silent, ?N => peer({1, ?E})}})),
     ?_assertNot(open(#{members => [<<"south">>, <<"up">> | Three],
                        peers => #{?W => Silent, ?N => peer({1, ?E})}})),
     ?_assert(open(#{members => [<<"south">>, <<"up">> | Three],
                     peers => #{?W => peer({1, ?E}), ?N => peer({1, ?E})}}))].

two_of_four_regions_are_no_quorum_test_() ->
    Four = [?E, ?W, ?N, <<"south">>],
    [?_assertNot(open(#{members => Four, peers => #{?W => peer({1, ?E})}})),
     ?_assert(open(#{members => Four, peers => #{?W => peer({1, ?E}), ?N => peer({1, ?E})}}))].

a_region_without_others_opens_at_once_test() ->
    ?assert(open(#{members => [?E]})).

it_is_settled_once_a_majority_answered_test_() ->
    [?_assertMatch(#{settled := false}, decide(#{})),
     ?_assertMatch(#{settled := true}, decide(#{peers => #{?W => peer({1, ?W})}})),
     ?_assertMatch(#{settled := true}, decide(#{memory => memory(#{settled => true})}))].

without_quorum_setting_test_() ->
    Late = #{without_quorum => open, now => 31_000},
    [?_assertNot(open(Late#{now => 30_999})),
     ?_assert(open(Late)),
     ?_test(says("opened without a quorum as dr.without_quorum says", Late)),
     %% Whoever looks later is told so too, until another region has answered.
     ?_test(says("opened without a quorum as dr.without_quorum says",
                 Late#{memory => memory(#{opened => 1})})),
     ?_assertEqual("primary at epoch 1", why(Late#{memory => memory(#{opened => 1}),
                                                   peers => #{?W => peer({1, ?E})}})),
     ?_assertNot(open(Late#{without_quorum => closed})),
     ?_assertNot(open(Late#{stored => {2, ?W}})),
     ?_assertNot(open(Late#{peers => #{?W => (peer({1, ?W}))#{open => true, answered => false}}}))].

a_restarted_primary_listens_for_a_lost_region_and_then_opens_test_() ->
    Lost = #{lost => [?W], now => 11_000},
    [?_assertMatch(#{open := true, settled := true}, decide(Lost)),
     ?_assertMatch(#{open := false, settled := false}, decide(Lost#{now => 10_999})),
     ?_test(says("listens for 10 s whether a lost region is back: west", Lost#{now => 2000})),
     ?_assertNot(open(Lost#{peers => #{?W => (peer({2, ?W}))#{answered := false}}})),
     ?_assert(open(Lost#{declared => {1, #{}}, stored => {2, #{?W => ?E}}}))].

regions_that_are_not_lost_still_need_a_majority_test_() ->
    Three = #{members => [?E, ?W, ?N], lost => [?W], now => 11_000},
    Five = Three#{members => [?E, ?W, ?N, <<"south">>, <<"up">>], lost => [?W, <<"up">>]},
    [?_assertNot(open(Three)),
     ?_test(says("0 of 1 other regions answered since, and 1 must", Three)),
     ?_assert(open(Three#{lost => [?N, ?W]})),
     ?_assertNot(open(Five)),
     ?_assert(open(Five#{peers => #{?N => peer({1, ?E})}}))].

a_linked_third_region_counts_for_the_majority_test_() ->
    Asia = fun(Peer) -> #{observers => #{<<"asia">> => Peer}} end,
    Two = #{observers => #{<<"asia">> => peer({1, ?E}), <<"up">> => silent}},
    [?_assert(open(Asia(peer({1, ?E})))),
     ?_assertNot(open(Asia((peer({1, ?E}))#{answered := false}))),
     ?_test(says("0 of 2 other regions answered since, and 1 must", Asia(silent))),
     ?_assertNot(open(Two)),
     ?_assert(open(Two#{lost => [<<"up">>], now => 11_000}))].

silent_third_regions_take_no_majority_away_test_() ->
    Silent = #{observers => #{<<"asia">> => silent, <<"up">> => silent}},
    [?_assert(open(Silent#{peers => #{?W => peer({1, ?E})}})),
     ?_assert(open(Silent#{lost => [?W], now => 11_000}))].

a_third_region_that_knows_a_successor_keeps_the_region_closed_and_changes_no_role_test_() ->
    Replaced = #{observers => #{<<"asia">> => peer({2, ?W})}, now => 31_000},
    [?_assertMatch(#{open := false, role := {1, ?E}}, decide(Replaced)),
     ?_test(says("asia has heard of a promotion at epoch 2", Replaced)),
     ?_assertNot(open(Replaced#{lost => [?W]})),
     ?_assertNot(open(Replaced#{without_quorum => open})),
     ?_assert(open(Replaced#{memory => memory(#{settled => true, opened => 1})}))].

%% Whose epoch it is.

a_higher_epoch_closes_wherever_it_comes_from_test_() ->
    Opened = #{memory => memory(#{settled => true, opened => 1})},
    [?_assert(open(Opened)),
     ?_assertNot(open(Opened#{declared => {2, ?W}})),
     ?_assertNot(open(Opened#{stored => {2, ?W}})),
     ?_assertNot(open(Opened#{peers => #{?W => peer({2, ?W})}})),
     %% Silent by now, and of before the start: an epoch that was told is never taken back.
     ?_assertNot(open(Opened#{peers => #{?W => #{role => {2, ?W}, open => false, heard => false,
                                                 answered => false}}})),
     ?_assertMatch(#{role := {2, ?W}}, decide(Opened#{peers => #{?W => peer({2, ?W})}})),
     ?_test(says("west is primary at epoch 2", Opened#{stored => {2, ?W}}))].

highest_epoch_wins_test_() ->
    [?_assertMatch(#{role := {3, ?N}},
                   decide(#{declared => {2, ?W}, peers => #{?N => peer({3, ?N}), ?W => peer({2, ?W})}})),
     ?_assertMatch(#{role := {4, ?E}}, decide(#{stored => {4, ?E}, declared => {2, ?W}}))].

an_epoch_is_never_lowered_test() ->
    ?assertMatch(#{role := {5, ?W}},
                 decide(#{stored => {5, ?W}, declared => {1, ?E}, peers => #{?W => peer({2, ?W})}})).

all_regions_break_an_epoch_tie_alike_test_() ->
    [?_assertMatch(#{role := {2, ?W}}, decide(#{stored => {2, ?E}, peers => #{?W => peer({2, ?W})}})),
     ?_assertMatch(#{role := {2, ?W}},
                   decide(#{region => ?W, stored => {2, ?W}, peers => #{?E => peer({2, ?E})}}))].

another_primary_without_another_epoch_changes_nothing_test_() ->
    Edited = #{memory => memory(#{settled => true, opened => 1}), declared => {1, ?W}},
    [?_assert(open(Edited)),
     ?_assertMatch(#{role := {1, ?E}}, decide(Edited)),
     ?_assertNot(open(Edited#{region => ?W}))].

%% A promotion.

promoted_region_opens_when_the_old_primary_has_closed_test_() ->
    Promoted = #{region => ?W, declared => {2, ?W}, memory => memory(#{settled => true})},
    Old = (peer({1, ?E}))#{open => true},
    [?_assertNot(open(Promoted#{peers => #{?E => Old}})),
     ?_test(says("waits for east to close", Promoted#{peers => #{?E => Old}})),
     ?_assert(open(Promoted#{peers => #{?E => Old#{open => false}}})),
     %% Lost: it is not waited for.
     ?_assert(open(Promoted#{peers => #{?E => Old#{heard => false, answered => false}}})),
     ?_assert(open(Promoted))].

region_promoted_at_startup_needs_a_quorum_test_() ->
    Promoted = #{region => ?W, declared => {2, ?W}},
    [?_assertNot(open(Promoted)),
     ?_assert(open(Promoted#{peers => #{?E => peer({2, ?W})}}))].

open_region_stays_open_test_() ->
    Open = #{memory => memory(#{settled => true, opened => 1})},
    [?_assert(open(Open)),
     %% One that has not heard yet that it was replaced closes by itself.
     ?_assert(open(#{memory => memory(#{settled => true, opened => 2}), stored => {2, ?E},
                     peers => #{?W => (peer({1, ?W}))#{open => true}}})),
     %% Open at an earlier epoch is not open at this one.
     ?_assertNot(open(#{memory => memory(#{settled => true, opened => 1}), stored => {3, ?E},
                        peers => #{?W => (peer({2, ?W}))#{open => true}}}))].

%% Where each region serves traffic of its own.

own(Changed) ->
    maps:merge(#{declared => {1, #{}}, stored => {1, #{}}, memory => memory(#{settled => true, opened => 1})},
               Changed).

each_region_is_open_beside_the_others_test_() ->
    West = (peer({1, #{}}))#{open := true},
    Started = own(#{memory => memory(#{})}),
    [?_assert(open(own(#{peers => #{?W => West}}))),
     ?_test(says("serves its own traffic at epoch 1", own(#{}))),
     %% After a start it waits for an answer as a primary does, and for nobody to close.
     ?_assertNot(open(Started)),
     ?_test(says("can't know whether another region has taken that over by now: 0 of 1", Started)),
     ?_assert(open(Started#{peers => #{?W => West}})),
     ?_assertNot(open(Started#{peers => #{?W => West#{answered := false}}})),
     ?_assert(open(Started#{without_quorum => open, now => 31_000,
                            peers => #{?W => West#{answered := false}}}))].

a_region_whose_traffic_was_taken_over_closes_test_() ->
    Taken = {2, #{?E => ?W}},
    [?_assertNot(open(own(#{peers => #{?W => (peer(Taken))#{open := true}}}))),
     ?_assertNot(open(own(#{stored => Taken}))),
     ?_assertNot(open(own(#{declared => Taken}))),
     ?_assertNot(open(own(#{stored => Taken, vouched => {2, <<"boot">>}}))),
     ?_test(says("west has taken over its traffic at epoch 2", own(#{stored => Taken}))),
     %% The stack file's dr.lost says nothing at the same epoch.
     ?_assertNot(open(own(#{stored => Taken, declared => {2, #{}}}))),
     ?_assertEqual("west has taken over its traffic at epoch 2",
                   why(own(#{stored => Taken, declared => {2, #{}}})))].

region_that_takes_over_stays_open_test_() ->
    Taken = {2, #{?W => ?E}},
    Old = (peer({1, #{}}))#{open := true},
    [?_assert(open(own(#{stored => Taken, peers => #{?W => Old}}))),
     ?_test(says("serves its own traffic and that of west at epoch 2", own(#{stored => Taken}))),
     ?_assert(open(own(#{stored => Taken, memory => memory(#{opened => 1})}))),
     ?_assertNot(open(own(#{stored => Taken, memory => memory(#{})}))),
     ?_assert(open(own(#{stored => Taken, memory => memory(#{}), vouched => {2, <<"boot">>}})))].

traffic_is_handed_back_by_a_higher_epoch_test_() ->
    Closed = own(#{stored => {2, #{?E => ?W}}, memory => memory(#{settled => true})}),
    Back = (peer({3, #{}}))#{open := true},
    [?_assert(open(Closed#{peers => #{?W => Back}})),
     %% Another one's stays where it is.
     ?_assertNot(open(Closed#{peers => #{?W => Back#{role := {3, #{?E => ?W}}}}}))].

another_shape_needs_another_epoch_test_() ->
    [?_assertNot(open(own(#{stored => {1, ?W}}))),
     ?_assert(open(own(#{stored => {1, ?W}, declared => {2, #{}}})))].

serves_test_() ->
    [?_assertEqual(Serves, warren_agent_role:is_serving(?E, {1, Whose}))
     || {Whose, Serves} <- [{?E, true}, {?W, false}, {#{}, true}, {#{?W => ?E}, true}, {#{?E => ?W}, false}]].

role_survives_a_round_trip_test_() ->
    Read = fun(Role) ->
                   warren_agent_role:from_fields(
                     json:decode(iolist_to_binary(json:encode(warren_agent_role:to_fields(Role)))))
           end,
    [?_assertEqual(Role, Read(Role)) || Role <- [{2, ?W}, {2, #{}}, {3, #{?E => ?W}}]] ++
    [?_assertEqual({2, #{?E => ?W}},
                   warren_agent_role:from_fields(#{<<"epoch">> => 2, <<"taken">> => [{?E, ?W}]})),
     ?_assertEqual(error, warren_agent_role:from_fields(#{<<"epoch">> => 2, <<"taken">> => null})),
     ?_assertEqual(error, warren_agent_role:from_fields(#{<<"epoch">> => 2}))].

%% What brokers remember.

no_memory_means_a_new_boot_test() ->
    ?assertMatch(#{boot := <<"new">>, since := 7, settled := false, opened := none},
                 warren_agent_role:cluster_memory([], <<"new">>, 7)).

restarted_broker_gets_the_cluster_memory_test() ->
    Known = memory(#{settled => true, opened => 3}),
    ?assertEqual(Known, warren_agent_role:cluster_memory([Known], <<"new">>, 7)),
    ?assertEqual(Known, warren_agent_role:cluster_memory([Known, Known], <<"new">>, 7)).

memories_are_merged_after_a_partition_test() ->
    One = memory(#{boot => <<"b">>, settled => true, opened => 2}),
    Other = memory(#{boot => <<"a">>, settled => false, opened => none}),
    Both = #{boot => <<"a">>, settled => true, opened => 2},
    ?assertEqual(Both,
                 maps:with(maps:keys(Both), warren_agent_role:cluster_memory([One, Other], <<"new">>, 7))),
    ?assertEqual(Both,
                 maps:with(maps:keys(Both), warren_agent_role:cluster_memory([Other, One], <<"new">>, 7))),
    ?assertMatch(#{opened := 5}, warren_agent_role:cluster_memory([One, One#{opened => 5}], <<"new">>, 7)).
