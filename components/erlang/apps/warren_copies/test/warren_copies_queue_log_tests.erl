-module(warren_copies_queue_log_tests).

-include_lib("eunit/include/eunit.hrl").

-export([answers/1]).

%% A queue's Raft server; Log has the exchange of each live index.
answers(Log) ->
    Test = self(),
    Bytes = maps:get(bytes, Log, 10),
    Live = maps:without([bytes, compacted], Log),
    #{{ra, local_query} => {ok, {{9, 1}, {ra_seq, lists:reverse(lists:sort(maps:keys(Live)))}}, leader},
      {ra_seq, floor} => fun([From, Indexes]) -> [Index || Index <- Indexes, Index >= From] end,
      {ra_seq, length} => fun([Indexes]) -> length(Indexes) end,
      {ra, member_overview} =>
          {ok, #{machine => #{num_messages => map_size(Live), enqueue_message_bytes => Bytes * map_size(Live),
                              checkout_message_bytes => 0}}, leader},
      {ra_server_proc, read_entries} =>
          fun([_, Indexes, undefined, _]) ->
                  Test ! {read, Indexes},
                  {ok, {#{Index => {Index, 1, {'$usr', #{}, {enqueue, {mc, map_get(Index, Live)}}, noreply}}
                          || Index <- Indexes -- maps:get(compacted, Log, [])}, files}}
          end,
      {rabbit_fifo, get_msg_from_cmd} => fun([{enqueue, Message}]) -> Message end,
      {mc, exchange} => fun([{mc, Exchange}]) -> Exchange end}.

examine(Log, Cursor) -> examine(Log, Cursor, 600_000).

examine(Log, Cursor, Milliseconds) ->
    warren_agent_fake:reset(),
    {ok, Next} =
        warren_copies_queue_log:examine(warren_agent_fake:broker(answers(Log)), {q, a}, [<<"orders">>],
                                        Cursor, erlang:monotonic_time(millisecond) + Milliseconds),
    Next.

log(Indexes, Exchange) -> maps:from_keys(Indexes, Exchange).

messages_by_other_exchanges_count_until_they_are_acknowledged_test() ->
    Log = #{1 => <<"orders">>, 2 => <<>>, 4 => <<"own">>, 5 => <<"warren.replay.ab.0">>, 6 => <<>>},
    First = examine(Log, warren_copies_queue_log:new()),
    ?assertMatch(#{bypassed := 3, unexamined := 0}, First),
    Second = examine((maps:without([2, 6], Log))#{8 => <<>>, 9 => <<"orders">>}, First),
    ?assertEqual({[8, 9], none}, {warren_agent_fake:got(read), warren_agent_fake:got(read)}),
    ?assertMatch(#{bypassed := 2, unexamined := 0}, Second),
    ?assertMatch(#{bypassed := 0, runs := []}, examine(#{9 => <<"orders">>}, Second)).

messages_beyond_the_deadline_stay_unexamined_test() ->
    Log = log(lists:seq(1, 1200), <<>>),
    First = examine(Log, warren_copies_queue_log:new(), -1),
    ?assertMatch(#{bypassed := 500, unexamined := 700}, First),
    ?assertMatch(#{bypassed := 1200, unexamined := 0, runs := [_]}, examine(Log, First)).

large_messages_are_read_few_at_a_time_test() ->
    _ = examine((log([1, 2, 3], <<>>))#{bytes => 4_000_000}, warren_copies_queue_log:new()),
    ?assertEqual([1, 2], warren_agent_fake:got(read)).

an_entry_that_is_gone_does_not_shift_the_others_test() ->
    Log = #{1 => <<>>, 2 => <<"orders">>, compacted => [1]},
    ?assertMatch(#{bypassed := 0, unexamined := 2}, examine(Log, warren_copies_queue_log:new())).

memory_is_bounded_and_the_rest_is_unexamined_test() ->
    Mixed = maps:merge(log(lists:seq(1, 3000), <<>>), log(lists:seq(2, 3000, 2), <<"orders">>)),
    ?assertMatch(#{bypassed := 500, unexamined := 2000}, examine(Mixed, warren_copies_queue_log:new())),
    Deep = log(lists:seq(1, 20_100), <<"orders">>),
    First = examine(Deep, warren_copies_queue_log:new()),
    ?assertMatch(#{unexamined := 100}, First),
    ?assertMatch(#{unexamined := 0, bypassed := 0}, examine(Deep, First)).
