-module(warren_replication_streams_tests).

-include_lib("eunit/include/eunit.hrl").

-define(OWN, {<<"west">>, <<"stream-w">>, 7}).
-define(OF_EAST, {<<"east">>, <<"stream-e">>, 3}).

choose(Carried, Reader, Relay) ->
    warren_replication_streams:choose_origin(Carried, ?OWN, #{cluster => Reader, relay => Relay}).

every_region_gets_what_was_published_here_test() ->
    ?assertEqual([?OWN, ?OWN], [choose(none, <<"east">>, Relay) || Relay <- [true, false]]).

a_message_never_goes_back_to_its_origin_test() ->
    ?assertEqual([none, none], [choose(?OF_EAST, <<"east">>, Relay) || Relay <- [true, false]]).

a_third_region_gets_a_message_with_its_origin_unless_it_is_primary_test() ->
    ?assertEqual([?OF_EAST, none], [choose(?OF_EAST, <<"north">>, Relay) || Relay <- [true, false]]).

region_gets_back_only_what_it_has_lost_test() ->
    ?assertEqual([?OF_EAST, none, none],
                 [warren_replication_streams:choose_origin(Carried, ?OWN,
                     {<<"east">>, <<"stream-e">>, After, 9})
                  || {Carried, After} <- [{?OF_EAST, 2}, {?OF_EAST, 3}, {none, 0}]]).
