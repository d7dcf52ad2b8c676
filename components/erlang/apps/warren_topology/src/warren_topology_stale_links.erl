%% Removes reports of federation links that do not exist any more.
%%
%% When an exchange's federation changes, RabbitMQ stops its links on all nodes, and deletes their reports on
%% the node that got the change (rabbit_federation_exchange.erl, maybe_stop). A running link deletes its own
%% report. One that was down or starting does not, and its node would report it until the node restarts. So
%% that node gets the change too.
-module(warren_topology_stale_links).

-export([clear_stale_reports/4, find_stale_reports/3, declared_links/1, unfederated_policy/3]).

-import(warren_topology_document, [api_path/1]).

-type document() :: warren_topology_document:document().
-type item() :: warren_topology_document:item().
-type client() :: warren_topology_http:client().
%% Vhost, exchange, and the node that reports.
-type stale_report() :: {binary(), binary(), binary()}.
%% Vhost, exchange and upstream.
-type link() :: {binary(), binary(), binary()}.
%% A policy without its name.
-type policy() :: #{binary() => term()}.

-define(PREFIX, "warren.federation.").

%% Milliseconds in which a link starts.
-define(LINKS_HAVE_STARTED, 3000).

-define(ROUNDS, 5).

%% Ours: what this and earlier documents declare.
-spec clear_stale_reports(client(), document(), [item()], non_neg_integer()) -> ok.
clear_stale_reports(Client, Wanted, Ours, Pause) ->
    clear_stale_reports(Client, Wanted, Ours, min(Pause, ?LINKS_HAVE_STARTED), ?ROUNDS).

-spec clear_stale_reports(client(), document(), [item()], non_neg_integer(), non_neg_integer()) -> ok.
clear_stale_reports(Client, Wanted, Ours, Pause, Left) ->
    Reports = warren_topology_http:read(Client, "/api/federation-links", []),
    case {find_stale_reports(Wanted, Ours, Reports), Left} of
        {[], _} -> ok;
        {Dead, 0} ->
            lists:foreach(
              fun({Vhost, Exchange, Node}) ->
                      warren_topology_log:note("NOTE: node ~ts still reports a link of exchange ~ts in vhost "
                                               "~ts that is gone; it will until it restarts.",
                                               [Node, Exchange, Vhost])
              end, Dead);
        {Dead, _} ->
            lists:foreach(fun(One) -> clear_report(Client, One, Wanted) end, Dead),
            timer:sleep(Pause),
            clear_stale_reports(Client, Wanted, Ours, Pause, Left - 1)
    end.

%% Reports of links that are not declared, and all but the newest of declared ones, since a link runs on one
%% node. Ignores exchanges that were federated by hand.
-spec find_stale_reports(document(), [item()], [warren_topology_document:object()]) -> [stale_report()].
find_stale_reports(Wanted, Ours, Reports) ->
    Declared = declared_links(Wanted),
    OwnReports = [{{Vhost, Exchange, Upstream}, {Since, Status =:= <<"running">>, Node}}
                  || #{<<"vhost">> := Vhost, <<"exchange">> := Exchange, <<"upstream">> := Upstream,
                       <<"timestamp">> := Since, <<"status">> := Status, <<"node">> := Node} <- Reports,
                     lists:member({<<"policies">>, policy_path(Vhost, Exchange)}, Ours)],
    lists:usort(
      [{Vhost, Exchange, Node}
       || {{Vhost, Exchange, _} = Link, {_, _, Node} = Report} <- OwnReports,
          not lists:member(Link, Declared) orelse
              Report < lists:max([Other || {L, Other} <- OwnReports, L =:= Link])]).

-spec declared_links(document()) -> [link()].
declared_links(Document) ->
    [{Vhost, Exchange, Upstream}
     || #{<<"vhost">> := Vhost, <<"name">> := <<?PREFIX, Exchange/binary>>,
          <<"definition">> := #{<<"federation-upstream-set">> := Set}}
            <- warren_topology_document:section(<<"policies">>, Document),
        #{<<"component">> := <<"federation-upstream-set">>, <<"vhost">> := SetV,
          <<"name">> := SetName, <<"value">> := Members}
            <- warren_topology_document:section(<<"parameters">>, Document),
        SetV =:= Vhost, SetName =:= Set,
        #{<<"upstream">> := Upstream} <- Members].

