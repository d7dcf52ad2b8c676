-module(warren_maintenance_exec_tests).

-include_lib("eunit/include/eunit.hrl").

%% Runs a command against a server that answers with this status, and then with the frames for the input.
run_command(Status, Input, BuildFrames) ->
    {ok, _} = application:ensure_all_started(ssl),
    Key = [{key, {namedCurve, secp256r1}}, {digest, sha256}],
    Tls = public_key:pkix_test_data(#{root => Key, peer => Key}),
    {ok, Listener} = ssl:listen(0, [binary, {active, false}, {ip, loopback}, {packet, line} | Tls]),
    {ok, {_, Port}} = ssl:sockname(Listener),
    Server = spawn(fun() -> serve(Listener, Status, BuildFrames) end),
    try warren_maintenance_exec:run_command({"127.0.0.1", Port, <<"token">>, [{verify, verify_none}]},
                                            "/", Input)
    after exit(Server, kill), ssl:close(Listener)
    end.

serve(Listener, Status, BuildFrames) ->
    {ok, Accepted} = ssl:transport_accept(Listener),
    {ok, Socket} = ssl:handshake(Accepted),
    skip_request(Socket),
    ok = ssl:send(Socket, ["HTTP/1.1 ", Status, "\r\nUpgrade: websocket\r\n\r\n"]),
    maybe
        {ok, <<130, 1:1, Short:7>>} ?= ssl:recv(Socket, 2),
        Length = case Short of
                     126 -> binary:decode_unsigned(read_bytes(Socket, 2));
                     127 -> binary:decode_unsigned(read_bytes(Socket, 8));
                     _ -> Short
                 end,
        <<0:32, 0, Input/binary>> = read_bytes(Socket, 4 + Length),
        ok = ssl:send(Socket, BuildFrames(Input)),
        ssl:recv(Socket, 0)
    end.

skip_request(Socket) ->
    case read_bytes(Socket, 0) of
        <<"\r\n">> -> ssl:setopts(Socket, [{packet, raw}]);
        _ -> skip_request(Socket)
    end.

read_bytes(Socket, Count) ->
    {ok, Bytes} = ssl:recv(Socket, Count),
    Bytes.

build_frame(Head, Data) when byte_size(Data) < 126 -> [Head, byte_size(Data), Data];
build_frame(Head, Data) when byte_size(Data) < 65536 -> [Head, 126, <<(byte_size(Data)):16>>, Data];
build_frame(Head, Data) -> [Head, 127, <<(byte_size(Data)):64>>, Data].

frames_of_any_length_go_both_ways_test() ->
    Echo = fun(Input) -> [build_frame(130, <<1, Input/binary>>), build_frame(130, <<3, "{}">>)] end,
    [?assert(Input =:= run_command("101 Switching", Input, Echo))
     || Size <- [1, 124, 125, 65534, 65535, 200000], Input <- [binary:copy(<<"x">>, Size)]].

fragments_are_joined_and_pings_are_no_output_test() ->
    Frames = [build_frame(130, <<3>>), build_frame(2, <<1, "a">>), build_frame(137, <<"ping">>),
              build_frame(128, <<"b">>), build_frame(136, <<>>)],
    ?assertEqual(<<"ab">>, run_command("101 Switching", "input", fun(_) -> Frames end)).

a_refusal_is_no_erlang_term_test() ->
    ?assertEqual(<<"pods/exec: HTTP status 403">>, run_command("403 Forbidden", "input", fun(_) -> [] end)).
