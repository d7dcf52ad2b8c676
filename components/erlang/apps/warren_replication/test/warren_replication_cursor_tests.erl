-module(warren_replication_cursor_tests).

-include_lib("eunit/include/eunit.hrl").

%% A model of a queue: #{Index => Bucket | loose}, and its last index.
change_queue({Live, Last}) ->
    Bucket = rand:uniform(3),
    case {rand:uniform(4), lists:sort([Index || Index := In <- Live, In =:= Bucket])} of
        {1, [Head | _]} -> {Live#{Head := loose}, Last + 1};
        {2, _} -> {maps:filter(fun(_, In) -> In =/= loose orelse rand:uniform(2) > 1 end, Live), Last + 1};
        {3, _} -> {Live#{Last + 1 => Bucket}, Last + 1};
        _ -> {Live, Last}
    end.

inspect(#{listed := Listed, limit := Limit}, {Live, Last}) ->
    All = lists:sort([{Index, 100, In} || Index := In <- Live]),
    #{applied => Last, term => 1, edges => #{}, dead => #{}, newest => lists:max([0 | maps:keys(Live)]),
      unlisted => max(0, length([Index || Index := _ <- Live, Index > Listed]) - Limit),
      heads => #{In => Index || {Index, _, In} <- lists:reverse(All), In =/= loose},
      loose => warren_replication_ranges:from_list([Index || {Index, _, loose} <- All]),
      page => lists:sublist([Entry || {Index, _, _} = Entry <- All, Index > Listed], Limit)}.

%% The receiver is the indexes that it holds, and the last one that it got.
run_pass({Live, _} = Queue, {Before, {Held, Last}}) ->
    {Gone,
     Cursor} =
        warren_replication_cursor:observe(inspect(warren_replication_cursor:ask(rand:uniform(6), Before),
                                                  Queue), 0, Before),
    Removed = lists:append([warren_replication_ranges:to_list(Ranges) || {_, Ranges} <- Gone]),
    ?assertEqual(#{}, maps:with(Removed, Live)),
    case [Index
          || {Index, _, _} <- element(1, warren_replication_cursor:plan_read(rand:uniform(900), Cursor))] of
        [] -> {Cursor, {Held -- Removed, Last}};
        Sent ->
            ?assertEqual([], Sent -- maps:keys(Live)),
            Batch = #{indexes => warren_replication_ranges:from_list(Sent), stamp => none},
            {warren_replication_cursor:record_sent(Batch, Cursor),
             {(Held -- Removed) ++ Sent, lists:last(Sent)}}
    end.

run_history(0, {Live, _} = Queue, Link) ->
    {Cursor, {Held, _}} = Next = run_pass(Queue, Link),
    case warren_replication_cursor:find_position(Cursor) of
        caught_up -> ?assertEqual(lists:sort(maps:keys(Live)), Held);
        _ -> run_history(0, Queue, Next)
    end;
run_history(Steps, Queue, {_, {_, Last} = Receiver} = Link) ->
    case rand:uniform(100) of
        1 -> run_history(Steps - 1, Queue, {warren_replication_cursor:new(Last, none), Receiver});
        Draw when Draw < 15 -> run_history(Steps - 1, Queue, run_pass(Queue, Link));
        _ -> run_history(Steps - 1, change_queue(Queue), Link)
    end.

receiver_ends_with_the_live_messages_and_never_loses_one_test() ->
    _ = rand:seed(exsss, 1),
    [run_history(Steps, {#{}, 0}, {warren_replication_cursor:new(0, none), {[], 0}})
     || Steps <- lists:seq(1, 600)].

%% A look of warren_replication_express and a pass's observation, each recorded after the queue has changed on.
race(Queue, {Cursor, {Held, Last}}) ->
    Look = fun(Now) -> inspect(warren_replication_cursor:ask_unsent(4, Cursor), Now) end,
    Observe = fun(Now) -> inspect(warren_replication_cursor:ask(rand:uniform(6), Cursor), Now) end,
    {Live, _} = Later = lists:foldl(fun(_, Now) -> change_queue(Now) end, Queue, lists:seq(1, 8)),
    {#{page := Page}, Observation} = case rand:uniform(2) of
                                         1 -> {Look(Queue), Observe(Later)};
                                         2 -> {Look(Later), Observe(Queue)}
                                     end,
    Sent = [Index || {Index, _, _} <- Page],
    Batch = #{indexes => warren_replication_ranges:from_list(Sent), stamp => none},
    Send = fun(Before) when Sent =:= [] -> {[], Before};
              (Before) -> {[{0, warren_replication_cursor:list_gone(map_get(indexes, Batch), Before)}],
                           warren_replication_cursor:record_sent(Batch, Before)}
           end,
    Steps = [Send, fun(Before) -> warren_replication_cursor:observe(Observation, 0, Before) end],
    {Gone, Next} = lists:mapfoldl(fun(Step, Before) -> Step(Before) end, Cursor,
                                  case rand:uniform(2) of 1 -> Steps; 2 -> lists:reverse(Steps) end),
    Removed = lists:append([warren_replication_ranges:to_list(Ranges) || {_, Ranges} <- lists:append(Gone)]),
    ?assertEqual(#{}, maps:with(Removed, Live)),
    {Later, {Next, {(Held ++ Sent) -- Removed, lists:last([Last | Sent])}}}.

messages_sent_beside_a_pass_are_neither_lost_nor_kept_for_good_test() ->
    _ = rand:seed(exsss, 2),
    Start = {{#{}, 0}, {warren_replication_cursor:new(0, none), {[], 0}}},
    [begin
         {Queue, Link} = lists:foldl(fun(_, {Now, Before}) -> race(Now, Before) end, Start,
                                     lists:seq(1, Races rem 30)),
         run_history(0, Queue, Link)
     end || Races <- lists:seq(1, 600)].

read_ends_with_the_message_that_reaches_the_budget_test() ->
    New = warren_replication_cursor:new(0, none),
    Observation = inspect(warren_replication_cursor:ask(9, New), {#{1 => 1, 2 => 1, 3 => 1}, 3}),
    {[],
     Cursor} =
        warren_replication_cursor:observe(Observation#{page := [{1, 10, 1}, {2, 4_000_000, 1}, {3, 10, 1}]},
                                          0, New),
    ?assertMatch({[{1, _, _}, {2, _, _}], _}, warren_replication_cursor:plan_read(100_000, Cursor)).
