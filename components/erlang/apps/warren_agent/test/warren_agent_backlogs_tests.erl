-module(warren_agent_backlogs_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LINKED, <<"federation: orders -> west">>).
-define(REMOVED, <<"warren.tee.west.shovel:audit">>).
-define(FOREIGN, <<"federation: orders -> partner">>).
-define(LEADERLESS, <<"federation: news -> west">>).

list_backlogs() ->
    Names = [?LINKED, ?REMOVED, ?FOREIGN, ?LEADERLESS, <<"orders.work">>,
             <<"federation: warren.heartbeat -> west">>],
    Answers = #{{rabbit_amqqueue, list_names} => [{resource, <<"shop">>, queue, Name} || Name <- Names],
                {rabbit_amqqueue, lookup} => fun([{resource, _, _, Name}]) -> {ok, Name} end,
                {rabbit_policy, get} => fun([_, ?LINKED]) -> 1000; (_) -> undefined end,
                {rabbit_policy, name} => fun([?REMOVED]) -> <<"warren.unfetched">>;
                                            ([?FOREIGN]) -> none;
                                            (_) -> <<"warren.backlog.west">>
                                         end,
                {amqqueue, get_pid} => {queue, 'rabbit@a'},
                {ets, lookup} => fun([queue_metrics, {_, _, _, ?LEADERLESS}]) -> [];
                                    ([queue_metrics, Queue]) -> [{Queue, [{message_bytes, 300}], 0}]
                                 end},
    warren_agent_backlogs:list_backlogs(warren_agent_fake:broker(Answers)).

only_outbound_queues_are_measured_and_only_that_of_a_removed_link_is_abandoned_test() ->
    ?assertEqual([#{vhost => <<"shop">>, queue => ?FOREIGN, bytes => 300},
                  #{vhost => <<"shop">>, queue => ?LINKED, bytes => 300, limit => 1000},
                  #{vhost => <<"shop">>, queue => ?REMOVED, bytes => 300, abandoned => true}],
                 list_backlogs()).
