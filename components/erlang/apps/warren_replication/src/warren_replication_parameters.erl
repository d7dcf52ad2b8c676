%% Lets only administrators change warren's global parameters, such as the region's role.
%%
%% RabbitMQ lets every policymaker do so, and has no hook for it. So this module is a Cowboy middleware of the
%% management API's listeners. In that place it also tells the topology job's deletions from an operator's.
-module(warren_replication_parameters).

-export([install/0, execute/2]).

%% Plugins start after the boot steps, so the API never listens without it.
-rabbit_boot_step({?MODULE, [{description, "warren's guard of its global parameters"},
                             {mfa, {?MODULE, install, []}}, {requires, recovery}, {enables, routing_ready}]}).

%% Those of rabbit_web_dispatch_sup, with this one before the handler.
-define(MIDDLEWARES, [rabbit_cowboy_middleware, cowboy_router, ?MODULE, cowboy_handler]).

-spec install() -> ok.
install() -> lists:foreach(fun guard_listener/1, [tcp_config, ssl_config]).

-spec guard_listener(atom()) -> ok.
guard_listener(Key) ->
    case application:get_env(rabbitmq_management, Key) of
        {ok, Listener} ->
            Options = lists:keystore(middlewares, 1, proplists:get_value(cowboy_opts, Listener, []),
                                     {middlewares, ?MIDDLEWARES}),
            application:set_env(rabbitmq_management, Key,
                                lists:keystore(cowboy_opts, 1, Listener, {cowboy_opts, Options}));
        undefined -> ok
    end.

-spec execute(map(), map()) -> {ok, map(), map()} | {stop, map()}.
execute(Request, Environment) ->
    spare_for_job(Request, Environment),
    maybe
        {ok, Allowed} ?= case is_guarded(Request, Environment) of
                             true -> warren_replication_http:require_administrator(Request);
                             false -> {ok, Request}
                         end,
        {ok, Allowed, Environment}
    end.

%% The topology job deletes a queue because it finds the queue empty, and can't see what a lost region holds.
%% The job of 0.11.0, which another team's program may still run, names no user agent.
-spec spare_for_job(map(), map()) -> ok.
spare_for_job(#{method := <<"DELETE">>, headers := Headers} = Request, #{handler := Handler})
  when not is_map_key(<<"user-agent">>, Headers);
       map_get(<<"user-agent">>, Headers) =:= <<"warren-topology">> ->
    case {Handler, cowboy_req:bindings(Request)} of
        {rabbit_mgmt_wm_queue, #{vhost := Vhost, queue := Name}} ->
            warren_replication_tracer:spare([Vhost, Name]);
        {rabbit_mgmt_wm_vhost, #{vhost := Vhost}} -> warren_replication_tracer:spare([Vhost]);
        _ -> ok
    end;
spare_for_job(_, _) -> ok.

-spec is_guarded(map(), map()) -> boolean().
is_guarded(Request, #{handler := rabbit_mgmt_wm_global_parameter}) ->
    case cowboy_req:binding(name, Request) of
        <<"warren", _/binary>> -> lists:member(cowboy_req:method(Request), [<<"PUT">>, <<"DELETE">>]);
        _ -> false
    end;
is_guarded(_, _) -> false.
