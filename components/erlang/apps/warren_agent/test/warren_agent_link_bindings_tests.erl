-module(warren_agent_link_bindings_tests).

-include_lib("eunit/include/eunit.hrl").

-define(SOURCE, <<"warren.heartbeat">>).
-define(QUEUE, <<"federation: warren.heartbeat -> warren-test-west">>).

%% What is told of the link to west, with these bindings at the broker.
fed(Bindings) ->
    Between = fun([{resource, <<"shop">>, exchange, Source}, {resource, <<"shop">>, Kind, Target}]) ->
                      [binding || {S, K, T} <- Bindings, {S, K, T} =:= {Source, Kind, Target}]
              end,
    measured(true, #{{rabbit_binding, list_for_source_and_destination} => Between}).

measured(Active, Answers) ->
    warren_agent_fake:agent(east),
    warren_agent_fake:active(Active),
    [Fed || #{to := <<"west">>, exchange := ?SOURCE, fed := Fed}
                <- warren_agent_link_bindings:measure(
                     warren_agent_fake:context(warren_agent_fake:broker(Answers)))].

direct_or_federation_binding_counts_as_a_route_test_() ->
    [A, B] = [<<?QUEUE/binary, Letter/binary>> || Letter <- [<<" A">>, <<" B">>]],
    [?_assertEqual([Fed], fed(Bindings))
     || {Fed, Bindings} <- [{true, [{?SOURCE, queue, ?QUEUE}]},
                            {true, [{?SOURCE, exchange, B}, {B, queue, ?QUEUE}]},
                            %% Somebody deleted the binding that the link had made.
                            {false, [{A, queue, ?QUEUE}]}, {false, [{?SOURCE, exchange, A}]},
                            {false, []}]].

failed_lookup_is_not_reported_test() ->
    ?assertEqual([], measured(true, #{})),
    ?assertEqual(1, warren_agent_cache:get({failures, warren_agent_link_bindings}, 0)),
    ?assertEqual([], measured(false, #{})).
