-module(warren_replication_coordinator_tests).

-include_lib("eunit/include/eunit.hrl").

kinds(Config, IsLeader) ->
    lists:sort([Kind || {{Kind, _}, _} <- warren_replication_coordinator:list_workers(Config, IsLeader)]).

only_the_stores_leader_replicates_and_nobody_before_the_stack_says_so_test() ->
    Config = warren_replication_config_tests:config(),
    ?assertEqual({[], [members, order, priorities, tracer]}, {kinds(none, true), kinds(Config, false)}),
    ?assertEqual([alarms, compaction, definitions, expiry, links, members, mismatches, opening, order,
                  priorities, receiver, rekeying, release, restore, retention, sender, stuck_members, tracer],
                 kinds(Config, true)).
