-module(warren_replication_owner_revisions_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_owner_revisions, [export/1, lacks_objects/3, list_kept/2]).

-define(RECORD, #{<<"claimed">> => #{<<"users">> => [<<"/api/users/ann">>]}}).

owners(Serial, Digest) ->
    [{#{<<"group">> => <<"link">>, <<"begun">> => Serial, <<"serial">> => Serial,
        <<"regions">> => #{<<"east">> => Digest}}, ?RECORD}].

lacks(Own, Theirs) -> lacks_objects(<<"east">>, Own, hd(maps:values(export(Theirs)))).

a_region_that_has_missed_a_link_or_its_change_lacks_objects_test() ->
    ?assert(lacks([], owners(0, <<"a">>))),
    ?assert(lacks(owners(0, <<"a">>), owners(1, <<"b">>))).

a_region_that_is_ahead_or_can_copy_the_change_lacks_nothing_test() ->
    ?assertNot(lacks(owners(2, <<"c">>), owners(1, <<"b">>))),
    ?assertNot(lacks(owners(0, <<"a">>), owners(1, <<"a">>))),
    ?assertNot(lacks([], owners(1, <<>>))).

a_job_that_has_not_finished_is_not_told_test() ->
    ?assertEqual(#{}, export([{#{<<"group">> => <<"link">>, <<"begun">> => 0}, ?RECORD}])).

the_primary_undoes_neither_a_later_revision_nor_a_regions_own_stack_test() ->
    Theirs = export(owners(1, <<>>)),
    Ann = [[<<"users">>, <<"ann">>]],
    ?assertEqual([[], [], Ann], [list_kept(owners(Serial, <<>>), Theirs) || Serial <- [0, 1, 2]]),
    ?assertEqual(Ann, list_kept([{#{}, maps:put(<<"regional">>, true, ?RECORD)}], Theirs)).
