-module(warren_topology_overflows_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [json/1, policy/4]).

-define(REFUSING, #{'max-length' => 10, overflow => 'reject-publish'}).

%% Returns the keys of the policy `p` in each import of a second run, beside a queue with these arguments.
list_imports(Arguments, Keys) ->
    Broker = warren_topology_fake_broker:start(#{}),
    Document = #{vhosts => [#{name => v}],
                 permissions => [#{vhost => v, user => admin, configure => '', write => '', read => ''}],
                 queues => [#{vhost => v, name => q, durable => true, arguments => Arguments}]},
    ok = warren_topology_fake_broker:run(Broker, Document),
    ok = warren_topology_fake_broker:run(Broker, Document#{policies => [policy(p, '^q$', 0, Keys)]}),
    [Definition || {post, [<<"definitions">>], Body} <- warren_topology_fake_broker:changes(Broker),
                   #{<<"policies">> := Policies} <- [json:decode(iolist_to_binary(Body))],
                   #{<<"name">> := <<"p">>, <<"definition">> := Definition} <- Policies].

a_classic_queue_refuses_before_it_gets_its_limit_test() ->
    ?assertEqual(json([#{overflow => 'reject-publish'}, ?REFUSING]),
                 list_imports(#{'x-queue-type' => classic}, ?REFUSING)).

other_policies_are_set_once_test_() ->
    [?_assertEqual([json(Keys)], list_imports(Arguments, Keys))
     || {Arguments, Keys} <- [{#{'x-queue-type' => quorum}, ?REFUSING},
                              {#{'x-queue-type' => classic, 'x-overflow' => 'reject-publish'}, ?REFUSING},
                              {#{'x-queue-type' => classic}, #{'max-length' => 10}}]].
