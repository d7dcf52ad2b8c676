-module(warren_replication_detached_tests).

-include_lib("eunit/include/eunit.hrl").

a_change_ends_although_its_caller_is_killed_test() ->
    Test = self(),
    Change = fun() -> Test ! {begun, self()}, receive go_on -> Test ! ended end end,
    {Caller, Monitor} = spawn_monitor(fun() -> warren_replication_detached:run(Change) end),
    Process = receive {begun, Pid} -> Pid end,
    exit(Caller, kill),
    receive {'DOWN', Monitor, _, _, killed} -> ok end,
    Ending = monitor(process, Process),
    Process ! go_on,
    ?assertEqual(ended, receive ended -> ended; {'DOWN', Ending, _, _, Reason} -> Reason end),
    demonitor(Ending, [flush]).

the_caller_gets_the_result_or_the_exception_test() ->
    ?assertEqual(done, warren_replication_detached:run(fun() -> done end)),
    ?assertError(refused, warren_replication_detached:run(fun() -> error(refused) end)),
    ?assertExit(killed, warren_replication_detached:run(fun() -> exit(self(), kill) end)).
