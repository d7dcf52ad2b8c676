-module(warren_replication_machine_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_fake, [store/1, run/2, append/2, commit/1]).

-define(EAST, <<"east">>).
-define(Q, <<"q">>).

live({State, _}) ->
    [Index || {_, #{live := Live}} <- warren_replication_machine:list_batches({?EAST, ?Q}, 0, 100, State),
              Index <- warren_replication_ranges:to_list(Live)].

entries({State, _}) -> warren_replication_machine:live_indexes(State).

summary({State, _}) -> maps:get(?EAST, warren_replication_machine:summarize(State)).

deleted({State, _}) -> element(2, warren_replication_machine:get_definitions(?EAST, State)).

three_batches() -> [append(?Q, [1, 2]), append(?Q, [4, 5]), append(?Q, [8, 9])].

an_entry_is_kept_while_one_of_its_messages_is_live_test() ->
    Store = store(three_batches() ++ [commit(#{removed => #{?Q => [{2, 8}]}})]),
    ?assertEqual({[1, 9], [2, 4]}, {live(Store), entries(Store)}),
    ?assertMatch(#{messages := 2, orphaned := 0}, summary(Store)).

no_command_counts_after_a_lost_one_or_from_an_earlier_session_test() ->
    Store = run([{session, ?EAST, {<<"s">>, 3}, append(?Q, [7])}, {open, ?EAST, <<"t">>},
                 {session, ?EAST, {<<"s">>, 2}, append(?Q, [8])}], store([append(?Q, [1])])),
    ?assertEqual([1], live(Store)).

a_session_starts_after_the_last_stored_message_test() ->
    {State, _} = store(three_batches() ++ [commit(#{removed => #{?Q => [{0, 9}]}})]),
    ?assertMatch({_, #{?Q := 9}, _},
                 warren_replication_machine:apply(#{index => 9}, {open, ?EAST, <<"t">>}, State)).

a_region_that_lost_its_disks_deletes_nothing_test() ->
    Emptied = store(three_batches() ++ [commit(#{cluster => <<"two">>, removed => #{?Q => all}})]),
    ?assertMatch(#{messages := 6, orphaned := 6}, summary(Emptied)),
    ?assertEqual([], entries(store(three_batches() ++ [commit(#{removed => #{?Q => all}})]))).

restored_messages_are_dropped_and_reported_test() ->
    {State, _} = Store = run([{take, {?EAST, ?Q}, 4, 3}, {take, {?EAST, ?Q}, all, 0}],
                             store(three_batches())),
    ?assertEqual([5, 8, 9], live(Store)),
    ?assertMatch(#{restored := 3}, summary(Store)),
    ?assertEqual(#{here => #{?Q => 4}}, warren_replication_machine:list_taken(State)).

claim(Format) ->
    run([{open, <<"west">>, <<"w">>}, {session, <<"west">>, {<<"w">>, 1}, commit(#{taken => #{?Q => 12}})},
         {session, ?EAST, {<<"s">>, 4}, append(?Q, [11, 12, 13])}],
        warren_replication_fake:store(Format, three_batches())).

log_of_format_1_is_applied_as_it_was_test() ->
    ?assertEqual([13], live(run([{skip, ?EAST, #{?Q => 13}}], claim(1)))).

claim_drops_nothing_until_it_is_believed_test() ->
    {State, _} = Store = claim(2),
    ?assertEqual(9, length(live(Store))),
    {Skipped, _} = Next =
        run([{skip, ?EAST, warren_replication_machine:list_unskipped(?EAST, <<"west">>, State)}], Store),
    ?assertEqual({[13], #{}},
                 {live(Next), warren_replication_machine:list_unskipped(?EAST, <<"west">>, Skipped)}).

a_rewrite_keeps_what_is_live_when_it_is_applied_test() ->
    Store = run([{rewrite, {?EAST, ?Q}, [{2, 2}, {5, 3}], 4, <<"payload">>}],
                store(three_batches() ++ [commit(#{removed => #{?Q => [{2, 4}]}})])),
    ?assertEqual({[1, 5, 8, 9], [4, 6]}, {live(Store), entries(Store)}),
    ?assertEqual([4, 6], entries(run([{rewrite, {?EAST, ?Q}, [{5, 3}, {9, 4}], 4, <<"late">>}], Store))).

only_a_serving_regions_deletions_count_test() ->
    [A, B, C] = [[<<"vhosts">>, Name] || Name <- [<<"a">>, <<"b">>, <<"c">>]],
    Export = fun(Epoch, Objects) -> #{definitions => #{serving => Epoch, objects => Objects}} end,
    Before = commit(Export(none, #{A => 1, B => 1, C => declared})),
    ?assertEqual([A], deleted(store([Before, commit(Export(2, #{B => 1}))]))),
    ?assertEqual([], deleted(store([Before, commit(Export(none, #{}))]))),
    ?assertEqual([], deleted(store([Before, commit((Export(2, #{}))#{cluster => <<"two">>})]))),
    ?assertEqual([], deleted(store([Before, commit(Export(2, #{B => 1})),
                                    commit(Export(2, #{A => 1, B => 1}))]))).

a_removed_regions_replica_stays_while_it_has_messages_test() ->
    ?assertEqual([1], live(run([{retain, []}], store([append(?Q, [1])])))),
    {State, _} = run([{retain, []}], store([])),
    ?assertEqual(#{}, warren_replication_machine:summarize(State)).

dropped_messages_lead_to_a_snapshot_test() ->
    {append, Batch} = append(?Q, [1]),
    {State, _} = store([{append, Batch#{payload := <<0:(20_000_000 * 8)>>}}]),
    ?assertMatch({_, ok, [{release_cursor, 3, _, _}]},
                 warren_replication_machine:apply(#{index => 3}, {take, {?EAST, ?Q}, 1, 1}, State)).
