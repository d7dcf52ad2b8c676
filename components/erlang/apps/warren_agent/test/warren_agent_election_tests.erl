-module(warren_agent_election_tests).

-include_lib("eunit/include/eunit.hrl").

%% A voter that suspects east, and whose replica is so far behind its last renewal.
voter(Lag) ->
    Replica = #{complete => #{epoch => 1, clock => 100_000 - Lag} || is_integer(Lag)},
    Replica#{epoch => 1, heard => true, suspects => true, prevote => true, standing => false,
             grant => #{holder => east, epoch => 1, clock => 100_000}}.

standing(Name, Epoch, Lag) -> (voter(Lag))#{standing := true, vote => #{epoch => Epoch, for => Name}}.

view(Region, Peers) ->
    #{region => Region, members => [east, north, west], role => {1, east}, peers => Peers, now => 0,
      wall => 1_000_000, pause => #{paused => false},
      automatic => #{voters => [east, north, west], max_lag_ms => 30_000, hold_down_ms => 600_000}}.

vote(Ballot, View) ->
    maps:get(vote, element(1, warren_agent_election:take_part(Ballot, lost, none, View)), none).

find_obstacle(Ballot, View) -> warren_agent_election:find_obstacle(Ballot, lost, View).

only_the_most_complete_standby_stands_test() ->
    ?assertEqual(#{epoch => 2, for => west}, vote(voter(0), view(west, #{north => voter(1000)}))),
    ?assertEqual(none, vote(voter(1000), view(north, #{west => voter(0)}))).

nobody_stands_while_a_majority_hears_the_primary_test() ->
    View = view(west, #{north => (voter(0))#{suspects := false, prevote := false}}),
    ?assertEqual({none, none}, {vote(voter(0), View), find_obstacle(voter(0), View)}).

a_standby_beyond_the_lag_calls_a_person_test() ->
    View = view(west, #{north => voter(never)}),
    ?assertEqual({none, lag},
                 {vote(voter(30_001), View), find_obstacle(voter(30_001), View)}).

a_voter_votes_once_for_an_epoch_test() ->
    Voted = (voter(never))#{vote => #{epoch => 2, for => east}},
    ?assertEqual(#{epoch => 2, for => east}, vote(Voted, view(north, #{west => standing(west, 2, 0)}))),
    ?assertEqual(#{epoch => 3, for => west}, vote(Voted, view(north, #{west => standing(west, 3, 0)}))).

a_voter_refuses_a_less_complete_candidate_test() ->
    ?assertMatch(#{for := north}, vote(voter(0), view(north, #{west => standing(west, 2, 1000)}))).

a_pause_holds_the_election_back_test() ->
    View = view(west, #{north => voter(1000)}),
    Paused = View#{pause := #{paused => true}},
    ?assertEqual({none, paused},
                 {vote(voter(0), Paused), find_obstacle(voter(0), Paused)}).

a_recent_promotion_holds_back_only_the_successor_of_a_stalled_primary_test() ->
    View = view(west, #{north => voter(1000)}),
    Recent = (voter(0))#{elected => #{epoch => 1, at => 400_001}},
    ?assertEqual(#{epoch => 2, for => west}, vote(Recent, View)),
    ?assertMatch({Recent, #{prevote := false}}, warren_agent_election:take_part(Recent, stalled, none, View)),
    ?assertEqual(hold_down, warren_agent_election:find_obstacle(Recent, stalled, View)).

a_standby_that_refuses_for_its_alarm_is_not_reported_as_lagging_test() ->
    View = view(north, #{east => voter(never), west => (voter(0))#{prevote := false, alarm => true}}),
    ?assertEqual(alarm, warren_agent_election:find_obstacle(voter(never), stalled, View)).

a_majority_of_votes_elects_test() ->
    View = view(west, #{north => (voter(2000))#{vote => #{epoch => 2, for => west}}}),
    ?assertMatch({#{elected := #{epoch := 2, from := east, votes := [north, west], lag_ms := 1000}}, _},
                 warren_agent_election:take_part(standing(west, 2, 1000), lost, 0, View)).

an_outdated_standby_does_not_stand_test() ->
    View = (view(west, #{north => voter(never)}))#{outdated => true},
    ?assertEqual({none, outdated}, {vote(voter(0), View), find_obstacle(voter(0), View)}).

a_less_complete_standby_is_elected_in_place_of_an_outdated_one_test() ->
    Vote = #{epoch => 2, for => north},
    ?assertEqual(Vote, vote(voter(1000), view(north, #{west => (voter(0))#{outdated => true}}))),
    ?assertEqual(Vote, vote(voter(0), (view(west, #{north => standing(north, 2, 1000)}))#{outdated => true})).
