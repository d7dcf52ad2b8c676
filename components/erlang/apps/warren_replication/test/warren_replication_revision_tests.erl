-module(warren_replication_revision_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_revision, [is_outdated/2, can_copy/2]).

told(Digest, Time) ->
    #{<<"digest">> => Digest, <<"time">> => Time, <<"regions">> => #{<<"west">> => <<"l">>}}.

%% West has the revision a of time 10, and its job is at this one.
own(Digest, Time, IsDone) ->
    (told(<<"a">>, 10))#{<<"region">> => <<"west">>, <<"applied">> => <<"l">>,
                         <<"job">> => #{<<"digest">> => Digest, <<"time">> => Time, <<"done">> => IsDone}}.

only_a_later_and_different_revision_is_copied_test_() ->
    [?_assertEqual({Expected, Expected},
                   {is_outdated(own(<<"a">>, 10, true), Told), can_copy(own(<<"a">>, 10, true), Told)})
     || {Expected, Told} <- [{true, told(<<"b">>, 11)}, {false, told(<<"b">>, 9)}, {false, told(<<"a">>, 11)},
                             {false, none}, {false, undecodable}, {false, told(b, 11)}]].

a_clock_that_is_ahead_does_not_hide_a_missed_update_test() ->
    Told = warren_replication_revision:export((told(<<"b">>, 9))#{<<"serial">> => 1}),
    [Missed] = maps:values(Told),
    ?assert(is_outdated(own(<<"a">>, 10, true), Missed)),
    ?assert(can_copy(own(<<"a">>, 10, false), Missed)),
    ?assertNot(is_outdated((own(<<"a">>, 10, true))#{<<"serial">> => 1}, told(<<"b">>, 11))).

a_running_job_is_not_set_back_test_() ->
    [?_assertEqual(Expected, can_copy(Own, told(<<"b">>, 20)))
     || {Expected, Own} <- [{false, own(<<"c">>, 21, false)}, {false, own(<<"b">>, 19, false)},
                            {true, own(<<"failed">>, 19, false)}]].

a_region_without_a_record_is_outdated_and_copies_nothing_test() ->
    ?assertEqual({true, false}, {is_outdated(#{}, told(<<"a">>, 1)), can_copy(#{}, told(<<"a">>, 1))}),
    ?assertNot(is_outdated(#{}, none)).

a_region_without_its_local_objects_stays_outdated_test() ->
    ?assert(is_outdated((own(<<"a">>, 10, true))#{<<"applied">> := <<"earlier">>}, none)).
