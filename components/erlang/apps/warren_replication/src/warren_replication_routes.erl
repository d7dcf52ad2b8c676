%% Foresees where RabbitMQ will route a message, for the interceptors that run before it does.
-module(warren_replication_routes).

-export([list_targets/2]).

%% Exchanges of other types may store or draw a route, so they can't be asked beforehand.
-define(PURE, #{direct => rabbit_exchange_type_direct, topic => rabbit_exchange_type_topic,
                headers => rabbit_exchange_type_headers, fanout => rabbit_exchange_type_fanout}).

%% Returns the names of the queues that a message may reach.
-spec list_targets(binary(), tuple()) -> [binary()].
list_targets(Vhost, Message) ->
    case mc:exchange(Message) of
        <<>> -> mc:routing_keys(Message);
        Exchange -> follow_routes([rabbit_misc:r(Vhost, exchange, Exchange)], Message, [])
    end.

-spec follow_routes([tuple()], tuple(), Seen :: [tuple()]) -> [binary()].
follow_routes([], _, _) -> [];
follow_routes([{resource, _, queue, Name} | Rest], Message, Seen) ->
    [Name | follow_routes(Rest, Message, Seen)];
follow_routes([Name | Rest], Message, Seen) ->
    Next = [Destination || not lists:member(Name, Seen), {ok, Exchange} <- [rabbit_exchange:lookup(Name)],
                           Destination <- list_destinations(Name, Exchange, Message)],
    follow_routes(Next ++ Rest, Message, [Name | Seen]).

-spec list_destinations(tuple(), tuple(), tuple()) -> [tuple()].
list_destinations(Name, Exchange, Message) ->
    [{type, Type}] = rabbit_exchange:info(Exchange, [type]),
    Routed = case ?PURE of
                 #{Type := Module} -> Module:route(Exchange, Message, #{});
                 _ -> [Destination || {binding, _, _, Destination, _} <- rabbit_binding:list_for_source(Name)]
             end,
    Key = <<"alternate-exchange">>,
    Routed ++ [rabbit_misc:r(Name, exchange, Other)
               || Routed =:= [], <<Other/binary>> <- [rabbit_policy:get_arg(Key, Key, Exchange)]].
