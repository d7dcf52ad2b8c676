-module(warren_copies_backup_stream_tests).

-include_lib("eunit/include/eunit.hrl").

export(Items, Before) -> export(Items, Before, 1000).

export(Items, Before, Room) ->
    Copy = maps:merge(warren_backup_fake:copy(), maps:with([<<"position">>], Before)),
    warren_copies_backup_stream:export(warren_backup_fake:stream(Items), Copy, "1.messages", Room).

records_are_as_python_reads_them_test() ->
    #{<<"sha256">> := Sum} = export([<<"one">>, replay], #{}),
    {ok, Written} = file:read_file("1.messages"),
    {ok, Shared} = file:read_file("documents/backup-record.json"),
    ?assertEqual(maps:get(<<"hex">>, json:decode(Shared)), binary:encode_hex(Written, lowercase)),
    ?assertEqual(crypto:hash(sha256, Written), binary:decode_hex(Sum)).

next_export_has_only_new_messages_test() ->
    Old = [{100, 90}, <<"one">>, {200, 50}],
    #{<<"position">> := #{<<"series">> := Series}} = First = export(Old, #{}),
    ?assertMatch(#{<<"messages">> := 1, <<"from">> := 100, <<"until">> := 200, <<"oldest">> := 50}, First),
    ?assertMatch(#{<<"bytes">> := 0}, export(Old, First)),
    ?assertMatch(#{<<"messages">> := 2, <<"after">> := 3,
                   <<"position">> := #{<<"series">> := Series, <<"offset">> := 5}},
                 export(Old ++ [<<"two">>, <<"three">>], First)).

a_stream_that_was_created_again_is_read_whole_test_() ->
    [?_test(begin
                #{<<"position">> := #{<<"series">> := Old}} = First = export([<<"a">>, <<"b">>], #{}),
                ?assertMatch(#{<<"gap">> := true, <<"messages">> := Count,
                               <<"position">> := #{<<"series">> := New}} when New =/= Old,
                             export(lists:duplicate(Count, <<"c">>), First))
            end) || Count <- [1, 3]].

messages_beyond_the_size_limit_wait_for_the_next_snapshot_test_() ->
    [?_assertMatch(#{<<"more">> := true, <<"messages">> := Room}, export([<<"a">>, <<"b">>], #{}, Room))
     || Room <- [0, 1]].

an_empty_stream_has_nothing_test() ->
    ?assertMatch(#{<<"bytes">> := 0, <<"position">> := null}, export([], #{})).
