-module(warren_copies_backup_amqp_tests).

-include_lib("eunit/include/eunit.hrl").

the_vhost_is_escaped_and_the_server_verified_test() ->
    ?assertMatch("amqps://u:p@host:5671/a%2F%3Fb?verify=verify_peer&cacertfile=/ca&" ++ _,
                 warren_copies_backup_amqp:build_uri({<<"host">>, 5671, "/ca"}, {<<"u">>, <<"p">>},
                                                     <<"a/?b">>)).

the_offset_is_no_header_of_the_message_test_() ->
    With = fun(Headers) -> erlang:make_tuple(15, undefined, [{4, Headers}]) end,
    [?_assertEqual({7, With(Left)},
                   warren_copies_backup_amqp:split_offset(With([{<<"x-stream-offset">>, long, 7} | Own])))
     || {Own, Left} <- [{[], undefined}, {[{<<"a">>, byte, 1}], [{<<"a">>, byte, 1}]}]].
