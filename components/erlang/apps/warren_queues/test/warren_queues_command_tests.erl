-module(warren_queues_command_tests).

-include_lib("eunit/include/eunit.hrl").

bytes_that_are_no_text_fit_into_json_test() ->
    Answer = warren_queues_command:answer(fun() -> #{<<255>> => [{undefined, <<128>>}]} end),
    ?assertEqual(#{<<255/utf8>> => [[null, <<128/utf8>>]]},
                 json:decode(iolist_to_binary(json:encode(Answer)))).

a_failure_is_an_answer_test() ->
    ?assertEqual(#{failure => [missing, <<"work">>]},
                 warren_queues_command:answer(fun() -> throw({failure, missing, <<"work">>}) end)).
