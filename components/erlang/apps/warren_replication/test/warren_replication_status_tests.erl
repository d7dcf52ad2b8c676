-module(warren_replication_status_tests).

-include_lib("eunit/include/eunit.hrl").

direct(Age) ->
    ets:insert(warren_replication_status,
               {directive,
                {erlang:monotonic_time(millisecond) - Age,
                    #{epoch => 2, restore => [<<"east">>], adopt => #{}}}}).

nothing_is_restored_without_a_recent_directive_or_from_a_higher_epoch_test() ->
    warren_replication_status:new(),
    ?assertNot(warren_replication_status:can_restore(<<"east">>)),
    direct(60_000),
    ?assertNot(warren_replication_status:can_restore(<<"east">>)),
    direct(-60_000),
    ?assertEqual([true, false],
                 [warren_replication_status:can_restore(Name) || Name <- [<<"east">>, <<"west">>]]),
    warren_replication_status:update({replica, <<"east">>}, #{epoch => 3}),
    ?assertNot(warren_replication_status:can_restore(<<"east">>)),
    ets:delete(warren_replication_status).
