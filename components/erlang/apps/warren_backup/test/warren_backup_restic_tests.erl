-module(warren_backup_restic_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_backup_fake, [restic/1, asked/1]).

only_a_missing_repository_is_created_test() ->
    ok = warren_backup_restic:prepare_repository(restic(#{"unlock" => {10, <<>>}})),
    ?assertEqual([[<<"unlock">>], [<<"init">>]], asked(restic)),
    [begin
         ?assertThrow({failed, _},
                      warren_backup_restic:prepare_repository(restic(#{"unlock" => {Code, <<>>}}))),
         ?assertEqual([[<<"unlock">>]], asked(restic))
     end || Code <- [1, 12, 124]].

a_first_backup_does_not_log_that_there_is_no_repository_test() ->
    ok = file:write_file("unlock", "echo Fatal >&2; exit 10"),
    ?assertEqual({10, <<"Fatal\n">>}, (warren_backup_restic:new_runner("sh", "."))(["unlock"], 600)).

a_lock_that_went_stale_while_it_waited_is_removed_test() ->
    Restic = fun(["unlock"], _) -> put(unlocked, true), {0, <<>>};
                (["backup" | _], _) -> {case erase(unlocked) of true -> 0; undefined -> 11 end, <<>>}
             end,
    ?assertEqual(ok, warren_backup_restic:store_snapshot(Restic, <<"west">>, #{time => 1})).

a_gap_is_remembered_after_later_backups_test() ->
    Listed = [#{id => a, tags => [<<"needs=1">> | Tags]}
              || Tags <- [[<<"time=5">>, <<"gap=1">>], [<<"time=9">>]]],
    Snapshots =
        warren_backup_restic:list_snapshots(
          restic(#{"snapshots" => {0, iolist_to_binary(json:encode(Listed))}})),
    ?assertEqual({5, 0},
                 {warren_backup_restic:last_gap_time(Snapshots),
                  warren_backup_restic:last_gap_time(tl(Snapshots))}).

a_lock_postpones_deleting_test() ->
    ?assertEqual(ok, warren_backup_restic:forget_snapshots(restic(#{"forget" => {11, <<>>}}),
                                                           [#{id => <<"a">>}])).

runner_returns_exit_code_and_output_test() ->
    ?assertEqual({3, <<"a b\n">>},
                 (warren_backup_restic:new_runner("sh", "."))(["-c", "echo a b; exit 3"], 600)).
