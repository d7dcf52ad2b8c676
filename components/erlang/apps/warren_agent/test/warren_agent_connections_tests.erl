-module(warren_agent_connections_tests).

-include_lib("eunit/include/eunit.hrl").

%% If a broker does not answer, it may have some.
tracked_test() ->
    Asked = fun(Counts) ->
                    Count = fun([[a, b], lists, map, [_, [_, _]], _]) -> Counts end,
                    warren_agent_connections:count_tracked(
                      warren_agent_fake:broker(#{{erpc, multicall} => Count}),
                      [a, b], [<<"a">>, <<"b">>])
            end,
    ?assertEqual({ok, #{<<"a">> => 3}}, Asked([{ok, [1, 0]}, {ok, [2, 0]}])),
    ?assertMatch({error, _}, Asked([{ok, [1, 0]}, {error, {erpc, noconnection}}])),
    ?assertEqual({ok, #{}}, warren_agent_connections:count_tracked(none, [a], [])).

%% Two brokers with these connections, of which RabbitMQ's tracking has some.
untracked(Open, Tracked, Info, Users) -> untracked(Open, [], Tracked, Info, Users).

untracked(Open, Others, Tracked, Info, Users) ->
    Test = self(),
    Broker = warren_agent_fake:broker(
               #{{erpc, multicall} => fun([[a, b], rabbit_networking, local_connections, [], _]) ->
                                              [{ok, Open}, {ok, []}];
                                         ([[a, b], rabbit_networking, local_non_amqp_connections, [], _]) ->
                                              [{ok, []}, {ok, Others}] end,
                 {gen_server, call} => fun([One, {info, [user]}]) -> Info(One) end,
                 {rabbit_connection_tracking, list_on_node} => [{tracked_connection, {a, <<"name">>}, One}
                                                                || One <- Tracked],
                 {rabbit_networking, connection_info} => fun([One, [user, vhost]]) ->
                                                                 Test ! {asked, One},
                                                                 Info(One)
                                                         end}),
    warren_agent_connections:find_untracked(Broker, [a, b], Users).

asked() -> receive {asked, One} -> [One | asked()] after 0 -> [] end.

untracked_connections_are_found_test() ->
    warren_agent_fake:reset(),
    [Link, App, Hangs, New, Gone] = All = [warren_agent_fake:process() || _ <- lists:seq(1, 5)],
    Info = fun(One) ->
                   case One of
                       App -> [{user, <<"app">>}, {vhost, <<"shop">>}];
                       Hangs -> error(timeout);
                       New -> [{user, ''}, {vhost, none}];
                       Gone -> exit({exception, {noproc, {gen_server, call, []}}})
                   end
           end,
    {ok, Found} = untracked(All, [Link], Info, [<<"app">>]),
    ?assertEqual(lists:sort([App, Hangs]), lists:sort(Found)),
    ?assertEqual(lists:sort(All -- [Link]), lists:sort(asked())),
    %% Each is asked once, except those that named no user.
    ?assertEqual({ok, Found}, untracked(All, [Link], Info, [<<"app">>])),
    ?assertEqual(lists:sort([New, Gone]), lists:sort(asked())),
    ?assertMatch({ok, [Hangs]}, untracked(All, [Link], Info, [<<"other">>])).

a_client_that_is_being_refused_does_not_count_test() ->
    warren_agent_fake:reset(),
    [Opening, Ending] = All = [warren_agent_fake:process() || _ <- lists:seq(1, 2)],
    Info = fun(One) when One =:= Opening -> [{user, <<"app">>}, {vhost, none}];
              (One) when One =:= Ending -> exit({exception, {normal, {gen_server, call, []}}})
           end,
    ?assertEqual({ok, []}, untracked(All, [], Info, [<<"app">>])),
    Admitted = fun(_) -> [{user, <<"app">>}, {vhost, <<"shop">>}] end,
    ?assertEqual({ok, [Opening]}, untracked([Opening], [], Admitted, [<<"app">>])),
    _ = asked().

untracked_connections_of_other_protocols_are_found_test() ->
    warren_agent_fake:reset(),
    [App, Reader, Known] = All = [warren_agent_fake:process() || _ <- lists:seq(1, 3)],
    Info = fun(One) -> [{user, maps:get(One, #{App => <<"app">>, Reader => <<"reader">>})}] end,
    ?assertEqual({ok, [{other, App}]}, untracked([], All, [Known], Info, [<<"app">>])).

failed_listing_is_an_error_test() ->
    Silent = warren_agent_fake:broker(#{{erpc, multicall} => [{ok, []}, {error, {erpc, timeout}}]}),
    ?assertMatch({error, _}, warren_agent_connections:find_untracked(Silent, [a, b], [<<"app">>])),
    ?assertEqual({ok, []}, warren_agent_connections:find_untracked(Silent, [a, b], [])).
