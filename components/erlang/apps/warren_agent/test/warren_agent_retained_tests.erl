-module(warren_agent_retained_tests).

-include_lib("eunit/include/eunit.hrl").

count(Answers) -> warren_agent_retained:count(warren_agent_fake:broker(Answers), ['rabbit@a', 'rabbit@b']).

retained_messages_of_all_vhosts_and_brokers_are_counted_test() ->
    Supervisor = warren_agent_fake:process(),
    ?assertEqual(6, count(#{{erlang, whereis} => Supervisor, {rabbit_vhost, list_names} => [<<"a">>, <<"b">>],
                            {rabbit_mqtt_util, vhost_name_to_table_name} => fun([Vhost]) -> Vhost end,
                            {dets, info} => fun([<<"a">>, size]) -> 3; (_) -> undefined end})).

broker_without_mqtt_has_none_test() -> ?assertEqual(0, count(#{{erlang, whereis} => undefined})).
