-module(warren_backup_user_tests).

-include_lib("eunit/include/eunit.hrl").

the_user_and_old_ones_are_deleted_whatever_happens_test() ->
    Running = <<"warren.backup.", (integer_to_binary(erlang:system_time(millisecond) - 5000))/binary>>,
    Http =
        warren_backup_fake:http(#{"/api/users" => [#{name => Name}
                                                   || Name <- [<<"ann">>, <<"warren.backup.5">>, Running]]}),
    ?assertThrow(broken,
                 warren_backup_user:with_temporary_user(Http, [<<"/">>], fun(_) -> throw(broken) end)),
    ?assertMatch([{delete, "/api/users/warren.backup.5"}, {put, "/api/users/" ++ Name},
                  {put, "/api/permissions/%2F/" ++ Name}, {delete, "/api/users/" ++ Name}],
                 warren_backup_fake:asked(http)).
