-module(warren_agent_revision_tests).

-include_lib("eunit/include/eunit.hrl").

measure(Value) ->
    warren_agent_fake:agent(west),
    Broker = warren_agent_fake:broker(#{{rabbit_runtime_parameters, value_global} => Value,
                                        {rabbit_feature_flags, get_stability} => undefined}),
    warren_agent_revision:measure(warren_agent_fake:context(Broker)).

the_record_is_reported_without_its_items_test() ->
    ?assertEqual(#{<<"digest">> => <<"d">>, <<"serial">> => 2},
                 measure(<<"{\"v\": 1, \"digest\": \"d\", \"serial\": 2, \"local\": {}}">>)),
    ?assertEqual(null, measure(not_found)).
