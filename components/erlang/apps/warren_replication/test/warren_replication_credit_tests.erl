-module(warren_replication_credit_tests).

-include_lib("eunit/include/eunit.hrl").

-define(MIB, 1_048_576).

%% Returns the window after five seconds at so many bytes a second.
find_window(Rate) ->
    Receive = fun(Time, Credit) -> warren_replication_credit:record_bytes(Rate div 8, Time, Credit) end,
    Credit = lists:foldl(Receive, warren_replication_credit:new(0), lists:seq(0, 4999, 125)),
    element(1, warren_replication_credit:grant(5000, Credit)) - 5 * Rate.

window_follows_the_rate_within_its_bounds_test() ->
    ?assertEqual([?MIB, 9 * ?MIB, 32 * ?MIB], [find_window(Rate * ?MIB) || Rate <- [0, 8, 500]]).

credit_is_given_before_it_runs_out_and_every_second_test() ->
    {_, Credit} = warren_replication_credit:grant(0, warren_replication_credit:new(0)),
    ?assertEqual([false, true], [warren_replication_credit:is_due(Time, Credit) || Time <- [999, 1000]]),
    ?assert(warren_replication_credit:is_due(1, warren_replication_credit:record_bytes(?MIB div 2, 1,
                                                                                       Credit))).
