-module(warren_replication_primary_links_tests).

-include_lib("eunit/include/eunit.hrl").

plan(Openness) ->
    warren_replication_primary_links:plan_changes(Openness, #{same => 1, changed => 2, missing => 3},
                                                  #{same => 1, changed => 0, foreign => 4}).

an_open_region_restarts_no_link_that_is_as_declared_test() ->
    ?assertEqual({#{changed => 2, missing => 3}, []}, plan(open)).

a_closed_region_stops_only_the_copies_of_templates_test() ->
    {Starting, Stopping} = plan(closed),
    ?assertEqual({#{}, [changed, same]}, {Starting, lists:sort(Stopping)}).

a_broker_that_was_not_told_changes_nothing_test() -> ?assertEqual({#{}, []}, plan(unknown)).
