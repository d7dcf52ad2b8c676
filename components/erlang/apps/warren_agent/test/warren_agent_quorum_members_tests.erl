-module(warren_agent_quorum_members_tests).

-include_lib("eunit/include/eunit.hrl").

-define(WORK, {<<"shop">>, <<"work">>}).

%% Two brokers; on b the queue's member has ended.
answers() ->
    #{{rabbit_amqqueue, lookup} => fun([{resource, _, queue, <<"work">>}]) -> {ok, work};
                                      ([{resource, _, queue, <<"classic">>}]) -> {ok, classic};
                                      (_) -> {error, not_found} end,
      {amqqueue, get_pid} => fun([work]) -> {shop_work, 'rabbit@a'}; ([classic]) -> self() end,
      {ra, key_metrics} => fun([{shop_work, 'rabbit@a'}]) -> #{state => leader};
                              ([{shop_work, 'rabbit@b'}]) -> #{state => noproc} end}.

counted(Answers) ->
    Queues = [?WORK, {<<"shop">>, <<"classic">>}, {<<"shop">>, <<"gone">>}],
    warren_agent_fake:agent(east, #{queues => Queues, links => []}),
    warren_agent_cache:put(node, (warren_agent_node:status())#{running := ['rabbit@a', 'rabbit@b']}),
    warren_agent_quorum_members:measure(warren_agent_fake:context(warren_agent_fake:broker(Answers))).

members_that_have_ended_or_do_not_answer_do_not_count_test_() ->
    Silent = fun([{_, 'rabbit@a'}]) -> #{state => leader}; (_) -> error(timeout) end,
    [?_assertEqual(#{?WORK => 1}, counted(Answers))
     || Answers <- [answers(), (answers())#{{ra, key_metrics} := Silent}]].

failed_lookup_is_not_reported_test() ->
    ?assertEqual(#{}, counted(#{})),
    ?assertEqual(1, warren_agent_cache:get({failures, warren_agent_quorum_members}, 0)).
