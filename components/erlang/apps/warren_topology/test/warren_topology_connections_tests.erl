-module(warren_topology_connections_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LIST, "/api/connections?columns=name,user,node").
-define(LEFT, "/api/connections/10.0.0.1%3A4000%20-%3E%2010.0.0.2%3A5671").

open() ->
    <<"[{\"name\":\"10.0.0.1:4000 -> 10.0.0.2:5671\",\"user\":\"gone\",\"node\":\"a@b\"},"
      "{\"name\":\"10.0.0.1:4001 -> 10.0.0.2:5671\",\"user\":\"gone.not\",\"node\":\"a@b\"},"
      "{\"name\":\"of a protocol without users\"}]">>.

%% What RabbitMQ ended by itself needs nothing.
already_closed_connection_is_ignored_test() ->
    {Client, Log} = warren_topology_fake:client(#{{get, ?LIST} => {200, <<"[]">>}}),
    ?assertEqual(ok, warren_topology_connections:close_for_users(Client, [<<"gone">>], 0)),
    ?assertEqual([{get, ?LIST}], warren_topology_fake:asked(Log)).

no_request_without_deleted_users_test() ->
    {Client, Log} = warren_topology_fake:client(#{}),
    ?assertEqual(ok, warren_topology_connections:close_for_users(Client, [], 0)),
    ?assertEqual([], warren_topology_fake:asked(Log)).

only_connections_of_deleted_users_are_closed_test_() ->
    [fun() ->
             {Client, Log} = warren_topology_fake:client(#{{get, ?LIST} => [{200, open()}, {200, <<"[]">>}],
                                                           {delete, ?LEFT} => Answer}),
             ?assertEqual(ok, warren_topology_connections:close_for_users(Client, [<<"gone">>], 0)),
             ?assertEqual([{delete, ?LEFT}], warren_topology_fake:changed(Log))
     end || Answer <- [{204, <<>>}, {404, <<>>}]].

%% Whoever took a user away must not believe that it is out while it is in.
connection_that_stays_open_fails_the_job_test() ->
    {Client, _} =
        warren_topology_fake:client(#{{get, ?LIST} => {200, open()}, {delete, ?LEFT} => {204, <<>>}}),
    ?assertThrow({failed, <<"1 connection(s) with revoked rights", _/binary>>},
                 warren_topology_connections:close_for_users(Client, [<<"gone">>], 0)).

%% One whose process hangs answers nobody until its broker restarts; it is asked once, and told of.
hanging_connection_blocks_neither_others_nor_the_job_test() ->
    Another = "/api/connections/b",
    Both = <<"[{\"name\":\"10.0.0.1:4000 -> 10.0.0.2:5671\",\"user\":\"gone\",\"node\":\"a@b\"},"
             "{\"name\":\"b\",\"user\":\"gone\",\"node\":\"a@b\"}]">>,
    {Client, Log} = warren_topology_fake:client(#{{get, ?LIST} => [{200, Both}, {200, open()}],
                                                  {delete, ?LEFT} => never,
                                                  {delete, Another} => {204, <<>>}}),
    ?assertEqual(ok, warren_topology_connections:close_for_users(Client, [<<"gone">>], 0, 500)),
    ?assertEqual([{delete, ?LEFT}, {delete, Another}], lists:sort(warren_topology_fake:changed(Log))).

%% Thousands at once would keep the broker from answering, and look as if they hung.
connections_are_closed_in_batches_test() ->
    Names = [integer_to_binary(Number) || Number <- lists:seq(1, 50)],
    All = iolist_to_binary(json:encode([#{name => Name, user => <<"gone">>} || Name <- Names])),
    Deletes = #{{delete, "/api/connections/" ++ binary_to_list(Name)} => {204, <<>>} || Name <- Names},
    {Client, Log} = warren_topology_fake:client(Deletes#{{get, ?LIST} => [{200, All}, {200, <<"[]">>}]}),
    ?assertEqual(ok, warren_topology_connections:close_for_users(Client, [<<"gone">>], 0)),
    ?assertEqual(50, length(lists:usort(warren_topology_fake:changed(Log)))).

a_refusal_fails_the_job_test_() ->
    [?_assertThrow({failed, _}, warren_topology_connections:close_for_users(Client, [<<"gone">>], 0))
     || Answers <- [#{{get, ?LIST} => {503, <<>>}},
                    #{{get, ?LIST} => {200, open()}, {delete, ?LEFT} => {403, <<>>}}],
        {Client, _} <- [warren_topology_fake:client(Answers)]].
