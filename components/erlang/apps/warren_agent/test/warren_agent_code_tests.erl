-module(warren_agent_code_tests).

-include_lib("eunit/include/eunit.hrl").

changed_code_changes_the_digest_test() ->
    Directory = "code-" ++ integer_to_list(erlang:unique_integer([positive])),
    File = filename:join(Directory, "warren_agent-0123456789.json.bz2.b64"),
    ok = filelib:ensure_path(Directory),
    Empty = warren_agent_code:code_digest(Directory),
    ok = file:write_file(File, "one"),
    One = warren_agent_code:code_digest(Directory),
    ?assertEqual(One, warren_agent_code:code_digest(Directory)),
    ok = file:write_file(File, "two"),
    Two = warren_agent_code:code_digest(Directory),
    ok = file:write_file(filename:join(Directory, "current_archive"), filename:basename(File)),
    ?assertEqual(4, length(lists:usort([Empty, One, Two, warren_agent_code:code_digest(Directory)]))).

voters_agents_restart_one_at_a_time_test() ->
    Restarting =
        fun(Fence, Now) -> [Node || Node <- [a, b, c],
                                    warren_agent_code:can_restart(Fence, Node, [a, b, c], [], Now)] end,
    ?assertEqual([[a], [], [b], [c]],
                 [Restarting(#{automatic => #{}}, Now) || Now <- [0, 20_000, 40_000, 85_000]]),
    ?assertEqual([a, b, c], Restarting(#{}, 20_000)).

single_agents_of_different_regions_restart_one_at_a_time_test() ->
    Voters = [<<"west">>, <<"east">>, <<"north">>],
    ?assertEqual([[<<"east">>], [], [<<"north">>], [<<"west">>]],
                 [[Region || Region <- Voters, can_restart_single(Region, Voters -- [Region], Now)]
                  || Now <- [0, 20_000, 40_000, 85_000]]).

single_agent_stays_while_the_majority_needs_its_vote_test() ->
    ?assertNot(can_restart_single(<<"north">>, [<<"east">>], 40_000)).

single_agent_that_hears_nobody_takes_new_code_test() ->
    ?assert(can_restart_single(<<"north">>, [], 40_000)).

can_restart_single(Region, Heard, Now) ->
    Fence = #{region => Region, automatic => #{voters => [<<"west">>, <<"east">>, <<"north">>]}},
    warren_agent_code:can_restart(Fence, a, [a], Heard, Now).
