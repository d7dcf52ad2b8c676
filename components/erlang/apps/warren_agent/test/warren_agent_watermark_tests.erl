-module(warren_agent_watermark_tests).

-include_lib("eunit/include/eunit.hrl").

answer(Asked, Oldest, Last, Applied) ->
    #{asked => Asked, oldest => Oldest, last => Last, applied => Applied}.

oldest_message_sets_the_watermark_test() ->
    Watermark = warren_agent_watermark:update(answer(5000, 1200, 9, 7), none),
    ?assertMatch(#{time := 1200, empty := false}, Watermark),
    ?assertEqual(3800, warren_agent_watermark:age_ms(Watermark, 5000)).

%% A message that is stamped and not applied yet is older than the present that an empty queue tells.
empty_queue_uses_the_applied_index_test() ->
    First = warren_agent_watermark:update(answer(1000, 1001, 5, 5), none),
    ?assertMatch(#{time := 900, empty := true}, First),
    Second = warren_agent_watermark:update(answer(2000, 2003, 8, 6), First),
    ?assertMatch(#{time := 900}, Second),
    Third = warren_agent_watermark:update(answer(3000, 3000, 9, 8), Second),
    ?assertMatch(#{time := 1900}, Third),
    ?assertEqual(0, warren_agent_watermark:age_ms(Third, 9000)).

%% What is published to a queue without a leader waits, and nobody can say of it that it does.
an_empty_queue_that_is_silent_grows_older_test() ->
    Watermark = warren_agent_watermark:update(answer(5000, 5000, 7, 7), none),
    ?assertEqual([0, 10_001, 60_000],
                 [warren_agent_watermark:age_ms(Watermark, 5000 + Later)
                  || Later <- [10_000, 10_001, 60_000]]).

%% Everything in the log is older than the first question, and nothing is known of it.
watermark_is_none_until_known_test() ->
    ?assertMatch(#{time := none}, warren_agent_watermark:update(answer(1000, 1000, 5, 3), none)).

%% Under load some of the log is always on its way: the watermark follows a turn behind.
watermark_of_a_busy_empty_queue_is_a_turn_behind_test() ->
    Turn =
        fun(N, Before) -> warren_agent_watermark:update(answer(N * 1000, N * 1000 + 1, N * 500, N * 500 - 3),
                                                 Before) end,
    Watermarks = lists:foldl(Turn, none, lists:seq(1, 50)),
    ?assertMatch(#{time := 48_900}, Watermarks),
    ?assertEqual(10, length(maps:get(seen, Watermarks))).

stalled_log_holds_the_watermark_test() ->
    First = warren_agent_watermark:update(answer(1000, 1000, 5, 5), none),
    Stuck = lists:foldl(fun(N, Before) ->
                                warren_agent_watermark:update(answer(N * 1000, N * 1000, 9, 6), Before)
                        end, First, lists:seq(2, 40)),
    ?assertMatch(#{time := 900}, Stuck).

%% What waited for a leader is stamped when that one takes it.
watermark_in_a_leaderless_gap_is_clamped_test() ->
    Before = warren_agent_watermark:update(answer(10_000, 10_000, 5, 5), none),
    Back = warren_agent_watermark:update(answer(14_000, 14_000, 5, 5), Before),
    ?assertMatch(#{time := 9_900, empty := true}, Back),
    Taken = warren_agent_watermark:update(answer(14_500, 14_050, 6, 6), Back),
    ?assertMatch(#{time := 9_900, empty := false}, Taken),
    ?assertEqual(450, warren_agent_watermark:age_ms(Taken, 14_500)),
    %% However long it stays unsettled.
    ?assertMatch(#{time := 9_900}, warren_agent_watermark:update(answer(15_900, 14_050, 9, 9), Taken)),
    %% Then it is over.
    After = warren_agent_watermark:update(answer(15_950, 15_200, 9, 9), Taken),
    ?assertMatch(#{time := 15_200, gap := none}, After),
    ?assertMatch(#{time := 16_800}, warren_agent_watermark:update(answer(16_900, 16_900, 9, 9), After)).

watermark_before_the_gap_is_unchanged_test() ->
    Before = warren_agent_watermark:update(answer(10_000, 9_000, 5, 5), none),
    ?assertMatch(#{time := 9_000}, warren_agent_watermark:update(answer(14_000, 9_000, 5, 5), Before)).

gap_within_the_margin_is_ignored_test() ->
    Before = warren_agent_watermark:update(answer(10_000, 10_000, 5, 5), none),
    ?assertMatch(#{time := 11_300, gap := none},
                 warren_agent_watermark:update(answer(11_500, 11_300, 6, 6), Before)).

%% A second one before the first is over: what waited in the first may still come.
consecutive_gaps_are_merged_test() ->
    Before = warren_agent_watermark:update(answer(10_000, 10_000, 5, 5), none),
    Back = warren_agent_watermark:update(answer(14_000, 14_000, 5, 5), Before),
    Again = warren_agent_watermark:update(answer(17_000, 17_000, 5, 5), Back),
    ?assertMatch(#{time := 9_900, gap := {10_000, 18_000}}, Again).
