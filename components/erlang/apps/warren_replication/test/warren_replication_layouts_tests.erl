-module(warren_replication_layouts_tests).

-include_lib("eunit/include/eunit.hrl").

%% The records of warren_replication_credit stand in for RabbitMQ's.
is_changed(Layout) ->
    warren_replication_layouts:find_changed([{warren_replication_credit, credit, Layout}]) =:= {[credit], []}.

a_moved_or_missing_field_is_a_change_test() ->
    ?assertNot(is_changed(#{received => 2, since => 5})),
    ?assert(is_changed(#{since => 4})),
    ?assert(is_changed(#{gone => 2})).

a_further_field_is_a_change_of_a_record_that_is_matched_whole_test() ->
    ?assertNot(is_changed([received, recent, earlier, since, granted, at])),
    ?assert(is_changed([received, recent, earlier, since, granted])).

a_missing_module_or_record_is_a_change_test() ->
    ?assertEqual({[one, other], []},
                 warren_replication_layouts:find_changed([{no_such_module, one, [field]},
                                                          {warren_replication_credit, other, [field]}])).

a_module_without_debug_information_is_not_refused_test() ->
    ?assertEqual({[], [any]}, warren_replication_layouts:find_changed([{?MODULE, any, [field]}])).
