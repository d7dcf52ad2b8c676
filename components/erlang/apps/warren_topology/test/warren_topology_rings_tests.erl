-module(warren_topology_rings_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [exchange/2, binding/3, json/1]).

-define(BINDINGS, "/api/exchanges/v/ring/bindings/source").

document(Type, Bindings) -> json(#{exchanges => [exchange(ring, Type)], bindings => Bindings}).

client(Live) ->
    Answer = {200, iolist_to_binary(json:encode(Live))},
    element(1, warren_topology_fake:client(#{{get, ?BINDINGS} => Answer})).

items(Bindings) -> warren_topology_document:list_items(#{<<"bindings">> => Bindings}).

plan(Type, Old, New) -> warren_topology_rings:plan_moves(client(Old), document(Type, New), items(Old -- New)).

only_a_destination_with_another_weight_moves_test() ->
    [Same, Old, New] = [binding(ring, a, '1'), binding(ring, b, '1'), binding(ring, b, '8')],
    ?assertEqual([#{stale => items([Old]), declared => [New], bridge => #{}}],
                 plan('x-consistent-hash', [Same, Old, binding(ring, gone, '1')], [Same, New])),
    ?assertEqual([], plan(direct, [Same, Old], [Same, New])).

the_only_destination_gets_a_bridge_test() ->
    Moves = plan('x-consistent-hash', [binding(ring, a, '1')], [binding(ring, a, '8')]),
    ?assertEqual([<<"bindings">>, <<"bindings">>, <<"exchanges">>],
                 [Kind || {Kind, _} <- warren_topology_rings:list_bridge_items(Moves)]).

only_a_binding_from_before_the_mark_gets_a_twin_test() ->
    [Old, New] = [binding(ring, a, '1'), binding(ring, b, '1')],
    Twin = Old#{<<"arguments">> := #{<<"x-warren-twin">> => true}},
    ?assertMatch(#{<<"bindings">> := [Old, New, Twin],
                   <<"global_parameters">> := [#{<<"name">> := <<"warren_rings_", _/binary>>}]},
                 warren_topology_rings:add_twins(client([Old]), document('x-consistent-hash', [Old, New]))).
