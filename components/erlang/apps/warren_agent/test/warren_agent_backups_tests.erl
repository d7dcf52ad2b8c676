-module(warren_agent_backups_tests).

-include_lib("eunit/include/eunit.hrl").

page(Kept, Wanted) -> page(Kept, Wanted, <<"warren_backup_timestamp_seconds">>).

page(Kept, Wanted, Metric) ->
    warren_agent_fake:agent(east, #{backup => Wanted}),
    Broker = warren_agent_fake:broker(#{parameters => fun(warren_backed_up) -> Kept end}),
    warren_agent_cache:put({measured, warren_agent_backups},
                           warren_agent_backups:measure(warren_agent_fake:context(Broker))),
    Page = iolist_to_binary(warren_agent_metrics:render(warren_agent_report:collect(n, 100_000))),
    [Time
     || Line <- string:split(Page, "\n", all), [Name, Time] <- [string:split(Line, " ")], Name =:= Metric].

the_last_gap_is_a_metric_test_() ->
    [?_assertEqual([Expected],
                   page({runtime_parameters, warren_backed_up, [{<<"time">>, 9} | Gap]}, true,
                        <<"warren_backup_gap_timestamp_seconds">>))
     || {Expected, Gap} <- [{<<"7">>, [{<<"gap">>, 7}]}, {<<"0">>, []}]].

last_backup_time_is_a_metric_test_() ->
    Kept = {runtime_parameters, warren_backed_up, [{<<"time">>, 1_795_578_920}]},
    [?_assertEqual(Expected, page(Answer, Wanted))
     || {Expected, Answer, Wanted} <-
            [{[<<"1795578920">>], Kept, true}, {[<<"0">>], none, true},
             {[], {error, timeout}, true}, {[], Kept, false}]].
