-module(warren_replication_runs_tests).

-include_lib("eunit/include/eunit.hrl").

-define(MESSAGE, <<1:32, "m">>).
%% Ten messages in Zstandard.
-define(BATCH, <<1:1, 4:3, 0:4, 10:16, 99:32, 2:32, "zz">>).

slice(Range) ->
    Run = #{offset => 111, count => 12, data => <<?MESSAGE/binary, ?BATCH/binary, ?MESSAGE/binary>>,
            origin => {<<"east">>, <<"stream-e">>, 12}},
    [{Offset, Count, Index, Data}
     || #{offset := Offset, count := Count, data := Data, origin := {_, _, Index}}
            <- warren_replication_runs:slice(Range, Run)].

slice_keeps_a_sub_batch_whole_and_its_origin_right_test() ->
    ?assertEqual([[{110, 10, 11, ?BATCH}], [{100, 1, 1, ?MESSAGE}], [{111, 1, 12, ?MESSAGE}], []],
                 lists:map(fun slice/1, [{105, 111}, {0, 105}, {111, 200}, {112, 200}])).
