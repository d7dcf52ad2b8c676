-module(warren_agent_suspicion_tests).

-include_lib("eunit/include/eunit.hrl").

-define(STALLED, #{stalled => true, alarm => false}).
-define(ALARM, #{stalled => true, alarm => true}).

%% The primary renews its lease until the end, and says these things at these seconds.
judge(Statements, HasOwnAlarm, End) ->
    Evidence = lists:foldl(fun({Second, Statement}, Known) ->
                                   warren_agent_suspicion:note_condition(Statement, 1000 * Second, Known)
                           end, warren_agent_suspicion:new(0), Statements),
    View = #{now => 1000 * End, automatic => #{lease_ms => 15_000, max_stall_ms => 300_000}},
    warren_agent_suspicion:judge(warren_agent_suspicion:note_healthy(1000 * End, Evidence), HasOwnAlarm,
                                 View).

one_confirm_begins_the_time_of_a_stall_anew_test() ->
    Statements = [{1, ?STALLED}, {200, #{stalled => false, alarm => false}}, {499, ?STALLED}],
    ?assertEqual([none, stalled], [judge(Statements, false, End) || End <- [499, 500]]).

an_alarm_counts_for_the_time_of_a_stall_after_its_end_test() ->
    ?assertEqual([alarm, stalled],
                 [judge([{100, ?ALARM}, {399, ?STALLED}], false, End) || End <- [399, 400]]).

a_primary_that_is_closed_for_a_whole_stall_is_lost_test() ->
    Closed = #{stalled => true, alarm => true, open => false},
    ?assertEqual([alarm, lost], [judge([{100, ?ALARM}, {300, Closed}], false, End) || End <- [399, 400]]).

a_region_with_an_alarm_of_its_own_replaces_no_stalled_primary_test() ->
    ?assertEqual(alarm, judge([{299, ?STALLED}], true, 300)).
