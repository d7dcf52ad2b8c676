-module(warren_agent_promotion_tests).

-include_lib("eunit/include/eunit.hrl").

-define(E, <<"east">>).
-define(W, <<"west">>).

%% West's agent at 100 s. East is primary at epoch 1, and was last heard at 90 s.
begin_west() -> begin_west(warren_agent_fake:config(west)).

begin_replicating_west() ->
    State = begin_west(warren_agent_fake:replicating_config(west)),
    report(#{messages => 200}),
    State.

begin_west(Config) ->
    warren_agent_fake:agent(west, Config),
    [erase(Key) || {{parameter, _} = Key, _} <- get()],
    warren_agent_cache:put({told, ?E}, #{role => {1, ?E}, open => true, time => 90_000, arrived => 90_000}),
    find_role({1, ?E}, #{}),
    tick(#{}).

find_role(Role, Changed) ->
    warren_agent_cache:put(fence, maps:merge(#{role => Role, region => ?W, boot => <<"b">>, settled => true,
                                               members => [?E, ?W], peers => #{}},
                                             Changed)).

declare(Epoch, Lost) ->
    put({parameter, warren_fence}, [{<<"epoch">>, Epoch}, {<<"primary">>, ?W}, {<<"lost">>, Lost}]).

parameter(Name) -> case get({parameter, Name}) of undefined -> not_found; Value -> Value end.

tick(State) -> tick(State, fun([Name, Value, _]) -> put({parameter, Name}, Value), ok end).

tick(State, Set) -> warren_agent_promotion:tick(State, warren_agent_fake:context(broker(Set))).

broker(Set) ->
    warren_agent_fake:broker(
      #{{rabbit_runtime_parameters, set_global} => Set,
        parameters => fun(Name) -> case parameter(Name) of
                                       not_found -> none;
                                       Value -> {runtime_parameters, Name, Value}
                                   end end}).

promotions() ->
    {ok, #{promotions := Promotions}} = warren_agent_journal:decode(parameter(warren_promotions)),
    Promotions.

%% The plugin's report of east's replica.
report(Fields) ->
    warren_agent_cache:put({replication, report},
                           #{replicas => #{?E => warren_agent_handover_tests:replica(Fields)}}).

fail_over(State) ->
    declare(2, [?E]),
    find_role({2, ?W}, #{}),
    tick(State).

a_replaced_primary_journals_the_votes_against_it_test() ->
    Begun = fail_over(begin_west()),
    find_role({3, ?E}, #{}),
    Observed = tick(Begun),
    Elected = #{epoch => 3, from => ?W, to => ?E, votes => [?E, <<"north">>], lag_ms => 7, at => 1},
    warren_agent_cache:put(voter, #{elected => Elected}),
    _ = tick(Observed),
    ?assertEqual([none, [?E, <<"north">>]], [maps:get(votes, One, none) || One <- promotions()]).

the_first_role_is_no_promotion_test() ->
    _ = begin_west(),
    ?assertEqual([], promotions()).

a_failover_by_the_stack_is_journaled_and_restored_test() ->
    Restoring = fail_over(begin_replicating_west()),
    report(#{adopted => <<"epoch-2-east">>, messages => 50, restored => 150}),
    Later = tick(Restoring),
    ?assertMatch([#{state := <<"replaying">>}], promotions()),
    report(#{adopted => <<"epoch-2-east">>, restored => 200}),
    _ = tick(Later),
    ?assertEqual(json:decode(warren_agent_fake:document("promotions")),
                 json:decode(parameter(warren_promotions))),
    ?assertEqual(promotions(), warren_agent_promotion:promotions()).

another_agent_goes_on_from_the_journal_test() ->
    _ = fail_over(begin_replicating_west()),
    report(#{adopted => <<"epoch-2-east">>, restored => 200}),
    _ = tick(#{}),
    ?assertMatch([#{state := <<"done">>, delivered := 200}], promotions()).

a_restore_waits_while_the_plugin_does_not_answer_test() ->
    Restoring = fail_over(begin_replicating_west()),
    warren_agent_cache:delete([replication]),
    _ = tick(Restoring),
    ?assertMatch([#{state := <<"replaying">>}], promotions()).

a_write_that_fails_is_tried_again_test() ->
    State = begin_replicating_west(),
    declare(2, [?E]),
    find_role({2, ?W}, #{}),
    Failed = tick(State, fun(_) -> {error, timeout} end),
    ?assertEqual([], promotions()),
    _ = tick(Failed),
    ?assertMatch([#{state := <<"replaying">>}], promotions()).

a_promotion_has_the_id_of_the_requesting_command_test() ->
    State = begin_replicating_west(),
    put({parameter, warren_promotion_request}, warren_agent_fake:document("promotion-request")),
    _ = fail_over(State),
    ?assertMatch([#{id := <<"one">>, state := <<"replaying">>}], promotions()).

naming_the_primary_lost_opens_a_restarted_region_in_that_boot_only_test() ->
    State = begin_west(),
    find_role({2, ?W}, #{settled => false}),
    Unnamed = tick(State),
    ?assertEqual(not_found, parameter(warren_promoted)),
    declare(2, [?E]),
    Named = tick(Unnamed),
    Vouched = [{<<"boot">>, <<"b">>}, {<<"epoch">>, 2}],
    ?assertEqual(Vouched, parameter(warren_promoted)),
    find_role({2, ?W}, #{settled => false, boot => <<"later">>}),
    _ = tick(Named),
    ?assertEqual(Vouched, parameter(warren_promoted)).

a_region_that_was_lost_at_another_epoch_is_waited_for_test() ->
    State = begin_west(),
    declare(1, [?E]),
    find_role({2, ?W}, #{}),
    _ = tick(State),
    ?assertMatch([#{state := <<"waiting">>}], promotions()).

a_journal_of_another_version_is_not_replaced_test() ->
    _ = begin_west(),
    put({parameter, warren_promotions}, <<"{\"v\": 2}">>),
    _ = fail_over(#{}),
    ?assertEqual(<<"{\"v\": 2}">>, parameter(warren_promotions)).

%% Says whether west opens at epoch 2, when its last topology job has declared this epoch.
opens(IsOutdated, Declared) ->
    warren_agent_cache:put({replication, report}, #{replicas => #{?E => #{outdated => IsOutdated}}}),
    put({parameter, warren_fence}, [{<<"epoch">>, Declared}, {<<"primary">>, ?W}, {<<"users">>, []}]),
    opens(#{}).

opens(Peers) ->
    {Verdict, Memory} = {#{open => true, role => {2, ?W}, why => <<>>}, #{opened => none, boot => <<"b">>}},
    {ok, #{open := Open}} = warren_agent_promotion:hold_for_restore(broker(none), Verdict, Memory, Peers),
    Open.

only_a_switchover_waits_for_the_definitions_of_a_silent_replica_test() ->
    Opens = fun(IsHeard, Request) ->
                    _ = begin_west(),
                    warren_agent_cache:put(config, (warren_agent_config:current())#{replication => #{}}),
                    Replicas = #{?E => #{followed_until => 0, answered => 0}},
                    warren_agent_cache:put({replication, report},
                                           #{replicas => Replicas, streams => #{count => 0}}),
                    Fields = Request#{v => 1, id => <<"id">>, from => ?E},
                    put({parameter, warren_promotion_request}, iolist_to_binary(json:encode(Fields))),
                    opens(#{?E => #{heard => IsHeard}})
            end,
    ?assertNot(Opens(true, #{epoch => 2, kind => planned})),
    %% An update leaves an earlier request as it is.
    ?assertNot(Opens(true, #{epoch => 1, kind => failover})),
    ?assert(Opens(true, #{epoch => 2, kind => failover})),
    ?assert(Opens(false, #{epoch => 2, kind => planned})).

an_outdated_region_that_the_stack_file_promotes_waits_for_its_topology_job_test() ->
    _ = begin_west(),
    ?assertEqual([true, false, true], [opens(false, 1), opens(true, 1), opens(true, 2)]),
    put({parameter, warren_promotion_request}, warren_agent_fake:document("promotion-request")),
    ?assert(opens(true, 1)).

a_region_that_lacks_a_link_opens_only_when_the_update_has_applied_all_owners_test() ->
    _ = begin_west(),
    Opens = fun(Update) ->
                    put({parameter, warren_update}, iolist_to_binary(json:encode(Update))),
                    opens(false, 2)
            end,
    Held = #{pending => 2, held => true},
    ?assertEqual([true, true, false], [Opens(Held#{held := false}), Opens(Held#{applied => 2}), Opens(Held)]),
    put({parameter, warren_promotion_request}, warren_agent_fake:document("promotion-request")),
    ?assert(Opens(Held)).

the_next_agent_prepares_the_streams_of_a_primary_that_an_update_has_taken_past_an_epoch_test() ->
    _ = begin_west(),
    warren_agent_cache:put(config, (warren_agent_config:current())#{replication => #{sources => #{}}}),
    erase({parameter, warren_promotions}),
    Ask = fun(Epoch) ->
                  find_role({Epoch, ?W}, #{open => true, members => [?W], peers => #{}}),
                  _ = tick(#{}),
                  warren_agent_streams:add_opening(#{}, warren_agent_fence:status(),
                                                   warren_agent_promotion:journal())
          end,
    ?assertEqual(#{}, Ask(1)),
    ?assertMatch([#{opening := #{missed := 1}}, #{opening := #{missed := 1}}], [Ask(3), Ask(3)]),
    ?assertEqual([], promotions()),
    warren_agent_cache:put({replication, report}, #{replicas => #{}, streams => #{prepared => 3}}),
    ?assertEqual(#{}, Ask(3)),
    warren_agent_cache:delete([replication]),
    ?assertEqual(#{}, Ask(3)).

only_the_active_agent_acts_test() ->
    State = begin_west(),
    warren_agent_fake:active(false),
    ?assertEqual({#{}, []}, {fail_over(State), promotions()}).
