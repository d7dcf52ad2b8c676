%% The management API of the cluster, over TLS.
-module(warren_topology_http).

-export([connect/4, new_client/3, for_node/2, wait_until_up/1, pause/1]).
-export([get/2, get_page/3, delete/2, put/3, post/3, read/3, read_bytes/3, write/3, remove/2]).

-export_type([client/0, answer/0, method/0, send/0]).

%% get_terms: a GET that prefers Erlang's term format to JSON.
-type method() :: get | get_terms | delete | put | post.
-type answer() :: {pos_integer(), binary()} | {error, term()}.
%% Sends one request: method, URL, body ("" for none).
-type send() :: fun((method(), string(), binary()) -> answer()).

-record(client, {base :: string(), send :: send(), pause :: non_neg_integer()}).
-opaque client() :: #client{}.

%% Attempts of one request. Khepri answers 503, or nothing, while a leader is elected.
-define(ATTEMPTS, 6).

%% Attempts to reach the API, every ?PAUSE: two minutes.
-define(STARTUP_ATTEMPTS, 60).

%% Milliseconds between attempts.
-define(PAUSE, 2000).
%% Milliseconds for a request, and more for a large one: an import has all bindings, which RabbitMQ stores
%% one at a time. A binding has about 130 bytes.
-define(TIMEOUT, 30_000).
-define(BYTES_PER_MILLISECOND, 8).

%% A client that verifies the server against CaFile and logs in as User.
-spec connect(string(), string(), binary(), string()) -> client().
connect(Base, User, Password, CaFile) ->
    {ok, _} = application:ensure_all_started(inets),
    {ok, _} = application:ensure_all_started(ssl),
    Login = base64:encode_to_string(iolist_to_binary([User, $:, Password])),
    %% By this name the plugin tells the job's deletions from an operator's (warren_replication_parameters).
    Headers = [{"authorization", "Basic " ++ Login}, {"user-agent", "warren-topology"}],
    Match = public_key:pkix_verify_hostname_match_fun(https),
    Tls = [{verify, verify_peer}, {cacertfile, CaFile}, {depth, 2},
           {customize_hostname_check, [{match_fun, Match}]}],
    Send = fun(Method, Url, Body) ->
                   Timeout = ?TIMEOUT + byte_size(Body) div ?BYTES_PER_MILLISECOND,
                   send(Method, Url, Headers, Body, [{ssl, Tls}, {timeout, Timeout}, {connect_timeout, 5000}])
           end,
    new_client(Base, Send, ?PAUSE).

%% A client with another way to send requests, for tests.
-spec new_client(string(), send(), non_neg_integer()) -> client().
new_client(Base, Send, Pause) -> #client{base = Base, send = Send, pause = Pause}.

