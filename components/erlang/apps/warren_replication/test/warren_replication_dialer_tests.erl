-module(warren_replication_dialer_tests).

-include_lib("eunit/include/eunit.hrl").

hanging_attempt_delays_no_other_and_its_late_connection_is_closed_test() ->
    Test = self(),
    Connect = fun(Address) -> Test ! {attempt, Address, self()}, receive succeed -> {ok, Address} end end,
    Close = fun(Connection) -> Test ! {closed, Connection} end,
    spawn_link(fun() -> Test ! {result, warren_replication_dialer:connect_first([a, b], Connect, Close)} end),
    [{Dead, Hanging}, {Alive, Second}] = [receive {attempt, To, Pid} -> {To, Pid} end || _ <- [1, 2]],
    ?assertNotEqual(Dead, Alive),
    Second ! succeed,
    ?assertEqual({ok, Alive}, receive {result, Result} -> Result end),
    Hanging ! succeed,
    ?assertEqual(Dead, receive {closed, Late} -> Late end).

refusal_is_returned_test_() ->
    [?_assertEqual({error, refused}, warren_replication_dialer:connect_first([a], Connect, fun(_) -> ok end))
     || Connect <- [fun(_) -> {error, refused} end, fun(_) -> exit(refused) end]].
