-module(warren_agent_readiness_tests).

-include_lib("eunit/include/eunit.hrl").

-define(E, <<"east">>).
-define(W, <<"west">>).

%% West's obstacles at 100 s, with these changes to a replica that is 1 s behind.
list_obstacles(Changes, More) ->
    Reported = maps:merge(#{complete_until => 99_000, answered => 100_000}, Changes),
    Facts = #{region => ?W, message => #{time => 100_000}, unreleased => #{messages => 0},
              inventory => #{at => 99_000, queues => [], more => []}},
    Replica = warren_agent_handover:describe_replica(Reported, none, 100_000),
    [{Kind, IsLasting, Text}
     || #{kind := Kind, lasting := IsLasting, text := Text}
            <- warren_agent_readiness:list_obstacles(?E, Replica, maps:merge(Facts, More))].

build_row(Queue, Reason, Messages, Unexamined) ->
    #{vhost => <<"shop">>, queue => Queue, reason => Reason, messages => Messages, unexamined => Unexamined}.

with_rows(Rows) -> #{inventory => #{at => 99_000, queues => Rows, more => []}}.

empty_and_excluded_queues_are_no_obstacle_test() ->
    Rows = [build_row(<<"empty">>, <<"classic">>, 0, 0), build_row(<<"logs">>, <<"left_out">>, 9, 0)],
    ?assertEqual([], list_obstacles(#{}, with_rows(Rows))).

each_obstacle_says_whether_waiting_helps_test_() ->
    [{Start, fun() ->
                     [{Kind, IsLasting, Text}] = list_obstacles(Changes, More),
                     ?assertNotEqual(nomatch, string:prefix(Text, Start))
             end}
     || {Kind, IsLasting, Start, Changes, More} <-
            [{replica, false, "the replica of east is not complete yet", #{complete_until => none}, #{}},
             {replica, false, "the replica of east is 30 s behind, 7 messages are still to come",
              #{complete_until => 70_000, waiting => 7}, #{}},
             {replica, false, "a memory or disk alarm", #{paused => true}, #{}},
             {replica, false, "queue shop/q of east has no leader", #{unreadable => [<<"shop/q">>]}, #{}},
             {replica, false, "a definition does not follow: x", #{errors => #{definitions => <<"x">>}}, #{}},
             {replica, false, "not stored", #{errors => #{retained => <<"not stored">>}}, #{}},
             {replica, true, "undecodable", #{errors => #{messages => <<"undecodable">>}}, #{}},
             {unprotected, false, "which messages of east are unprotected", #{}, #{inventory => none}},
             {unprotected, false, "the last count", #{}, #{message => #{time => 160_000}}},
             {unprotected, false, "unprotected: shop/new: its messages are not counted yet", #{},
              with_rows([build_row(<<"new">>, <<"classic">>, 0, null)])},
             {unprotected, true, "unprotected: shop/work: 100 messages (a classic queue)", #{},
              with_rows([build_row(<<"work">>, <<"classic">>, 100, 0)])},
             {handover, false, "east still takes over", #{}, #{message => #{restoring => [?W]}}},
             {handover, false, "west has yet to delete", #{}, #{unreleased => #{messages => 3}}}]].

many_unprotected_queues_are_summed_up_test() ->
    Rows = [build_row(integer_to_binary(Number), <<"classic">>, 1, 0) || Number <- lists:seq(1, 6)],
    More = [#{reason => <<"classic">>, queues => 30, messages => 7, unexamined => 0}],
    Found = list_obstacles(#{}, #{inventory => #{at => 99_000, queues => Rows, more => More}}),
    ?assertMatch([_, _, _, _, _, {_, true, <<"unprotected: 31 more queues: 8 messages", _/binary>>}], Found).

a_region_is_restored_until_only_blocked_messages_are_left_of_a_current_replica_test() ->
    Current = #{complete_until => 99_000, messages => 3, blocked => 3},
    ?assertEqual([[], [?W], [?W], [?W]],
                 [warren_agent_readiness:list_restoring(#{?W => maps:merge(Current, Changes)}, 100_000)
                  || Changes <- [#{}, #{blocked => 2}, #{complete_until => 1}, #{complete_until => none}]]).
