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

-define(PRESENT, #{<<"src-exchange">> => <<"orders">>, <<"src-exchange-key">> => <<"#">>}).
-define(OUTAGE, #{"/api/global-parameters/warren_fence" => #{value => #{lost => [east]}}}).

declare_shovel() ->
    (declare(<<"warren-primary-shovel">>, #{<<"src-queue">> => ?QUEUE}))#{
      <<"bindings">> => [#{<<"vhost">> => <<"shop">>, <<"destination">> => ?QUEUE}]}.

await_temporary_queue(Queue, More) ->
    Client = connect(More#{"/api/parameters/shovel/shop/own" => #{value => ?PRESENT},
                           "/api/exchanges/shop/orders/bindings/source" =>
                               [#{destination => 'amq.gen-1', routing_key => '#'}],
                           "/api/queues/shop/amq.gen-1" => Queue,
                           "/api/connections/shovel" => #{client_properties => #{connection_name => 'Shovel own'}},
                           "/api/connections/application" => #{client_properties => #{}}}),
    warren_topology_local_links:await_temporary_queues(Client, declare_shovel(), 0).

describe_queue(Owner, Messages) -> #{messages => Messages, owner_pid_details => #{name => Owner}}.

a_shovel_changes_only_while_its_temporary_queue_is_empty_test_() ->
    [?_assertEqual(declare_shovel(), await_temporary_queue(describe_queue(shovel, 0), #{}))
     | [?_assertThrow({failed, _}, await_temporary_queue(Queue, #{}))
        || Queue <- [describe_queue(shovel, 7), describe_queue(unlisted, 7), #{exclusive => true}]]].

an_applications_queue_does_not_hold_a_shovel_back_test_() ->
    [?_assertEqual(declare_shovel(), await_temporary_queue(Queue, #{}))
     || Queue <- [describe_queue(application, 7), #{exclusive => false, messages => 7}]].

in_an_outage_a_shovel_with_a_backlog_stays_as_it_is_test() ->
    ?assertEqual(declare_shovel(), await_temporary_queue(describe_queue(shovel, 0), ?OUTAGE)),
    ?assertEqual((declare(<<"shovel">>, ?PRESENT))#{<<"queues">> := [], <<"bindings">> => []},
                 await_temporary_queue(describe_queue(shovel, 7), ?OUTAGE)).
