-module(warren_replication_placement_tests).

-include_lib("eunit/include/eunit.hrl").

-define(EAST, <<"stream-eeeeeeeeeeeeeeeeeeeeeeee">>).
-define(JUMP, 10_000_000_000).
-define(NOTHING, #{tracking => #{}, own => true}).

head(Next, Tracking) ->
    #{next => Next, tracking => Tracking, written => #{Name => 0 || {sequence, Name} := _ <- Tracking}}.

copied(Next, Tracking) -> head(Next, Tracking#{{sequence, <<"warren.copy">>} => 1}).

message(Offset) -> run(Offset, Offset).

run(First, Last) ->
    #{offset => Last, behind => false, origin => {<<"east">>, ?EAST, Last + 1}, count => Last - First + 1,
      data => << <<8:32, Offset:64>> || Offset <- lists:seq(First, Last) >>, filter => <<>>}.

%% Returns the log's chunks as a reader of its file finds them, and its head afterwards.
write(Drafts, #{next := Start, tracking := Before}) ->
    Write = fun(Draft, First) ->
                    Place = #{first => First, epoch => 1, time => 0},
                    Chunk = warren_replication_chunks:decode(warren_replication_chunks:encode(Draft, Place)),
                    {Chunk, maps:get(next, Chunk)}
            end,
    {Chunks, Next} = lists:mapfoldl(Write, Start, Drafts),
    Add = fun(#{tracking := More}, All) -> maps:merge(All, More) end,
    {Chunks, head(Next, lists:foldl(Add, Before, Chunks))}.

append(Mode, Entries, Update, Head) ->
    {Drafts, _} = warren_replication_placement:plan_append(Mode, {Entries, Update}, Head),
    write(Drafts, Head).

list_offsets(Chunks) ->
    [{Offset, Sent} || #{first := First, data := Data} <- Chunks,
                       {Offset, <<Sent:64>>} <- warren_replication_chunks:list_messages(First, Data)].

classify(Chunks) -> lists:map(fun warren_replication_placement:classify_chunk/1, Chunks).

standby_gives_each_message_its_offset_in_the_primary_test() ->
    Entries = [message(5), message(6), message(3 * ?JUMP), #{offset => 3 * ?JUMP + 2, behind => false}],
    {Chunks, #{next := Next} = Head} = append(follow, Entries, ?NOTHING, head(0, #{})),
    ?assertEqual({[{5, 5}, {6, 6}, {3 * ?JUMP, 3 * ?JUMP}], 3 * ?JUMP + 3}, {list_offsets(Chunks), Next}),
    ?assertEqual([copy], lists:usort(classify(Chunks))),
    ?assertEqual(-1, warren_replication_placement:read_mismatch(Head)).

message_that_comes_twice_is_dropped_test() ->
    {Chunks, _} = append(follow, [message(0), message(1)], ?NOTHING, copied(1, #{{sequence, ?EAST} => 1})),
    ?assertEqual([{1, 1}], list_offsets(Chunks)).

run_of_which_the_stream_has_a_part_adds_only_the_rest_test() ->
    {Chunks, Head} = append(follow, [run(0, 3)], ?NOTHING, copied(2, #{{sequence, ?EAST} => 2})),
    ?assertEqual({[{2, 2}, {3, 3}], -1},
                 {list_offsets(Chunks), warren_replication_placement:read_mismatch(Head)}).

late_runs_share_a_chunk_only_if_it_can_name_their_origin_test() ->
    {Chunks, _} = append(late, [run(0, 1), run(2, 4), run(6, 7)], ?NOTHING, copied(50, #{})),
    ?assertMatch([#{first := 50, origin := {<<"east">>, ?EAST, 5}},
                  #{first := 55, origin := {<<"east">>, ?EAST, 8}}], Chunks).

messages_with_other_filters_share_no_chunk_test() ->
    Filter = <<1:128>>,
    {Chunks, _} = append(follow, [message(0), (message(1))#{filter := Filter}], ?NOTHING, head(0, #{})),
    ?assertEqual([<<>>, Filter], [Its || #{filter := Its} <- Chunks]).

message_whose_offset_is_taken_is_a_mismatch_test() ->
    {Chunks, Head} = append(follow, [message(0)], ?NOTHING, copied(7, #{})),
    ?assertEqual({[{7, 0}], 7}, {list_offsets(Chunks), warren_replication_placement:read_mismatch(Head)}).

copies_of_an_earlier_release_stay_a_mismatch_test() ->
    Before = head(90, #{{sequence, ?EAST} => 100}),
    {_, After} = append(follow, [message(100)], ?NOTHING, Before),
    ?assertEqual([99, 99], lists:map(fun warren_replication_placement:read_mismatch/1, [Before, After])).

stored_offset_takes_no_offset_of_its_own_test() ->
    Update = #{tracking => #{{offset, <<"billing">>} => 0}, own => true},
    ?assertMatch({_, #{next := 1, tracking := #{{offset, <<"billing">>} := 0}}},
                 append(follow, [message(0)], Update, head(0, #{}))).

echo_of_a_stored_offset_changes_nothing_test() ->
    Update = #{tracking => #{{offset, <<"billing">>} => 2}, own => false},
    Head = copied(9, #{{offset, <<"billing">>} => 5}),
    ?assertEqual({[], Head}, append(follow, [#{offset => 3, behind => false}], Update, Head)).

primary_keeps_what_its_own_clients_have_stored_test() ->
    Update = #{tracking => #{{offset, <<"billing">>} => 2, {sequence, <<"meter">>} => 900}, own => true},
    {Chunks, #{tracking := Tracking}} = append(late, [message(3)], Update, copied(50, #{})),
    ?assertEqual({[{50, 3}], [late]}, {list_offsets(Chunks), classify(Chunks)}),
    ?assertEqual(#{}, warren_replication_placement:select_clients(Tracking)).

other_regions_messages_wait_for_the_primarys_test() ->
    Head = copied(2, #{{sequence, ?EAST} => 2}),
    ?assertEqual({[], 2}, warren_replication_placement:plan_append(
                            wait, {[message(0), message(1), message(2)], ?NOTHING}, Head)).

message_from_another_standby_keeps_its_offset_test() ->
    Entries = [message(0), message(5), #{offset => 9, behind => false}],
    {Chunks, #{next := Next}} = append(relay, Entries, ?NOTHING, head(0, #{})),
    ?assertEqual({[{0, 0}, {5, 5}], 6}, {list_offsets(Chunks), Next}).

jump(Epoch, Head) -> jump(Epoch, #{}, Head).

jump(Epoch, Unseen, Head) ->
    element(2, write(warren_replication_placement:plan_jump(Epoch, Unseen, Head), Head)).

long_stream_jumps_beyond_a_missed_epoch_test() ->
    Long = head(7 * ?JUMP, #{}),
    ?assertMatch([#{next := 8 * ?JUMP}, #{next := 9 * ?JUMP}],
                 [jump(2, Long), jump(3, #{missed => 1}, Long)]).

stream_jumps_beyond_a_rival_and_stays_below_the_next_epoch_test() ->
    #{next := Next} = Jumped = jump(2, #{rival => true}, head(1700, #{})),
    ?assertEqual({21_000_000_000, Jumped}, {Next, jump(2, #{rival => true}, Jumped)}).

jumps_beyond_rivals_do_not_add_up_to_the_next_epochs_offsets_test() ->
    Serve = fun(#{next := Next}) -> head(Next + 1_000_000, #{}) end,
    Promote = fun(Epoch, Head) ->
                  #{next := Loser} = Serve(jump(Epoch, Head)),
                  #{next := First} = Winner = jump(Epoch, #{rival => true}, Head),
                  #{next := Last} = Served = Serve(Winner),
                  #{next := Returned} = jump(Epoch + 1, #{missed => Epoch - 1}, head(1700, #{})),
                  ?assert(Loser < First andalso Last < Returned),
                  Served
              end,
    lists:foldl(Promote, head(1500, #{}), lists:seq(2, 30)).

jump_passes_the_offsets_of_a_missed_epoch_and_happens_once_test() ->
    #{next := Second} = Jumped = jump(2, head(1500, #{})),
    ?assertEqual({2 * ?JUMP, Jumped}, {Second, jump(2, Jumped)}),
    ?assertMatch(#{next := 3 * ?JUMP}, jump(3, head(1700, #{}))),
    ?assertMatch(#{next := 8 * ?JUMP}, jump(2, head(7 * ?JUMP, #{}))).

message_that_comes_after_the_jump_is_late_test() ->
    {Chunks, _} = append(take_over, [message(1500)], ?NOTHING, jump(2, head(1500, #{}))),
    ?assertEqual({[{2 * ?JUMP, 1500}], [late]}, {list_offsets(Chunks), classify(Chunks)}).

channels_and_the_plugin_are_no_clients_test() ->
    Clients = #{{sequence, <<"meter">>} => 1, {offset, <<"billing">>} => 1},
    Others = maps:from_keys([{sequence, <<"<0.12.0>_-AbC">>}, {sequence, ?EAST}, {timestamp, <<"t">>},
                             {sequence, <<"warren.floor">>}, {offset, <<"warren.mismatch">>}], 1),
    ?assertEqual(Clients, warren_replication_placement:select_clients(maps:merge(Clients, Others))).
