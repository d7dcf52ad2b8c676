-module(warren_agent_certificates_tests).

-include_lib("eunit/include/eunit.hrl").

% It ends on 2031-02-03 04:05:06: a time with a year of two digits (UTCTime).
near() ->
    <<"-----BEGIN CERTIFICATE-----\n"
      "MIIBCzCBsaADAgECAgEBMAoGCCqGSM49BAMCMA8xDTALBgNVBAMMBHRlc3QwHhcN\n"
      "MjYwMTAxMDAwMDAwWhcNMzEwMjAzMDQwNTA2WjAPMQ0wCwYDVQQDDAR0ZXN0MFkw\n"
      "EwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEpwE4SKPGfblTNmlcA573Mqu65DkxQSTj\n"
      "pUwE0HNsB3dU5ZroYVExKcfiBLItvbJskkYrFJI+aobSBk2J0LRFmzAKBggqhkjO\n"
      "PQQDAgNJADBGAiEAkC2A4n1H2rpIfS178sdnBxJ6fuWeIxLq8izpZvcHuFgCIQDo\n"
      "4mueKjbpzA3BRMMX1CNjj3E26+WgsvHS8nFZRd33tg==\n"
      "-----END CERTIFICATE-----\n">>.

% It ends on 2061-02-03 04:05:06: one with a year of four (GeneralizedTime).
far() ->
    <<"-----BEGIN CERTIFICATE-----\n"
      "MIIBDTCBs6ADAgECAgEBMAoGCCqGSM49BAMCMA8xDTALBgNVBAMMBHRlc3QwIBcN\n"
      "MjYwMTAxMDAwMDAwWhgPMjA2MTAyMDMwNDA1MDZaMA8xDTALBgNVBAMMBHRlc3Qw\n"
      "WTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATUx66uzrQwfFee6B7Fci4ewKRuy+lS\n"
      "Gv2PbFfR/dsw0wEDJdJ9/HMgkqc9d2eeEvNwb5mkytHnleBppbxBoi91MAoGCCqG\n"
      "SM49BAMCA0kAMEYCIQCr4M80B8NSfp2nmdfgYqtPoxr/B+qlfwXpRtKcKHhfHwIh\n"
      "ALR1jhO0Om/+EzhcqmfIQSXkLEoipyAvhkdUlhqaZZGy\n"
      "-----END CERTIFICATE-----\n">>.

-define(NEAR, 1927857906).
-define(FAR, 2874629106).

expiry_is_parsed_test_() ->
    [?_assertEqual({ok, ?NEAR}, warren_agent_certificates:earliest_expiry(near())),
     ?_assertEqual({ok, ?FAR}, warren_agent_certificates:earliest_expiry(far())),
     % Of a chain that of the first that ends.
     ?_assertEqual({ok, ?NEAR},
                   warren_agent_certificates:earliest_expiry(<<(far())/binary, (near())/binary>>))].

invalid_pem_is_an_error_test_() ->
    Key = <<"-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\n">>,
    Broken = <<"-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n">>,
    [?_assertMatch({error, {unreadable, _}}, warren_agent_certificates:earliest_expiry(Text))
     || Text <- [<<>>, <<"x">>, Key, Broken]].

only_readable_certificates_are_reported_test() ->
    #{certificates := [#{file := File}, #{file := Broken} | _]} = warren_agent_fake:config(east),
    warren_agent_fake:agent(east),
    Read = fun([One]) -> maps:get(One, #{File => {ok, near()}, Broken => {ok, <<"x">>}}, {error, enoent}) end,
    Context = warren_agent_fake:context(warren_agent_fake:broker(#{{file, read_file} => Read})),
    ?assertEqual([{<<"authority">>, ?NEAR}], warren_agent_certificates:measure(Context)),
    ?assertEqual(3, warren_agent_cache:get({failures, warren_agent_certificates}, 0)).
