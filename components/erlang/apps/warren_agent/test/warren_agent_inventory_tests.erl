-module(warren_agent_inventory_tests).

-include_lib("eunit/include/eunit.hrl").

-define(WORK, <<"orders.work">>).

%% Name, type, whether it is exclusive, and its messages as its leader reports them.
queues() ->
    [{?WORK, rabbit_quorum_queue, false, 2}, {<<"tasks">>, rabbit_quorum_queue, false, 100},
     {<<"celery">>, rabbit_classic_queue, false, 0}, {<<"down">>, rabbit_classic_queue, false, none},
     {<<"events">>, rabbit_stream_queue, false, 9}, {<<"reply">>, rabbit_classic_queue, true, 4},
     {<<"warren.heartbeats">>, rabbit_quorum_queue, false, 5}].

context() ->
    Name = fun(Queue) -> {resource, <<"shop">>, queue, Queue} end,
    Answers =
        #{{rabbit_amqqueue, list_names} => [Name(element(1, Queue)) || Queue <- queues()],
          {rabbit_amqqueue, lookup} => fun([{_, _, _, Queue}]) -> {ok, lists:keyfind(Queue, 1, queues())} end,
          {amqqueue, get_type} => fun([Queue]) -> element(2, Queue) end,
          {amqqueue, is_durable} => true, {amqqueue, is_auto_delete} => false,
          {amqqueue, get_exclusive_owner} => fun([{_, _, true, _}]) -> self(); (_) -> none end,
          {amqqueue, get_pid} => {q, 'rabbit@a'},
          {ets, tab2list} => [{Name(Queue), 0, 0, Depth, 0}
                              || {Queue, _, _, Depth} <- queues(), Depth /= none],
          {erpc, multicall} => fun([_, application, get_env, _, _]) -> [{ok, get(memory)}];
                                  ([_, application, set_env, [_, _, New], _]) -> put(memory, New), [{ok, ok}]
                               end},
    warren_agent_fake:context(warren_agent_fake:broker(Answers)).

begun() ->
    warren_agent_fake:agent(east),
    put(memory, #{}),
    warren_agent_inventory:start(none).

counted() ->
    #{<<"west">> := #{rows := Rows}} = warren_agent_inventory:current(),
    #{Queue => {Reason, Messages, Left}
      || #{queue := Queue, reason := Reason, messages := Messages, unexamined := Left} <- Rows}.

messages_that_the_replica_lacks_are_counted_by_queue_test() ->
    State = begun(),
    Replication = #{sources => #{<<"west">> => <<"link">>}, excluded => #{<<"shop">> => [<<"^tasks$">>]}},
    warren_agent_fake:agent(east, #{replication => Replication}),
    _ = warren_agent_inventory:tick(State, context()),
    ?assertEqual(#{<<"tasks">> => {left_out, 100, 0}, <<"celery">> => {classic, 0, 0},
                   <<"down">> => {classic, 0, null}}, counted()).

without_a_replica_all_durable_queues_are_counted_test() ->
    _ = warren_agent_inventory:tick(begun(), context()),
    ?assertEqual(#{?WORK => {unreplicated, 2, 0}, <<"tasks">> => {unreplicated, 100, 0},
                   <<"celery">> => {unreplicated, 0, 0}, <<"down">> => {unreplicated, 0, null},
                   <<"events">> => {unreplicated, 9, 0}}, counted()).

a_new_agent_knows_what_the_lost_region_said_last_test() ->
    State = begun(),
    Summary = #{at => 5, queues => [], more => []},
    warren_agent_cache:put({told, <<"west">>},
                           #{inventory => #{<<"east">> => Summary, <<"north">> => other}}),
    _ = warren_agent_inventory:tick(State, context()),
    warren_agent_fake:agent(east),
    ?assertEqual(#{}, warren_agent_inventory:received_summaries()),
    Next = warren_agent_inventory:tick(State, context()),
    ?assertEqual(#{<<"west">> => Summary}, warren_agent_inventory:received_summaries()),
    warren_agent_fake:active(false),
    _ = warren_agent_inventory:tick(Next, context()),
    ?assertEqual({#{}, #{}}, {warren_agent_inventory:current(), warren_agent_inventory:received_summaries()}).
