-module(warren_topology_drains_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [binding/3, json/1, queue/1]).
-import(warren_topology_fake_broker, [fill/4, names/2, run/2, start/1]).

-define(OLD, <<"warren.tee.east.shovel:audit">>).
-define(NEW, <<"warren.tee.primary.shovel:audit">>).

%% A document with outbound queues, and the exchanges that they are bound to.
declare(Queues) ->
    json(#{queues => [queue(Name) || {Name, _} <- Queues],
           bindings => [binding(Exchange, Name, '#') || {Name, Exchange} <- Queues]}).

list_targets(Before, Now) ->
    [Old, New] = [warren_topology_document:list_items(declare(Queues)) || Queues <- [Before, Now]],
    Drains = warren_topology_drains:plan_drains(New, Old),
    [Queue || #{<<"destination">> := Queue} <- warren_topology_document:section(<<"bindings">>, Drains)].

only_the_same_shovel_inherits_a_backlog_test_() ->
    Renamed = <<"warren.tee.east.shovel:trail">>,
    [?_assertEqual(Targets, list_targets([{?OLD, x} | Others], Now))
     || {Targets, Others, Now} <- [{[?NEW], [], [{?NEW, x}]}, {[Renamed], [], [{Renamed, x}]},
                                   {[], [], [{?NEW, y}]}, {[], [], [{<<"warren.tee.asia.shovel:audit">>, x}]},
                                   {[], [{?NEW, x}], [{?NEW, x}]}, {[], [], [{?OLD, x}, {?NEW, x}]},
                                   {[], [], [{?NEW, x}, {Renamed, x}]}]].

start_draining() ->
    Broker = start(declare([{?OLD, x}])),
    fill(Broker, <<"v">>, ?OLD, 5),
    ok = run(Broker, declare([{?NEW, x}])),
    Broker.

a_drain_outlives_the_job_until_its_queue_is_empty_test() ->
    Broker = start_draining(),
    ok = run(Broker, declare([{?NEW, x}])),
    ?assertEqual(["shovel/v/warren.old.east.shovel:audit"], names(Broker, parameters)),
    fill(Broker, <<"v">>, ?OLD, 0),
    ok = run(Broker, declare([{?NEW, x}])),
    ?assertEqual({[], [], ["v/" ++ binary_to_list(?NEW)]},
                 {names(Broker, parameters), names(Broker, exchanges), names(Broker, queues)}).

a_change_that_is_undone_drains_the_other_way_alone_test() ->
    Broker = start_draining(),
    fill(Broker, <<"v">>, ?NEW, 5),
    ok = run(Broker, declare([{?OLD, x}])),
    ?assertEqual(["shovel/v/warren.old.primary.shovel:audit"], names(Broker, parameters)).
