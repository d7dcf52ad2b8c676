-module(warren_topology_declared_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PATH, "/api/global-parameters/warren_declared").

items_survive_a_round_trip_test() ->
    Items = [{<<"users">>, <<"/api/users/a">>}, {<<"users">>, <<"/api/users/b">>},
             {<<"vhosts">>, <<"/api/vhosts/v">>}],
    {Client, Log} = warren_topology_fake:client(#{{put, ?PATH} => {201, <<>>}}),
    ok = warren_topology_declared:write(Client, Items),
    [{_, put, ?PATH, Body}] = ets:tab2list(Log),
    {Reader, _} = warren_topology_fake:client(#{{get, ?PATH} => {200, Body}}),
    ?assertEqual(Items, lists:sort(warren_topology_declared:read(Reader))).

missing_parameter_means_no_items_test() ->
    {Client, _} = warren_topology_fake:client(#{}),
    ?assertEqual([], warren_topology_declared:read(Client)).

the_broker_writes_an_empty_object_as_a_list_test() ->
    {Client, _} = warren_topology_fake:client(#{{get, ?PATH} => {200, <<"{\"value\":[]}">>}}),
    ?assertEqual([], warren_topology_declared:read(Client)).

a_refusal_ends_the_job_test_() ->
    [?_assertThrow({failed, _}, warren_topology_declared:write(client(put), [])),
     ?_assertThrow({failed, _}, warren_topology_declared:read(client(get)))].

client(Method) ->
    {Client, _} = warren_topology_fake:client(#{{Method, ?PATH} => {400, <<"no">>}}),
    Client.
