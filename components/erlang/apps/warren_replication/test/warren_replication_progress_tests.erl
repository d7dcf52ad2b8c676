-module(warren_replication_progress_tests).

-include_lib("eunit/include/eunit.hrl").

-define(GONE, #{<<"a">> => [{1, 2}]}).
-define(REMOVAL, #{indexes => [{1, 2}], ready_at => 200, present_at => 200, noticed_at => 301}).

%% Runs passes 100 ms apart, at which queue b is fully sent (whole), unknown, or at {Sent, Newest}. The third
%% pass notices that messages have left queue a. Returns the due removals of each pass from the third on.
run_passes(Positions) ->
    {[_, _ | Removals], Progress} =
        lists:mapfoldl(fun run_pass/2, warren_replication_progress:new(), lists:enumerate(Positions)),
    {Removals, warren_replication_progress:complete_until(Progress),
     warren_replication_progress:acknowledged_until(Progress)}.

run_pass({Number, Position}, Before) ->
    Noticed = case Number of
                  3 -> warren_replication_progress:add_removal(<<"a">>, ?REMOVAL, Before);
                  _ -> Before
              end,
    Positions = case Position of
                    whole -> #{};
                    unknown -> #{<<"b">> => unknown};
                    {Sent, Newest} -> #{<<"b">> => #{sent => Sent, newest => Newest}}
                end,
    Ended = warren_replication_progress:end_pass(Number * 100, Positions, Noticed),
    warren_replication_progress:take_removals(due, Ended).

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
