-module(warren_agent_text_tests).

-include_lib("eunit/include/eunit.hrl").

only_invalid_bytes_are_escaped_test_() ->
    [?_assertEqual(Text, warren_agent_text:escape_invalid(Bytes))
     || {Bytes, Text} <- [{<<"café"/utf8>>, <<"café"/utf8>>},
                          {<<"caf", 16#E9>>, <<"caf\\xE9">>},
                          {<<16#FF, "é"/utf8>>, <<"\\xFFé"/utf8>>},
                          {<<16#C0, 16#80>>, <<"\\xC0\\x80">>},
                          {<<16#ED, 16#A0, 16#80>>, <<"\\xED\\xA0\\x80">>}]].

shortening_splits_no_character_test() ->
    ?assertEqual(<<"caf">>, warren_agent_text:shorten(<<"cafés"/utf8>>, 4)),
    ?assertEqual(<<"café"/utf8>>, warren_agent_text:shorten(<<"cafés"/utf8>>, 5)).

keys_and_nested_values_are_escaped_test() ->
    Json = warren_agent_text:encode_json(#{<<16#E9>> => [#{name => <<16#E8>>}, null, 1]}),
    ?assertEqual(#{<<"\\xE9">> => [#{<<"name">> => <<"\\xE8">>}, null, 1]},
                 json:decode(iolist_to_binary(Json))).
