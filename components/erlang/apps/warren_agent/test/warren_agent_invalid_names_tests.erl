-module(warren_agent_invalid_names_tests).

-include_lib("eunit/include/eunit.hrl").

measure(Queues, Exchanges) ->
    warren_agent_fake:agent(east),
    Answers = #{{rabbit_amqqueue, list_names} => [{resource, <<"/">>, queue, Name} || Name <- Queues],
                {rabbit_exchange, list_names} => [{resource, <<"/">>, exchange, Name} || Name <- Exchanges]},
    warren_agent_invalid_names:measure(warren_agent_fake:context(warren_agent_fake:broker(Answers))).

only_names_that_are_not_utf8_are_reported_test() ->
    ?assertEqual([#{kind => queue, vhost => <<"/">>, hex => <<"636166E9">>},
                  #{kind => exchange, vhost => <<"/">>, hex => <<"FF">>}],
                 measure([<<"café"/utf8>>, <<"caf", 16#E9>>], [<<>>, <<16#FF>>])).

clients_cannot_make_the_report_large_test() ->
    ?assertEqual(20, length(measure([<<Byte>> || Byte <- lists:seq(128, 255)], []))),
    ?assertEqual([], measure([binary:copy(<<16#FF>>, 1_000_000)], [])).
