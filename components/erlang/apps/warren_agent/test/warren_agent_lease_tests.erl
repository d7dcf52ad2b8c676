-module(warren_agent_lease_tests).

-include_lib("eunit/include/eunit.hrl").

renewal(Holder, Epoch, Clock) ->
    #{holder => Holder, epoch => Epoch, clock => Clock, ms => 10_000, healthy => true}.

is_granted(Renewal, Waited, Released) ->
    Ballot = warren_agent_lease:grant(Renewal, #{grant => renewal(east, 1, 5)}, Waited, Released),
    map_get(grant, Ballot) =:= Renewal.

view(Peers) ->
    #{region => east, role => {2, east}, open => false, peers => Peers,
      automatic => #{voters => [east, west, witness], lease_ms => 10_000}}.

another_holder_waits_until_the_grant_has_ended_or_is_released_test() ->
    ?assertNot(is_granted(renewal(west, 2, 1), 9999, #{east => 1})),
    ?assert(is_granted(renewal(west, 2, 1), 10_000, #{})),
    ?assert(is_granted(renewal(west, 2, 1), 0, #{east => 2})).

a_late_renewal_is_not_granted_test() ->
    ?assert(is_granted(renewal(east, 1, 6), 0, #{})),
    ?assertNot(is_granted(renewal(east, 1, 4), 99_000, #{})).

a_voter_that_may_have_lost_its_grant_waits_a_lease_test() ->
    ?assertEqual(#{}, warren_agent_lease:grant(renewal(east, 1, 1), #{}, 9999, #{})).

the_lease_is_that_of_the_last_request_with_a_majority_test() ->
    Renewed = fun(Grant) -> warren_agent_lease:find_renewed([1, 2, 3], #{grant => renewal(east, 2, 3)},
                                                            view(#{west => #{grant => Grant}})) end,
    ?assertEqual([2, none, none],
                 lists:map(Renewed, [renewal(east, 2, 2), renewal(east, 1, 2), renewal(east, 2, 9)])).

the_holder_stops_a_margin_early_test() ->
    ?assertEqual([4000, 9000, 54_000], lists:map(fun warren_agent_lease:usable_ms/1, [5000, 10_000, 60_000])).

a_persons_word_replaces_a_majority_only_until_there_is_one_test() ->
    Ballot = #{armed => true, leased => 1},
    ?assertNot(warren_agent_lease:is_enforced(Ballot, true, view(#{}))),
    ?assert(warren_agent_lease:is_enforced(Ballot, false, view(#{}))),
    ?assert(warren_agent_lease:is_enforced(Ballot, true, view(#{witness => #{heard => true}}))),
    ?assert(warren_agent_lease:is_enforced(Ballot#{leased := 2}, true, view(#{}))).
