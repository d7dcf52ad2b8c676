%% Deletes one object, except queues that hold messages or have consumers, and exchanges in use.
%% Queues that hold only warren's own signals are always deleted.
-module(warren_topology_removal).

-export([read_log_ends/2, check_removable/3, remove/2, remove/3, is_buffer/1]).

-export_type([logs/0]).

%% The ends of queues' logs, by the queues' paths.
-type logs() :: #{binary() => warren_topology_emptiness:log_end()}.

%% The ends of the logs of queues that may be deleted: to be read before the statistics by which they are
%% judged.
-spec read_log_ends(warren_topology_http:client(), [warren_topology_document:item()]) -> logs().
read_log_ends(Client, Items) ->
    #{Path => warren_topology_emptiness:read_log_end(Client, Path) || {<<"queues">>, Path} <- Items}.

%% Deletes an object, or logs why it is kept.
-spec remove(warren_topology_http:client(), warren_topology_document:item()) -> ok | kept.
remove(Client, Item) -> remove(Client, Item, #{}).

%% Logs: from read_log_ends/2; without them no quorum queue is deleted.
-spec remove(warren_topology_http:client(), warren_topology_document:item(), logs()) -> ok | kept.
remove(Client, {<<"queues">>, Path} = Item, Logs) ->
    case check_removable(Client, Item, Logs) of
        {empty, <<"classic">>} ->
            delete_if_unused(Client, Path, "?if-empty=true&if-unused=true",
                             fun(_) -> log_kept_queue(Path, <<"classic">>,
                                                      "it holds messages or has consumers") end);
        {empty, _} -> delete(Client, Path);
        gone -> ok;
        kept -> kept
    end;
remove(Client, {<<"exchanges">>, Path}, _) ->
    delete_if_unused(Client, Path, "?if-unused=true",
                     fun(Why) ->
                             warren_topology_log:note("KEPT exchange ~ts, which is no longer declared: "
                                                      "it is in use (~ts).", [Path, Why]),
                             kept
                     end);
remove(Client, {<<"bindings">>, Encoded}, _) -> remove_binding(Client, Encoded);
remove(Client, {_, Path}, _) -> delete(Client, Path).

%% Whether a queue can go, with its type; or logs why it is kept.
%%
%% Keeps a queue that has messages, acknowledged or not, or consumers, or of which that is unknown. Its
%% bindings were deleted first, and the statistics are newer. Classic queues check once more when they are
%% deleted; quorum queues and streams do not implement if-empty and if-unused (rabbit_quorum_queue,
%% rabbit_stream_queue).
%%
%% Getting a message would not help: streams do not support basic.get, and the administrator may not use
%% queues.
-spec check_removable(warren_topology_http:client(), warren_topology_document:item(), logs()) ->
          {empty, none | binary()} | gone | kept.
check_removable(Client, {_, Path} = Item, Logs) ->
    case {warren_topology_http:read(Client, Path, none), is_buffer(Item)} of
        {none, _} -> gone;
        {_, true} -> {empty, none};
        {Queue, false} ->
            Type = maps:get(<<"type">>, Queue, none),
            Before = maps:get(Path, Logs, unknown),
            LogEnd = warren_topology_emptiness:read_log_end(Client, Path),
            case warren_topology_emptiness:check_unused(Queue, Before, LogEnd) of
                empty -> {empty, Type};
                {kept, Why} -> log_kept_queue(Path, Type, Why)
            end
    end.

%% Whether a queue is deleted whatever it holds.
-spec is_buffer(warren_topology_document:item()) -> boolean().
is_buffer({_, Path}) -> is_buffer_name(lists:last(binary:split(Path, <<"/">>, [global]))).

%% Roles, heartbeats, the agents' probe, and the sign that a standby copy had a gap. A link's outbound queue
%% is kept while it holds messages.
-spec is_buffer_name(binary()) -> boolean().
is_buffer_name(<<"warren.holes.", _/binary>>) -> true;
is_buffer_name(<<"warren.replication.", _/binary>>) -> true;
is_buffer_name(<<"warren.role.", _/binary>>) -> true;
is_buffer_name(<<"warren.primary">>) -> true;
is_buffer_name(<<"warren.heartbeats">>) -> true;
is_buffer_name(<<"warren.parked">>) -> true;
is_buffer_name(_) -> false.

-spec log_kept_queue(binary(), none | binary(), string()) -> kept.
log_kept_queue(Path, Type, Why) ->
    [Vhost, Name] = warren_topology_document:path_parts({<<"queues">>, Path}),
    %% A stream keeps what was read, so it never becomes empty.
    {Kind, Next} = case Type of
                       <<"stream">> -> {"stream", "When"};
                       _ -> {"queue", "Once it is empty and unused, 'warren up' removes it; or, when"}
                   end,
    warren_topology_log:note("KEPT ~s ~ts, which is no longer declared: ~ts. ~s nobody needs it: "
                             "rabbitmqctl --vhost ~ts delete_queue ~ts",
                             [Kind, Path, Why, Next, warren_topology_log:shell_quote(Vhost),
                              warren_topology_log:shell_quote(Name)]),
    kept.

-spec remove_binding(warren_topology_http:client(), binary()) -> ok.
remove_binding(Client, Encoded) ->
    [Vhost, Source, Destination, Type, RoutingKey, Arguments] = json:decode(Encoded),
    Kind = case Type of <<"queue">> -> "q"; _ -> "e" end,
    Between = warren_topology_document:api_path(["bindings", Vhost, "e", Source, Kind, Destination]),
    lists:foreach(fun(Key) -> delete(Client, [Between, "/", uri_string:quote(Key)]) end,
                  [Key || #{<<"routing_key">> := RK, <<"arguments">> := A, <<"properties_key">> := Key}
                              <- warren_topology_http:read(Client, Between, []),
                          RK =:= RoutingKey, A =:= Arguments]).

-spec delete(warren_topology_http:client(), iodata()) -> ok.
delete(Client, Path) ->
    case warren_topology_http:remove(Client, Path) of
        true -> warren_topology_log:info("removed ~ts", [Path]);
        false -> ok
    end.

%% Deletes an object if the broker finds it unused. Otherwise OnInUse logs why it is kept.
-spec delete_if_unused(warren_topology_http:client(), binary(), string(), fun((binary()) -> kept)) ->
          ok | kept.
delete_if_unused(Client, Path, Condition, OnInUse) ->
    case warren_topology_http:delete(Client, [Path, Condition]) of
        {204, _} -> warren_topology_log:info("removed ~ts", [Path]);
        {404, _} -> ok;
        {400, Why} -> OnInUse(Why);
        Other -> warren_topology_log:fail_on_answer(Path, Other)
    end.
