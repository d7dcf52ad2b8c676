-module(warren_agent_backlogs_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LINKED, <<"federation: orders -> west">>).
-define(REMOVED, <<"warren.tee.west.shovel:audit">>).
-define(LEADERLESS, <<"federation: news -> west">>).

list_backlogs() ->
    Names = [?LINKED, ?REMOVED, ?LEADERLESS, <<"orders.work">>, <<"federation: warren.heartbeat -> west">>],
    Answers = #{{rabbit_amqqueue, list_names} => [{resource, <<"shop">>, queue, Name} || Name <- Names],
                {rabbit_amqqueue, lookup} => fun([{resource, _, _, Name}]) -> {ok, Name} end,
                {rabbit_policy, get} => fun([_, ?REMOVED]) -> undefined; (_) -> 1000 end,
                {amqqueue, get_pid} => {queue, 'rabbit@a'},
                {ets, lookup} => fun([queue_metrics, {_, _, _, ?LEADERLESS}]) -> [];
                                    ([queue_metrics, Queue]) -> [{Queue, [{message_bytes, 300}], 0}]
                                 end},
    warren_agent_backlogs:list_backlogs(warren_agent_fake:broker(Answers)).

only_outbound_queues_are_measured_and_a_removed_link_has_no_limit_test() ->
    ?assertEqual([#{vhost => <<"shop">>, queue => ?LINKED, bytes => 300, limit => 1000},
                  #{vhost => <<"shop">>, queue => ?REMOVED, bytes => 300}],
                 list_backlogs()).
