%% The expiry of messages that wait for federation links.
%%
%% A policy sets it, since a queue's arguments can't change. In earlier releases it was an argument of the
%% links' queues, and RabbitMQ refuses a link whose queue exists with other arguments (406, inequivalent arg
%% 'x-message-ttl'). So upstreams keep the expiry that they have, and a new one gets that of its existing
%% queue.
-module(warren_topology_upstreams).

-export([preserve_expiries/2, list_new/2, adopt_queue_expiries/4, parse_queue_expiry/1]).

-type object() :: warren_topology_document:object().
-type client() :: warren_topology_http:client().

-define(COMPONENT, <<"federation-upstream">>).
-define(TTL, <<"message-ttl">>).

%% Milliseconds between two checks of links that are starting, and the number of checks: their upstream region
%% may be new too, and accept them only when its own job has created their user.
-define(PAUSE, 2000).
-define(ATTEMPTS, 15).

%% The document, with the expiry of the broker's present upstreams.
-spec preserve_expiries(client(), warren_topology_document:document()) -> warren_topology_document:document().
preserve_expiries(Client, #{<<"parameters">> := Parameters} = Document) ->
    Document#{<<"parameters">> := [preserve_expiry(Client, Upstream) || Upstream <- Parameters]};
preserve_expiries(_, Document) -> Document.

-spec preserve_expiry(client(), object()) -> object().
preserve_expiry(Client, #{<<"component">> := ?COMPONENT, <<"value">> := Value} = Upstream) ->
    case read_upstream(Client, Upstream) of
        #{<<"value">> := #{?TTL := Age}} -> Upstream#{<<"value">> := Value#{?TTL => Age}};
        _ -> Upstream
    end;
preserve_expiry(_, Other) -> Other.

%% Upstreams of the document that the broker does not have yet.
-spec list_new(client(), warren_topology_document:document()) -> [object()].
list_new(Client, Document) ->
    [Upstream
     || #{<<"component">> := ?COMPONENT} = Upstream
            <- warren_topology_document:section(<<"parameters">>, Document),
        read_upstream(Client, Upstream) =:= none].

-spec read_upstream(client(), object()) -> none | object().
read_upstream(Client, Upstream) -> warren_topology_http:read(Client, upstream_path(Upstream), none).

-spec upstream_path(object()) -> binary().
upstream_path(#{<<"vhost">> := V, <<"name">> := N}) ->
    warren_topology_document:api_path(["parameters", ?COMPONENT, V, N]).

%% Checks whether links of these upstreams find queues of an earlier release, and gives them the queues'
%% expiry. Pause: the longest time between two checks, in milliseconds.
-spec adopt_queue_expiries(client(), [object()], non_neg_integer(), non_neg_integer()) -> ok.
adopt_queue_expiries(_, [], _, _) -> ok;
adopt_queue_expiries(_, _, _, ?ATTEMPTS) -> ok;
adopt_queue_expiries(Client, Upstreams, Pause, Attempt) ->
    timer:sleep(min(Pause, ?PAUSE)),
    Reports = warren_topology_http:read(Client, "/api/federation-links", []),
    Left = [Upstream
            || Upstream <- Upstreams,
               not adopt_queue_expiry(Client, Upstream, [R || R <- Reports, is_report_of(Upstream, R)])],
    adopt_queue_expiries(Client, Left, Pause, Attempt + 1).

-spec is_report_of(object(), object()) -> boolean().
is_report_of(#{<<"vhost">> := V, <<"name">> := N}, Report) ->
    {maps:get(<<"vhost">>, Report, none), maps:get(<<"upstream">>, Report, none)} =:= {V, N}.

%% Gives an upstream the expiry that its link's error names. Returns whether there is nothing more to wait
%% for.
-spec adopt_queue_expiry(client(), object(), [object()]) -> boolean().
adopt_queue_expiry(Client, #{<<"value">> := Value, <<"name">> := Name} = Upstream, Reports) ->
    case [Age || #{<<"error">> := Error} <- Reports, {age, Age} <- [parse_queue_expiry(Error)]] of
        [Age | _] ->
            warren_topology_http:write(Client, upstream_path(Upstream),
                                       Upstream#{<<"value">> := Value#{?TTL => Age}}),
            warren_topology_log:info(
              "links from ~ts go on with queues of an earlier version, in which no message "
              "gets older than ~b s, whatever message_ttl says", [Name, Age div 1000]),
            true;
        [] -> Reports =/= [] andalso lists:all(fun is_settled/1, Reports)
    end.

%% No job creates the user of a broker outside. The prefix is `LINK_PREFIX` of `names/external.py`.
-spec is_settled(object()) -> boolean().
is_settled(#{<<"status">> := <<"running">>}) -> true;
is_settled(#{<<"upstream">> := <<"warren.external.", _/binary>>, <<"error">> := Error}) ->
    string:find(Error, "auth_failure") =/= nomatch;
is_settled(_) -> false.

%% The queue's expiry, from the error that its link reports: an Erlang term that splits long text into several
%% strings.
-spec parse_queue_expiry(binary()) -> none | {age, non_neg_integer()}.
parse_queue_expiry(Error) ->
    Whole = re:replace(Error, "\"\\s+\"", "", [global, unicode, {return, binary}]),
    case re:run(Whole, "inequivalent arg 'x-message-ttl'.*current is the value '([0-9]+)'",
                [dotall, unicode, {capture, all_but_first, binary}]) of
        {match, [Age]} -> {age, binary_to_integer(Age)};
        nomatch -> none
    end.
