-module(warren_topology_link_states_tests).

-include_lib("eunit/include/eunit.hrl").

await(Answers) ->
    Encoded = [{200, iolist_to_binary(json:encode(Reports))} || Reports <- Answers],
    {Client, Log} = warren_topology_fake:client(#{{get, "/api/shovels"} => Encoded}),
    Probe = #{<<"path">> => <<"/api/shovels">>, <<"match">> => #{<<"name">> => <<"ours">>},
              <<"field">> => <<"state">>, <<"good">> => <<"running">>, <<"thing">> => <<"shovel ours">>},
    ok = warren_topology_link_states:await_running(Client, [Probe]),
    length(warren_topology_fake:asked(Log)).

only_the_links_own_report_ends_the_wait_test() ->
    ?assertEqual(3, await([[#{name => other, state => running}], [#{name => ours, state => starting}],
                           [#{name => ours, state => running}]])).

a_link_that_never_runs_fails_with_its_reason_test() ->
    Reports = [[#{name => ours, state => terminated, reason => etimedout}]],
    Why = try await(Reports) catch throw:{failed, Text} -> Text end,
    ?assertMatch({match, _}, re:run(Why, "shovel ours does not run \\(terminated: etimedout\\)")).

a_standby_does_not_wait_for_a_link_to_the_primary_test() ->
    Role = {200, <<"{\"value\": {\"epoch\": 2, \"primary\": \"west\"}}">>},
    {Client, _} = warren_topology_fake:client(#{{get, "/api/global-parameters/warren_role"} => Role}),
    Probe = #{<<"path">> => <<"/api/shovels">>, <<"match">> => #{}, <<"field">> => <<"state">>,
              <<"good">> => <<"running">>, <<"thing">> => <<"shovel ours">>},
    Await = fun(Region) ->
                    warren_topology_link_states:await_running(Client, [Probe#{<<"primary">> => Region}])
            end,
    ?assertEqual(ok, Await(<<"east">>)),
    ?assertThrow({failed, _}, Await(<<"west">>)).
