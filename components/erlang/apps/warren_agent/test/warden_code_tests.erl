-module(warden_code_tests).

-include_lib("eunit/include/eunit.hrl").

changed_code_changes_the_digest_test() ->
    Directory = "code-" ++ integer_to_list(erlang:unique_integer([positive])),
    File = filename:join(Directory, "warden_x.erl"),
    ok = filelib:ensure_path(Directory),
    Empty = warden_code:code_digest(Directory),
    ok = file:write_file(File, "one"),
    One = warden_code:code_digest(Directory),
    ?assertEqual(One, warden_code:code_digest(Directory)),
    ok = file:write_file(File, "two"),
    ?assertEqual(3, length(lists:usort([Empty, One, warden_code:code_digest(Directory)]))).

voters_agents_restart_one_at_a_time_test() ->
    Restarting = fun(Fence, Now) -> [Node || Node <- [a, b, c],
                                             warden_code:can_restart(Fence, Node, [a, b, c], Now)] end,
    ?assertEqual([[a], [], [b], [c]],
                 [Restarting(#{automatic => #{}}, Now) || Now <- [0, 20_000, 40_000, 85_000]]),
    ?assertEqual([a, b, c], Restarting(#{}, 20_000)).
