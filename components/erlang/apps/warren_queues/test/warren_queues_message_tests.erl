-module(warren_queues_message_tests).

-include_lib("eunit/include/eunit.hrl").

build(Headers) ->
    #{exchange => <<"dlx">>, key => <<"dead">>, body => <<"body">>, redelivered => false,
      properties => erlang:make_tuple(15, undefined, [{1, 'P_basic'}, {4, Headers}, {10, <<"id">>}])}.

death(Queue, Key) -> {table, [{<<"queue">>, longstr, Queue}, {<<"routing-keys">>, array, [{longstr, Key}]}]}.

read_sent_keys(Message) -> warren_queues_message:read_keys(warren_queues_message:send_back(Message, <<"1">>)).

the_last_death_is_the_origin_test() ->
    Message = build([{<<"x-death">>, array, [death(<<"last">>, <<"a">>), death(<<"first">>, <<"b">>)]},
                     {<<"CC">>, array, [{longstr, <<"copy">>}]}]),
    ?assertEqual({<<"last">>, <<"a">>}, warren_queues_message:find_origin(Message)),
    ?assertEqual([<<"a">>, <<"copy">>], read_sent_keys(Message)).

a_malformed_death_is_no_origin_test_() ->
    [?_assertEqual(none, warren_queues_message:find_origin(build(Headers)))
     || Headers <- [undefined, [], [{<<"x-death">>, longstr, <<"work">>}], [{<<"x-death">>, array, []}],
                    [{<<"x-death">>, array, [{table, [{<<"queue">>, long, 1}]}]}]]].

a_key_that_amqp_cannot_carry_is_not_restored_test() ->
    Message = build([{<<"x-death">>, array, [death(<<"work">>, binary:copy(<<"k">>, 256))]}]),
    ?assertEqual([<<"dead">>], read_sent_keys(Message)).

only_the_last_run_knows_its_message_test() ->
    Send = fun warren_queues_message:send_back/2,
    Sent = Send(Send(build([{<<"x-delivery-count">>, long, 3}, {<<"own">>, short, 1}]), <<"1">>), <<"2">>),
    ?assertEqual([false, true], [warren_queues_message:was_sent(Sent, Run) || Run <- [<<"1">>, <<"2">>]]),
    ?assertEqual([{<<"own">>, short, 1}, {<<"x-warren-redrive">>, longstr, <<"2">>}],
                 element(4, maps:get(properties, Sent))).

a_description_has_the_size_of_the_whole_body_test() ->
    ?assertMatch(#{size := 4, body := <<"Ym8=">>, properties := #{message_id := <<"id">>},
                   headers := #{<<"price">> := 1.05}},
                 warren_queues_message:describe(build([{<<"price">>, decimal, {2, 105}}]), 2)).
