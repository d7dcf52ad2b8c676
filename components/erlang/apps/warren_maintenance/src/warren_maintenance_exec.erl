%% Calls warren_cluster in a broker by Kubernetes' `exec`, which works whatever cookie the broker has.
%%
%% That is a WebSocket (RFC 6455), for which Erlang has no client. A message's first byte names its stream.
-module(warren_maintenance_exec).

-export([build_caller/2, run_command/3]).

-define(STDIN, 0).
-define(STATUS, 3).
-define(CLOSE, 8).
%% One step may change 50 members, with 20 s for each.
-define(TIMEOUT_MS, 1_200_000).

%% The function throws `{api, Text}`.
-spec build_caller(binary(), string()) -> fun((binary(), atom(), atom(), list()) -> term()).
build_caller(Namespace, Directory) ->
    Read = fun(Name) -> {ok, Text} = file:read_file(filename:join(Directory, Name)), Text end,
    Sources = #{list_to_binary(Name) => Read(Name) || Name <- filelib:wildcard("*.erl", Directory)},
    Query = uri_string:compose_query([{"container", "rabbitmq"}]
                                     ++ [{Stream, "true"} || Stream <- ["stdin", "stdout", "stderr"]]
                                     ++ [{"command", Part} || Part <- ["sh", "-c", Read("call.sh")]]),
    fun(Broker, Module, Function, Arguments) ->
        Call = #{sources => Sources, module => Module, function => Function, arguments => Arguments},
        Path = ["/api/v1/namespaces/", Namespace, "/pods/", Broker, "/exec?", Query],
        Printed = run_command(warren_rollout_api:describe_server(), Path, [json:encode(Call), "\n"]),
        case re:run(Printed, "^answer: (\\S+)\n", [multiline, {capture, all_but_first, binary}]) of
            {match, [Answer]} -> json:decode(base64:decode(Answer));
            nomatch -> throw({api, iolist_to_binary([Broker, ": ", string:trim(Printed)])})
        end
    end.

%% Returns what the command has printed, or why it has not run.
-spec run_command({string(), inet:port_number(), binary(), list()}, iodata(), iodata()) -> binary().
run_command({Host, Port, Token, Tls}, Path, Input) ->
    Address = case inet:parse_address(Host) of {ok, Parsed} -> Parsed; _ -> Host end,
    try
        {ok, Socket} = ssl:connect(Address, Port, [binary, {active, false}, {packet, http_bin} | Tls], 15000),
        try
            upgrade_connection(Socket, Path, Token),
            ok = ssl:send(Socket, encode_frame(iolist_to_binary([?STDIN, Input]))),
            read_output(Socket, <<>>)
        after ssl:close(Socket)
        end
    catch error:{badmatch, Reason} ->
        iolist_to_binary(["pods/exec: ", warren_rollout_api:describe_failure(Reason)])
    end.

-spec upgrade_connection(ssl:sslsocket(), iodata(), binary()) -> ok.
upgrade_connection(Socket, Path, Token) ->
    ok = ssl:send(Socket, ["GET ", Path, " HTTP/1.1\r\nHost: kubernetes.default.svc\r\n"
                           "Authorization: Bearer ", Token, "\r\nConnection: Upgrade\r\n"
                           "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                           "Sec-WebSocket-Protocol: v4.channel.k8s.io\r\nSec-WebSocket-Key: ",
                           base64:encode(rand:bytes(16)), "\r\n\r\n"]),
    {ok, {http_response, _, Code, Phrase}} = ssl:recv(Socket, 0, 60000),
    {101, _} = {Code, Phrase},
    skip_headers(Socket).

-spec skip_headers(ssl:sslsocket()) -> ok.
skip_headers(Socket) ->
    case {ok, _} = ssl:recv(Socket, 0, 60000) of
        {ok, http_eoh} -> ok = ssl:setopts(Socket, [{packet, raw}]);
        _ -> skip_headers(Socket)
    end.

%% The mask is zero: it protects proxies that read the bytes, and TLS leaves none.
-spec encode_frame(binary()) -> binary().
encode_frame(Data) ->
    Length = case byte_size(Data) of
                 Size when Size < 126 -> <<Size:7>>;
                 Size when Size < 65536 -> <<126:7, Size:16>>;
                 Size -> <<127:7, Size:64>>
             end,
    <<1:1, 2:7, 1:1, Length/bitstring, 0:32, Data/binary>>.

-spec read_output(ssl:sslsocket(), binary()) -> binary().
read_output(Socket, Printed) ->
    <<_:4, Opcode:4, 0:1, Short:7>> = read_bytes(Socket, 2),
    Length = case Short of
                 126 -> binary:decode_unsigned(read_bytes(Socket, 2));
                 127 -> binary:decode_unsigned(read_bytes(Socket, 8));
                 _ -> Short
             end,
    case {Opcode, read_bytes(Socket, Length)} of
        {?CLOSE, _} -> Printed;
        {2, <<_>>} -> read_output(Socket, Printed);
        {2, <<?STATUS, Status/binary>>} when Printed =:= <<>> -> Status;
        {2, <<?STATUS, _/binary>>} -> Printed;
        {2, <<_, Data/binary>>} -> read_output(Socket, <<Printed/binary, Data/binary>>);
        {0, Data} -> read_output(Socket, <<Printed/binary, Data/binary>>);
        _ -> read_output(Socket, Printed)
    end.

-spec read_bytes(ssl:sslsocket(), non_neg_integer()) -> binary().
read_bytes(_, 0) -> <<>>;
read_bytes(Socket, Count) ->
    {ok, <<Bytes/binary>>} = ssl:recv(Socket, Count, ?TIMEOUT_MS),
    Bytes.
