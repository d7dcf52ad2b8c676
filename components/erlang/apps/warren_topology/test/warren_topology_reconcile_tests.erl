-module(warren_topology_reconcile_tests).

-include_lib("eunit/include/eunit.hrl").

-define(MEMORY, "/api/global-parameters/warren_declared").
-define(KEPT, "/api/global-parameters/warren_kept").
-define(DOCUMENT, <<"{\"users\":[{\"name\":\"new\"}]}">>).

answers(Import) ->
    Remembered = <<"{\"value\":{\"users\":[\"/api/users/old\"],\"queues\":[\"/api/queues/v/old\"]}}">>,
    #{{get, "/api/overview"} => {200, <<"{}">>},
      {get, ?MEMORY} => {200, Remembered},
      {post, "/api/definitions"} => Import,
      {get, "/api/users/new"} => {200, <<"{}">>},
      {delete, "/api/users/old"} => {204, <<>>},
      {get, "/api/connections?columns=name,user,node"} =>
          [{200, <<"[{\"name\":\"c\",\"user\":\"old\"}]">>}, {200, <<"[]">>}],
      {delete, "/api/connections/c"} => {204, <<>>},
      {get, "/api/queues?columns=vhost,name"} => {200, <<"[]">>},
      {get, "/api/queues/v/old"} => {200, <<"{\"messages\":1}">>},
      {put, ?KEPT} => {204, <<>>},
      {put, ?MEMORY} => {204, <<>>}}.

%% It is remembered last: a run that is killed before leaves the old list.
steps_run_in_order_and_items_are_recorded_last_test() ->
    {Client, Log} = warren_topology_fake:client(answers({204, <<>>})),
    ?assertEqual(ok, warren_topology_reconcile:run(Client, ?DOCUMENT, 0)),
    ?assertEqual([{post, "/api/definitions"}, {delete, "/api/users/old"},
                  {delete, "/api/connections/c"}, {put, ?KEPT}, {put, ?MEMORY}],
                 warren_topology_fake:changed(Log)).

%% A queue that was kept is known to the next run.
kept_items_are_recorded_test() ->
    {Client, Log} = warren_topology_fake:client(answers({204, <<>>})),
    warren_topology_reconcile:run(Client, ?DOCUMENT, 0),
    [Body] = [Body || {_, put, ?MEMORY, Body} <- ets:tab2list(Log)],
    ?assertEqual(#{<<"users">> => [<<"/api/users/new">>], <<"queues">> => [<<"/api/queues/v/old">>]},
                 maps:get(<<"value">>, json:decode(Body))).

a_refused_document_takes_nothing_away_test_() ->
    [fun() ->
             {Client, Log} = warren_topology_fake:client(answers(Answer)),
             ?assertThrow({failed, _}, warren_topology_reconcile:run(Client, ?DOCUMENT, 0)),
             ?assertEqual([], [Path || {Method, Path} <- warren_topology_fake:changed(Log), Method =/= post])
     end || Answer <- [{400, <<"no">>}, {error, timeout}]].

immutable_changes_fail_before_any_write_test() ->
    {Client, Log} = warren_topology_fake:client(
                      (answers({204, <<>>}))#{{get, "/api/queues/v/q"} =>
                                                  {200, <<"{\"arguments\":{\"a\":1}}">>}}),
    Document = <<"{\"queues\":[{\"vhost\":\"v\",\"name\":\"q\",\"arguments\":{}}]}">>,
    ?assertThrow({failed, _}, warren_topology_reconcile:run(Client, Document, 0)),
    ?assertEqual([], warren_topology_fake:changed(Log)).
