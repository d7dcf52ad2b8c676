-module(warren_topology_effects_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [queue/2, policy/4, layout/1, json/1]).

-define(WORK, queue(work, #{'x-queue-type' => quorum})).
-define(LIMIT, policy(limit, '.*', 1, #{'max-length' => 9})).

%% As RabbitMQ 4.0, which does not report the policy that applies.
compare(Declared, Others) ->
    Live = maps:merge_with(fun(_, Some, More) -> Some ++ More end, Declared, Others),
    lists:flatten(io_lib:format("~ts", [warren_topology_effects:describe_differences(layout(Declared),
                                                                                     layout(Live))])).

an_undeclared_policy_counts_only_if_it_displaces_a_setting_test_() ->
    Declared = #{queues => [?WORK], policies => [?LIMIT]},
    Compare = fun(Priority, Keys) -> compare(Declared, #{policies => [policy(own, w, Priority, Keys)]}) end,
    [?_assertNotEqual(nomatch, string:find(Compare(2, #{expires => 5}), "--vhost v clear_policy own")),
     ?_assertEqual("", Compare(0, #{expires => 5})),
     ?_assertEqual("", Compare(2, #{expires => 5, 'max-length' => 9})),
     ?_assertEqual("", Compare(2, #{'max-age' => '1D'}))].

only_a_queues_own_policy_has_to_apply_despite_a_key_of_streams_test() ->
    Compare = fun(Name) ->
                      Policy = policy(Name, work, 100, #{'max-age' => '1D'}),
                      compare(#{queues => [?WORK], policies => [Policy]}, #{})
              end,
    ?assertEqual("", Compare(streams)),
    ?assertNotEqual(nomatch, string:find(Compare('warren.queue.work'), "another queue type")).

a_missing_queue_is_a_difference_unless_it_may_have_expired_test() ->
    Describe = fun(Policies) ->
                       Declared = layout(#{queues => [?WORK], policies => Policies}),
                       warren_topology_effects:describe_differences(Declared, layout(#{}))
               end,
    ?assertMatch([_], Describe([?LIMIT])),
    ?assertEqual([], Describe([policy(idle, '.*', 0, #{expires => 1})])).

a_difference_fails_no_job_while_a_region_is_lost_test() ->
    Check = fun(Lost) ->
                    Fence = iolist_to_binary(json:encode(#{value => #{lost => Lost}})),
                    {Client, _} = warren_topology_fake:client(
                                    #{{get, "/api/global-parameters/warren_fence"} => {200, Fence}}),
                    warren_topology_effects:check_document(Client, json(#{queues => [?WORK]}))
            end,
    ?assertThrow({failed, <<"queue work in vhost v was not created", _/binary>>}, Check([])),
    ?assertEqual(ok, Check([east])).
