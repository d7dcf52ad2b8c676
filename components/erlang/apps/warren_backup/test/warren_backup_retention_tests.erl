-module(warren_backup_retention_tests).

-include_lib("eunit/include/eunit.hrl").

%% Times in hours.
expired(Needs, Since) ->
    Hour = 3_600_000,
    All = [#{id => Time, time => Time * Hour, needs => Need * Hour}
           || {Time, Need} <- lists:enumerate(Needs)],
    [Id || #{id := Id} <- warren_backup_retention:list_expired(All, round(Since * Hour))].

old_snapshots_expire_test() -> ?assertEqual([1, 2], expired([1, 2, 3, 4, 5], 4.5)).

an_unacknowledged_message_keeps_all_since_test() -> ?assertEqual([], expired([1, 2, 2, 2, 5], 4.5)).

snapshots_expire_once_the_message_is_long_acknowledged_test() ->
    ?assertEqual([1, 2], expired([1, 1, 1, 4, 5], 4.5)).

last_snapshot_never_expires_test() -> ?assertEqual([], expired([1], 99)).
