-module(warren_replication_replica_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_fake, [store/1, run/2, append/2, commit/1]).

-define(EAST, <<"east">>).
-define(Q, <<"q">>).

summary({State, _}) -> maps:get(?EAST, warren_replication_machine:summarize(State)).

define(Extent, Names, Deleted) ->
    commit(#{definitions => #{serving => 1, extent => Extent,
        deleted => [[<<"vhosts">>, Name] || Name <- Deleted],
            objects => #{[<<"vhosts">>, Name] => 1 || Name <- Names}}}).

list_definitions({State, _}) ->
    {#{objects := Objects}, Deleted} = warren_replication_machine:get_definitions(?EAST, State),
    {[Name || [_, Name] := _ <- Objects], [Name || [_, Name] <- Deleted]}.

changes_add_to_the_definitions_test() ->
    ?assertEqual({[2, 3], [1]},
        list_definitions(store([define(whole, [1, 2], []), define(changes, [3], [1])]))).

rewound_region_deletes_no_definition_test() ->
    Store = store([define(whole, [1, 2], []), define(rewound, [1], [])]),
    ?assertEqual({[1], []}, list_definitions(Store)),
    ?assertMatch(#{notices := [#{kind := rewound, definitions := 1}]}, summary(Store)).

orphan_is_not_deleted_with_its_messages_test() ->
    Store =
        store([append(?Q, [1, 2]), commit(#{orphaned => #{?Q => 0}}), commit(#{removed => #{?Q => all}})]),
    ?assertMatch(#{messages := 2, orphaned := 2}, summary(Store)).

pieces_of_a_batch_stay_in_the_log_while_it_is_live_test() ->
    Entries = fun(Commands) ->
        warren_replication_machine:live_indexes(element(1, store([{piece, <<"a">>} | Commands]))) end,
    ?assertEqual([[2], [2, 3], []],
                 [Entries([]), Entries([append(?Q, [1])]),
                     Entries([append(?Q, [1]), commit(#{removed => #{?Q => all}})])]).

quarantined_messages_outlive_their_queue_test() ->
    Commands = [{set_aside, {?EAST, ?Q}, {#{aside => rejected}, [{2, 2}]}}, {take, {?EAST, ?Q}, 3, 2},
                {session, ?EAST, {<<"s">>, 3}, commit(#{removed => #{?Q => all}})}],
    {State, _} = Store = run(Commands, store([append(?Q, [1, 2, 3]), commit(#{})])),
    ?assertMatch(#{messages := 1, orphaned := 0}, summary(Store)),
    ?assertEqual([2], warren_replication_machine:live_indexes(State)).
