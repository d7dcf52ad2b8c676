%% The route into one queue for replayed messages: twins of the exchanges that lead to it, with only the
%% bindings that lead to it (replay_routes.py).
-module(warren_copies_replay_route).

-export([declare/3, remove/3]).

%% Declaring an object that exists changes nothing.
-spec declare(warren_agent_broker:broker(), pid(), warren_agent_config:route()) -> ok.
declare(Broker, Channel, #{exchanges := Exchanges, bindings := Bindings}) ->
    lists:foreach(fun(Item) -> call_or_exit(Broker, Channel,
                                            declare_method(Item, amqp_arguments(Broker, Item))) end,
                  Exchanges ++ Bindings).

-spec declare_method(map(), [tuple()]) -> tuple().
declare_method(#{name := Name, type := Type}, Arguments) ->
    {'exchange.declare', 0, Name, Type, false, true, false, false, false, Arguments};
declare_method(#{source := Source, destination := To, destination_type := Kind, routing_key := Key},
               Arguments) ->
    Bind = case Kind of <<"queue">> -> 'queue.bind'; <<"exchange">> -> 'exchange.bind' end,
    {Bind, 0, To, Source, Key, false, Arguments}.

%% Converted by the broker's own function, so that they have the same types as in definitions.
-spec amqp_arguments(warren_agent_broker:broker(), map()) -> [tuple()].
amqp_arguments(_, #{arguments := Arguments}) when map_size(Arguments) =:= 0 -> [];
amqp_arguments(Broker, #{arguments := Arguments}) ->
    case warren_agent_broker:call(Broker, rabbit_misc, to_amqp_table, [Arguments]) of
        {ok, Table} when is_list(Table) -> Table;
        Other -> exit({arguments, Other})
    end.

-spec call_or_exit(warren_agent_broker:broker(), pid(), tuple()) -> ok.
call_or_exit(Broker, Channel, Method) ->
    case warren_agent_amqp:call(Broker, Channel, Method) of
        {ok, {Answer}} when Answer =:= 'exchange.declare_ok'; Answer =:= 'queue.bind_ok';
                            Answer =:= 'exchange.bind_ok' -> ok;
        {_, Why} -> exit({route, Why})
    end.

%% What can't be deleted does no harm: nobody publishes there.
-spec remove(warren_agent_broker:broker(), pid(), warren_agent_config:route()) -> ok.
remove(Broker, Channel, #{exchanges := Exchanges}) ->
    lists:foreach(fun(#{name := Name}) ->
                          warren_agent_amqp:call(Broker, Channel, {'exchange.delete', 0, Name, false, false})
                  end, Exchanges).
