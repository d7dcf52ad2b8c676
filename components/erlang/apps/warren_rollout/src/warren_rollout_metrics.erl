%% Asks brokers how many members of their cluster they can't reach, by RabbitMQ's own metrics.
-module(warren_rollout_metrics).

-export([survey_brokers/2]).

-define(TIMEOUT_MS, 30000).

-spec survey_brokers([warren_rollout_pods:broker()], inet:port_number()) -> [non_neg_integer() | silent].
survey_brokers(Brokers, Port) ->
    Caller = self(),
    Asking = [spawn_link(fun() -> Caller ! {self(), fetch_count(Pod, Port)} end) || #{pod := Pod} <- Brokers],
    [receive {Process, Count} -> Count end || Process <- Asking].

%% The certificate is not verified: the request has no secret, and an update that replaces an expired
%% certificate or the CA has to go through.
-spec fetch_count(map(), inet:port_number()) -> non_neg_integer() | silent.
fetch_count(Pod, Port) ->
    try
        #{<<"status">> := #{<<"podIP">> := Text}} = Pod,
        {ok, Address} = inet:parse_address(binary_to_list(Text)),
        Options = [binary, {active, false}, {packet, line}, {verify, verify_none}],
        {ok, Socket} = ssl:connect(Address, Port, Options, ?TIMEOUT_MS),
        ok = ssl:send(Socket, <<"GET /metrics HTTP/1.0\r\n\r\n">>),
        read_count(Socket)
    catch error:_ -> silent
    end.

%% Line by line, since the page has each queue's metrics if the stack asks for that.
-spec read_count(ssl:sslsocket()) -> non_neg_integer().
read_count(Socket) ->
    case ssl:recv(Socket, 0, ?TIMEOUT_MS) of
        {ok, <<"rabbitmq_unreachable_cluster_peers_count ", Value/binary>>} ->
            binary_to_integer(string:trim(Value));
        {ok, _} ->
            read_count(Socket)
    end.
