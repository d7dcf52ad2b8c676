-module(warren_agent_drills_tests).

-include_lib("eunit/include/eunit.hrl").

measured(Kept, Changed) ->
    warren_agent_fake:agent(east, Changed),
    Broker = warren_agent_fake:broker(#{parameters => fun(warren_drilled) -> Kept end}),
    warren_agent_drills:measure(warren_agent_fake:context(Broker)).

last_drill_time_is_reported_test_() ->
    Kept = {runtime_parameters, warren_drilled, [{<<"time">>, 1_795_578_920}]},
    [?_assertEqual(Expected, measured(Answer, Changed))
     || {Expected, Answer, Changed} <-
            [{1_795_578_920, Kept, #{}}, {0, none, #{}},
             {unknown, {error, timeout}, #{}}, {unknown, Kept, #{fence => off}},
             {unknown, {runtime_parameters, warren_drilled, [{<<"at">>, 1}]}, #{}}]].
