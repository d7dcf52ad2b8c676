%% Lets only administrators change warren's global parameters, such as the region's role.
%%
%% RabbitMQ lets every policymaker do so, and has no hook for it. So this module takes the place of that
%% handler among the management API's routes, and passes on to it what it does not refuse.
-module(warren_replication_parameters).

-export([run/0, init/2]).

-define(HANDLER, rabbit_mgmt_wm_global_parameter).
%% Milliseconds. The routes are made anew when a plugin is enabled.
-define(INTERVAL, 1000).

-spec run() -> no_return().
run() ->
    _ = [rabbit_web_dispatch_registry:add(Name, Listener, Selector, Guarded, Link)
         || ets:whereis(rabbitmq_web_dispatch) =/= undefined,
            {_, Listener, Contexts, _} <- ets:tab2list(rabbitmq_web_dispatch),
            {Name, Selector, Hosts, Link} <- Contexts,
            Guarded <-
                [[{Host, Fields, lists:map(fun guard_route/1, Routes)} || {Host, Fields, Routes} <- Hosts]],
            Guarded =/= Hosts],
    timer:sleep(?INTERVAL),
    run().

-spec guard_route(tuple()) -> tuple().
guard_route({Path, Fields, ?HANDLER, Options}) -> {Path, Fields, ?MODULE, Options};
guard_route(Route) -> Route.

-spec init(map(), term()) -> {ok, map(), term()}.
init(Request, Options) ->
    Answer = fun(Allowed) ->
                     {cowboy_rest, Prepared, Context} = ?HANDLER:init(Allowed, Options),
                     element(2, cowboy_rest:upgrade(Prepared, #{}, ?HANDLER, Context))
             end,
    {ok, case {cowboy_req:binding(name, Request), cowboy_req:method(Request)} of
             {<<"warren", _/binary>>, Method} when Method =:= <<"PUT">>; Method =:= <<"DELETE">> ->
                 warren_replication_http:require_administrator(Request, Answer);
             _ -> Answer(Request)
         end, Options}.
