%% Whether published messages reach the queues that links fetch from. A link reports that it runs also if its
%% binding was deleted, and heartbeats have an exchange of their own.
-module(warren_agent_link_bindings).

-behaviour(warren_agent_worker).

-export([measure/1]).

-type fed() :: #{link := binary(), kind := binary(), from := binary(), to := binary(), vhost := binary(),
                 exchange := binary(), fed := boolean()}.

%% For each link that leads out of this region.
-spec measure(warren_agent_worker:context()) -> [fed()].
measure(#{broker := Broker}) ->
    [(maps:with([kind, from, to], Link))#{link => Name, vhost => Vhost, exchange => Exchange, fed => Fed}
     || warren_agent_node:is_active(),
        #{name := Name, feeds := Feeds} = Link <- maps:get(links, warren_agent_config:current()),
        {Vhost, Exchange, Queue} <- Feeds, {ok, Fed} <- [has_route(Broker, Vhost, Exchange, Queue)]].

%% A binding leads from the exchange to the queue, or two do by way of the exchange that federation creates.
%% That one has the queue's name and one of two letters, in turn (rabbit_federation_exchange_link,
%% upstream_exchange_name); C is the spare (warren_agent_spare_exchanges).
-spec has_route(warren_agent_broker:broker(), binary(), binary(), binary()) -> {ok, boolean()} | error.
has_route(Broker, Vhost, Exchange, Queue) ->
    Source = {resource, Vhost, exchange, Exchange},
    Target = {resource, Vhost, queue, Queue},
    Between = [{resource, Vhost, exchange, <<Queue/binary, Letter/binary>>}
               || Letter <- [<<" A">>, <<" B">>, <<" C">>]],
    try
        {ok, is_bound(Broker, Source, Target)
             orelse lists:any(fun(Middle) ->
                                      is_bound(Broker, Source, Middle)
                                          andalso is_bound(Broker, Middle, Target)
                              end, Between)}
    catch
        throw:{unknown, Why} ->
            warren_agent_log:failure(?MODULE, {Vhost, Queue},
                                     "whether exchange ~ts of vhost ~ts leads into ~ts is unknown: ~ts",
                                     [Exchange, Vhost, Queue, warren_agent_reasons:describe(Why)]),
            error
    end.

-spec is_bound(warren_agent_broker:broker(), tuple(), tuple()) -> boolean().
is_bound(Broker, Source, Target) ->
    case warren_agent_broker:call(Broker, rabbit_binding, list_for_source_and_destination,
                                  [Source, Target]) of
        {ok, Bindings} when is_list(Bindings) -> Bindings =/= [];
        Other -> throw({unknown, Other})
    end.
