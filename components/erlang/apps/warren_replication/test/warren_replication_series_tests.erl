-module(warren_replication_series_tests).

-include_lib("eunit/include/eunit.hrl").

a_parameters_write_is_known_in_the_log_of_each_series_test_() ->
    Swapped = {if_all, [<<"ballot">>, {if_data_matches, old, [], undefined}]},
    [?_assertEqual(<<"ballot">>, warren_replication_series:name_written_parameter(Command))
     || Key <- [ballot, <<"ballot">>, Swapped], Path <- [[rabbitmq, runtime_params, Key]],
        Command <- [{put, Path, value, #{}}, {put_v, {put_v1, Path, value, #{}, #{}}, none}]].

no_other_write_passes_for_a_parameters_test_() ->
    [?_assertEqual(none, warren_replication_series:name_written_parameter(Command))
     || Command <- [{put, [rabbitmq, users, <<"ann">>], value, #{}},
                    {delete, [rabbitmq, runtime_params, ballot], #{}}]].
