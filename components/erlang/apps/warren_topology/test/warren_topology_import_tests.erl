-module(warren_topology_import_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [binding/3, exchange/2, json/1, operator_policy/3, policy/4, queue/1]).

parameter(Component) -> json(#{vhost => v, component => Component, name => Component, value => #{}}).

%% For each stage, the names of its objects; the user for a permission, and the source for a binding.
list_stages(Document, Queues) ->
    Name = fun(#{<<"name">> := Own}) -> Own;
              (#{<<"user">> := User}) -> <<"of ", User/binary>>;
              (#{<<"source">> := Source}) -> <<"from ", Source/binary>>
           end,
    [lists:sort([binary_to_atom(Name(Object)) || _ := Objects <- Stage, Object <- Objects])
     || Stage <- warren_topology_import:split_into_stages(json(Document), #{<<"v">> => Queues})].

links_and_clients_come_after_queues_and_bindings_test() ->
    Document =
        #{users => [#{name => admin, tags => [administrator]}, #{name => shop, tags => []}],
          permissions => [#{vhost => v, user => User} || User <- [admin, shop, of_another_owner]],
          exchanges => [exchange(x, topic)], queues => [queue(q)], bindings => [binding(x, q, '#')],
          policies => [policy(federating, '^x$', 0, #{'federation-upstream-set' => east}),
                       policy(limiting, '^q$', 0, #{'max-length' => 1})],
          parameters => [operator_policy(operators, '.', #{})
                         | lists:map(fun parameter/1, [shovel, 'federation-upstream-set', 'vhost-limits',
                                                       'warren-primary-federation-upstream'])],
          global_parameters => [#{name => warren_fence}, #{name => warren_replication}]},
    ?assertEqual([[admin, limiting, 'of admin', shop, 'vhost-limits'], [q], ['from x', x],
                  [operators, warren_replication], ['warren-primary-federation-upstream'],
                  ['federation-upstream-set'], [federating, shovel],
                  ['of of_another_owner', 'of shop', warren_fence]],
                 list_stages(Document, [])).

a_policy_diverts_existing_messages_only_after_the_bindings_test_() ->
    Dead = #{'dead-letter-exchange' => x},
    [?_assertEqual(Stages, length(list_stages(#{bindings => [binding(x, dead, '#')], policies => [Policy]},
                                              [<<"old">>])))
     || {Stages, Policy} <- [{2, policy(p, '^old$', 0, Dead)}, {1, policy(p, '^new$', 0, Dead)},
                             {2, policy('warren.queue.old', '^old$', 0, Dead)},
                             {1, policy('warren.queue.new', '^new$', 0, Dead)},
                             {2, policy(p, '^y$', 0, #{'alternate-exchange' => x})}]].

a_queue_gets_its_own_policy_before_one_that_would_drop_its_messages_test() ->
    Policies = [policy(expiring, '.', 0, #{'message-ttl' => 1}),
                policy(segments, '.', 0, #{'stream-max-segment-size-bytes' => 1}),
                policy('warren.queue.old', '^old$', 100, #{'dead-letter-exchange' => x})],
    Existing = #{<<"v">> => [<<"old">>]},
    Stages = warren_topology_import:split_into_stages(json(#{policies => Policies}), Existing),
    ?assertEqual([[<<"segments">>], [<<"warren.queue.old">>, <<"expiring">>]],
                 [[Name || #{<<"name">> := Name} <- Some] || #{<<"policies">> := Some} <- Stages]).

a_user_that_is_no_longer_fenced_gets_its_limits_after_the_roles_test() ->
    Users = [#{name => Name, limits => #{'max-connections' => Limit}} || {Name, Limit} <- [{a, 9}, {b, 0}]],
    ?assertEqual([[a, b], [warren_fence], [a]],
                 list_stages(#{users => Users, global_parameters => [#{name => warren_fence}]}, [])).

a_template_goes_before_its_copy_is_declared_test() ->
    Broker = warren_topology_fake_broker:start(#{}),
    Template = <<"/api/parameters/warren-primary-shovel/v/shovel">>,
    Value = #{<<"parameters">> => [Template, <<"/api/parameters/shovel/v/shovel">>]},
    warren_topology_fake_broker:add(Broker, <<"global_parameters">>,
                                    json(#{name => warren_declared, value => Value})),
    ok = warren_topology_fake_broker:run(Broker, #{parameters => [parameter(shovel)]}),
    ?assertMatch([{delete, [_, <<"warren-primary-shovel">> | _], _}, {post, [<<"definitions">>], _} | _],
                 warren_topology_fake_broker:changes(Broker)).

many_queues_come_in_several_requests_after_their_policy_and_before_their_exchange_test() ->
    Names = [list_to_atom("q" ++ integer_to_list(Number)) || Number <- lists:seq(1, 450)],
    Document = #{policies => [policy(limiting, '^q', 0, #{'max-length' => 1})],
                 queues => [queue(Name) || Name <- Names], exchanges => [exchange(x, topic)],
                 topic_permissions => [#{vhost => v, user => shop, exchange => x}],
                 bindings => [binding(x, Name, Key) || Name <- Names, Key <- [a, b, c]]},
    ?assertEqual([#{<<"policies">> => 1}, #{<<"queues">> => 200}, #{<<"queues">> => 200},
                  #{<<"queues">> => 50},
                  #{<<"exchanges">> => 1, <<"topic_permissions">> => 1, <<"bindings">> => 1350}],
                 [#{Section => length(Objects) || Section := Objects <- Stage}
                  || Stage <- warren_topology_import:split_into_stages(json(Document), #{})]).
