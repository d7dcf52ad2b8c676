-module(warren_topology_needs_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects,
        [queue/1, queue/2, exchange/2, exchange/3, binding/3, policy/4, layout/1]).

%% The queues that `work` needs. `staying` is declared.
targets(Arguments, Lists) ->
    Queues = [queue(work, Arguments), queue(a), queue(b), queue(staying, #{'x-dead-letter-exchange' => y})],
    [binary_to_atom(lists:last(warren_topology_document:path_parts(Item)))
     || {<<"queues">>, _} = Item
            <- warren_topology_needs:list_dependencies(layout(Lists#{queues => Queues}), <<"work">>,
                                                       #{<<"staying">> => true})].

to(Exchange) -> #{'x-dead-letter-exchange' => Exchange}.
to(Exchange, Key) -> (to(Exchange))#{'x-dead-letter-routing-key' => Key}.

only_bindings_that_route_the_dead_letters_count_test_() ->
    [?_assertEqual(Targets, targets(Arguments, #{exchanges => [exchange(x, Type)],
                                                 bindings => [binding(x, a, 'k.1'), binding(x, b, '*.2')]}))
     || {Type, Arguments, Targets} <- [{direct, to(x, 'k.1'), [a]}, {direct, to(x, 'k.2'), []},
                                       {topic, to(x, 'k.2'), [b]}, {direct, to(x), [a, b]},
                                       {fanout, to(x, other), [a, b]}, {fanout, #{}, []}]].

the_default_exchange_leads_to_the_queue_of_the_key_test() ->
    ?assertEqual([b], targets(to('', b), #{})).

bound_and_alternate_exchanges_are_followed_test_() ->
    Bindings = [binding(x, {exchange, y}, ''), binding(y, {exchange, x}, ''), binding(y, a, ''),
                binding(z, b, '')],
    [?_assertEqual([a, b], targets(to(x), Lists#{bindings => Bindings}))
     || Lists <- [#{exchanges => [exchange(x, fanout, #{'alternate-exchange' => z})]},
                  #{exchanges => [exchange(x, fanout)],
                    policies => [policy(p, '^x$', 0, #{'alternate-exchange' => z})]}]].

an_argument_counts_before_the_policy_test() ->
    ?assertEqual([a], targets(to(x), #{bindings => [binding(x, a, ''), binding(y, b, '')],
                                       policies => [policy(p, work, 0, #{'dead-letter-exchange' => y})]})).

declared_and_outbound_queues_are_not_followed_test() ->
    ?assertEqual([], targets(to(x), #{bindings => [binding(x, staying, ''), binding(y, a, ''),
                                                   binding(x, 'warren.tee.west.x', '')]})).

the_queue_of_expired_leftovers_is_followed_test() ->
    Expired = 'warren.leftovers-expired.work',
    Layout = layout(#{queues => [queue(work, to(x)), queue(Expired)], bindings => [binding(x, Expired, '')]}),
    Item = warren_topology_document:build_item(<<"queues">>, maps:get(vhost, Layout), atom_to_binary(Expired)),
    ?assert(lists:member(Item, warren_topology_needs:list_dependencies(Layout, <<"work">>, #{}))).

topics_match_as_in_rabbitmq_test_() ->
    [?_assertEqual(Matches, warren_topology_needs:is_topic_match(list_to_binary(Bound), list_to_binary(Key)))
     || {Bound, Key, Matches} <- [{"#", "", true}, {"*", "", false}, {"a.#", "a", true}, {"a.*", "a", false},
                                  {"#.c", "a.b.c", true}, {"a.#.c", "a.b.d", false}, {"", "", true}]].
