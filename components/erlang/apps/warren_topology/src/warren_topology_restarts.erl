%% Lets the federation links that a change restarts come up before the next change.
%%
%% Any change of an upstream set restarts all links of the cluster. A link that is stopped while it starts has
%% switched to an upstream exchange without bindings, and its next start deletes the bound one first
%% (rabbit_federation_exchange_link:ensure_upstream_bindings/2). It also leaves its consumer behind.
%% The agent of an upstream region mends both (warren_agent_spare_exchanges, warren_agent_leaked_links), but
%% an external cluster has none.
-module(warren_topology_restarts).

-export([change_and_wait/2]).

-type client() :: warren_topology_http:client().
%% Vhost, exchange and upstream.
-type link() :: {binary(), binary(), binary()}.

%% Milliseconds between two looks, and their number.
-define(INTERVAL, 250).
-define(LOOKS, 120).

%% Links that did not run before are not waited for: their upstream may be lost.
-spec change_and_wait(client(), fun(() -> term())) -> ok.
change_and_wait(Client, Change) ->
    Running = select_links(<<"running">>, read_reports(Client)),
    _ = Change(),
    await_links(Client, Running, ?LOOKS).

%% Another broker may still have the report of an earlier start.
-spec await_links(client(), [link()], non_neg_integer()) -> ok.
await_links(_, Links, Looks) when Links =:= []; Looks =:= 0 -> ok;
await_links(Client, Links, Looks) ->
    Reports = read_reports(Client),
    Starting = select_links(<<"starting">>, Reports) -- select_links(<<"running">>, Reports),
    Left = [Link || Link <- Links, lists:member(Link, Starting)],
    Left =:= [] orelse timer:sleep(?INTERVAL),
    await_links(Client, Left, Looks - 1).

-spec read_reports(client()) -> [warren_topology_document:object()].
read_reports(Client) -> warren_topology_http:read(Client, "/api/federation-links", []).

-spec select_links(binary(), [warren_topology_document:object()]) -> [link()].
select_links(Status, Reports) ->
    lists:usort([{Vhost, Exchange, Upstream}
                 || #{<<"vhost">> := Vhost, <<"exchange">> := Exchange, <<"upstream">> := Upstream,
                      <<"status">> := Of} <- Reports, Of =:= Status]).
