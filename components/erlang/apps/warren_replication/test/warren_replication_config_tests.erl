-module(warren_replication_config_tests).

-include_lib("eunit/include/eunit.hrl").

-export([config/0]).

config() ->
    {ok, Text} = file:read_file("documents/replication.json"),
    warren_replication_config:decode(Text).

the_stacks_document_names_the_peers_test() ->
    ?assertMatch(#{region := <<"west">>, peers := #{<<"east">> := [<<"amqps://", _/binary>>]}}, config()),
    ?assertEqual(none, warren_replication_config:decode(not_found)).

excluded_and_reserved_queues_are_left_out_test() ->
    Queues = [{<<"shop">>, <<"orders">>}, {<<"unknown">>, <<"local.a">>}, {<<"shop">>, <<"local.a">>},
              {<<"private">>, <<"orders">>}, {<<"shop">>, <<"warren.tee.west.orders">>},
              {<<"warren.replication">>, <<"orders">>}, {<<"warren-load-1-a">>, <<"load.0">>}],
    ?assertEqual(lists:sublist(Queues, 2),
                 [Queue || {Vhost, Name} = Queue <- Queues,
                           warren_replication_config:is_queue_included(Vhost, Name, config())]).

patterns_without_a_vhost_hold_in_all_vhosts_of_applications_test() ->
    Config = (config())#{excluded := #{<<>> => [<<"^local">>]}, ordered := #{<<>> => all},
                         synchronous := #{queues => #{<<>> => all}}},
    ?assertNot(warren_replication_config:is_queue_included(<<"team">>, <<"local.a">>, Config)),
    %% So a replica that a lost region has left is still restored.
    ?assert(warren_replication_config:is_name_included(<<"team">>, <<"local.a">>, Config)),
    Queue = #{vhost => <<"team">>, name => <<"orders">>, arguments => []},
    ?assert(warren_replication_config:is_ordered(Queue, Config)),
    ?assert(warren_replication_config:is_synchronous({resource, <<"team">>, queue, <<"orders">>}, Config)),
    ?assert(warren_replication_config:is_vhost_synchronous(<<"team">>, Config)),
    ?assertNot(warren_replication_config:is_vhost_synchronous(<<"warren.replication">>, Config)).

the_queue_of_another_owners_link_is_replicated_test() ->
    Queue = <<"federation: orders -> asia">>,
    ?assertNot(warren_replication_config:is_linked(<<"team">>, Queue, config())),
    Config = warren_replication_config:add_linked([<<"[\"team\", \"^federation: orders\"]">>], config()),
    ?assert(warren_replication_config:is_linked(<<"team">>, Queue, Config)).
