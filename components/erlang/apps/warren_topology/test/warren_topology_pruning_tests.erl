-module(warren_topology_pruning_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_broker, [start/1, run/2, fill/4, names/2, find/3, changes/1]).
-import(warren_topology_fake_objects,
        [queue/1, queue/2, exchange/2, binding/3, policy/4, operator_policy/3, json/1]).

-define(V, <<"v">>).
-define(DEAD, #{'dead-letter-exchange' => dlx, overflow => 'reject-publish'}).

%% What stays: the vhost, and a queue behind the exchange `in`.
document(More) ->
    Base = #{vhosts => [#{name => v}], permissions => [#{vhost => v, user => admin}],
             queues => [queue(other)], exchanges => [exchange(in, topic)]},
    json(maps:merge_with(fun(_, Some, Others) -> Some ++ Others end, Base, More)).

%% `work` dead-letters to `dead`, and that to `last`.
chain(Policies) ->
    document(#{queues => [queue(work), queue(dead, #{'x-dead-letter-exchange' => next}), queue(last)],
               exchanges => [exchange(dlx, fanout), exchange(next, fanout)],
               bindings => [binding(in, work, '#'), binding(dlx, dead, ''), binding(next, last, '')],
               policies => Policies,
               parameters => [operator_policy(cap, '.*', #{'max-length' => 9})]}).

kept(Policies, After) ->
    Broker = start(chain(Policies)),
    fill(Broker, ?V, <<"work">>, 50),
    ok = run(Broker, document(After)),
    Broker.

own(Keys) -> policy('warren.queue.work', '^(work)$', 100, Keys).

keys(Broker) -> maps:get(<<"definition">>, find(Broker, policies, [?V, <<"warren.queue.work">>])).

a_kept_queue_keeps_the_way_of_its_dead_letters_but_is_not_fed_test() ->
    Broker = kept([own(?DEAD)], #{}),
    ?assertEqual(["v/dead", "v/last", "v/other", "v/work"], names(Broker, queues)),
    ?assertEqual(["v/dlx", "v/in", "v/next"], names(Broker, exchanges)),
    ?assertEqual(["v/e/dlx/q/dead/~", "v/e/next/q/last/~"], names(Broker, bindings)),
    ?assertEqual(json(?DEAD), keys(Broker)),
    ?assertEqual([], [Path || {delete, [<<"policies">> | Path], _} <- changes(Broker)]).

a_kept_queue_is_not_federated_any_more_test() ->
    Federated = own(maps:put('federation-upstream-set', west, ?DEAD)),
    ?assertEqual(json(?DEAD), keys(kept([Federated], #{}))).

%% The other queue has to lose the keys, whether the policy is removed or changed.
a_shared_policy_is_copied_before_it_changes_test_() ->
    [fun() ->
             Broker = kept([policy(all, '^(work|other)$', 1, ?DEAD)], #{policies => After}),
             ?assertEqual(json(?DEAD), keys(Broker)),
             ?assertEqual(Left, names(Broker, policies)),
             [First | _] = [json:decode(Body) || {post, _, Body} <- changes(Broker)],
             ?assertMatch(#{<<"policies">> := [#{<<"pattern">> := <<"^work$">>}]}, First)
     end || {After, Left} <- [{[], ["v/warren.queue.work"]},
                              {[policy(all, '.*', 1, #{'message-ttl' => 1})],
                               ["v/all", "v/warren.queue.work"]}]].

operator_policies_stay_for_kept_queues_alone_test() ->
    ?assertEqual(["operator_policy/v/warren.queue." ++ Name || Name <- ["dead", "last", "work"]],
                 names(kept([own(?DEAD)], #{}), parameters)).

dependencies_are_removed_after_their_queue_test() ->
    Broker = kept([own(?DEAD)], #{}),
    fill(Broker, ?V, <<"work">>, 0),
    fill(Broker, ?V, <<"dead">>, 50),
    ok = run(Broker, document(#{})),
    ?assertEqual({["v/dead", "v/last", "v/other"], ["v/in", "v/next"], []},
                 {names(Broker, queues), names(Broker, exchanges), names(Broker, policies)}),
    fill(Broker, ?V, <<"dead">>, 0),
    ok = run(Broker, document(#{})),
    ?assertEqual(everything(start(document(#{}))), everything(Broker)).

empty_queues_go_in_one_run_with_all_that_they_need_test() ->
    Broker = start(chain([policy(all, '^work$', 1, ?DEAD)])),
    ok = run(Broker, document(#{})),
    ?assertEqual(everything(start(document(#{}))), everything(Broker)).

a_queue_that_is_declared_again_loses_the_copied_policies_test() ->
    Policies = [policy(all, '^work$', 1, ?DEAD)],
    Broker = kept(Policies, #{}),
    ok = run(Broker, chain(Policies)),
    ?assertEqual(everything(start(chain(Policies))), everything(Broker)).

a_circle_of_dead_letters_stays_whole_for_one_message_test_() ->
    Circle = #{queues => [queue(a, #{'x-dead-letter-exchange' => to_b}),
                          queue(b, #{'x-dead-letter-exchange' => to_a})],
               exchanges => [exchange(to_a, fanout), exchange(to_b, fanout)],
               bindings => [binding(to_a, a, ''), binding(to_b, b, '')]},
    [fun() ->
             Broker = start(document(Circle)),
             [fill(Broker, ?V, Queue, 1) || Queue <- Full],
             ok = run(Broker, document(#{})),
             ?assertEqual({Left + 1, Left}, {length(names(Broker, queues)), length(names(Broker, bindings))})
     end || {Full, Left} <- [{[<<"a">>], 2}, {[<<"b">>], 2}, {[], 0}]].

the_reasons_are_stored_for_status_test() ->
    ?assertEqual(json(#{'/api/queues/v/work' => #{reason => in_use},
                        '/api/queues/v/dead' => #{reason => dead_letters},
                        '/api/queues/v/last' => #{reason => dead_letters}}),
                 maps:get(<<"value">>,
                          find(kept([own(?DEAD)], #{}), 'global-parameters', [<<"warren_kept">>]))).

everything(Broker) ->
    [find(Broker, 'global-parameters', [<<"warren_declared">>])
     | [names(Broker, Section)
        || Section <- [queues, exchanges, bindings, policies, parameters, 'global-parameters']]].
