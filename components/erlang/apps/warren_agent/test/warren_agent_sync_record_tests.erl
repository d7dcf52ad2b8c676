-module(warren_agent_sync_record_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_agent_sync_record, [advance/3, describe/2, is_eligible/3]).

-define(EAST, <<"east">>).
-define(WEST, <<"west">>).
-define(NORTH, <<"north">>).

make_record(Serial, Standby) -> make_record(Serial, Standby, <<"continue">>).

make_record(Serial, Standby, Choice) ->
    #{epoch => 1, serial => Serial, id => <<"id">>, primary => ?EAST, standby => Standby,
      without_standby => Choice}.

make_ballot(Record) ->
    #{epoch => 1, armed => true, leased => 1, sync => Record, sync_epoch => 1, heard => true}.

make_view(Region, Peers) ->
    #{region => Region, members => [?EAST, ?WEST, ?NORTH], role => {1, ?EAST}, open => Region =:= ?EAST,
      peers => Peers, automatic => #{voters => [?EAST, ?WEST, ?NORTH]}, complete_until => 1}.

a_record_does_not_count_before_a_majority_has_it_test() ->
    {Named, Alone} = {make_ballot(make_record(1, ?WEST)), make_record(2, <<>>)},
    View = (make_view(?EAST, #{?NORTH => Named}))#{synchronous => #{proposal => Alone}},
    Proposed = advance(Named, false, View),
    ?assertMatch(#{latest := Alone, recorded := false}, describe(Proposed, View)),
    Accepted = advance(Named, false, make_view(?NORTH, #{?EAST => Proposed})),
    ?assertMatch(#{recorded := true}, describe(Proposed, View#{peers := #{?NORTH => Accepted}})).

a_standby_is_not_eligible_by_an_old_record_or_without_its_replica_test() ->
    {Named, View} = {make_ballot(make_record(1, ?WEST)), make_view(?WEST, #{})},
    ?assert(is_eligible(?WEST, Named, View)),
    ?assertNot(is_eligible(?NORTH, Named, View)),
    [?assertNot(is_eligible(?WEST, Named, maps:merge(View, Change)))
     || Change <- [#{peers => #{?NORTH => make_ballot(make_record(2, <<>>))}}, #{complete_until => none},
                   #{role => {2, ?EAST}}]].

a_voter_takes_no_record_until_its_candidate_has_withdrawn_test() ->
    Voted = (make_ballot(make_record(1, ?WEST)))#{vote => #{epoch => 2, for => ?WEST}},
    Follow = fun(Candidate) ->
                     Peers = #{?EAST => make_ballot(make_record(2, <<>>)), ?WEST => Candidate},
                     maps:get(serial, maps:get(sync, advance(Voted, false, make_view(?NORTH, Peers))))
             end,
    View = make_view(?WEST, #{}),
    ?assertEqual(1, Follow(advance(Voted, true, View))),
    ?assertEqual(1, Follow(advance(Voted#{elected => #{epoch => 2}}, false, View))),
    ?assertEqual(2, Follow(advance(Voted, false, View))).

without_voters_only_refusing_and_all_standbys_prove_anything_test() ->
    Promote = fun(Choice, Peers) ->
                      View = (make_view(?WEST, Peers))#{automatic := off, role := {2, ?WEST}},
                      Ballot = (make_ballot(make_record(1, ?WEST, Choice)))#{armed := false},
                      maps:get(inherited, describe(advance(Ballot, false, View), View))
              end,
    Told = #{sync_epoch => 2},
    ?assertEqual(?EAST, Promote(<<"refuse">>, #{?NORTH => Told})),
    ?assertEqual(none, Promote(<<"refuse">>, #{?NORTH => #{sync_epoch => 1}})),
    ?assertEqual(none, Promote(<<"refuse">>, #{?NORTH => Told#{sync => make_record(3, ?NORTH)}})),
    ?assertEqual(none, Promote(<<"continue">>, #{?NORTH => Told})),
    ?assertEqual(?EAST, Promote(<<"continue">>, #{?EAST => Told})).

turning_it_off_makes_every_standby_eligible_again_test() ->
    View = (make_view(?EAST, #{}))#{synchronous => off},
    Off = advance(make_ballot(make_record(1, <<>>)), false, View),
    ?assert(is_eligible(?NORTH, Off, View#{role := {2, ?WEST}})),
    ?assertEqual(Off, advance(Off, false, View)).

a_region_that_only_tells_its_record_is_not_taken_for_a_voter_test() ->
    Told = #{sync => make_record(1, ?WEST), sync_epoch => 1},
    ?assertEqual(Told, warren_agent_ballot:parse_statement(json:decode(iolist_to_binary(json:encode(Told))))).
