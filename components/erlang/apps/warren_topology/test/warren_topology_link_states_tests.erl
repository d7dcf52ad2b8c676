-module(warren_topology_link_states_tests).

-include_lib("eunit/include/eunit.hrl").

await(Answers) -> await(Answers, #{}, true).

await(Answers, Keys, IsChanged) ->
    Encoded = [{200, iolist_to_binary(json:encode(Reports))} || Reports <- Answers],
    {Client, Log} = warren_topology_fake:client(#{{get, "/api/shovels"} => Encoded}),
    Probe = #{<<"path">> => <<"/api/shovels">>, <<"match">> => #{<<"name">> => <<"ours">>},
              <<"field">> => <<"state">>, <<"good">> => <<"running">>, <<"thing">> => <<"shovel ours">>},
    ok = warren_topology_link_states:await_running(Client, [maps:merge(Probe, Keys)], IsChanged),
    length(warren_topology_fake:asked(Log)).

only_the_links_own_report_ends_the_wait_test() ->
    ?assertEqual(3, await([[#{name => other, state => running}], [#{name => ours, state => starting}],
                           [#{name => ours, state => running}]])).

a_link_that_never_runs_fails_with_its_reason_test() ->
    Reports = [[#{name => ours, state => terminated, reason => etimedout}]],
    Why = try await(Reports) catch throw:{failed, Text} -> Text end,
    ?assertMatch({match, _},
                 re:run(Why, "shovel ours does not run \\(terminated: the other broker does not answer\\)")).

%% Returns answers in which the link runs after twenty checks.
start_late(Reason) ->
    lists:duplicate(20, [#{name => ours, state => terminated, reason => Reason}])
        ++ [[#{name => ours, state => running}]].

only_a_broker_outside_ends_the_wait_by_refusing_the_login_test() ->
    Answers = start_late(<<"{auth_failure,\"ACCESS_REFUSED - Login was \"\n  \"refused\"}">>),
    ?assertThrow({failed, <<"the link of shovel ours does not run (terminated: Login was refused). "
                            "Check the user, and run up again.">>},
                 await(Answers, #{<<"remedy">> => <<"Check the user">>}, false)),
    ?assertEqual(21, await(Answers)).

the_attempt_that_changes_a_link_outside_says_why_the_next_one_waits_test() ->
    Answers = start_late(<<"failed to connect to source">>),
    Outside = #{<<"remedy">> => <<"Check the user">>},
    Why = try await(Answers, Outside, true) catch throw:{waiting, Text} -> Text end,
    ?assertMatch({match, _}, re:run(Why, "failed to connect to source\\). Check the user")),
    ?assertEqual(21, await(Answers, Outside, false)).

a_standby_does_not_wait_for_a_link_to_the_primary_test() ->
    Role = {200, <<"{\"value\": {\"epoch\": 2, \"primary\": \"west\"}}">>},
    {Client, _} = warren_topology_fake:client(#{{get, "/api/global-parameters/warren_role"} => Role}),
    Probe = #{<<"path">> => <<"/api/shovels">>, <<"match">> => #{}, <<"field">> => <<"state">>,
              <<"good">> => <<"running">>, <<"thing">> => <<"shovel ours">>},
    Await = fun(Region) ->
                    Probes = [Probe#{<<"primary">> => Region}],
                    warren_topology_link_states:await_running(Client, Probes, true)
            end,
    ?assertEqual(ok, Await(<<"east">>)),
    ?assertThrow({failed, _}, Await(<<"west">>)).
