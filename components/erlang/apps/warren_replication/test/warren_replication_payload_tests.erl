-module(warren_replication_payload_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_fake, [message/1]).

decode(Payload) -> warren_replication_payload:decode(warren_replication_payload:split(Payload)).

both_formats_give_the_same_messages_test() ->
    Messages = [message(1), {2, 0, {<<"stream-a">>, 7, [], <<"sections">>}}, {3, 0, []}],
    Payload = warren_replication_payload:encode(Messages),
    ?assertEqual([{Messages, []}, {Messages, []}], [decode(Payload), decode(term_to_binary(Messages))]).

refused_message_spoils_no_other_test_() ->
    Good = warren_replication_payload:split(warren_replication_payload:encode([message(2)])),
    [?_assertEqual({[message(2)], [1]}, decode(warren_replication_payload:join([{1, 0, Data} | Good])))
     || Data <- [<<131, 119, 13, "never_an_atom">>,
                 term_to_binary({mc, mc_amqp, <<0:80000>>, #{}}, [compressed])]
            ++ [term_to_binary(Term)
                || Term <- [{mc, lists, data, #{}}, {mc, mc_amqp, [fun erlang:self/0], #{}},
                            {mc, mc_amqp, data, #{ttl => <<"soon">>}}]]].

notes_are_checked_and_leave_the_message_as_earlier_releases_decode_it_test() ->
    Message = {2, 0, {<<"stream-a">>, 7, [], <<"sections">>}},
    Valid = #{filter => <<0:128>>, tracking => #{{offset, <<"billing">>} => 5}, own => true},
    Invalid = #{filter => <<0:2048>>, tracking => #{{offset, <<"billing">>} => -1}, own => 1},
    Payload = warren_replication_payload:encode_noted([{Message, Notes} || Notes <- [Valid, Invalid, #{}]]),
    ?assertEqual({[Message, Message, Message], []}, decode(Payload)),
    ?assertEqual([Valid, #{}, #{}], lists:map(fun warren_replication_payload:decode_notes/1,
                                              warren_replication_payload:split(Payload))).

run_that_would_corrupt_a_streams_log_is_refused_test_() ->
    Id = <<"stream-", 0:192>>,
    [?_assertEqual({[], [9]}, decode(warren_replication_payload:encode([{9, 0, Run}])))
     || Run <- [{<<"east">>, Id, 9, 2, <<0:32>>}, {<<"east">>, Id, 9, 1, <<5:32, "cut">>},
                {<<0:2000>>, Id, 9, 1, <<0:32>>}, {<<"east">>, <<"stream-a">>, 9, 1, <<0:32>>},
                {<<"east">>, Id, 70_000, 65_536, <<0:(32 * 65_536)>>}]].
