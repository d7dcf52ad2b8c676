-module(warren_topology_layout_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [queue/1, layout/1, json/1]).

policy(Name, Priority, To) ->
    (warren_topology_fake_objects:policy(Name, '^q', Priority, #{}))#{<<"apply-to">> := atom_to_binary(To)}.

in_force(Reported, Policies) ->
    Queue = maps:merge(queue(q), json(Reported#{type => quorum})),
    case warren_topology_layout:effective_policy(layout(#{queues => [Queue], policies => Policies}), user,
                                                 {queue, <<"q">>}) of
        none -> none;
        #{<<"name">> := Name} -> binary_to_atom(Name)
    end.

the_highest_priority_for_the_queues_type_applies_test_() ->
    [?_assertEqual(Name, in_force(#{}, [policy(low, 1, all), policy(high, 2, To)]))
     || {To, Name} <- [{queues, high}, {quorum_queues, high}, {classic_queues, low}, {streams, low},
                       {exchanges, low}]].

a_policy_with_a_key_of_another_queue_type_is_skipped_test() ->
    Retention = (policy(high, 2, all))#{<<"definition">> := json(#{'max-age' => '1D'})},
    ?assertEqual(low, in_force(#{}, [policy(low, 1, all), Retention])).

the_brokers_report_decides_a_tie_but_not_against_the_own_policy_test_() ->
    Policies = [policy(low, 1, all), policy(other, 1, all)],
    [?_assertEqual(low, in_force(#{policy => low}, Policies)),
     ?_assertEqual('warren.queue.q',
                   in_force(#{policy => low}, [policy('warren.queue.q', 1, queues) | Policies])),
     ?_assertEqual(none, in_force(#{policy => low}, []))].
