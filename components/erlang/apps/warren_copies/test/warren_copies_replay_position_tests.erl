-module(warren_copies_replay_position_tests).

-include_lib("eunit/include/eunit.hrl").

%% Heartbeats of these times, at offsets 10, 20, and so on.
found(Time, Times) ->
    lists:foldl(fun(_, {_, _} = Found) -> Found;
                   ({Offset, One}, Search) -> warren_copies_replay_position:add_heartbeat(One, Offset, Search)
                end, warren_copies_replay_position:new(Time),
                lists:enumerate(10, 10, Times)).

finds_the_last_heartbeat_before_the_time_test_() ->
    [?_assertEqual({at, 20}, found(250, [100, 200, 300, 400])),
     ?_assertEqual({at, 20}, found(200, [100, 200, 300])),
     %% After a break some come again: the first time counts, so that nothing between is left out.
     ?_assertEqual({at, 20}, found(250, [100, 200, 300, 100, 200, 300])),
     ?_assertEqual({at, 40}, found(250, [100, 200, 100, 200, 300]))].

no_heartbeat_before_the_time_test() -> ?assertEqual({later, 300}, found(250, [300, 400])).

stream_ends_before_the_time_test_() ->
    [?_assertEqual({at, 20}, warren_copies_replay_position:finish_search(found(999, [100, 200]))),
     ?_assertEqual({later, none}, warren_copies_replay_position:finish_search(found(999, [])))].

each_attempt_looks_further_back_test() ->
    [First, Second, Third | _] =
        [warren_copies_replay_position:lookback_ms(Attempt) || Attempt <- lists:seq(0, 3)],
    ?assert(First < Second),
    ?assertEqual(first, Third).
