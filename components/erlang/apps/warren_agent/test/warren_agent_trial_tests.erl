-module(warren_agent_trial_tests).

-include_lib("eunit/include/eunit.hrl").

the_first_trial_that_raises_is_named_test() ->
    Passes = {"pass", fun() -> false end},
    ?assertEqual(ok, warren_agent_trial:run_trials([Passes])),
    ?assertEqual({failed, "store", gone},
                 warren_agent_trial:run_trials([Passes, {"store", fun() -> exit(gone) end},
                                                {"read", fun() -> error(late) end}])).
