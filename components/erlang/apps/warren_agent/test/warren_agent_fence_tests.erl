-module(warren_agent_fence_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LIMITS, (#{<<"max-connections">> => 10})).
-define(CLOSED, (#{<<"max-connections">> => 0})).
-define(DECLARED, [{<<"epoch">>, 1}, {<<"primary">>, <<"east">>}, {<<"users">>, #{<<"app">> => ?LIMITS}}]).

held(Table, Key) -> element(2, hd(ets:lookup(Table, Key))).

put(Table, Key, Value) -> true = ets:insert(Table, {Key, Value}), ok.

%% A cluster of one broker, with a table of what it holds.
broker(Table) ->
    warren_agent_fake:broker(
      #{{warren_replication, fence_users} => [], {rabbit_runtime_parameters, value_global} => not_found,
        parameters => fun(Name) -> case held(Table, Name) of
                                       none -> none;
                                       Value -> {runtime_parameters, Name, Value}
                                   end end,
        {khepri, create} => fun([_, Name, {_, _, Value}]) -> put(Table, Name, Value) end,
        {khepri, compare_and_swap} => fun([_, Name, _, {_, _, Value}]) -> put(Table, Name, Value) end,
        {erpc, multicall} => fun([[Node], erlang, whereis, _, _]) when is_atom(Node) -> [{ok, life}];
                                ([_, lists, map, [_, Users], _]) ->
                                     [{ok, [length(held(Table, connections)) || _ <- Users]}];
                                ([_, rabbit_networking, local_connections, _, _]) ->
                                        [{ok, held(Table, untracked)}];
                                ([_, rabbit_networking, local_non_amqp_connections, _, _]) -> [{ok, []}];
                                ([_, _, _, [_, warren_memory, _], _]) -> [{ok, held(Table, memory)}];
                                ([_, _, _, [_, connection_max, _], _]) -> [{ok, held(Table, gate)}] end,
        {application, set_env} => fun([_, warren_memory, Value]) -> put(Table, memory, Value);
                                     ([_, max_connections, infinity]) -> ok;
                                     ([_, connection_max, Value]) ->
                                          put(Table, lifted_at, held(Table, limits)),
                                          put(Table, gate, Value) end,
        {rabbit_auth_backend_internal, get_user_limits} => fun(_) -> held(Table, limits) end,
        {rabbit_auth_backend_internal, set_user_limits} => fun([_, Limits, _]) -> put(Table, limits,
                                                                                      Limits) end,
        {rabbit_connection_tracking, list_of_user} => fun(_) -> held(Table, connections) end,
        {rabbit_connection_tracking, list_on_node} => [],
        {rabbit_networking, connection_info} => [{user, <<"app">>}, {vhost, <<"shop">>}],
        {rabbit_networking, close_connection} =>
            fun([One, _]) -> put(Table, untracked, held(Table, untracked) -- [One]) end,
        {rabbit_connection_tracking, close_connections} =>
            fun([Some, _, 0]) -> put(Table, connections, held(Table, connections) -- Some) end}).

%% East's agent, beside a broker that has just started, apart from what is held already.
begun(Held) ->
    Table = ets:new(cluster, [public]),
    true = ets:insert(Table, maps:to_list(maps:merge(
        #{memory => none, gate => 0, warren_role => none, warren_promoted => none, warren_fence => ?DECLARED,
          warren_promotion_request => none, warren_returned => none, warren_declared => none,
          limits => ?LIMITS, connections => [], untracked => []}, Held))),
    warren_agent_fake:agent(east),
    Context = warren_agent_fake:context(broker(Table)),
    {Table, Context, fun(State) -> warren_agent_fence:tick(State, Context) end}.

%% All brokers restart: what they remembered is gone.
restarted(Table) -> put(Table, memory, {dead, element(2, held(Table, memory))}).

%% West reports that it has heard of this boot.
answered(Told) ->
    #{boot := Boot} = warren_agent_fence:status(),
    warren_agent_cache:put({told, <<"west">>},
                           maps:merge(#{source => <<"west">>, role => {1, <<"east">>}, open => false,
                                        heard => #{<<"east">> => Boot}, arrived => 100_000}, Told)).

%% Who is told of a change, by now.
wakes() -> receive {woken, Part} -> [Part | wakes()] after 20 -> [] end.

listening(Part) ->
    Test = self(),
    spawn_link(fun() -> true = register(Part, self()), Test ! Part, heard(Test, Part) end),
    receive Part -> ok end.

heard(Test, Part) -> receive {'$gen_cast', soon} -> Test ! {woken, Part}, heard(Test, Part) end.

status_change_wakes_the_workers_once_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {_, _, Tick} = begun(#{}),
              lists:foreach(fun listening/1, [warren_agent_role_sync, warren_agent_probe]),
              _ = Tick(#{}),
              ?assertEqual([warren_agent_probe, warren_agent_role_sync], lists:sort(wakes())),
              _ = Tick(#{}),
              ?assertEqual([], wakes()),
              answered(#{}),
              _ = Tick(#{}),
              ?assertEqual([warren_agent_probe, warren_agent_role_sync], lists:sort(wakes()))
      end).

a_start_closes_first_and_opens_the_gate_then_test() ->
    {Table, _, Tick} = begun(#{}),
    _ = Tick(#{}),
    ?assertMatch(#{open := false, reachable := false, role := {1, <<"east">>}}, warren_agent_fence:status()),
    ?assertEqual([{<<"epoch">>, 1}, {<<"primary">>, <<"east">>}], held(Table, warren_role)),
    ?assertEqual({infinity, ?CLOSED}, {held(Table, gate), held(Table, lifted_at)}),
    answered(#{}),
    _ = Tick(#{}),
    ?assertMatch(#{open := true, reachable := true}, warren_agent_fence:status()),
    ?assertEqual(?LIMITS, held(Table, limits)),
    %% Another agent, or the same one started again, goes on.
    warren_agent_cache:delete([told]),
    _ = Tick(#{}),
    ?assertMatch(#{open := true}, warren_agent_fence:status()),
    restarted(Table),
    _ = Tick(#{}),
    ?assertMatch(#{open := false}, warren_agent_fence:status()),
    ?assertEqual(?CLOSED, held(Table, limits)).

%% A running stack gets a fence: its brokers restart one by one before anything is declared.
enabling_the_fence_keeps_a_serving_region_open_test() ->
    {Table, _, Tick} = begun(#{warren_fence => none}),
    warren_agent_cache:put(config, (warren_agent_config:current())#{replication => #{}}),
    State = Tick(#{}),
    ?assertMatch(#{open := false, role := none}, warren_agent_fence:status()),
    ?assertEqual({?LIMITS, infinity, none},
                 {held(Table, limits), held(Table, gate), held(Table, warren_role)}),
    put(Table, warren_fence, ?DECLARED),
    _ = Tick(State),
    ?assertMatch(#{open := true, settled := true}, warren_agent_fence:status()),
    ?assertEqual(?LIMITS, held(Table, limits)),
    %% Only that once.
    restarted(Table),
    _ = Tick(#{}),
    ?assertMatch(#{open := false}, warren_agent_fence:status()).

%% Its users belong to other owners, so the fence names none. The plugin has not counted its streams yet.
a_cluster_that_gets_its_first_standby_never_closes_test() ->
    Items = [{<<"users">>, [<<"/api/users/admin">>]}],
    {Table, _, Tick} = begun(#{warren_fence => none, warren_declared => Items}),
    warren_agent_cache:put(config, (warren_agent_config:current())#{replication => #{}}),
    _ = Tick(#{}),
    ?assertMatch(#{open := true, role := none}, warren_agent_fence:status()),
    put(Table, warren_declared, [{<<"global_parameters">>, [<<"/api/global-parameters/warren_fence">>]}]),
    _ = Tick(#{}),
    ?assertMatch(#{open := true, role := none}, warren_agent_fence:status()),
    put(Table, warren_fence, [{<<"epoch">>, 1}, {<<"primary">>, <<"east">>}, {<<"users">>, #{}}]),
    _ = Tick(#{}),
    ?assertMatch(#{open := true, role := {1, <<"east">>}}, warren_agent_fence:status()).

a_new_region_stays_closed_while_its_first_job_runs_test() ->
    Items = [{<<"global_parameters">>, [<<"/api/global-parameters/warren_fence">>]}],
    {_, _, Tick} = begun(#{warren_fence => none, warren_declared => Items}),
    _ = Tick(#{}),
    ?assertMatch(#{open := false, role := none}, warren_agent_fence:status()).

recreated_region_waits_for_a_quorum_test() ->
    {Table, _, Tick} = begun(#{warren_fence => none, limits => ?CLOSED}),
    _ = Tick(#{}),
    put(Table, warren_fence, ?DECLARED),
    _ = Tick(#{}),
    ?assertMatch(#{open := false, role := {1, <<"east">>}}, warren_agent_fence:status()),
    ?assertEqual(?CLOSED, held(Table, limits)).

a_higher_epoch_closes_and_ends_connections_test() ->
    {Table, Context, Tick} = begun(#{}),
    _ = Tick(#{}),
    answered(#{}),
    _ = Tick(#{}),
    put(Table, connections, [one, two]),
    answered(#{role => {2, <<"west">>}}),
    _ = Tick(#{}),
    ?assertMatch(#{open := false, reachable := true, connections := 2}, warren_agent_fence:status()),
    ?assertEqual({?CLOSED, []}, {held(Table, limits), held(Table, connections)}),
    ?assertEqual([{<<"epoch">>, 2}, {<<"primary">>, <<"west">>}], held(Table, warren_role)),
    _ = Tick(#{}),
    ?assertMatch(#{reachable := false, connections := 0}, warren_agent_fence:status()),
    %% One that hangs is told again and again, and keeps nobody waiting for ever.
    At = fun(Time) ->
                 put(Table, connections, [hangs]),
                 _ = warren_agent_fence:tick(#{}, Context#{clock := fun() -> Time end}),
                 maps:with([reachable, connections], warren_agent_fence:status())
         end,
    ?assertEqual(#{reachable => true, connections => 1}, At(109_999)),
    ?assertEqual(#{reachable => false, connections => 1}, At(110_000)).

%% RabbitMQ's tracking may have lost one, which must not go on publishing.
a_connection_that_is_not_tracked_ends_too_test() ->
    {Table, _, Tick} = begun(#{untracked => [self()]}),
    _ = Tick(#{}),
    ?assertMatch(#{open := false, reachable := true, connections := 1}, warren_agent_fence:status()),
    ?assertEqual([], held(Table, untracked)),
    _ = Tick(#{}),
    ?assertMatch(#{reachable := false, connections := 0}, warren_agent_fence:status()).

open_region() ->
    {_, _, Tick} = Begun = begun(#{}),
    _ = Tick(#{}),
    answered(#{}),
    _ = Tick(#{}),
    Begun.

minority_of_the_brokers_does_not_close_the_region_test() ->
    {Table, _, Tick} = open_region(),
    restarted(Table),
    warren_agent_cache:put(node, (warren_agent_node:status())#{absent := ['rabbit@b', 'rabbit@c']}),
    _ = Tick(#{}),
    ?assertEqual(?LIMITS, held(Table, limits)),
    ?assertEqual(<<"could not reach a majority of the brokers: rabbit@b, rabbit@c do not answer">>,
                 warren_agent_fence:last_failure()).

closing_region_is_reachable_until_a_slow_broker_answers_test() ->
    {_, _, Tick} = open_region(),
    answered(#{role => {2, <<"west">>}}),
    Reachable = fun(Slow) ->
                        warren_agent_cache:put(node, (warren_agent_node:status())#{unresponsive := Slow}),
                        _ = Tick(#{}),
                        map_get(reachable, warren_agent_fence:status())
                end,
    ?assertEqual([true, false, false], lists:map(Reachable, [['rabbit@b'], [], ['rabbit@b']])).

failed_read_changes_nothing_test() ->
    {Table, #{broker := Broker} = Context, Tick} = begun(#{}),
    Broken = Context#{broker := fun(rabbit_khepri, get_many, _) -> {error, timeout};
                                   (M, F, A) -> Broker(M, F, A) end},
    ?assertEqual(#{<<"x">> => ?LIMITS}, warren_agent_fence:tick(#{<<"x">> => ?LIMITS}, Broken)),
    ?assertEqual({0, 1}, {held(Table, gate), warren_agent_cache:get({failures, warren_agent_fence}, 0)}),
    ?assertEqual(unknown, warren_agent_fence:status()),
    %% What was found is not known for long.
    _ = Tick(#{}),
    _ = warren_agent_fence:tick(#{}, Broken#{clock := fun() -> 110_001 end}),
    ?assertEqual(unknown, warren_agent_fence:status()).

unfenced_user_gets_its_limits_back_test() ->
    {Table, _, Tick} = begun(#{}),
    State = Tick(#{}),
    ?assertEqual({#{<<"app">> => ?LIMITS}, ?CLOSED}, {State, held(Table, limits)}),
    put(Table, warren_fence, none),
    ?assertEqual({#{}, ?LIMITS}, {Tick(State), held(Table, limits)}).

disabled_fence_lets_all_users_in_test() ->
    {Table, _, Tick} = begun(#{}),
    State = Tick(#{}),
    put(Table, gate, 0),
    warren_agent_cache:put(config, (warren_agent_fake:config(east))#{fence := off}),
    ?assertEqual(#{}, Tick(State)),
    ?assertEqual({?LIMITS, infinity, off},
                 {held(Table, limits), held(Table, gate), warren_agent_fence:status()}).

idle_without_configuration_or_when_passive_test_() ->
    [?_test(begin
                {Table, _, Tick} = begun(#{}),
                Change(),
                _ = Tick(#{}),
                ?assertEqual({0, none, unknown},
                             {held(Table, gate), held(Table, warren_role), warren_agent_fence:status()})
            end)
     || Change <- [fun() -> warren_agent_cache:put(config,
                                                   (warren_agent_fake:config(east))#{fence := unknown}) end,
                   fun() -> warren_agent_fake:active(false) end]].

%% A failover that finds the brokers just restarted says so, with the name of that restart.
a_region_that_just_started_opens_when_it_is_vouched_for_test() ->
    {Table, _, Tick} = begun(#{warren_role => [{<<"epoch">>, 2}, {<<"primary">>, <<"east">>}]}),
    State = Tick(#{}),
    #{open := false, settled := false, boot := Boot} = warren_agent_fence:status(),
    Opens = fun(Named) ->
                    put(Table, warren_promoted, [{<<"epoch">>, 2}, {<<"boot">>, Named}]),
                    _ = Tick(State),
                    maps:with([open, settled], warren_agent_fence:status())
            end,
    ?assertEqual(#{open => false, settled => false}, Opens(<<"another">>)),
    ?assertEqual(#{open => true, settled => true}, Opens(Boot)).

%% Whether the region opens after all its brokers have restarted, while west is silent.
opens_alone({Table, Context, Tick}) ->
    warren_agent_cache:delete([told]),
    restarted(Table),
    _ = Tick(#{}),
    ?assertMatch(#{open := false}, warren_agent_fence:status()),
    _ = warren_agent_fence:tick(#{}, Context#{clock := fun() -> 110_000 end}),
    map_get(open, warren_agent_fence:status()).

declare_lost(Table) -> put(Table, warren_fence, [{<<"lost">>, [<<"west">>]} | ?DECLARED]).

request_failover(Table, Fields) ->
    Request = #{v => 1, id => <<"first">>, epoch => 2, from => <<"west">>, kind => failover, margin_ms => 0},
    put(Table, warren_promotion_request, iolist_to_binary(json:encode(maps:merge(Request, Fields)))).

a_region_in_dr_lost_is_not_waited_for_until_it_is_heard_again_test() ->
    {Table, _, Tick} = Region = open_region(),
    ?assertNot(opens_alone(Region)),
    declare_lost(Table),
    ?assert(opens_alone(Region)),
    ?assert(opens_alone(Region)),
    answered(#{}),
    _ = Tick(#{}),
    ?assertNot(opens_alone(Region)),
    %% It leaves the list, and is lost a second time.
    put(Table, warren_fence, ?DECLARED),
    _ = Tick(#{}),
    declare_lost(Table),
    ?assert(opens_alone(Region)).

a_region_that_a_failover_named_lost_is_not_waited_for_before_any_up_test() ->
    {Table, _, Tick} = Region = begun(#{warren_role => [{<<"epoch">>, 1}, {<<"primary">>, <<"west">>}]}),
    _ = Tick(#{}),
    %% Its last message is younger than five seconds.
    answered(#{role => {1, <<"west">>}, open => true}),
    request_failover(Table, #{}),
    _ = Tick(#{}),
    put(Table, warren_role, [{<<"epoch">>, 2}, {<<"primary">>, <<"east">>}]),
    _ = Tick(#{}),
    ?assert(opens_alone(Region)),
    %% It returns, and has not learned the new epoch.
    answered(#{role => {1, <<"west">>}}),
    _ = Tick(#{}),
    ?assertNot(opens_alone(Region)),
    request_failover(Table, #{id => <<"second">>, from => <<"north">>, lost => [<<"west">>]}),
    ?assert(opens_alone(Region)).

only_a_person_declares_a_region_lost_test_() ->
    [?_test(begin
                {Table, _, _} = Region = open_region(),
                request_failover(Table, Fields),
                ?assertNot(opens_alone(Region))
            end) || Fields <- [#{kind => planned}, #{votes => [<<"east">>, <<"north">>]}]].

with_automatic_failover_a_lost_region_is_waited_for_test() ->
    {Table, _, _} = Region = open_region(),
    #{fence := Fence} = Config = warren_agent_config:current(),
    Automatic = #{voters => [<<"east">>, <<"west">>]},
    warren_agent_cache:put(config, Config#{fence := Fence#{automatic => Automatic}}),
    declare_lost(Table),
    ?assertNot(opens_alone(Region)),
    ?assertMatch(#{settled := false}, warren_agent_fence:status()).

%% The agent beside a broker answers for its gate, and names the step that keeps it shut.
a_gate_that_stays_shut_says_why_test() ->
    {Table, #{broker := Broker} = Context, Tick} = begun(#{}),
    Beside = fun(erlang, whereis, [rabbit_sup]) -> self();
                (application, get_env, [rabbit, connection_max, _]) -> held(Table, gate)
             end,
    ?assertMatch({503, <<"shut: the region's agent has not opened", _/binary>>},
                 warren_agent_fence:gate_response(Beside)),
    Without = fun(lists, map, [Function, Items]) ->
                      {module, Module} = erlang:fun_info(Function, module),
                      Module =:= rabbit_auth_backend_internal andalso error(undef),
                      Broker(lists, map, [Function, Items]);
                 (M, F, A) -> Broker(M, F, A)
              end,
    _ = warren_agent_fence:tick(#{}, Context#{broker := Without}),
    ?assertEqual(0, held(Table, gate)),
    {503, Why} = warren_agent_fence:gate_response(Beside),
    ?assertMatch({match, _}, re:run(Why, "^shut: could not set users' limits: .*undef")),
    _ = Tick(#{}),
    ?assertEqual({{200, <<"open">>}, none},
                 {warren_agent_fence:gate_response(Beside), warren_agent_fence:last_failure()}),
    ?assertMatch({503, <<"the broker", _/binary>>},
                 warren_agent_fence:gate_response(fun(erlang, whereis, _) -> undefined end)).
