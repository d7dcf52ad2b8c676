-module(warren_replication_checkpoint_tests).

-include_lib("eunit/include/eunit.hrl").

region_is_behind_unless_it_has_the_receivers_checkpoint_test() ->
    ?assertEqual([false, false, true, true, true],
                 [warren_replication_checkpoint:is_behind(Own, {<<"a">>, 5})
                  || Own <- [{<<"a">>, 5}, {<<"a">>, 6}, {<<"a">>, 4}, {<<"b">>, 9}, none]]),
    ?assertNot(warren_replication_checkpoint:is_behind(none, none)).
