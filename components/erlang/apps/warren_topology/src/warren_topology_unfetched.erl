%% Queues of federation links that are no longer declared.
%%
%% A federation link creates a queue in its upstream region, and an exchange that leads to it. Both outlive
%% the link (resource-cleanup-mode: never), and the queue would fill for ever. So this module deletes the
%% exchange. The messages stay, since the link may come back. The queue is deleted once it is empty.
-module(warren_topology_unfetched).

-export([remove/3, list_patterns/1, list_abandoned/3, select_abandoned/3]).

-export_type([queue/0]).

%% Vhost and name of a queue.
-type queue() :: {binary(), binary()}.

%% The prefix of their names.
-define(FEDERATION, "federation: ").

%% The policy for all queues of links, and the beginnings of those for queues of declared links.
-define(POLICY, <<"warren.unfetched">>).
-define(OF_LINKS, ["warren.backlog.", "warren.heartbeat."]).

%% Heartbeats need not be kept.
-define(HEARTBEATS, ?FEDERATION "warren.heartbeat -> ").

%% Returns the queues that are kept. Queues: from list_abandoned/3. Pause: milliseconds until statistics are
%% new.
-spec remove(warren_topology_http:client(), [queue()], non_neg_integer()) ->
          [warren_topology_document:item()].
remove(Client, Queues, Pause) ->
    Cut = [Queue || Queue <- Queues, delete_feeding_exchange(Client, Queue)],
    Cut =:= [] orelse timer:sleep(Pause),
    [warren_topology_document:build_item(<<"queues">>, Vhost, Name)
     || {Vhost, Name} <- Queues, remove_if_empty(Client, {Vhost, Name}) =:= kept].

%% The patterns of the queues of all links of a stack, among its policies.
-spec list_patterns([warren_topology_document:object()]) -> [binary()].
list_patterns(Policies) ->
    lists:usort([Pattern || #{<<"name">> := ?POLICY, <<"pattern">> := Pattern} <- Policies]).

-spec list_abandoned(warren_topology_http:client(), [binary()], [warren_topology_document:object()]) ->
          [queue()].
list_abandoned(Client, Patterns, Policies) ->
    select_abandoned(Patterns, Policies, warren_topology_layout:list_queues(Client)).

%% The queues of links that match one of the patterns, and no policy of a declared link.
-spec select_abandoned([binary()], [warren_topology_document:object()], [queue()]) -> [queue()].
select_abandoned(Patterns, Policies, Queues) ->
    Fetched = [{Vhost, Pattern}
               || #{<<"vhost">> := Vhost, <<"name">> := Name, <<"pattern">> := Pattern} <- Policies,
                  lists:any(fun(Start) -> string:prefix(Name, Start) =/= nomatch end,
                            ?OF_LINKS)],
    [Queue || {Vhost, Name} = Queue <- Queues,
              string:prefix(Name, ?FEDERATION) =/= nomatch,
              lists:any(fun(Pattern) -> is_match(Name, Pattern) end, Patterns),
              not lists:any(fun({Of, Pattern}) -> Of =:= Vhost andalso is_match(Name, Pattern) end, Fetched)].

%% As in rabbit_policy, which compares bytes.
-spec is_match(binary(), binary()) -> boolean().
is_match(Name, Pattern) -> re:run(Name, Pattern, [{capture, none}]) =:= match.

%% Deletes the exchanges that lead to a queue: the link's, A or B, and the spare, C
%% (warren_agent_spare_exchanges). Returns whether there was one.
-spec delete_feeding_exchange(warren_topology_http:client(), queue()) -> boolean().
delete_feeding_exchange(Client, {Vhost, Name}) ->
    Paths = [warren_topology_document:api_path(["exchanges", Vhost, [Name, Letter]])
             || Letter <- [" A", " B", " C"]],
    lists:member(true, [warren_topology_http:remove(Client, Path) || Path <- Paths]).

-spec remove_if_empty(warren_topology_http:client(), queue()) -> ok | kept.
remove_if_empty(Client, {Vhost, Name}) ->
    Path = warren_topology_document:api_path(["queues", Vhost, Name]),
    Heartbeats = string:prefix(Name, ?HEARTBEATS) =/= nomatch,
    case warren_topology_http:read(Client, Path, none) of
        none -> ok;
        Queue ->
            case Heartbeats
                orelse warren_topology_emptiness:check_empty(
                         Queue, warren_topology_emptiness:read_log_end(Client, Path)) of
                {kept, Why} ->
                    warren_topology_log:note(
                      "KEPT queue ~ts in vhost ~ts, of a link that is no longer declared: ~ts. Messages stay, "
                      "and go on if the link comes back. Nothing is added. "
                      "When nobody needs them: rabbitmqctl --vhost ~ts delete_queue ~ts",
                      [Name, Vhost, Why, warren_topology_log:shell_quote(Vhost),
                       warren_topology_log:shell_quote(Name)]),
                    kept;
                _ ->
                    _ = warren_topology_http:remove(Client, Path) andalso
                        warren_topology_log:info("removed queue ~ts of a link that is no longer declared",
                                                 [Name]),
                    ok
            end
    end.
