-module(warren_topology_owners_tests).

-include_lib("eunit/include/eunit.hrl").

read(Value) ->
    Listed = json:encode([#{name => 'warren_owner.a/b', value => Value}, #{name => other, value => 1}]),
    {Client, _} =
        warren_topology_fake:client(#{{get, "/api/global-parameters"} => {200, iolist_to_binary(Listed)}}),
    warren_topology_owners:read(Client).

%% The broker returns an object without members as an empty list.
a_record_of_format_1_is_read_test() ->
    Known = [{<<"users">>, <<"/api/users/u">>}],
    ?assertEqual(#{<<"a/b">> => #{claimed => [], known => Known, shared => #{}}},
                 read(#{v => 1, claimed => [], known => #{users => [<<"/api/users/u">>]},
                        shared => <<"{}">>})).

a_record_of_a_later_format_stops_the_job_test() -> ?assertThrow({failed, _}, read(#{v => 2})).

an_owner_gets_no_shared_object_that_it_never_had_test() ->
    Shared = #{<<"exchanges">> => [#{<<"vhost">> => <<"v">>, <<"name">> => <<"beat">>}]},
    Others = #{<<"other">> => #{claimed => [], known => [], shared => Shared}},
    ?assertEqual(#{}, warren_topology_owners:add_shared(#{}, [], Others)),
    ?assertEqual(Shared,
                 warren_topology_owners:add_shared(#{}, warren_topology_document:list_items(Shared), Others)).
