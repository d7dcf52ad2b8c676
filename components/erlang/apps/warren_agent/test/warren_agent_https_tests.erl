-module(warren_agent_https_tests).

-include_lib("eunit/include/eunit.hrl").

-export([context/0, get_page/2, await_closed_port/1]).

-define(PORT, 25_681).

pages_test() ->
    warren_agent_fake:agent(east),
    Context = warren_agent_fake:context(none),
    Answer = fun(Method, Path) -> warren_agent_https:render_page(Method, Path, Context) end,
    ?assertMatch({200, <<"text/plain; version=0.0.4", _/binary>>, _}, Answer('GET', <<"/metrics">>)),
    ?assertMatch({200, <<"application/json">>, _}, Answer('GET', <<"/state?x=1">>)),
    ?assertMatch({200, _, _}, Answer('GET', <<"/healthz">>)),
    ?assertMatch({404, _, _}, Answer('GET', <<"/">>)),
    ?assertMatch({200, <<"application/json">>, <<"null">>}, Answer('GET', <<"/role">>)),
    ?assertMatch({503, _, _}, Answer('GET', <<"/primary">>)),
    ?assertMatch({503, _, [<<"the broker does not run yet">>, $\n]}, Answer('GET', <<"/gate">>)),
    ?assertMatch({405, _, _}, Answer('POST', <<"/state">>)),
    warren_agent_cache:put(node, (warren_agent_node:status())#{connected := false}),
    ?assertMatch({503, _, _}, Answer('GET', <<"/healthz">>)).

%% With a certificate and without a log.
context() ->
    {ok, _} = application:ensure_all_started(ssl),
    ok = logger:set_primary_config(level, none),
    Host = [{digest, sha256}, {key, {namedCurve, secp256r1}}],
    Chain = #{root => Host, intermediates => [], peer => Host},
    #{server_config := Server} = public_key:pkix_test_data(#{server_chain => Chain, client_chain => Chain}),
    {_, {Kind, Der}} = lists:keyfind(key, 1, Server),
    {_, Cert} = lists:keyfind(cert, 1, Server),
    ok = file:write_file("tls.crt", public_key:pem_encode([{'Certificate', Cert, not_encrypted}])),
    ok = file:write_file("tls.key", public_key:pem_encode([{Kind, Der, not_encrypted}])),
    %% Or ssl may pair the new key with an earlier test's certificate of the same path.
    ok = ssl:clear_pem_cache(),
    (warren_agent_fake:context(none))#{port := ?PORT, files := #{certificate => "tls.crt", key => "tls.key",
                                                                 authority => "tls.crt"}}.

get_page(Port, Request) ->
    {ok, Socket} = ssl:connect({127, 0, 0, 1}, Port, [{verify, verify_none}, {active, false}, binary],
                               30_000),
    ok = ssl:send(Socket, Request),
    Answer = read(Socket, <<>>),
    _ = ssl:close(Socket),
    Answer.

read(Socket, Before) ->
    case ssl:recv(Socket, 0, 30_000) of
        {ok, More} -> read(Socket, <<Before/binary, More/binary>>);
        {error, _} -> Before
    end.

%% Waits until nobody listens at a port. The runner's limit for all tests ends the wait.
await_closed_port(Port) ->
    case gen_tcp:connect({127, 0, 0, 1}, Port, []) of
        {error, _} -> ok;
        {ok, Socket} -> _ = gen_tcp:close(Socket), timer:sleep(20), await_closed_port(Port)
    end.

over_tls_test_() ->
    {timeout, 120,
     warren_agent_fake:isolated(
       fun() ->
               warren_agent_fake:active(true),
               Context = context(),
               {ok, Listener} = warren_agent_https:start_link(Context),
               Get = <<"GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n">>,
               ?assertMatch(<<"HTTP/1.1 200", _/binary>>, get_page(?PORT, Get)),
               Long = [<<"GET / HTTP/1.1\r\n">>, [<<"a: b\r\n">> || _ <- lists:seq(1, 100)], <<"\r\n">>],
               [?assertMatch(<<"HTTP/1.1 400", _/binary>>, get_page(?PORT, Bad))
                || Bad <- [<<"\r\n\r\nwhat\r\n\r\n">>, Long]],
               %% The port closes a moment after the process has ended.
               true = exit(Listener, kill),
               ok = await_closed_port(?PORT),
               {ok, _} = warren_agent_https:start_link(Context),
               ?assertMatch(<<"HTTP/1.1 200", _/binary>>, get_page(?PORT, Get))
       end)}.

idle_connections_make_room_for_a_health_check_test_() ->
    {timeout, 120,
     warren_agent_fake:isolated(
       fun() ->
               Test = self(),
               Port = ?PORT + 10,
               Handler = fun(_, <<"/primary">>, _) -> {200, <<"text/plain">>, <<>>};
                            (_, _, _) -> Test ! {held, self()}, timer:sleep(infinity)
                         end,
               {ok, _} = warren_agent_https:listen(Port, Handler, context()),
               spawn_link(fun() -> get_page(Port, <<"GET /hold HTTP/1.1\r\n\r\n">>) end),
               Oldest = receive {held, Process} -> monitor(process, Process) end,
               [{ok, _} = gen_tcp:connect({127, 0, 0, 1}, Port, []) || _ <- lists:seq(1, 200)],
               ?assertMatch(<<"HTTP/1.1 200", _/binary>>, get_page(Port, <<"GET /primary HTTP/1.1\r\n\r\n">>)),
               ?assertEqual({shutdown, displaced}, receive {'DOWN', Oldest, _, _, Reason} -> Reason end)
       end)}.
