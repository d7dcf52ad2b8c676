-module(warren_topology_emptiness_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LOG, {<<"rabbit@one">>, 2, 17}).

queue(State, Messages) ->
    #{<<"type">> => <<"quorum">>, <<"state">> => State, <<"messages">> => Messages}.

only_a_running_queue_of_no_message_is_empty_test() ->
    ?assertEqual(empty, warren_topology_emptiness:check_empty(queue(<<"running">>, 0), ?LOG)).

queue_of_unknown_state_is_kept_test_() ->
    [?_assertMatch({match, _}, re:run(why(warren_topology_emptiness:check_empty(Queue, ?LOG)), Said))
     || {Queue, Said} <- [{queue(<<"running">>, 7), "7 message"},
                          {(queue(<<"running">>, 7))#{<<"type">> := <<"stream">>}, "7 message"},
                          {(queue(<<"running">>, 20_000_000_000))#{<<"type">> := <<"stream">>}, "^nobody"},
                          {queue(<<"down">>, 0), "state is down"},
                          {queue(<<"minority">>, 0), "state is minority"},
                          {queue(<<"running">>, <<"">>), "no figures"},
                          {#{<<"state">> => <<"running">>}, "no figures"},
                          {#{<<"messages">> => 0}, "no figures"},
                          {#{}, "no figures"}]].

%% Management says "running" and the last figure it had, as long as the nodes run.
queue_without_a_leader_is_kept_test() ->
    Queue = queue(<<"running">>, 0),
    ?assertMatch({match, _},
                 re:run(why(warren_topology_emptiness:check_empty(Queue, unknown)), "members leads")),
    ?assertEqual(empty, warren_topology_emptiness:check_empty(Queue#{<<"type">> := <<"classic">>}, unknown)).

queue_with_a_consumer_is_kept_test() ->
    Queue = queue(<<"running">>, 0),
    ?assertEqual(empty, warren_topology_emptiness:check_unused(Queue#{<<"consumers">> => 0}, ?LOG, ?LOG)),
    ?assertMatch({kept, _}, warren_topology_emptiness:check_unused(Queue#{<<"consumers">> => 1}, ?LOG, ?LOG)),
    ?assertMatch({kept, _}, warren_topology_emptiness:check_unused(#{<<"consumers">> => 0}, ?LOG, ?LOG)).

%% Its count is 0 whenever one looks, and each message is confirmed before somebody gets it.
queue_whose_log_grows_is_kept_test_() ->
    Queue = queue(<<"running">>, 0),
    [?_assertMatch({match, _},
                   re:run(why(warren_topology_emptiness:check_unused(Queue, Before, ?LOG)), "publishes"))
     || Before <- [{<<"rabbit@one">>, 2, 16}, {<<"rabbit@two">>, 1, 17}, unknown]].

the_leader_tells_where_the_log_ends_test_() ->
    Leader = row("leader", 17),
    Gone = #{<<"Node Name">> => <<"rabbit@two">>, <<"Raft State">> => <<"noproc">>, <<"Term">> => <<>>},
    [?_assertEqual(Log, log(Answer))
     || {Log, Answer} <- [{?LOG, {200, rows([row("follower", 16), Leader, Gone])}},
                          {unknown, {200, rows([row("follower", 16), Gone])}},
                          {unknown, {200, rows([Leader, Leader])}},
                          {unknown, {200, rows([Leader, Gone, Gone])}},
                          {unknown, {200, <<"{}">>}},
                          {unknown, {503, <<"{}">>}},
                          {unknown, {error, timeout}}]].

log(Answer) ->
    {Client, _} = warren_topology_fake:client(#{{get, "/api/queues/quorum/a%2Fb/q/status"} => Answer}),
    warren_topology_emptiness:read_log_end(Client, <<"/api/queues/a%2Fb/q">>).

row(State, Last) ->
    #{<<"Node Name">> => <<"rabbit@one">>, <<"Raft State">> => list_to_binary(State),
      <<"Term">> => 2, <<"Last Log Index">> => Last}.

rows(Members) -> iolist_to_binary(json:encode(Members)).

why({kept, Why}) -> lists:flatten(Why).
