-module(warren_dns_question_tests).

-include_lib("eunit/include/eunit.hrl").

answer(Code, Text) -> {ok, {{"HTTP/1.1", Code, "-"}, [], Text}}.

the_epoch_is_in_the_text_test() ->
    ?assertEqual({primary, 12},
                 warren_dns_question:parse_answer(answer(200, <<"primary at epoch 12; the stack">>))),
    ?assertEqual({primary, 0}, warren_dns_question:parse_answer(answer(200, <<"ok">>))).

other_responses_mean_not_primary_test() ->
    ?assertEqual(no, warren_dns_question:parse_answer(answer(503, <<"closed: west is primary at epoch 2">>))),
    ?assertEqual(no, warren_dns_question:parse_answer({error, timeout})).

format_url(Port) -> "https://127.0.0.1:" ++ integer_to_list(Port) ++ "/primary".

%% Starts a server with a certificate of the name. Returns its URL and the file of its authority.
start_server(Name, Answer) ->
    Key = [{digest, sha256}, {key, {namedCurve, secp256r1}}],
    Names = {'Extension', {2, 5, 29, 17}, false, [{dNSName, Name}]},
    #{server_config := Server, client_config := Client} =
        public_key:pkix_test_data(
          #{server_chain => #{root => Key, intermediates => [], peer => [{extensions, [Names]} | Key]},
            client_chain => #{root => Key, intermediates => [], peer => Key}}),
    Authorities = [{'Certificate', Der, not_encrypted} || Der <- proplists:get_value(cacerts, Client)],
    File = Name ++ ".crt",
    ok = file:write_file(File, public_key:pem_encode(Authorities)),
    {ok, Listener} = ssl:listen(0, [binary, {active, false}, {ip, {127, 0, 0, 1}} | Server]),
    {ok, {_, Port}} = ssl:sockname(Listener),
    _ = spawn_link(fun() -> serve(Listener, Answer) end),
    {format_url(Port), File}.

serve(Listener, Answer) ->
    {ok, Accepted} = ssl:transport_accept(Listener),
    _ = case ssl:handshake(Accepted) of
            {ok, Socket} ->
                %% On a busy machine the client may have given up already.
                _ = ssl:recv(Socket, 0),
                _ = ssl:send(Socket, Answer),
                ssl:close(Socket);
            _ -> refused
        end,
    serve(Listener, Answer).

%% The time limit is short, and machines that run tests are busy.
until(Wanted, Ask, Left) when Left > 0 ->
    case Ask() of
        Wanted -> ok;
        _ -> until(Wanted, Ask, Left - 1)
    end.

over_tls_test_() ->
    {timeout, 60,
     fun() ->
             {ok, _} = application:ensure_all_started([inets, ssl]),
             ok = logger:set_primary_config(level, none),
             Text = <<"primary at epoch 7\n">>,
             Head = <<"HTTP/1.1 200 -\r\nContent-Length: 19\r\nConnection: close\r\n\r\n">>,
             {Url, File} = start_server("east.test", [Head, Text]),
             Ask = fun(Name) -> warren_dns_question:ask_region(#{url => Url, name => Name}, File) end,
             ok = until({primary, 7}, fun() -> Ask("east.test") end, 20),
             %% Who has a certificate of another name is not believed.
             [?assertEqual(no, Ask("west.test")) || _ <- lists:seq(1, 3)],
             ok = until({primary, 7}, fun() -> Ask("east.test") end, 20),
             {_, Other} = start_server("east.other", <<>>),
             ?assertEqual(no, warren_dns_question:ask_region(#{url => Url, name => "east.test"}, Other))
     end}.

silent_region_times_out_test_() ->
    {timeout, 60,
     fun() ->
             {ok, _} = application:ensure_all_started([inets, ssl]),
             {ok, Listener} = gen_tcp:listen(0, [{ip, {127, 0, 0, 1}}]),
             {ok, Port} = inet:port(Listener),
             Url = format_url(Port),
             {_, File} = start_server("x", <<>>),
             {Took, Answer} =
                 timer:tc(fun() -> warren_dns_question:ask_region(#{url => Url, name => "x"}, File) end),
             ?assertEqual(no, Answer),
             ?assert(Took < 10_000_000),
             gen_tcp:close(Listener)
     end}.
