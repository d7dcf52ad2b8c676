-module(warren_agent_broker_store_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LIMITS, (#{<<"max-connections">> => 10, <<"max-channels">> => 20})).

broker(Answers) -> warren_agent_fake:broker(maps:merge(#{parameters => fun(_) -> none end}, Answers)).

%% The store of the leader, which has this answer.
store(Answer) -> broker(#{parameters => fun(_) -> Answer end}).

%% As RabbitMQ keeps a JSON object.
holds(Name, Object) -> store({runtime_parameters, Name, maps:to_list(Object)}).

missing() -> store(none).

%% As `warren failover` writes it, for both shapes.
role_test_() ->
    [Passive, Active] = json:decode(warren_agent_fake:document("roles")),
    Role = fun(Broker) -> warren_agent_broker_store:read_role(Broker) end,
    [?_assertEqual({ok, {2, <<"west">>}}, Role(holds(warren_role, Passive))),
     ?_assertEqual({ok, {3, #{<<"east">> => <<"west">>}}}, Role(holds(warren_role, Active))),
     ?_assertEqual({ok, none}, Role(missing()))]
        %% What can't be read may be there.
        ++ [?_assertMatch({error, _}, Role(Broker))
            || Broker <- [store({error, timeout}), warren_agent_fake:broker(#{}),
                          holds(warren_role, #{<<"what">> => 1})]].

a_role_is_raised_from_the_one_that_was_read_test() ->
    Old = {runtime_parameters, warren_role, [{<<"epoch">>, 1}, {<<"primary">>, <<"east">>}]},
    New = {runtime_parameters, warren_role, [{<<"epoch">>, 2}, {<<"primary">>, <<"west">>}]},
    Swapping = broker(#{{khepri, compare_and_swap} => fun([store, warren_role, O, N]) when O =:= Old,
                        N =:= New -> ok end,
                        {khepri, create} => fun([store, warren_role, N]) when N =:= New -> ok end}),
    ?assertEqual(ok, warren_agent_broker_store:raise_role(Swapping, {1, <<"east">>}, {2, <<"west">>})),
    ?assertEqual(ok, warren_agent_broker_store:raise_role(Swapping, none, {2, <<"west">>})),
    Changed = broker(#{{khepri, compare_and_swap} => {error, {khepri, mismatching_node, #{}}}}),
    ?assertMatch({error, _}, warren_agent_broker_store:raise_role(Changed, {1, <<"east">>}, {2, <<"west">>})).

%% As the topology job imports it.
declared_test_() ->
    #{<<"global_parameters">> := [#{<<"value">> := Fence} | _]} =
        json:decode(warren_agent_fake:document("definitions")),
    #{<<"users">> := Users} = Fence,
    Declared = fun(Broker) -> warren_agent_broker_store:read_declared(Broker) end,
    Expected = {ok, #{declared => {1, <<"east">>}, users => Users, lost => []}},
    [?_assertMatch(#{<<"till">> := #{<<"max-connections">> := _}}, Users),
     ?_assertEqual(Expected, Declared(holds(warren_fence, Fence))),
     ?_assertEqual(Expected, Declared(holds(warren_fence, Fence#{<<"users">> := [{User, maps:to_list(Limits)}
                                                                                 || User := Limits
                                                                                        <- Users]}))),
     ?_assertEqual({ok, #{declared => none, users => #{}, lost => []}}, Declared(missing())),
     ?_assertMatch({error, _}, Declared(holds(warren_fence, #{})))].

nodes_test_() ->
    Values = #{{a, whereis} => life, {b, whereis} => new, {c, whereis} => life,
               {a, warren_memory} => {life, known}, {b, warren_memory} => {life, known},
               {c, warren_memory} => none,
               {a, connection_max} => infinity, {b, connection_max} => 0, {c, connection_max} => 0},
    Nodes = fun(Known, Running) ->
                    Answer = fun([Asked, M, F, A, _]) ->
                                     Of = if M =:= erlang -> F; true -> lists:nth(2, A) end,
                                     [case Known of
                                          #{{Node, Of} := Value} -> {ok, Value};
                                          _ -> {error, timeout}
                                      end
                                      || Node <- Asked]
                             end,
                    warren_agent_broker_store:read_brokers(broker(#{{erpc, multicall} => Answer}), Running)
            end,
    [?_assertEqual({ok, [#{node => a, life => life, memory => known, shut => false},
                         %% RabbitMQ has ended there since, and its Erlang VM has not.
                         #{node => b, life => new, memory => none, shut => true},
                         #{node => c, life => life, memory => none, shut => true}]},
                         Nodes(Values, [a, b, c])),
     ?_assertMatch({error, _}, Nodes(maps:remove({b, whereis}, Values), [a, b])),
     ?_assertMatch({error, _}, Nodes(Values, []))].

sets(Result) ->
    Test = self(),
    broker(#{{application, set_env} => fun([_, Key, Value]) -> Test ! {set, Key, Value}, Result end,
             {erpc, cast} => fun([Node, gen_server, cast, [Part, soon]]) -> Test ! {set, Node, Part} end}).

all_sets() -> receive {set, Key, Value} -> [{Key, Value} | all_sets()] after 0 -> [] end.

%% The agent beside a broker that learns something is told to look.
unchanged_memory_is_not_written_test() ->
    Here = [#{node => 'rabbit@a', life => one, memory => new, shut => false},
            #{node => 'rabbit@b', life => two, memory => none, shut => true}],
    ?assertEqual(ok, warren_agent_broker_store:write_memory(sets(ok), Here, new)),
    ?assertEqual([{warren_memory, {two, new}}, {'rabbit@b', {warden_fence, 'warden@b'}}], all_sets()),
    ?assertEqual(ok, warren_agent_broker_store:open_gates(sets(ok), Here)),
    %% Those of MQTT, of streams, and AMQP's as the last.
    ?assertEqual([{max_connections, infinity}, {max_connections, infinity}, {connection_max, infinity}],
                 all_sets()),
    ?assertEqual({error, no}, warren_agent_broker_store:open_gates(sets(no), Here)),
    [_, _, _] = all_sets().

limits(Has, To) ->
    Test = self(),
    Broker = broker(#{{rabbit_auth_backend_internal, get_user_limits} => fun([_]) -> Has end,
                      {rabbit_auth_backend_internal, set_user_limits} =>
                          fun([User, Limits, <<"warren">>]) -> Test ! {set, User, Limits}, ok end}),
    ok = warren_agent_broker_store:set_user_limits(Broker, #{<<"a">> => ?LIMITS}, To),
    all_sets().

limits_test_() ->
    Fewer = fun(Key, Number) -> maps:put(Key, Number, ?LIMITS) end,
    Closed = Fewer(<<"max-connections">>, 0),
    [?_assertEqual([{<<"a">>, Set} || Set <- Sets], limits(Has, To))
     || {Sets, Has, To} <- [{[Closed], ?LIMITS, closed}, {[Closed], #{}, closed}, {[], Closed, closed},
                            {[?LIMITS], Closed, open}, {[?LIMITS], Fewer(<<"max-channels">>, 1), open},
                            {[], ?LIMITS, open},
                            %% There is no such user.
                            {[], undefined, closed}]].

limits_that_are_refused_are_an_error_test_() ->
    [?_assertMatch({error, _},
                   warren_agent_broker_store:set_user_limits(broker(Answers), #{<<"a">> => ?LIMITS}, closed))
     || Answers <- [#{}, #{{rabbit_auth_backend_internal, get_user_limits} => fun([_]) -> #{} end,
                           {rabbit_auth_backend_internal, set_user_limits} => {error_string, "no"}}]].
