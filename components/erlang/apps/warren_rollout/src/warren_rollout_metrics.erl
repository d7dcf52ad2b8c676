%% Asks brokers for their alarms and the members that they can't reach, by RabbitMQ's own metrics.
-module(warren_rollout_metrics).

-export([survey_brokers/2, has_alarm/2]).

-define(TIMEOUT_MS, 30000).

-spec survey_brokers([warren_rollout_pods:broker()], inet:port_number()) -> [non_neg_integer() | silent].
survey_brokers(Brokers, Port) ->
    Caller = self(),
    Ask = fun(Pod) -> fetch_metric(<<"rabbitmq_unreachable_cluster_peers_count">>, Pod, Port) end,
    Asking = [spawn_link(fun() -> Caller ! {self(), Ask(Pod)} end) || #{pod := Pod} <- Brokers],
    [receive {Process, Count} -> Count end || Process <- Asking].

-spec has_alarm(warren_rollout_pods:broker(), inet:port_number()) -> boolean().
has_alarm(#{pod := Pod}, Port) ->
    lists:any(fun(Name) -> fetch_metric(Name, Pod, Port) =:= 1 end,
              [<<"rabbitmq_alarms_memory_used_watermark">>, <<"rabbitmq_alarms_free_disk_space_watermark">>]).

%% The certificate is not verified: the request has no secret, and an update that replaces an expired
%% certificate or the CA has to go through.
-spec fetch_metric(binary(), map(), inet:port_number()) -> non_neg_integer() | silent.
fetch_metric(Name, Pod, Port) ->
    try
        #{<<"status">> := #{<<"podIP">> := Text}} = Pod,
        {ok, Address} = inet:parse_address(binary_to_list(Text)),
        Options = [binary, {active, false}, {packet, line}, {verify, verify_none}],
        {ok, Socket} = ssl:connect(Address, Port, Options, ?TIMEOUT_MS),
        ok = ssl:send(Socket, <<"GET /metrics HTTP/1.0\r\n\r\n">>),
        try read_metric(Name, Socket) after ssl:close(Socket) end
    catch error:_ -> silent
    end.

%% Line by line, since the page has each queue's metrics if the stack asks for that.
-spec read_metric(binary(), ssl:sslsocket()) -> non_neg_integer().
read_metric(Name, Socket) ->
    case ssl:recv(Socket, 0, ?TIMEOUT_MS) of
        {ok, <<Name:(byte_size(Name))/binary, " ", Value/binary>>} -> binary_to_integer(string:trim(Value));
        {ok, _} -> read_metric(Name, Socket)
    end.
