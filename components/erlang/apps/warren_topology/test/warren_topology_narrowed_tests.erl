-module(warren_topology_narrowed_tests).

-include_lib("eunit/include/eunit.hrl").

-define(WORKER, {<<"shop">>, <<"worker">>}).

permit(User, Read) ->
    #{<<"vhost">> => <<"shop">>, <<"user">> => User, <<"configure">> => <<>>, <<"write">> => <<"^$">>,
      <<"read">> => Read}.

%% Both users may read the queues orders and prices. Lists: further answers, by path.
record_users(Document, Stale, Lists) ->
    Live = #{"/api/permissions" => [permit(User, <<"orders|prices">>)
                                    || User <- [<<"worker">>, <<"link:a">>]],
             "/api/queues/shop" => [#{name => orders}, #{name => prices}]},
    Answers = maps:merge(Live, Lists),
    Send = fun(get, Path, _) -> {200, iolist_to_binary(json:encode(maps:get(Path, Answers, [])))};
              (put, _, Body) -> put(record, json:decode(Body)), {201, <<>>}
           end,
    Client = warren_topology_http:new_client("", Send, 0),
    warren_topology_narrowed:record_users(Client, Document, Stale, Stale).

declare(User, Read) -> #{<<"permissions">> => [permit(User, Read)]}.

only_a_pattern_that_loses_an_existing_name_is_narrower_test_() ->
    [?_assertEqual(Expected, record_users(declare(<<"worker">>, Read), [], #{}))
     || {Expected, Read} <- [{[?WORKER], <<"orders">>}, {[?WORKER], <<>>}, {[], <<"orders|prices">>},
                             {[], <<"^(prices|orders|news)$">>}]].

a_queue_that_leaves_the_document_disconnects_nobody_test() ->
    Stale = [{<<"queues">>, <<"/api/queues/shop/prices">>}],
    ?assertEqual([], record_users(declare(<<"worker">>, <<"orders">>), Stale, #{})).

links_and_new_users_stay_connected_test_() ->
    [?_assertEqual([], record_users(declare(User, <<>>), [], #{})) || User <- [<<"link:a">>, <<"new">>]].

a_removed_permission_is_narrower_test() ->
    ?assertEqual([?WORKER],
                 record_users(#{}, [{<<"permissions">>, <<"/api/permissions/shop/worker">>}], #{})).

a_topic_permission_counts_only_when_it_changes_test() ->
    Topics = [#{<<"vhost">> => <<"shop">>, <<"user">> => <<"worker">>, <<"exchange">> => <<"amq.topic">>,
                <<"write">> => <<"^up">>, <<"read">> => <<".*">>}],
    Document = (declare(<<"worker">>, <<".*">>))#{<<"topic_permissions">> => Topics},
    ?assertEqual([?WORKER], record_users(Document, [], #{})),
    ?assertEqual([], record_users(Document, [], #{"/api/topic-permissions" => Topics})).

the_run_after_a_killed_one_still_knows_the_user_test() ->
    Document = declare(<<"worker">>, <<"orders">>),
    [?WORKER] = record_users(Document, [], #{}),
    Left = #{"/api/permissions" => [permit(<<"worker">>, <<"orders">>)],
             "/api/global-parameters" => [get(record)]},
    ?assertEqual([?WORKER], record_users(Document, [], Left)),
    ?assertEqual([], record_users(declare(<<"of another owner">>, <<>>), [], Left)).

give_password(Hash) -> [#{<<"name">> => <<"worker">>, <<"password_hash">> => Hash}].

only_a_new_password_disconnects_its_user_test_() ->
    Until43 = #{"/api/users" => give_password(<<"old">>)},
    From44 = #{"/api/users" => [#{name => worker, has_password => true}],
               "/api/definitions" => #{users => give_password(<<"old">>)}},
    [?_assertEqual(Expected, record_users(#{<<"users">> => give_password(Hash)}, [], Live))
     || Live <- [Until43, From44],
        {Expected, Hash} <- [{[?WORKER], <<"new">>}, {[?WORKER], <<>>}, {[], <<"old">>}]].

the_run_after_a_killed_one_still_knows_of_the_new_password_test() ->
    Document = #{<<"users">> => give_password(<<"new">>)},
    [?WORKER] = record_users(Document, [], #{"/api/users" => give_password(<<"old">>)}),
    Left = #{"/api/users" => give_password(<<"new">>), "/api/global-parameters" => [get(record)]},
    ?assertEqual([?WORKER], record_users(Document, [], Left)).
