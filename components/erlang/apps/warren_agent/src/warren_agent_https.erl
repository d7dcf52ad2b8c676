%% The agent's pages over TLS: /metrics, /state, /role, /primary, /gate, /healthz. Each connection serves one
%% GET.
%%
%% Erlang's ssl reads a renewed certificate within two minutes (ssl_pem_cache_clean), as for the brokers'
%% listeners.
-module(warren_agent_https).

-export([start_link/1, child_spec/1, listen/3, init_listener/3, render_page/3]).

-export_type([handler/0, page/0]).

-type page() :: {pos_integer(), binary(), iodata()}.
%% The page for a method and a path.
-type handler() :: fun((term(), binary(), warren_agent_worker:context()) -> page()).

%% Connections at a time for each port; one more displaces the oldest, so that idle ones keep nobody waiting.
-define(MAX_CONNECTIONS, 128).
-define(MAX_HANDSHAKE_BYTES, 16_384).
%% Milliseconds for each step of a connection.
-define(STEP_TIMEOUT, 5000).
%% Milliseconds for all steps, so that nobody keeps a connection by sending a header now and then.
-define(TOTAL_TIMEOUT, 20_000).
-define(MAX_LINE_BYTES, 4096).
-define(MAX_HEADERS, 64).
%% Words of memory for a connection's process: 16 MiB.
-define(MAX_HEAP_WORDS, 2 * 1024 * 1024).

-spec child_spec(warren_agent_worker:context()) -> supervisor:child_spec().
child_spec(Context) ->
    #{id => ?MODULE, start => {?MODULE, start_link, [Context]}, shutdown => 1000}.

