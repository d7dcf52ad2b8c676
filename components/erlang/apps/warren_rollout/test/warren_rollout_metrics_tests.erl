-module(warren_rollout_metrics_tests).

-include_lib("eunit/include/eunit.hrl").

survey(Page) ->
    {ok, _} = application:ensure_all_started(ssl),
    Key = [{key, {namedCurve, secp256r1}}, {digest, sha256}],
    Certificate = public_key:pkix_test_data(#{root => Key, peer => Key}),
    {ok, Listener} = ssl:listen(0, [{ip, {127, 0, 0, 1}}, {active, false} | Certificate]),
    {ok, {_, Port}} = ssl:sockname(Listener),
    spawn_link(fun() ->
                   {ok, Accepted} = ssl:transport_accept(Listener),
                   {ok, Socket} = ssl:handshake(Accepted),
                   {ok, "GET /metrics " ++ _} = ssl:recv(Socket, 0),
                   ok = ssl:send(Socket, ["HTTP/1.1 200 OK\r\n\r\n", Page]),
                   ssl:close(Socket)
               end),
    Brokers = [#{pod => #{<<"status">> => #{<<"podIP">> => <<"127.0.0.1">>}}}, #{pod => #{}}],
    warren_rollout_metrics:survey_brokers(Brokers, Port).

the_count_is_read_from_the_page_test() ->
    ?assertEqual([2, silent], survey("# TYPE rabbitmq_unreachable_cluster_peers_count gauge\n"
                                     "rabbitmq_unreachable_cluster_peers_count 2\nrabbitmq_queues 7\n")).

a_page_without_the_count_is_no_answer_test() ->
    ?assertEqual([silent, silent], survey("rabbitmq_queues 7\n")).
