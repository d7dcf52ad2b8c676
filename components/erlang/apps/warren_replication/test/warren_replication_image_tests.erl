-module(warren_replication_image_tests).

-include_lib("eunit/include/eunit.hrl").

an_image_without_rabbitmq_lacks_its_functions_and_none_of_ours_test() ->
    Files = filelib:wildcard("ebin/warren_replication*.beam"),
    Missing = warren_replication_image:list_missing(lists:flatmap(fun warren_replication_imports:read/1,
                                                                  Files)),
    ?assert(lists:member({rabbit_fifo, which_module, 1}, Missing)),
    ?assertEqual([],
                 [Call || {Module, _, _} = Call <- Missing, lists:prefix("warren", atom_to_list(Module))]).

a_vendors_version_has_its_series_test() ->
    ?assertEqual(["4.3", "4.4", "4.10", unknown, unknown],
                 lists:map(fun warren_replication_image:parse_series/1,
                           ["4.3.6", "vendor+rabbitmq.v4.4.0-rc.1", "4.10.1", "0.0.0", ""])).
