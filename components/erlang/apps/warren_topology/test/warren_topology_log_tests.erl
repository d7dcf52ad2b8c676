-module(warren_topology_log_tests).

-include_lib("eunit/include/eunit.hrl").

a_shell_reads_a_name_as_it_is_test_() ->
    [?_assertEqual(Typed, warren_topology_log:shell_quote(Name))
     || {Name, Typed} <- [{<<"orders.work">>, <<"orders.work">>}, {<<"a/b:c">>, <<"a/b:c">>},
                          {<<"Dead letters">>, <<"'Dead letters'">>}, {<<"$x">>, <<"'$x'">>},
                          {<<"it's">>, <<"'it'\"'\"'s'">>},
                          {<<"\x{e9}"/utf8>>, <<"'\x{e9}'"/utf8>>}]].