%% Deletes the exchange's federation policy once more, on the node with the report, and restores a declared
%% one. If the job is killed in between, its next run imports the policy.
-spec clear_report(client(), stale_report(), document()) -> ok.
clear_report(Client, {Vhost, Exchange, Node}, Wanted) ->
    Path = policy_path(Vhost, Exchange),
    case [P || #{<<"vhost">> := PV, <<"name">> := N} = P
                   <- warren_topology_document:section(<<"policies">>, Wanted),
               PV =:= Vhost, N =:= policy_name(Exchange)] of
        [Policy] ->
            delete_policy_on_node(Client, Node, Exchange, Path),
            _ = put_policy(Client, Path,
                           maps:with([<<"pattern">>, <<"apply-to">>, <<"priority">>,
                                      <<"definition">>], Policy)),
            ok;
        [] ->
            case put_policy(Client, Path, unfederated_policy(Client, Vhost, Exchange)) of
                ok -> delete_policy_on_node(Client, Node, Exchange, Path);
                refused -> ok
            end
    end.

-spec delete_policy_on_node(client(), binary(), binary(), binary()) -> ok.
delete_policy_on_node(Client, Node, Exchange, Path) ->
    case warren_topology_http:delete(warren_topology_http:for_node(Client, Node), Path) of
        {204, _} ->
            warren_topology_log:info("node ~ts was told that a link of exchange ~ts is gone",
                                     [Node, Exchange]);
        Other ->
            warren_topology_log:info("node ~ts could not be told that a link of exchange ~ts is gone: ~ts",
                                     [Node, Exchange, warren_topology_log:describe_answer(Other)])
    end.

%% The policy that applies to the exchange, with a set of upstreams that does not exist. Only one policy
%% applies at a time, so an empty one would remove an alternate exchange for a moment.
-spec unfederated_policy(client(), binary(), binary()) -> policy().
unfederated_policy(Client, Vhost, Exchange) ->
    InForce = read_effective_policy(Client, Vhost, Exchange),
    Definition = maps:without([<<"federation-upstream">>, <<"federation-upstream-pattern">>],
                              maps:get(<<"definition">>, InForce, #{})),
    #{<<"pattern">> => warren_topology_document:exact_pattern(Exchange),
      <<"apply-to">> => <<"exchanges">>,
      <<"priority">> => maps:get(<<"priority">>, InForce, 0) + 1,
      <<"definition">> => Definition#{<<"federation-upstream-set">> => <<"warren.none">>}}.

-spec read_effective_policy(client(), binary(), binary()) -> policy().
read_effective_policy(Client, Vhost, Exchange) ->
    case warren_topology_http:read(Client, api_path(["exchanges", Vhost, Exchange]), #{}) of
        #{<<"policy">> := Name} when is_binary(Name), Name =/= <<>> ->
            warren_topology_http:read(Client, api_path(["policies", Vhost, Name]), #{});
        _ -> #{}
    end.

-spec put_policy(client(), binary(), policy()) -> ok | refused.
put_policy(Client, Path, Policy) ->
    case warren_topology_http:put(Client, Path, json:encode(Policy)) of
        {Code, _} when Code =:= 201; Code =:= 204 -> ok;
        Other ->
            warren_topology_log:info("~ts was refused: ~ts",
                                     [Path, warren_topology_log:describe_answer(Other)]),
            refused
    end.

-spec policy_path(binary(), binary()) -> binary().
policy_path(Vhost, Exchange) -> api_path(["policies", Vhost, policy_name(Exchange)]).

-spec policy_name(binary()) -> binary().
policy_name(Exchange) -> <<?PREFIX, Exchange/binary>>.
