-module(warren_agent_role_message_tests).

-include_lib("eunit/include/eunit.hrl").

told() ->
    #{source => <<"west">>, time => 5, role => {2, <<"west">>}, open => true, boot => <<"b">>,
      heard => #{<<"east">> => <<"a">>}}.

message_survives_a_round_trip_test_() ->
    [?_assertEqual({ok, Told}, warren_agent_role_message:decode(warren_agent_role_message:encode(Told)))
     || Told <- [told(), (told())#{role := {2, #{<<"east">> => <<"west">>}}},
                 (told())#{sequence => #{sender => <<"a">>, number => 3}},
                 (told())#{inventory => #{<<"east">> => #{at => 4, queues => [], more => []}}}]].

foreign_message_is_rejected_test_() ->
    Good = json:decode(warren_agent_role_message:encode(told())),
    [?_assertMatch({error, _}, warren_agent_role_message:decode(Body))
     || Body <- [<<>>, <<"[]">>, <<"{}">>
                 | [iolist_to_binary(json:encode(Good#{Key := Value}))
                    || {Key, Value} <- [{<<"v">>, 2}, {<<"epoch">>, -1}, {<<"epoch">>, <<"1">>},
                                        {<<"open">>, 1}, {<<"heard">>, []}, {<<"primary">>, null}]]]].

no_name_of_a_queue_stops_the_role_or_its_inventory_test_() ->
    [?_assertMatch({ok, #{role := {2, <<"west">>},
                          inventory := #{<<"east">> := #{queues := [#{queue := Shown, messages := 3}]}}}},
                   send_with_queue(Name))
     || {Name, Shown} <- [{<<"caf", 16#E9>>, <<"caf\\xE9">>},
                          {<<"caf", (binary:copy(<<16#E9>>, 252))/binary>>,
                           <<"caf", (binary:copy(<<"\\xE9">>, 63))/binary>>},
                          {binary:copy(<<"é"/utf8>>, 200), binary:copy(<<"é"/utf8>>, 127)}]].

send_with_queue(Name) ->
    Row = #{vhost => <<"shop">>, queue => Name, reason => classic, messages => 3, unexamined => 0},
    Inventory = #{<<"east">> => warren_agent_inventory_summary:summarize(4, [Row], 20)},
    warren_agent_role_message:decode(warren_agent_role_message:encode((told())#{inventory => Inventory})).

names_do_not_make_the_role_too_large_for_the_brokers_test() ->
    Row = #{vhost => <<"shop">>, queue => <<0:255/unit:8>>, reason => classic, messages => 3, unexamined => 0},
    Message = (told())#{inventory => #{<<"east">> => warren_agent_inventory_summary:summarize(4, [Row], 20)}},
    Encode = fun(Limit) -> warren_agent_role_message:encode_within(Message, fun() -> Limit end) end,
    ?assertEqual({ok, told()}, warren_agent_role_message:decode(Encode(100))),
    ?assertMatch({ok, #{inventory := #{<<"east">> := #{queues := [], more := [#{messages := 3}]}}}},
                 warren_agent_role_message:decode(Encode(1024))),
    ?assertMatch({ok, #{inventory := #{<<"east">> := #{queues := [_]}}}},
                 warren_agent_role_message:decode(Encode(4096))).

a_message_names_the_regions_that_its_sender_still_restores_test() ->
    Message = (told())#{restoring => [<<"east">>]},
    ?assertEqual({ok, Message}, warren_agent_role_message:decode(warren_agent_role_message:encode(Message))).
