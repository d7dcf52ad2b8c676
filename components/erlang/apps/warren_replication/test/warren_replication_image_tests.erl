-module(warren_replication_image_tests).

-include_lib("eunit/include/eunit.hrl").

an_image_without_rabbitmq_lacks_its_functions_and_none_of_ours_test() ->
    Missing = warren_replication_image:list_missing(filelib:wildcard("ebin/warren_replication*.beam")),
    ?assert(lists:member({rabbit_fifo, which_module, 1}, Missing)),
    ?assertEqual([],
                 [Call || {Module, _, _} = Call <- Missing, lists:prefix("warren", atom_to_list(Module))]).