-spec start_link(warren_agent_worker:context()) -> {ok, pid()} | {error, term()}.
start_link(#{port := Port} = Context) -> listen(Port, fun render_page/3, Context).

%% A process that serves a port, linked to the caller. The port closes a moment after the process ends.
-spec listen(inet:port_number(), handler(), warren_agent_worker:context()) -> {ok, pid()} | {error, term()}.
listen(Port, Handler, Context) ->
    proc_lib:start_link(?MODULE, init_listener, [Port, Handler, Context]).

-spec init_listener(inet:port_number(), handler(), warren_agent_worker:context()) -> no_return().
init_listener(Port, Handler,
              #{files := #{certificate := Cert, key := Key, authority := Authority}} = Context) ->
    Options = [{certfile, Cert}, {keyfile, Key}, {cacertfile, Authority},
               {versions, ['tlsv1.3', 'tlsv1.2']}, {verify, verify_none},
               {max_handshake_size, ?MAX_HANDSHAKE_BYTES},
               binary, {active, false}, {packet, http_bin}, {packet_size, ?MAX_LINE_BYTES},
               {reuseaddr, true}, {backlog, ?MAX_CONNECTIONS}],
    case ssl:listen(Port, Options) of
        {ok, Listener} ->
            proc_lib:init_ack({ok, self()}),
            accept(Listener, {Handler, Context}, []);
        {error, Reason} -> proc_lib:init_fail({error, Reason}, {exit, normal})
    end.

-type server() :: {handler(), warren_agent_worker:context()}.

%% Open: the processes of the connections, newest first.
-spec accept(ssl:sslsocket(), server(), [pid()]) -> no_return().
accept(Listener, Server, Open) ->
    case ssl:transport_accept(Listener, 1000) of
        {ok, Socket} ->
            Process = spawn_opt(fun() -> await_socket(Socket, Server) end,
                                [{max_heap_size, #{size => ?MAX_HEAP_WORDS, kill => true}}]),
            _ = ssl:controlling_process(Socket, Process),
            _ = Process ! go,
            accept(Listener, Server, [Process | make_room(lists:filter(fun is_process_alive/1, Open))]);
        {error, timeout} -> accept(Listener, Server, Open);
        {error, Reason} -> exit({accept, Reason})
    end.

-spec make_room([pid()]) -> [pid()].
make_room(Open) when length(Open) < ?MAX_CONNECTIONS -> Open;
make_room(Open) ->
    true = exit(lists:last(Open), {shutdown, displaced}),
    lists:droplast(Open).

%% Waits until this process owns the connection.
-spec await_socket(ssl:sslsocket(), server()) -> ok.
await_socket(Socket, Server) ->
    {ok, _} = timer:kill_after(?TOTAL_TIMEOUT),
    receive go -> serve_connection(Socket, Server) after ?STEP_TIMEOUT -> ok end.

-spec serve_connection(ssl:sslsocket(), server()) -> ok.
serve_connection(Accepted, Server) ->
    case ssl:handshake(Accepted, ?STEP_TIMEOUT) of
        {ok, Socket} ->
            {Code, Type, Body} = handle_request(Socket, Server),
            _ = ssl:send(Socket, format_response(Code, Type, Body)),
            _ = ssl:close(Socket, ?STEP_TIMEOUT),
            ok;
        _ -> ok
    end.

-spec handle_request(ssl:sslsocket(), server()) -> page().
handle_request(Socket, {Handler, Context}) ->
    case ssl:recv(Socket, 0, ?STEP_TIMEOUT) of
        {ok, {http_request, Method, {abs_path, Path}, _}} ->
            case skip_headers(Socket, ?MAX_HEADERS) of
                ok -> Handler(Method, Path, Context);
                error -> text_page(400, <<"bad request\n">>)
            end;
        _ -> text_page(400, <<"bad request\n">>)
    end.

-spec skip_headers(ssl:sslsocket(), non_neg_integer()) -> ok | error.
skip_headers(_, 0) -> error;
skip_headers(Socket, Left) ->
    case ssl:recv(Socket, 0, ?STEP_TIMEOUT) of
        {ok, {http_header, _, _, _, _}} -> skip_headers(Socket, Left - 1);
        {ok, http_eoh} -> ok;
        _ -> error
    end.

-spec render_page(term(), binary(), warren_agent_worker:context()) -> page().
render_page('GET', Path, #{name := Name, clock := Clock} = Context) ->
    case hd(binary:split(Path, <<"?">>)) of
        <<"/metrics">> ->
            {200, <<"text/plain; version=0.0.4; charset=utf-8">>,
             warren_agent_metrics:render(warren_agent_report:collect(Name, Clock()))};
        <<"/state">> ->
            %% A client that polls waits for a change.
            warren_agent_worker:wake(warren_agent_fence),
            {200, <<"application/json">>,
             warren_agent_report:render_state(warren_agent_report:collect(Name, Clock()))};
        <<"/role">> ->
            {200, <<"application/json">>,
             json:encode(warren_agent_report:describe_role(warren_agent_fence:status()))};
        <<"/primary">> ->
            {Code, Why} = warren_agent_probe:primary_response(warren_agent_fence:status(),
                                                              warren_agent_probe:last_result(), Clock()),
            text_page(Code, [Why, $\n]);
        <<"/gate">> ->
            {Code, Why} = warren_agent_fence:gate_response(maps:get(broker, Context)),
            text_page(Code, [Why, $\n]);
        <<"/healthz">> ->
            case maps:get(connected, warren_agent_node:status()) of
                true -> text_page(200, <<"ok\n">>);
                false -> text_page(503, <<"the broker's node can't be reached\n">>)
            end;
        _ -> text_page(404, <<"not found\n">>)
    end;
render_page(_, _, _) -> text_page(405, <<"only GET\n">>).

-spec text_page(pos_integer(), iodata()) -> page().
text_page(Code, Text) -> {Code, <<"text/plain; charset=utf-8">>, Text}.

-spec format_response(pos_integer(), binary(), iodata()) -> iodata().
format_response(Code, Type, Body) ->
    Length = integer_to_binary(iolist_size(Body)),
    [<<"HTTP/1.1 ">>, integer_to_binary(Code), <<" -\r\nContent-Type: ">>, Type,
     <<"\r\nContent-Length: ">>, Length, <<"\r\nConnection: close\r\n\r\n">>, Body].
