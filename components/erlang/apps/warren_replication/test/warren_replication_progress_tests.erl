-module(warren_replication_progress_tests).

-include_lib("eunit/include/eunit.hrl").

-define(GONE, #{<<"a">> => [{1, 2}]}).

%% Runs passes 100 ms apart with these positions of another queue, and returns the removals of each. The third
%% finds that messages have gone which were undelivered at the second.
run_passes(Positions) ->
    Pass = fun({Number, Position}, Before) ->
                   Found = case Number of
                               3 -> warren_replication_progress:add_removal(<<"a">>, {200, [{1, 2}]},
                                                                            {200, 301}, Before);
                               _ -> Before
                           end,
                   Lagging = #{<<"b">> => Position || Position =/= whole},
                   Ended = warren_replication_progress:end_pass(Number * 100, Lagging, Found),
                   warren_replication_progress:take_removals(due, Ended)
           end,
    {[_, _ | Removals], Progress} = lists:mapfoldl(Pass, warren_replication_progress:new(),
                                                   lists:enumerate(Positions)),
    {Removals, warren_replication_progress:complete_until(Progress),
     warren_replication_progress:acknowledged_until(Progress)}.

removal_waits_for_a_later_pass_test() ->
    ?assertEqual({[#{}], 300, 200}, run_passes([whole, whole, whole])),
    ?assertEqual({[#{}, ?GONE], 400, 400}, run_passes([whole, whole, whole, whole])).

removal_waits_for_a_queue_that_may_have_got_the_message_test() ->
    ?assertEqual({[#{}, #{}, #{}], 300, 200}, run_passes([whole, whole, whole, {0, 9}, {5, 9}])),
    ?assertMatch({[#{}, Held], _, _} when map_size(Held) =:= 0, run_passes([whole, whole, whole, unknown])).

removal_does_not_wait_for_an_older_backlog_test() ->
    ?assertEqual([#{}, ?GONE], element(1, run_passes([{1, 9}, {2, 9}, {3, 9}, {4, 9}]))).

removal_does_not_wait_for_what_arrives_later_test() ->
    ?assertEqual({[#{}, #{}, ?GONE], 400, 400}, run_passes([whole, whole, whole, {0, 9}, {9, 20}])).
