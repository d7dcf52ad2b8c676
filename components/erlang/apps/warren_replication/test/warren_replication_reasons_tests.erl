-module(warren_replication_reasons_tests).

-include_lib("eunit/include/eunit.hrl").

no_reason_is_shown_as_a_term_test_() ->
    [?_assertMatch({match, _},
                   re:run(warren_replication_reasons:describe(Reason), "^[^{}<>_\\[]{9,}$", [unicode]))
     || Reason <- [{{invalid, term}, [{a_module, a_function}]},
         {cannot_connect, {tls_alert, {unknown_ca, "x"}}}, {shutdown, {server_initiated_close, 320, <<"x">>}},
             {badmatch, [#{hash => <<1, 2>>}]},
                 {cannot_declare, {amqp_error, failed, "the limit is reached", none}}, queue_deleted,
                     {text, <<"the queue ", 255>>}, {}]].
