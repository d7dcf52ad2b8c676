-module(warren_replication_definitions_tests).

-include_lib("eunit/include/eunit.hrl").

is_followed(Path) ->
    warren_replication_definitions:is_followed(binary:split(Path, <<"/">>, [global]),
                                               warren_replication_config_tests:config()).

applications_objects_follow_test() ->
    [?assert(is_followed(Path), Path)
     || Path <- [<<"users/ann">>, <<"vhosts/new">>, <<"queues/shop/local.a">>, <<"permissions/shop/ann">>,
                 <<"bindings/shop/amq.topic/q/queue/key">>, <<"parameters/operator_policy/shop/all">>,
                 <<"policies/shop/warren.queue.a">>]].

warrens_own_objects_and_excluded_vhosts_do_not_test() ->
    [?assertNot(is_followed(Path), Path)
     || Path <- [<<"users/warren.backup.1">>, <<"vhosts/private">>, <<"permissions/warren.replication/ann">>,
                 <<"bindings/shop/orders/warren.tee.west.orders/queue/key">>, <<"exchanges/shop/amq.topic">>,
                 <<"parameters/shovel/shop/drain">>, <<"policies/shop/warren.unfetched">>,
                 <<"policies/shop/warren.queue.warren.copy.east.orders">>]].

an_item_names_an_object_of_its_section_test() ->
    ?assert(warren_replication_definitions:is_item(<<"topic_permissions">>,
                                                   <<"/api/topic-permissions/v/u/x">>)),
    [?assertNot(warren_replication_definitions:is_item(Section, Path), Path)
     || {Section, Path} <- [{<<"queues">>, <<"/api/users/admin">>},
                            {<<"queues">>, <<"/api/queues/../users/admin">>},
                            {<<"global_parameters">>, <<"/api/global-parameters/warren_role">>}]].
