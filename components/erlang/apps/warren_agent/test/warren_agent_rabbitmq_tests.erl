-module(warren_agent_rabbitmq_tests).

-include_lib("eunit/include/eunit.hrl").

missing_functions_are_listed_test() ->
    There = {lists, map, 2},
    Gone = [{lists, map, 7}, {no_such_module, f, 0}],
    ?assertEqual(Gone, warren_agent_rabbitmq:list_missing([There | Gone])).

%% None of RabbitMQ is here, so that all of it is missing.
every_required_function_is_checked_test() ->
    Functions = warren_agent_rabbitmq:required_functions(),
    ?assertEqual(Functions, warren_agent_rabbitmq:list_missing(Functions)).
