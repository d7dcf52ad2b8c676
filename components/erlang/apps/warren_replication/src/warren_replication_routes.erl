%% Foresees where RabbitMQ will route a message, for the interceptors that run before it does.
-module(warren_replication_routes).

-export([list_targets/2, foresee_expiry/2]).

%% A message's annotations.
-define(EXCHANGE, x).
-define(ROUTING_KEYS, rk).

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
    Routed = route_message(Type, Name, Exchange, Message),
    Key = <<"alternate-exchange">>,
    Routed ++ [rabbit_misc:r(Name, exchange, Other)
               || Routed =:= [], <<Other/binary>> <- [rabbit_policy:get_arg(Key, Key, Exchange)]].

%% Exchanges of other types may store a message or draw its route, so each of their bindings counts. RabbitMQ
%% indexes bindings by their exchange for all types but JMS's, which scans them itself for each message.
-spec route_message(atom(), Name :: tuple(), Exchange :: tuple(), tuple()) -> [tuple()].
route_message(direct, _, Exchange, Message) -> rabbit_exchange_type_direct:route(Exchange, Message, #{});
route_message(topic, _, Exchange, Message) -> rabbit_exchange_type_topic:route(Exchange, Message, #{});
route_message(headers, _, Exchange, Message) -> rabbit_exchange_type_headers:route(Exchange, Message, #{});
route_message('x-consistent-hash', _, Exchange, Message) ->
    rabbit_exchange_type_consistent_hash:route(Exchange, Message, #{});
route_message('x-modulus-hash', _, Exchange, Message) ->
    rabbit_exchange_type_modulus_hash:route(Exchange, Message, #{});
route_message('x-local-random', Name, _, _) -> rabbit_router:match_routing_key(Name, [<<>>]);
route_message('x-jms-topic', Name, _, _) -> rabbit_router:match_bindings(Name, fun(_) -> true end);
route_message(_, Name, _, _) -> rabbit_router:match_routing_key(Name, ['_']).

%% Returns a message with the address that it gets when it expires in a queue, if it can.
-spec foresee_expiry(Record :: tuple(), tuple()) -> {ok, tuple()} | none.
foresee_expiry(Record, Message) ->
    Find = fun(Key) -> rabbit_queue_type_util:args_policy_lookup(Key, fun(_, Own) -> Own end, Record) end,
    maybe
        <<Exchange/binary>> ?= Find(<<"dead-letter-exchange">>),
        true ?= mc:ttl(Message) =/= undefined orelse Find(<<"message-ttl">>) =/= undefined,
        Keys = case Find(<<"dead-letter-routing-key">>) of
                   undefined -> mc:routing_keys(Message);
                   Key -> [Key]
               end,
        Addressed = mc:set_annotation(?ROUTING_KEYS, Keys, mc:set_annotation(?EXCHANGE, Exchange, Message)),
        {ok, mc:set_ttl(undefined, Addressed)}
    else
        _ -> none
    end.
