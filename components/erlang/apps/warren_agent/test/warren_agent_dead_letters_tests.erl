-module(warren_agent_dead_letters_tests).

-include_lib("eunit/include/eunit.hrl").

%% Counts: the dead letters of each queue that has more messages than its ready and unacknowledged ones.
list_waiting(Counts) ->
    Answers = #{{ets, select} => [{resource, <<"shop">>, queue, Name} || Name := _ <- Counts],
                {ets, lookup} => fun([queue_metrics, {_, _, _, Name} = Queue]) ->
                                         [{Queue, [{messages_dlx, maps:get(Name, Counts)}], 0}]
                                 end},
    warren_agent_dead_letters:list_waiting(warren_agent_fake:broker(Answers), ['rabbit@a']).

a_queue_with_only_delayed_messages_is_left_out_test() ->
    ?assertEqual([#{vhost => <<"shop">>, queue => <<"work">>, count => 7}],
                 list_waiting(#{<<"work">> => 7, <<"delayed">> => 0})).

only_the_queues_with_the_most_get_series_test() ->
    Rows = list_waiting(#{integer_to_binary(Count) => Count || Count <- lists:seq(1, 150)}),
    ?assertEqual(lists:seq(150, 51, -1), [Count || #{count := Count} <- Rows]).
