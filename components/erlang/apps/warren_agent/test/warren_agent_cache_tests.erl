-module(warren_agent_cache_tests).

-include_lib("eunit/include/eunit.hrl").

entries_by_kind_test() ->
    warren_agent_fake:reset(),
    warren_agent_cache:put({a, 1}, x),
    warren_agent_cache:put({b, 1}, y),
    warren_agent_cache:put(a, z),
    ?assertEqual(#{{a, 1} => x}, warren_agent_cache:entries_of_kind(a)),
    warren_agent_cache:delete([a, c]),
    ?assertEqual(#{}, warren_agent_cache:entries_of_kind(a)),
    ?assertEqual([y, z, none], [warren_agent_cache:get(Key, none) || Key <- [{b, 1}, a, {a, 1}]]),
    warren_agent_cache:increment({a, 1}),
    warren_agent_cache:increment({a, 1}),
    ?assertEqual(2, warren_agent_cache:get({a, 1}, 0)).
