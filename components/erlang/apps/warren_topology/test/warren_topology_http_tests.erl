-module(warren_topology_http_tests).

-include_lib("eunit/include/eunit.hrl").

a_leader_that_is_being_elected_is_waited_for_test() ->
    {Client, Log} = warren_topology_fake:client(
                      #{{get, "/x"} => [{503, <<>>}, {error, timeout}, {500, <<>>}, {200, <<"y">>}]}),
    ?assertEqual({200, <<"y">>}, warren_topology_http:get(Client, "/x")),
    ?assertEqual(4, length(warren_topology_fake:asked(Log))).

retries_are_limited_test() ->
    {Client, Log} = warren_topology_fake:client(#{{get, "/x"} => {error, econnrefused}}),
    ?assertEqual({error, econnrefused}, warren_topology_http:get(Client, "/x")),
    ?assertEqual(6, length(warren_topology_fake:asked(Log))).

client_error_is_not_retried_test_() ->
    [?_assertEqual({Code, <<>>}, warren_topology_http:delete(client(Code), "/x"))
     || Code <- [204, 400, 401, 404]].

client(Code) ->
    {Client, _} = warren_topology_fake:client(#{{delete, "/x"} => [{Code, <<>>}, {200, <<"again">>}]}),
    Client.

not_found_is_no_failure_test_() ->
    {Client, _} = warren_topology_fake:client(#{{get, "/x"} => {200, <<"[1]">>}, {get, "/y"} => {400, <<>>}}),
    [?_assertEqual([1], warren_topology_http:read(Client, "/x", none)),
     ?_assertEqual(none, warren_topology_http:read(Client, "/z", none)),
     ?_assertThrow({failed, <<"/y: unexpected answer 400: ", _/binary>>},
                   warren_topology_http:read(Client, "/y", none))].

a_node_is_asked_by_its_own_name_test() ->
    {Client, Log} = warren_topology_fake:client(#{}),
    _ = warren_topology_http:get(warren_topology_http:for_node(Client, <<"rabbit@one.nodes.svc">>), "/x"),
    ?assertEqual([{get, "https://one.nodes.svc:15671/x"}], warren_topology_fake:asked(Log)).

waits_until_the_api_answers_test() ->
    {Client, _} = warren_topology_fake:client(#{{get, "/api/overview"} => [{error, nxdomain}, {200, <<>>}]}),
    ?assertEqual(ok, warren_topology_http:wait_until_up(Client)).

unauthorized_fails_at_once_test() ->
    {Client, Log} = warren_topology_fake:client(#{{get, "/api/overview"} => {401, <<>>}}),
    ?assertThrow({failed, <<"the brokers do not know the administrator", _/binary>>},
                 warren_topology_http:wait_until_up(Client)),
    ?assertEqual(1, length(warren_topology_fake:asked(Log))).

timeout_names_the_api_test() ->
    {Client, Log} = warren_topology_fake:client(#{{get, "/api/overview"} => {error, econnrefused}}),
    ?assertThrow({failed, <<"the management API at https://broker:15671 did not answer", _/binary>>},
                 warren_topology_http:wait_until_up(Client)),
    ?assertEqual(60, length(warren_topology_fake:asked(Log))).

a_list_with_a_name_that_is_not_utf8_is_read_test_() ->
    Terms = {200, term_to_binary([[{name, <<"caf", 233>>}]])},
    [?_assertEqual([#{<<"name">> => <<"caf\\xE9">>}], warren_topology_http:read(Client, "/x", none))
     || Json <- [{500, <<>>}, {200, <<"[{">>}],
        {Client, _} <- [warren_topology_fake:client(#{{get, "/x"} => Json, {get_terms, "/x"} => Terms})]].

a_queue_without_members_is_not_asked_for_them_again_test_() ->
    [fun() ->
             {Client, Log} = warren_topology_fake:client(#{{get, "/status"} => {503, Body}}),
             ?assertMatch({503, _}, warren_topology_http:get(Client, "/status")),
             ?assertMatch([_], warren_topology_fake:asked(Log))
     end || Body <- [<<"{\"reason\":\"classic_queue_not_supported\"}">>,
                     <<"{\"reason\":\"not_quorum_queue\"}">>]].
