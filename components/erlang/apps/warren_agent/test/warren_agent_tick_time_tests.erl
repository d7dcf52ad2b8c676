-module(warren_agent_tick_time_tests).

-include_lib("eunit/include/eunit.hrl").

find_correction(Current) ->
    Broker = warren_agent_fake:broker(
               #{{application, get_env} => {ok, 5}, {net_kernel, get_net_ticktime} => Current,
                 {net_kernel, set_net_ticktime} => fun([To, _]) -> self() ! {set, To} end}),
    none = warren_agent_tick_time:tick(none, warren_agent_fake:context(Broker)),
    warren_agent_fake:got(set).

value_adopted_from_another_broker_is_corrected_test() ->
    ?assertEqual([5, none, none], lists:map(fun find_correction/1, [60, 5, {ongoing_change_to, 5}])).
