-module(warren_topology_log_tests).

-include_lib("eunit/include/eunit.hrl").

a_shell_reads_a_name_as_it_is_test_() ->
    [?_assertEqual(Typed, warren_topology_log:shell_quote(Name))
     || {Name, Typed} <- [{<<"orders.work">>, <<"orders.work">>}, {<<"a/b:c">>, <<"a/b:c">>},
                          {<<"Dead letters">>, <<"'Dead letters'">>}, {<<"$x">>, <<"'$x'">>},
                          {<<"it's">>, <<"'it'\"'\"'s'">>},
                          {<<"\x{e9}"/utf8>>, <<"'\x{e9}'"/utf8>>}]].

a_failed_request_is_described_in_words_test_() ->
    Failed = fun(Why) -> {failed_connect, [{to_address, {"broker", 15671}}, {inet, [inet], Why}]} end,
    [?_assertEqual(Text, iolist_to_binary(warren_topology_log:describe_answer({error, Reason})))
     || {Text, Reason} <- [{<<"connection refused">>, Failed(econnrefused)},
                           {<<"TLS failed: unknown ca">>, Failed({tls_alert, {unknown_ca, "x"}})},
                           {<<"socket closed remotely">>, socket_closed_remotely}]].

a_request_beyond_the_brokers_limit_names_the_key_test() ->
    Text = warren_topology_log:describe_answer({400, <<"Exceeded HTTP request body size limit">>}),
    ?assertNotEqual(nomatch, string:find(Text, "management.http.max_body_size")).

the_summary_has_the_notes_until_a_failure_replaces_them_test() ->
    true = os:putenv("WARDEN_FAILURE_FILE", "summary"),
    try
        warren_topology_log:info("imported", []),
        [warren_topology_log:note("KEPT ~ts", [Name]) || Name <- [<<"caf\x{e9}"/utf8>>, <<"b">>]],
        ?assertEqual({ok, <<"KEPT caf\x{e9}\nKEPT b\n"/utf8>>}, file:read_file("summary")),
        warren_topology_log:report_failure(["FAILED: ", <<"why">>]),
        ?assertEqual({ok, <<"FAILED: why">>}, file:read_file("summary"))
    after os:unsetenv("WARDEN_FAILURE_FILE")
    end.
