-module(backup_restic_tests).

-include_lib("eunit/include/eunit.hrl").

-import(backup_fake, [restic/1, asked/1]).

only_a_missing_repository_is_created_test() ->
    ok = backup_restic:prepare(restic(#{"unlock" => {10, <<>>}})),
    ?assertEqual([[<<"unlock">>], [<<"init">>]], asked(restic)),
    [begin
         ?assertThrow({failed, _}, backup_restic:prepare(restic(#{"unlock" => {Code, <<>>}}))),
         ?assertEqual([[<<"unlock">>]], asked(restic))
     end || Code <- [1, 12, 124]].

a_lock_postpones_deleting_test() ->
    ?assertEqual(ok, backup_restic:forget(restic(#{"forget" => {11, <<>>}}), [#{id => <<"a">>}])).

a_program_tells_its_code_and_output_test() ->
    ?assertEqual({3, <<"a b\n">>}, (backup_restic:command("sh", "."))(["-c", "echo a b; exit 3"], 600)).
