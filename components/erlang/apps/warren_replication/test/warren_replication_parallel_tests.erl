-module(warren_replication_parallel_tests).

-include_lib("eunit/include/eunit.hrl").

one_failure_spoils_no_other_result_test() ->
    ?assertEqual([6, failed, 2],
                 warren_replication_parallel:map(fun(Number) -> 6 div Number end, [1, 0, 3], failed)).
