-module(warren_topology_terms_tests).

-include_lib("eunit/include/eunit.hrl").

terms_are_read_as_their_json_test() ->
    Queue = [{type, quorum}, {policy, ''}, {durable, true}, {arguments, #{<<"x">> => [1]}}, {type, later}],
    Json = ~'[{"type": "quorum", "policy": null, "durable": true, "arguments": {"x": [1]}}]',
    ?assertEqual(json:decode(Json), warren_topology_terms:decode(term_to_binary([Queue]))),
    ?assertEqual(json:decode(Json), warren_topology_terms:decode(Json)).

only_bytes_that_are_not_utf8_are_escaped_test() ->
    ?assertEqual(#{<<"\\xFF">> => [<<"é\\xE9"/utf8>>, 1]},
                 warren_topology_terms:escape_invalid(#{<<255>> => [<<"é"/utf8, 233>>, 1]})).
