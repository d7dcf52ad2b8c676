-module(warren_topology_stale_links_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PATH, "/api/policies/shop/warren.federation.audit").
-define(OURS, [{<<"policies">>, <<?PATH>>}]).

%% Of exchange audit, which is declared to come from west.
report(Upstream, Node, Since, Status) ->
    #{<<"vhost">> => <<"shop">>, <<"exchange">> => <<"audit">>, <<"upstream">> => Upstream,
      <<"timestamp">> => Since, <<"status">> => Status, <<"node">> => Node}.

dead(Reports) ->
    warren_topology_stale_links:find_stale_reports(warren_topology_fake:definitions(), ?OURS, Reports).

links_are_read_from_policies_and_sets_test() ->
    ?assertEqual([{<<"shop">>, <<"audit">>, <<"west">>}, {<<"shop">>, <<"warren.heartbeat">>, <<"west">>}],
                 warren_topology_stale_links:declared_links(warren_topology_fake:definitions())).

only_undeclared_links_are_stale_test_() ->
    [?_assertEqual(Dead, dead([report(Upstream, <<"n1">>, <<"10:00">>, Status)]))
     || {Dead, Upstream, Status} <- [{[], <<"west">>, <<"error">>},
                                     {[{<<"shop">>, <<"audit">>, <<"n1">>}], <<"north">>, <<"running">>}]].

newest_report_wins_and_running_breaks_a_tie_test() ->
    Reports = [report(<<"west">>, Node, Since, Status)
               || {Node, Since, Status} <- [{<<"n1">>, <<"10:00">>, <<"running">>},
                                            {<<"n2">>, <<"10:01">>, <<"running">>},
                                            {<<"n3">>, <<"10:01">>, <<"error">>}]],
    ?assertEqual([{<<"shop">>, <<"audit">>, Node} || Node <- [<<"n1">>, <<"n3">>]], dead(Reports)).

hand_made_federation_is_ignored_test() ->
    Report = report(<<"a">>, <<"n1">>, <<"10:00">>, <<"error">>),
    ?assertEqual([], warren_topology_stale_links:find_stale_reports(#{}, [], [Report])).

%% What is changed while a link from north is reported, look by look.
forgotten(Answers) ->
    Dead = iolist_to_binary(json:encode([report(<<"north">>, <<"rabbit@one.svc">>, <<"10:00">>,
                                                <<"error">>)])),
    Reports = [case Left of true -> {200, Dead}; false -> {200, <<"[]">>} end || Left <- Answers],
    {Client, Log} = warren_topology_fake:client(#{{get, "/api/federation-links"} => Reports,
                                                  {delete, "https://one.svc:15671" ++ ?PATH} => {204, <<>>},
                                                  {put, ?PATH} => {201, <<>>}}),
    Document = warren_topology_fake:definitions(),
    ok = warren_topology_stale_links:clear_stale_reports(Client, Document, ?OURS, 0),
    warren_topology_fake:changed(Log).

%% Its node gets the change, and the declared policy comes back; not for ever if the node does not listen.
stale_report_is_cleared_on_its_node_test_() ->
    Told = [{delete, "https://one.svc:15671" ++ ?PATH}, {put, ?PATH}],
    [?_assertEqual(Told, forgotten([true, false])),
     ?_assertEqual(lists:append(lists:duplicate(5, Told)), forgotten([true])),
     ?_assertEqual([], forgotten([false]))].

%% A bare policy would take away, for a moment, what the one in force gives the exchange.
effective_policy_is_preserved_test() ->
    Policy = <<"{\"priority\":7,\"definition\":{\"alternate-exchange\":\"y\","
               "\"federation-upstream\":\"u\"}}">>,
    {Client, _} = warren_topology_fake:client(
                    #{{get, "/api/exchanges/shop/a.b"} => {200, <<"{\"policy\":\"mine\"}">>},
                      {get, "/api/policies/shop/mine"} => {200, Policy}}),
    ?assertEqual(#{<<"pattern">> => <<"^a\\.b$">>, <<"apply-to">> => <<"exchanges">>,
                   <<"priority">> => 8,
                   <<"definition">> => #{<<"alternate-exchange">> => <<"y">>,
                                         <<"federation-upstream-set">> => <<"warren.none">>}},
                 warren_topology_stale_links:unfederated_policy(Client, <<"shop">>, <<"a.b">>)).
