-module(warren_copies_replay_window_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_copies_replay_window, [new/1, add_skipped/3, add_published/4, record_confirm/3, record_nack/3,
                                      take_settled/1, unconfirmed_count/1]).

%% Deliveries 1 to 3 at offsets 100 to 102, published as 2 to 4.
three() ->
    lists:foldl(fun(Tag, Window) -> add_published(Tag, 99 + Tag, {message, Tag}, Window) end, new(2),
                [1, 2, 3]).

unconfirmed_message_holds_back_later_ones_test() ->
    {1, One} = record_confirm(3, false, three()),
    ?assertMatch({none, _}, take_settled(One)),
    {1, Two} = record_confirm(2, false, One),
    {Settled, Left} = take_settled(Two),
    ?assertEqual({2, 102}, Settled),
    ?assertEqual(1, unconfirmed_count(Left)),
    ?assertMatch({none, _}, take_settled(Left)).

multiple_confirm_settles_several_test() ->
    {2, Window} = record_confirm(3, true, three()),
    ?assertMatch({{2, 102}, _}, take_settled(Window)),
    ?assertMatch({0, _}, record_confirm(3, true, Window)),
    ?assertMatch({0, _}, record_confirm(99, false, Window)).

skipped_delivery_needs_no_confirm_test() ->
    {{1, 8}, Window} = take_settled(add_skipped(1, 7, new(1))),
    ?assertMatch({{2, 11}, _}, take_settled(add_skipped(2, 10, Window))).

nacked_message_waits_for_a_new_confirm_test() ->
    {Messages, Window} = record_nack(3, true, three()),
    ?assertEqual([{message, 1}, {message, 2}], Messages),
    ?assertEqual(3, unconfirmed_count(Window)),
    {1, Third} = record_confirm(4, false, Window),
    ?assertMatch({none, _}, take_settled(Third)),
    %% They were published again, as 5 and 6.
    {2, All} = record_confirm(6, true, Third),
    ?assertMatch({{3, 103}, _}, take_settled(All)),
    ?assertEqual(0, unconfirmed_count(All)).
