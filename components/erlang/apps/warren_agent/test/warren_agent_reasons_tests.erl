-module(warren_agent_reasons_tests).

-include_lib("eunit/include/eunit.hrl").

expected_causes_are_described_in_words_test_() ->
    Missing = {{shutdown, {server_initiated_close, 404, <<"NOT_FOUND">>}}, {gen_server, call, [self()]}},
    Call = fun(Node, Function) -> warren_agent_broker:call(Node, lists, Function, []) end,
    [?_assertEqual(Text, warren_agent_reasons:describe(Reason))
     || {Text, Reason} <-
            [{<<"no broker answers">>, {silent, []}},
             {<<"rabbit@b does not answer">>, {silent, ['rabbit@b']}},
             {<<"a broker does not answer">>, {silent, [{ok, 1}, {error, {erpc, timeout}}]}},
             {<<"not running">>, {silent, [{ok, 1}, {error, not_running}]}},
             {<<"the broker can't be reached">>, Call('rabbit@nowhere', gone)},
             {<<"lists:gone is undefined in the broker">>, Call(node(), gone)},
             {<<"it does not exist yet, or has reached its limit of connections">>, {error, not_allowed}},
             {<<"it does not exist yet">>, {exit, {exception, Missing}}}]].

any_term_gives_bounded_text_test_() ->
    [?_assert(string:length(warren_agent_reasons:describe(Reason)) < 400)
     || Reason <- [<<255, 0>>, [1 | 2], self(), #{}, lists:seq(1, 9999), binary:copy(<<"a">>, 9999)]].

reason_that_is_not_utf8_is_described_test() ->
    ?assertEqual(<<"no queue 'caf\\xE9'">>, warren_agent_reasons:describe(<<"no queue 'caf", 16#E9, "'">>)).
