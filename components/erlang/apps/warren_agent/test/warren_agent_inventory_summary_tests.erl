-module(warren_agent_inventory_summary_tests).

-include_lib("eunit/include/eunit.hrl").

row(Queue, Reason, Messages, Unexamined) ->
    #{vhost => <<"shop">>, queue => Queue, reason => Reason, messages => Messages, unexamined => Unexamined}.

rows() ->
    [row(<<"empty">>, classic, 0, 0), row(<<"logs">>, left_out, 900, 0), row(<<"few">>, classic, 2, 0),
     row(<<"down">>, classic, 0, null), row(<<"many">>, unreplicated, 50, 0)].

sent(Summary) -> json:decode(iolist_to_binary(json:encode(Summary))).

queues_that_are_not_named_are_still_counted_test() ->
    ?assertMatch(#{queues := [#{queue := <<"many">>}],
                   more := [#{reason := classic, queues := 2, messages := 2, unexamined := null},
                            #{reason := classic, queues := 1, messages := 0, unexamined := 0},
                            #{reason := left_out, queues := 1, messages := 900}]},
                 warren_agent_inventory_summary:summarize(5, rows(), 1)),
    ?assertEqual(#{classic => 2, left_out => 900, unreplicated => 50},
                 warren_agent_inventory_summary:totals_by_reason(rows())).

a_summary_arrives_as_it_was_sent_test() ->
    Sent = sent(warren_agent_inventory_summary:summarize(5, rows(), 2)),
    {ok, Decoded} = warren_agent_inventory_summary:decode(Sent),
    ?assertEqual(Sent, sent(Decoded)).

a_malformed_summary_is_refused_test_() ->
    Row = row(<<"a">>, classic, 1, 0),
    [?_assertEqual(error,
                   warren_agent_inventory_summary:decode(sent(#{at => 5, queues => Queues, more => []})))
     || Queues <- [null, [1], [Row#{messages := -1}], [Row#{queue := 5}], [maps:remove(reason, Row)],
                   [Row#{queue := binary:copy(<<"a">>, 256)}], lists:duplicate(101, Row)]].
