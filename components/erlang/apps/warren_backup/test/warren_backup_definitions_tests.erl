-module(warren_backup_definitions_tests).

-include_lib("eunit/include/eunit.hrl").

what_is_not_utf8_costs_the_backup_only_itself_test() ->
    Export = #{queues => [#{name => <<233>>}, #{name => q, arguments => #{<<233>> => 1, a => 2}}],
               exchanges => [],
               bindings => [#{routing_key => <<233>>}, #{arguments => #{<<233>> => 1}}, #{routing_key => k}]},
    Send = fun(get, "/api/definitions", _) -> {200, <<"{\"queues\":[">>};
              (get_terms, "/api/definitions", _) -> {200, term_to_binary(Export)};
              (get, _, _) -> {500, <<>>};
              (get_terms, _, _) -> {200, term_to_binary([#{name => <<233>>, internal => true}])}
           end,
    ?assertEqual(#{<<"queues">> => [#{<<"name">> => <<"q">>, <<"arguments">> => #{<<"a">> => 2}}],
                   <<"exchanges">> => [], <<"bindings">> => [#{<<"routing_key">> => <<"k">>}]},
                 warren_backup_definitions:export(warren_topology_http:new_client("", Send, 0))).
