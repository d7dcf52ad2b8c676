-module(warren_replication_members_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_members, [should_form/1, plan_change/2]).

the_store_is_formed_once_by_the_first_broker_test() ->
    ?assert(should_form(#{node() => false, zz => false})),
    ?assertNot(should_form(#{node() => false, aa => false})),
    ?assertNot(should_form(#{node() => false, zz => true})),
    ?assertNot(should_form(#{node() => false, zz => unknown})).

a_broker_that_is_down_stays_a_member_test() ->
    ?assertEqual(none, plan_change([a, b], #{a => true, b => unknown, c => unknown})).

members_follow_the_brokers_and_their_disks_test() ->
    ?assertEqual({add, b}, plan_change([a], #{a => true, b => false})),
    ?assertEqual({remove, b}, plan_change([a, b], #{a => true})),
    ?assertEqual({remove, b}, plan_change([a, b, c], #{a => true, b => false, c => true})).