%% The API of one node, instead of any that the service selects.
-spec for_node(client(), binary()) -> client().
for_node(#client{base = Base} = Client, Node) ->
    [_, Host] = binary:split(Node, <<"@">>),
    #{port := Port} = uri_string:parse(Base),
    Client#client{base = lists:flatten(io_lib:format("https://~ts:~b", [Host, Port]))}.

%% Waits as long as between two attempts.
-spec pause(client()) -> ok.
pause(#client{pause = Pause}) -> timer:sleep(Pause).

-spec get(client(), iodata()) -> answer().
get(Client, Path) -> request(Client, get, Path, <<>>, ?ATTEMPTS).

%% Asks once for a page that the same service has on another port.
-spec get_page(client(), inet:port_number(), string()) -> answer().
get_page(#client{base = Base} = Client, Port, Path) ->
    #{host := Host} = uri_string:parse(Base),
    Other = lists:flatten(io_lib:format("https://~ts:~b", [Host, Port])),
    request_once(Client#client{base = Other}, get, Path, <<>>).

%% The object at a path, or Missing. Any other answer ends the job, here and below.
-spec read(client(), iodata(), Missing) -> json:decode_value() | Missing.
read(Client, Path, Missing) -> warren_topology_terms:escape_invalid(read_bytes(Client, Path, Missing)).

%% The same, with names that may not be UTF-8. RabbitMQ fails on the JSON of those, or ends it halfway.
-spec read_bytes(client(), iodata(), Missing) -> json:decode_value() | Missing.
read_bytes(Client, Path, Missing) ->
    First = request_once(Client, get, Path, <<>>),
    Answer = case First of
                 {500, _} -> First;
                 _ -> retry(First, Client, get, Path, <<>>, ?ATTEMPTS)
             end,
    case Answer of
        {200, Body} -> try json:decode(Body) catch error:_ -> read_terms(Client, Path, Missing) end;
        {404, _} -> Missing;
        {500, _} -> read_terms(Client, Path, Missing);
        Other -> warren_topology_log:fail_on_answer(Path, Other)
    end.

-spec read_terms(client(), iodata(), Missing) -> json:decode_value() | Missing.
read_terms(Client, Path, Missing) ->
    case request(Client, get_terms, Path, <<>>, ?ATTEMPTS) of
        {200, Body} -> warren_topology_terms:decode(Body);
        {404, _} -> Missing;
        Other -> warren_topology_log:fail_on_answer(Path, Other)
    end.

%% Creates or updates an object.
-spec write(client(), iodata(), json:encode_value()) -> ok.
write(Client, Path, Value) ->
    case put(Client, Path, json:encode(Value)) of
        {Code, _} when Code =:= 201; Code =:= 204 -> ok;
        Other -> warren_topology_log:fail_on_answer(Path, Other)
    end.

%% Deletes an object. Returns whether it was there.
-spec remove(client(), iodata()) -> boolean().
remove(Client, Path) ->
    case delete(Client, Path) of
        {204, _} -> true;
        {404, _} -> false;
        Other -> warren_topology_log:fail_on_answer(Path, Other)
    end.

-spec delete(client(), iodata()) -> answer().
delete(Client, Path) -> request(Client, delete, Path, <<>>, ?ATTEMPTS).

-spec put(client(), iodata(), iodata()) -> answer().
put(Client, Path, Body) -> request(Client, put, Path, iolist_to_binary(Body), ?ATTEMPTS).

-spec post(client(), iodata(), iodata()) -> answer().
post(Client, Path, Body) -> request(Client, post, Path, iolist_to_binary(Body), ?ATTEMPTS).

%% Waits until the API answers, for at most two minutes.
-spec wait_until_up(client()) -> ok.
wait_until_up(Client) -> wait_until_up(Client, ?STARTUP_ATTEMPTS, none).

-spec wait_until_up(client(), non_neg_integer(), none | answer()) -> ok.
wait_until_up(#client{base = Base}, 0, Last) ->
    warren_topology_log:fail("the management API at ~s did not answer within two minutes: ~ts",
                             [Base, warren_topology_log:describe_answer(Last)]);
wait_until_up(Client, Left, _) ->
    case request_once(Client, get, "/api/overview", <<>>) of
        {200, _} -> ok;
        {401, _} ->
            warren_topology_log:fail("the brokers do not know the administrator, or not by this password. "
                                     "'warren up' makes them know it again.", []);
        Other ->
            timer:sleep(Client#client.pause),
            wait_until_up(Client, Left - 1, Other)
    end.

-spec request(client(), method(), iodata(), binary(), pos_integer()) -> answer().
request(Client, Method, Path, Body, Left) ->
    retry(request_once(Client, Method, Path, Body), Client, Method, Path, Body, Left).

-spec retry(answer(), client(), method(), iodata(), binary(), pos_integer()) -> answer().
retry(Answer, Client, Method, Path, Body, Left) ->
    case is_retryable(Answer) andalso Left > 1 of
        true ->
            timer:sleep(Client#client.pause),
            request(Client, Method, Path, Body, Left - 1);
        false -> Answer
    end.

-spec is_retryable(answer()) -> boolean().
is_retryable({error, _}) -> true;
%% RabbitMQ also answers so if it is asked for the members of a classic queue or a stream.
is_retryable({503, Body}) ->
    binary:match(Body, [<<"classic_queue_not_supported">>, <<"not_quorum_queue">>]) =:= nomatch;
is_retryable({Code, _}) -> Code =:= 500.

-spec request_once(client(), method(), iodata(), binary()) -> answer().
request_once(#client{base = Base, send = Send}, Method, Path, Body) ->
    Send(Method, lists:flatten(io_lib:format("~s~ts", [Base, Path])), Body).

-spec send(method(), string(), [{string(), string()}], binary(), [term()]) -> answer().
send(get_terms, Url, Headers, Body, Options) ->
    send(get, Url, [{"accept", "application/bert, application/json;q=0.5"} | Headers], Body, Options);
send(Method, Url, Headers, Body, Options) ->
    Request = case Method of
                  get -> {Url, Headers};
                  delete -> {Url, Headers};
                  _ -> {Url, Headers, "application/json", Body}
              end,
    case httpc:request(Method, Request, Options, [{body_format, binary}]) of
        {ok, {{_, Code, _}, _, Answer}} when is_binary(Answer) -> {Code, Answer};
        {error, Reason} -> {error, Reason}
    end.
