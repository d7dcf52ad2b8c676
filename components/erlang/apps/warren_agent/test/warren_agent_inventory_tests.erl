-module(warren_agent_inventory_tests).

-include_lib("eunit/include/eunit.hrl").

-define(WORK, <<"orders.work">>).

%% Name, type, whether it is exclusive, and its messages as its leader reports them.
queues() ->
    [{?WORK, rabbit_quorum_queue, false, 2}, {<<"tasks">>, rabbit_quorum_queue, false, 100},
     {<<"celery">>, rabbit_classic_queue, false, 0}, {<<"down">>, rabbit_classic_queue, false, none},
     {<<"events">>, rabbit_stream_queue, false, 9}, {<<"reply">>, rabbit_classic_queue, true, 4},
     {<<"warren.tee.west.orders">>, rabbit_quorum_queue, false, 5}].

context(Log, Applied, Changed) ->
    Name = fun(Queue) -> {resource, <<"shop">>, queue, Queue} end,
    Answers =
        #{{rabbit_amqqueue, list_names} => [Name(element(1, Queue)) || Queue <- queues()],
          {rabbit_amqqueue, lookup} => fun([{_, _, _, Queue}]) -> {ok, lists:keyfind(Queue, 1, queues())} end,
          {amqqueue, get_type} => fun([Queue]) -> element(2, Queue) end,
          {amqqueue, is_durable} => true, {amqqueue, is_auto_delete} => false,
          {amqqueue, get_exclusive_owner} => fun([{_, _, true, _}]) -> self(); (_) -> none end,
          {amqqueue, get_pid} => {q, 'rabbit@a'}, {ra_leaderboard, lookup_leader} => undefined,
          {ra, key_metrics} => #{state => leader, last_applied => Applied},
          {ets, tab2list} => [{Name(Queue), 0, 0, Depth, 0}
                              || {Queue, _, _, Depth} <- queues(), Depth /= none],
          {erpc, multicall} => fun([_, application, get_env, _, _]) -> [{ok, get(memory)}];
                                  ([_, application, set_env, [_, _, New], _]) -> put(memory, New), [{ok, ok}]
                               end},
    warren_agent_fake:context(
      warren_agent_fake:broker(maps:merge(maps:merge(Answers, warren_copies_queue_log_tests:answers(Log)),
                                          Changed))).

begun() ->
    warren_agent_fake:agent(east),
    put(memory, #{}),
    warren_agent_inventory:start(none).

counted() ->
    #{<<"west">> := #{rows := Rows, carried := Carried}} = warren_agent_inventory:current(),
    {#{Queue => {Reason, Messages, Left}
       || #{queue := Queue, reason := Reason, messages := Messages, unexamined := Left} <- Rows},
     [Queue || {_, Queue} <- Carried]}.

work() -> maps:get(?WORK, element(1, counted()), carried).

uncopied_messages_are_counted_by_queue_test() ->
    _ = warren_agent_inventory:tick(begun(), context(#{1 => <<"orders">>, 2 => <<>>}, 2, #{})),
    ?assertEqual({#{?WORK => {bypassed, 1, 0}, <<"tasks">> => {undeclared, 100, 0},
                    <<"celery">> => {classic, 0, 0}, <<"down">> => {classic, 0, null},
                    <<"events">> => {stream, 9, 0}}, []}, counted()).

a_log_is_read_again_only_when_it_has_changed_test() ->
    First = warren_agent_inventory:tick(begun(), context(#{5 => <<"orders">>}, 5, #{})),
    ?assertMatch({_, [?WORK]}, counted()),
    Second = warren_agent_inventory:tick(First, context(#{}, 5, #{{ra, local_query} => timeout})),
    ?assertEqual(carried, work()),
    %% Declared again, so that its indexes begin anew.
    _ = warren_agent_inventory:tick(Second, context(#{2 => <<>>}, 2, #{})),
    ?assertEqual({bypassed, 1, 0}, work()).

a_log_that_cannot_be_read_is_not_called_carried_test_() ->
    [fun() ->
             _ = warren_agent_inventory:tick(begun(), context(#{}, 2, Changed)),
             ?assertEqual({bypassed, 0, 2}, work())
     end || Changed <- [#{{ra, local_query} => {error, undef}}, #{{ra, key_metrics} => #{state => noproc}}]].

a_new_agent_knows_what_the_lost_region_said_last_test() ->
    State = begun(),
    Summary = #{at => 5, queues => [], more => []},
    warren_agent_cache:put({told, <<"west">>},
                           #{inventory => #{<<"east">> => Summary, <<"north">> => other}}),
    _ = warren_agent_inventory:tick(State, context(#{}, 0, #{})),
    warren_agent_fake:agent(east),
    ?assertEqual(#{}, warren_agent_inventory:received_summaries()),
    Next = warren_agent_inventory:tick(State, context(#{}, 0, #{})),
    ?assertEqual(#{<<"west">> => Summary}, warren_agent_inventory:received_summaries()),
    warren_agent_fake:active(false),
    _ = warren_agent_inventory:tick(Next, context(#{}, 0, #{})),
    ?assertEqual({#{}, #{}}, {warren_agent_inventory:current(), warren_agent_inventory:received_summaries()}).
