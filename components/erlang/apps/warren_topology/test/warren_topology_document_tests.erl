-module(warren_topology_document_tests).

-include_lib("eunit/include/eunit.hrl").

%% Clusters remember objects by these names, also those that earlier releases declared.
every_kind_has_the_name_that_clusters_remember_test() ->
    Topic = #{<<"user">> => <<"till">>, <<"vhost">> => <<"shop">>, <<"exchange">> => <<"orders">>},
    Document = (warren_topology_fake:definitions())#{<<"topic_permissions">> := [Topic]},
    Items = warren_topology_document:list_items(Document),
    Expected = [{<<"bindings">>, <<"[\"shop\",\"orders\",\"orders.work\",\"queue\",\"#\",{}]">>},
                {<<"exchanges">>, <<"/api/exchanges/shop/orders">>},
                {<<"global_parameters">>, <<"/api/global-parameters/warren_fence">>},
                {<<"parameters">>, <<"/api/parameters/federation-upstream/shop/west">>},
                {<<"permissions">>, <<"/api/permissions/shop/link%3Aeast.west%3A1">>},
                {<<"policies">>, <<"/api/policies/shop/warren.federation.audit">>},
                {<<"queues">>, <<"/api/queues/shop/orders.work">>},
                {<<"topic_permissions">>, <<"/api/topic-permissions/shop/till/orders">>},
                {<<"users">>, <<"/api/users/till">>}, {<<"vhosts">>, <<"/api/vhosts/shop">>}],
    ?assertEqual([], Expected -- Items),
    ?assertEqual(lists:sort(maps:keys(Document)), [Kind || {Kind, _} <- Expected]).

a_compressed_document_is_read_like_another_test() ->
    Body = <<"{\"vhosts\":[]}">>,
    ?assertEqual(Body, warren_topology_document:unpack(Body)),
    ?assertEqual(Body, warren_topology_document:unpack(base64:encode(zlib:gzip(Body)))).

declared_twice_is_declared_once_test() ->
    User = #{<<"name">> => <<"u">>},
    ?assertMatch([_], warren_topology_document:list_items(#{<<"users">> => [User, User]})).

%% Without its quotes a name could lead to another object.
a_name_stays_one_part_of_the_path_test_() ->
    [?_assertEqual(<<"/api/queues/%2F/a%2Fb%3Fc%25">>,
                   warren_topology_document:api_path(["queues", <<"/">>, <<"a/b?c%">>])),
     ?_assertEqual(<<"/api/vhosts/%C3%A4">>, warren_topology_document:api_path(["vhosts", <<"ä"/utf8>>]))].

links_go_first_and_vhosts_last_test() ->
    Kinds = [<<"vhosts">>, <<"exchanges">>, <<"queues">>, <<"bindings">>, <<"users">>,
             <<"permissions">>, <<"parameters">>, <<"policies">>],
    ?assertEqual(lists:reverse(Kinds),
                 [Kind
                  || {Kind, _}
                         <- warren_topology_document:sort_for_deletion([{Kind, <<"x">>} || Kind <- Kinds])]).

queues_exchanges_and_vhosts_can_hold_messages_test() ->
    ?assertEqual([<<"queues">>, <<"exchanges">>, <<"vhosts">>],
                 [Kind || Kind <- [<<"policies">>, <<"queues">>, <<"exchanges">>, <<"vhosts">>],
                          warren_topology_document:can_hold_messages({Kind, <<"x">>})]).

summary_omits_empty_sections_test() ->
    ?assertEqual("2 queues, 1 users",
                 lists:flatten(warren_topology_document:summarize(
                                 #{<<"users">> => [#{}], <<"queues">> => [#{}, #{}],
                                   <<"policies">> => []}))).

shovel(Name, After) ->
    #{<<"component">> => <<"shovel">>, <<"vhost">> => <<"shop">>, <<"name">> => Name,
      <<"value">> => #{<<"src-delete-after">> => After}}.

%% One that ends by itself runs once: each import would start it anew, and move or copy once more.
a_shovel_that_ends_is_made_once_test() ->
    Ending = shovel(<<"some">>, 5),
    Standing = shovel(<<"all">>, <<"never">>),
    Document = #{<<"parameters">> => [Ending, Standing], <<"queues">> => []},
    ?assertEqual(Document, warren_topology_document:drop_finished_shovels(Document, [])),
    ?assertEqual(Document#{<<"parameters">> => [Standing]},
                 warren_topology_document:drop_finished_shovels(
                   Document, warren_topology_document:list_items(Document))),
    ?assertEqual(Document#{<<"parameters">> => [Standing]},
                 warren_topology_document:drop_self_deleting(Document)),
    ?assertEqual(#{}, warren_topology_document:drop_self_deleting(#{})).

an_auto_delete_exchange_may_be_gone_test() ->
    Lasting = #{<<"name">> => <<"a">>, <<"auto_delete">> => false},
    Document = #{<<"exchanges">> => [Lasting, #{<<"name">> => <<"b">>, <<"auto_delete">> => true}]},
    ?assertEqual(#{<<"exchanges">> => [Lasting]}, warren_topology_document:drop_self_deleting(Document)).

user_names_are_unescaped_test() ->
    Document = #{<<"users">> => [#{<<"name">> => <<"link:east.west:1">>}, #{<<"name">> => <<"a/b">>}],
                 <<"vhosts">> => [#{<<"name">> => <<"v">>}]},
    ?assertEqual([<<"a/b">>, <<"link:east.west:1">>],
                 lists:sort(
                   warren_topology_document:user_names(warren_topology_document:list_items(Document)))).

a_removed_template_goes_first_and_takes_its_copy_along_test() ->
    Template = #{<<"component">> => <<"warren-primary-shovel">>, <<"vhost">> => <<"v">>,
                 <<"name">> => <<"s">>},
    Document = #{<<"parameters">> => [Template]},
    Own = {<<"parameters">>, <<"/api/parameters/warren-primary-shovel/v/s">>},
    ?assertEqual([Own, {<<"parameters">>, <<"/api/parameters/shovel/v/s">>}],
                 warren_topology_document:sort_for_deletion(warren_topology_document:list_items(Document))),
    ?assertEqual([Own], warren_topology_document:list_imported_items(Document)).
