%% The page /primary on a port of its own, which the load balancer of a fenced region offers to clients and to
%% health checks. The other pages stay inside the cluster.
-module(warren_agent_primary_endpoint).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2, render_page/3]).

-type listening() :: none | {inet:port_number(), pid()}.

-spec start(warren_agent_worker:context()) -> listening().
start(_) -> none.

-spec tick(listening(), warren_agent_worker:context()) -> listening().
tick(Listening, Context) ->
    case {warren_agent_config:fence_config(), Listening} of
        {unknown, _} -> Listening;
        {off, _} -> stop(Listening, Context);
        {#{port := Port}, {Port, _}} -> Listening;
        {#{port := Port}, _} ->
            none = stop(Listening, Context),
            {ok, Process} = warren_agent_https:listen(Port, fun render_page/3, Context),
            {Port, Process}
    end.

%% If the listener has ended, the next turn starts another one.
-spec handle_message(term(), listening(), warren_agent_worker:context()) -> listening().
handle_message({'EXIT', Process, _}, {_, Process}, _) -> none;
handle_message(_, Listening, _) -> Listening.

%% Returns when the listener has ended. Its port closes a moment later.
-spec stop(listening(), warren_agent_worker:context()) -> none.
stop(none, _) -> none;
stop({_, Process}, _) ->
    Monitor = monitor(process, Process),
    true = exit(Process, shutdown),
    receive {'DOWN', Monitor, process, _, _} -> none end.

-spec render_page(term(), binary(), warren_agent_worker:context()) -> warren_agent_https:page().
render_page(Method, Path, Context) ->
    case hd(binary:split(Path, <<"?">>)) of
        <<"/primary">> -> warren_agent_https:render_page(Method, Path, Context);
        _ -> {404, <<"text/plain; charset=utf-8">>, <<"not found\n">>}
    end.
