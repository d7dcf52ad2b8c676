-module(warren_topology_removal_tests).

-include_lib("eunit/include/eunit.hrl").

-define(QUEUE, "/api/queues/shop/q").

queue(Queue, Answer) ->
    Conditional = ?QUEUE "?if-empty=true&if-unused=true",
    Members = <<"[{\"Node Name\":\"n\",\"Raft State\":\"leader\",\"Term\":1,\"Last Log Index\":9}]">>,
    {Client, Log} = warren_topology_fake:client(#{{get, ?QUEUE} => {200, Queue},
                                                  {get, "/api/queues/quorum/shop/q/status"} => {200, Members},
                                                  {delete, Conditional} => Answer,
                                                  {delete, ?QUEUE} => Answer}),
    Item = {<<"queues">>, <<?QUEUE>>},
    {warren_topology_removal:remove(Client, Item, warren_topology_removal:read_log_ends(Client, [Item])),
     [lists:nthtail(length(?QUEUE), Path) || {delete, Path} <- warren_topology_fake:asked(Log)]}.

a_queue_that_holds_something_stays_test_() ->
    Gone = {204, <<>>},
    [?_assertEqual({ok, [""]}, queue(<<"{\"type\":\"quorum\",\"state\":\"running\",\"messages\":0}">>, Gone)),
     ?_assertEqual({kept, []}, queue(<<"{\"type\":\"quorum\"}">>, Gone)),
     ?_assertEqual({kept, []}, queue(<<"{\"type\":\"classic\"}">>, Gone)),
     ?_assertEqual({kept, []}, queue(<<"{\"type\":\"stream\"}">>, Gone)),
     ?_assertEqual({kept, []}, queue(<<"{\"type\":\"quorum\",\"consumers\":1}">>, Gone)),
     ?_assertEqual({kept, []}, queue(<<"{\"type\":\"classic\",\"messages\":2}">>, Gone))].

only_queues_of_signals_are_deleted_with_messages_test_() ->
    [?_assertEqual({Told, Deleted}, named(Name))
     || {Name, Told, Deleted} <- [{"warren.tee.west.orders", kept, 0},
                                  {"warren.holes.west.orders", ok, 1},
                                  {"warren.role.to.west", ok, 1}, {"warren.primary", ok, 1},
                                  {"warren.heartbeats", ok, 1}, {"warren.primaries", kept, 0},
                                  {"warren.copy.east.orders", kept, 0},
                                  {uri_string:quote("warren.tee.west.shovel:lab"), kept, 0},
                                  {"warren.leftovers.orders", kept, 0},
                                  {"my.warren.role.to.west", kept, 0}]].

named(Name) ->
    Path = "/api/queues/a%2Fb/" ++ Name,
    Held = <<"{\"type\":\"quorum\",\"messages\":7,\"consumers\":1}">>,
    {Client, Log} = warren_topology_fake:client(#{{get, Path} => {200, Held},
                                                  {delete, Path} => {204, <<>>}}),
    {warren_topology_removal:remove(Client, {<<"queues">>, list_to_binary(Path)}),
     length(warren_topology_fake:changed(Log))}.

stream_with_messages_is_kept_test() ->
    Held = <<"{\"type\":\"stream\",\"messages\":7}">>,
    ?assertEqual({kept, []}, queue(Held, {204, <<>>})).

%% The counts are old by seconds; the queue itself knows better, where it takes the question.
classic_queue_is_deleted_conditionally_test_() ->
    Empty = <<"{\"type\":\"classic\",\"state\":\"running\",\"consumers\":0,\"messages\":0}">>,
    If = "?if-empty=true&if-unused=true",
    [?_assertEqual({ok, [If]}, queue(Empty, {204, <<>>})),
     ?_assertEqual({kept, [If]}, queue(Empty, {400, <<"not empty">>}))].

unreadable_queue_is_kept_test() ->
    {Client, Log} = warren_topology_fake:client(#{{get, ?QUEUE} => {400, <<>>}}),
    ?assertThrow({failed, _}, warren_topology_removal:remove(Client, {<<"queues">>, <<?QUEUE>>})),
    ?assertEqual([], warren_topology_fake:changed(Log)).

already_deleted_object_is_no_error_test_() ->
    {Client, _} = warren_topology_fake:client(#{}),
    [?_assertEqual(ok, warren_topology_removal:remove(Client, {Kind, Path}))
     || {Kind, Path} <- [{<<"queues">>, <<?QUEUE>>},
                         {<<"exchanges">>, <<"/api/exchanges/v/x">>},
                         {<<"users">>, <<"/api/users/u">>},
                         {<<"bindings">>, <<"[\"v\",\"x\",\"q\",\"queue\",\"#\",{}]">>}]].

an_exchange_in_use_stays_test() ->
    {Client, _} = warren_topology_fake:client(
                    #{{delete, "/api/exchanges/v/x?if-unused=true"} => {400, <<"in use">>}}),
    ?assertEqual(kept, warren_topology_removal:remove(Client, {<<"exchanges">>, <<"/api/exchanges/v/x">>})).

only_the_binding_with_these_arguments_goes_test() ->
    Between = "/api/bindings/v/e/x/q/q",
    Bindings = <<"[{\"routing_key\":\"a\",\"arguments\":{},\"properties_key\":\"a\"},"
                 "{\"routing_key\":\"a\",\"arguments\":{\"n\":1},\"properties_key\":\"a~1/2\"},"
                 "{\"routing_key\":\"b\",\"arguments\":{\"n\":1},\"properties_key\":\"b~3\"}]">>,
    {Client, Log} = warren_topology_fake:client(#{{get, Between} => {200, Bindings},
                                                  {delete, Between ++ "/a~1%2F2"} => {204, <<>>}}),
    Item = {<<"bindings">>, <<"[\"v\",\"x\",\"q\",\"queue\",\"a\",{\"n\":1}]">>},
    ?assertEqual(ok, warren_topology_removal:remove(Client, Item)),
    ?assertEqual([{delete, Between ++ "/a~1%2F2"}], warren_topology_fake:changed(Log)).
