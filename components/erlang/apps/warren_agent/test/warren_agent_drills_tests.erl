-module(warren_agent_drills_tests).

-include_lib("eunit/include/eunit.hrl").

measured(Kept, Changed) ->
    warren_agent_fake:agent(east, Changed),
    Broker =
        warren_agent_fake:broker(#{{rabbit_db_rtparams, khepri_global_rp_path} => fun([Name]) -> Name end,
                                   {rabbit_khepri, get} => fun([warren_drilled, _]) -> Kept end}),
    warren_agent_drills:measure(warren_agent_fake:context(Broker)).

last_drill_time_is_reported_test_() ->
    Kept = {ok, {runtime_parameters, warren_drilled, [{<<"time">>, 1_795_578_920}]}},
    [?_assertEqual(Expected, measured(Answer, Changed))
     || {Expected, Answer, Changed} <-
            [{1_795_578_920, Kept, #{}}, {0, {error, {khepri, node_not_found, #{}}}, #{}},
             {unknown, {error, timeout}, #{}}, {unknown, Kept, #{fence => off}},
             {unknown, {ok, {runtime_parameters, warren_drilled, [{<<"at">>, 1}]}}, #{}}]].
