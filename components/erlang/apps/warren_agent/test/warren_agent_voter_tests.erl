-module(warren_agent_voter_tests).

-include_lib("eunit/include/eunit.hrl").

%% West's agent takes a turn; the store answers a write so.
take_turn(Fence, Answer) ->
    #{fence := Base} = warren_agent_fake:config(west),
    warren_agent_fake:agent(west, #{fence => maps:merge(Base, Fence)}),
    warren_agent_cache:put(fence, #{role => {1, <<"east">>}, open => false}),
    Context = warren_agent_fake:context(warren_agent_fake:broker(
        #{parameters => fun(_) -> none end, {khepri, create} => Answer})),
    warren_agent_voter:tick(warren_agent_voter:start(Context), Context).

automatic() ->
    #{automatic => #{voters => [<<"east">>, <<"west">>, <<"witness">>], lease_ms => 10_000,
                     max_lag_ms => 30_000, hold_down_ms => 600_000, max_stall_ms => 300_000}}.

a_ballot_is_told_only_when_it_is_stored_test() ->
    ?assertMatch(#{stored := unknown}, take_turn(automatic(), {error, exists})),
    ?assertEqual(none, warren_agent_voter:statement()),
    _ = take_turn(automatic(), ok),
    ?assertMatch(#{epoch := 1, armed := false}, warren_agent_voter:statement()).

a_stack_without_automatic_failover_stores_and_tells_nothing_test() ->
    ?assertMatch(#{stored := not_found}, take_turn(#{}, {error, written})),
    ?assertEqual({none, none}, {warren_agent_voter:statement(), warren_agent_voter:last_report()}).
