-module(warren_watchdog_access_tests).

-include_lib("eunit/include/eunit.hrl").

only_links_operators_and_own_users_pass_a_closed_fence_test() ->
    Passes = fun(User) -> warren_watchdog_access:is_exempt(User, [<<"admin">>]) end,
    ?assert(lists:all(Passes, [<<"admin">>, <<"link:east.west:1">>, <<"warren.leftovers">>, <<"none">>,
                               none])),
    ?assertNot(lists:any(Passes, [<<"app">>, <<"link-shovels">>, <<"warren">>, <<>>, undefined])).
