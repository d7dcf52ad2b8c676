%% The requests to the Kubernetes API, with the token of the pod's service account.
-module(warren_rollout_api).

-export([select_address_family/0, fetch_workload/2, delete_pod/2, send_request/3, describe_server/0,
         describe_failure/1]).

-define(ACCOUNT, "/var/run/secrets/kubernetes.io/serviceaccount/").
-define(TIMEOUT_MS, 15000).

-spec select_address_family() -> ok.
select_address_family() ->
    IsVersion6 = lists:member($:, os:getenv("KUBERNETES_SERVICE_HOST", "")),
    ok = httpc:set_options([{ipfamily, case IsVersion6 of true -> inet6; false -> inet end}]).

%% Returns the StatefulSet and its pods. Throws `{api, Reason}`, as `delete_pod/2` does.
-spec fetch_workload(string(), string()) -> {map(), [map()]}.
fetch_workload(Namespace, Name) ->
    Set = fetch_object(["/apis/apps/v1/namespaces/", Namespace, "/statefulsets/", Name]),
    #{<<"spec">> := #{<<"selector">> := #{<<"matchLabels">> := Labels}}} = Set,
    Selector = iolist_to_binary(lists:join(",", [[Key, "=", Value] || Key := Value <- Labels])),
    #{<<"items">> := Pods} =
        fetch_object(["/api/v1/namespaces/", Namespace, "/pods?labelSelector=", uri_string:quote(Selector)]),
    {Set, Pods}.

%% Deletes the pod only if it is still as it was read, and returns whether it did.
-spec delete_pod(string(), map()) -> boolean().
delete_pod(Namespace, #{<<"metadata">> := #{<<"name">> := Name} = Metadata}) ->
    Options = #{preconditions => maps:with([<<"uid">>, <<"resourceVersion">>], Metadata)},
    Body = {"application/json", iolist_to_binary(json:encode(Options))},
    case send_request(delete, ["/api/v1/namespaces/", Namespace, "/pods/", Name], Body) of
        {Code, _} when Code =:= 200; Code =:= 202 -> true;
        {Code, _} when Code =:= 404; Code =:= 409 -> false;
        Refusal -> throw({api, Refusal})
    end.

-spec fetch_object(iodata()) -> map().
fetch_object(Path) ->
    case send_request(get, Path, none) of
        {200, Body} -> #{} = json:decode(Body);
        Refusal -> throw({api, Refusal})
    end.

%% Returns the host, the port, the token and the options of TLS.
-spec describe_server() -> {string(), inet:port_number(), binary(), list()}.
describe_server() ->
    %% Kubernetes replaces the token while the pod runs.
    {ok, Token} = file:read_file(?ACCOUNT "token"),
    Tls = [{verify, verify_peer}, {cacertfile, ?ACCOUNT "ca.crt"},
           {server_name_indication, "kubernetes.default.svc"}],
    {os:getenv("KUBERNETES_SERVICE_HOST"), list_to_integer(os:getenv("KUBERNETES_SERVICE_PORT")), Token, Tls}.

-spec send_request(get | delete | patch | post, iodata(), none | {string(), binary()}) ->
          {integer(), binary()}.
send_request(Method, Path, Content) ->
    {Host, Port, Token, Tls} = describe_server(),
    Server = uri_string:recompose(#{scheme => "https", host => Host, port => Port, path => ""}),
    Url = unicode:characters_to_list([Server, Path]),
    Headers = [{"authorization", "Bearer " ++ binary_to_list(Token)}],
    Request = case Content of
                  none -> {Url, Headers};
                  {Type, Body} -> {Url, Headers, Type, Body}
              end,
    Options = [{body_format, binary}, {ipv6_host_with_brackets, true}],
    case httpc:request(Method, Request, [{ssl, Tls}, {timeout, ?TIMEOUT_MS}], Options) of
        {ok, {{_, Code, _}, _, Answer}} when is_binary(Answer) -> {Code, Answer};
        {error, Reason} -> throw({api, Reason})
    end.

%% Puts the reason of `{api, Reason}` into words.
-spec describe_failure(term()) -> iodata().
describe_failure(<<Text/binary>>) -> Text;
describe_failure({Code, Body}) when is_integer(Code) ->
    try <<_/binary>> = map_get(<<"message">>, json:decode(Body))
    catch error:_ -> ["HTTP status ", integer_to_list(Code)]
    end;
describe_failure({error, Reason}) -> describe_failure(Reason);
describe_failure({failed_connect, [_, {_, _, Reason} | _]}) -> describe_failure(Reason);
describe_failure({tls_alert, {Alert, _}}) -> ["TLS: ", describe_failure(Alert)];
describe_failure(Reason) when is_atom(Reason) ->
    case inet:format_error(Reason) of
        "unknown POSIX error" ++ _ -> string:replace(atom_to_list(Reason), "_", " ", all);
        Text -> Text
    end;
describe_failure(_) -> "the connection has failed".
