-module(warren_topology_switchover_tests).

-include_lib("eunit/include/eunit.hrl").

-define(STATE, "https://broker:15681/state").
-define(EAST, #{epoch => 1, primary => east}).

answer(Value) -> {200, iolist_to_binary(json:encode(Value))}.

build_state(Peers, Replica) ->
    answer(#{active => true, role => #{peers => Peers}, replication => #{replicas => #{east => Replica}}}).

build_state(Obstacles) -> build_state(#{east => #{heard => true}}, #{obstacles => Obstacles}).

behind() -> build_state([#{lasting => false, text => <<"the replica of east is 30 s behind">>}]).

unprotected() -> [#{lasting => true, text => <<"unprotected: shop/\e[2Jwork: 100 messages">>}].

%% Returns ok or the error of an update that declares west at epoch 2, and how many pages it has fetched.
check(Role, Lost, Pages) ->
    Answers = #{{get, Url} => Page || Url := Page <- Pages},
    {Client, Log} = warren_topology_fake:client(
                      Answers#{{get, "/api/global-parameters/warren_role"} => answer(#{value => Role})}),
    Declared = #{<<"primary">> => <<"west">>, <<"epoch">> => 2, <<"lost">> => Lost, <<"port">> => 15681,
                 <<"loss">> => <<"switchover/west">>},
    Result = try warren_topology_switchover:await_readiness(Client, Declared)
             catch throw:{failed, Why} -> Why
             end,
    ?assertEqual([], warren_topology_fake:changed(Log)),
    {Result, length([Url || {get, "https" ++ Url} <- warren_topology_fake:asked(Log)])}.

check(Page) -> check(?EAST, [], #{?STATE => Page}).

contains(Text, Part) -> binary:match(Text, Part) =/= nomatch.

stranded_messages_fail_the_update_at_once_with_the_reason_and_the_key_test() ->
    {Why, 1} = check(build_state(unprotected())),
    ?assert(contains(Why, <<"no role was changed: unprotected: shop/?[2Jwork: 100 messages. ">>)),
    ?assert(contains(Why, <<"add \"switchover/west\" to accept_loss">>)).

brokers_that_do_not_answer_fail_the_update_with_the_way_out_test() ->
    {Client, _} = warren_topology_fake:client(#{{get, "/api/overview"} => {error, econnrefused}}),
    Body = <<"{\"switchover\": {\"primary\": \"west\", \"loss\": \"switchover/west\"}}">>,
    Why = try warren_topology_reconcile:run(Client, Body, 0) catch throw:{failed, Text} -> Text end,
    ?assert(contains(Why, <<"no role was changed: the management API">>)),
    ?assert(contains(Why, <<"update with the old roles first">>)).

the_update_waits_for_what_is_on_its_way_until_two_checks_in_a_row_pass_test() ->
    ?assertEqual({ok, 5}, check([behind(), build_state([]), {error, timeout}, build_state([])])).

a_replica_that_stays_behind_fails_the_update_test() ->
    {Why, 150} = check(behind()),
    ?assert(contains(Why, <<"30 s behind">>)).

the_way_back_from_a_primary_that_never_opened_does_not_wait_test() ->
    Closed = #{east => #{heard => true, open => false}},
    Passing = [#{lasting => false, text => <<"east still takes over the messages of west">>}],
    ?assertEqual({ok, 2}, check(build_state(Closed, #{obstacles => Passing}))),
    ?assertMatch({<<"west is not ready", _/binary>>, 1},
                 check(build_state(Closed, #{obstacles => unprotected()}))).

no_check_stops_a_failover_or_the_record_of_a_promotion_test() ->
    Pages = #{?STATE => build_state(unprotected())},
    ?assertEqual({ok, 0}, check(?EAST, [<<"east">>], Pages)),
    ?assertEqual({ok, 0}, check(#{epoch => 2, primary => west}, [], Pages)),
    ?assertEqual({ok, 0}, check(#{epoch => 1, primary => west}, [], Pages)),
    ?assertEqual({ok, 1}, check(build_state(#{east => #{heard => false}}, #{obstacles => unprotected()}))).

an_agent_that_has_just_started_gets_time_to_hear_the_primary_test() ->
    Deaf = build_state(#{}, #{obstacles => unprotected()}),
    ?assertMatch({<<"west is not ready", _/binary>>, 4},
                 check([Deaf, Deaf, Deaf, build_state(unprotected())])),
    ?assertEqual({ok, 4}, check(Deaf)).

the_active_agent_is_asked_test() ->
    Pages = #{?STATE => answer(#{active => false, measuring => <<"warden@rabbitmq-1.nodes">>}),
              "https://rabbitmq-1.nodes:15681/state" => build_state(unprotected())},
    ?assertMatch({<<"west is not ready", _/binary>>, 2}, check(?EAST, [], Pages)).

agents_that_make_no_checks_do_not_pass_for_ready_test() ->
    {Why, 1} = check(build_state(#{east => #{heard => true}}, #{})),
    ?assert(contains(Why, <<"Update with the old roles first">>)).
