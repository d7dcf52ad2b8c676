-module(warren_agent_connection_closer_tests).

-include_lib("eunit/include/eunit.hrl").

%% Who was told to end, in order of their names. Open: by user; none: they can't be listed.
told(Open, Untracked, Now) ->
    Test = self(),
    Tell = fun(One) -> Test ! {told, One}, ok end,
    Broker = warren_agent_fake:broker(
               #{{rabbit_connection_tracking, list_of_user} =>
                     fun([User]) when is_map(Open) -> maps:get(User, Open) end,
                 {rabbit_connection_tracking, close_connections} => fun([[One], _, 0]) -> Tell(One) end,
                 {code, ensure_loaded} => fun([Module]) -> {get(loading), Module} end,
                 {warren_replication_stomp, close_connection} => fun([One, _]) -> Tell({quietly, One}) end,
                 {erlang, send} => fun([One, {shutdown, _}]) -> Tell({ended, One}) end,
                 {rabbit_networking, close_connection} => fun([One, _]) -> Tell(One) end,
                 {rabbit_networking, close_all_user_connections} => fun([User, _]) -> Tell(User) end}),
    Users = if is_map(Open) -> maps:keys(Open); true -> [<<"a">>, <<"b">>] end,
    ok = warren_agent_connection_closer:close_connections(Broker, Users, Untracked, Now),
    lists:sort(told()).

told() -> receive {told, One} -> [One | told()] after 0 -> [] end.

%% One that hangs would hold the others up, and leave a process behind in the broker each time.
each_connection_is_closed_separately_with_backoff_test() ->
    warren_agent_fake:reset(),
    ?assertEqual([hangs, one, two], told(#{<<"a">> => [one, hangs], <<"b">> => [two]}, [], 0)),
    ?assertEqual([], told(#{<<"a">> => [hangs]}, [], 999)),
    ?assertEqual([hangs, new], told(#{<<"a">> => [hangs, new]}, [], 1000)),
    ?assertEqual([new], told(#{<<"a">> => [hangs, new]}, [], 2999)),
    ?assertEqual([hangs], told(#{<<"a">> => [hangs, new]}, [], 3000)),
    Day = lists:append([told(#{<<"a">> => [hangs]}, [], Second * 1000) || Second <- lists:seq(4, 86_400)]),
    ?assert(length(Day) < 40),
    ?assertEqual([], told(#{<<"a">> => []}, [], 86_401_000)),
    ?assertEqual(#{}, warren_agent_cache:get(closing, none)).

untracked_connection_is_closed_by_its_pid_test() ->
    warren_agent_fake:reset(),
    ?assertEqual([[self()], []], [told(#{}, [self()], Now) || Now <- [0, 999]]),
    ?assertEqual([{ended, self()}], told(#{}, [{other, self()}], 0)).

stomp_connection_is_closed_with_and_without_the_plugin_test() ->
    warren_agent_fake:reset(),
    Stomp = {tracked_connection, self(), {'STOMP', "1.2"}},
    put(loading, module),
    ?assertEqual([{quietly, Stomp}], told(#{<<"a">> => [Stomp]}, [], 0)),
    put(loading, error),
    ?assertEqual([Stomp], told(#{<<"a">> => [Stomp]}, [], 1000)).

failed_listing_falls_back_to_closing_by_user_test() ->
    ?assertEqual([<<"a">>, <<"b">>], told(none, [], 0)).
