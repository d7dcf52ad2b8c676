-module(warren_maintenance_turns_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_maintenance_fake, [assert_refused/2, create_region/1, list_changes/0, run_update/1]).

build_pod(Name, Created, Ready) ->
    #{metadata => #{name => Name, creationTimestamp => Created},
      status => #{conditions => [#{type => 'Ready', status => Ready}]}}.

a_job_changes_nothing_while_that_of_a_killed_update_runs_test() ->
    create_region(5),
    put(jobs, [build_pod(earlier, '1', 'True'), build_pod(own, '2', 'True')]),
    assert_refused(#{}, "earlier update"),
    ?assertEqual([], list_changes()),
    put(jobs, [build_pod(earlier, '1', 'False'), build_pod(own, '2', 'True')]),
    ?assertEqual(ok, run_update(#{})).

a_waiting_job_gives_way_to_a_later_one_test() ->
    create_region(3),
    put(resize, offline),
    Pause = fun() -> put(jobs, [build_pod(own, '1', 'True'), build_pod(later, '2', 'False')]) end,
    assert_refused(#{storage => <<"2Gi">>, pause => Pause}, "later update takes over").
