-module(warren_topology_local_links_tests).

-include_lib("eunit/include/eunit.hrl").

-define(QUEUE, <<"warren.tee.vhost_shop.shovel:own">>).

connect(Answers) ->
    {Client, _} = warren_topology_fake:client(#{{get, Path} => {200, iolist_to_binary(json:encode(Body))}
                                                || Path := Body <- Answers}),
    Client.

declare(Component, Value) ->
    #{<<"parameters">> => [#{<<"component">> => Component, <<"vhost">> => <<"shop">>, <<"name">> => <<"own">>,
                             <<"value">> => Value}],
      <<"queues">> => [#{<<"vhost">> => <<"shop">>, <<"name">> => ?QUEUE}]}.

a_deployed_upstream_keeps_its_queue_type_test_() ->
    Declare = fun(Value) -> declare(<<"federation-upstream">>, Value) end,
    [Quorum, Classic] = [#{<<"queue-type">> => Type} || Type <- [<<"quorum">>, <<"classic">>]],
    [?_assertEqual(Declare(Imported),
                   warren_topology_local_links:preserve_queue_types(
                     connect(#{"/api/parameters/federation-upstream/shop/own" => #{value => Present}
                               || Present =/= none}),
                     Declare(Quorum)))
     || {Present, Imported} <- [{none, Quorum}, {Quorum, Quorum}, {Classic, Classic}, {#{}, #{}}]].

await_temporary_queue(Messages) ->
    Client = connect(#{"/api/parameters/shovel/shop/own" =>
                           #{value => #{'src-exchange' => orders, 'src-exchange-key' => '#'}},
                       "/api/exchanges/shop/orders/bindings/source" =>
                           [#{destination => 'amq.gen-1', routing_key => '#'}],
                       "/api/queues/shop/amq.gen-1" => #{messages => Messages}}),
    Document = declare(<<"shovel">>, #{<<"src-queue">> => ?QUEUE}),
    warren_topology_local_links:await_temporary_queues(Client, Document, 0).

a_shovel_changes_only_while_its_temporary_queue_is_empty_test() ->
    ?assertEqual(ok, await_temporary_queue(0)),
    ?assertThrow({failed, _}, await_temporary_queue(7)).
