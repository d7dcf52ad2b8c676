%% Finds the queues and exchanges whose names are not UTF-8. RabbitMQ's management API can't list them.
-module(warren_agent_invalid_names).

-behaviour(warren_agent_worker).

-export([measure/1]).

%% hex: the bytes of the name.
-type row() :: #{kind := queue | exchange, vhost := binary(), hex := binary()}.

%% Clients decide how many there are and how long, and the commands read only so much of the page /state.
-define(MAX_NAMED, 20).
-define(MAX_NAME_BYTES, 16_384).

-spec measure(warren_agent_worker:context()) -> [row()].
measure(#{broker := Broker}) ->
    case warren_agent_node:is_active() of
        true ->
            Queues = select_invalid(warren_agent_broker:call(Broker, rabbit_amqqueue, list_names, [])),
            Exchanges = select_invalid(warren_agent_broker:call(Broker, rabbit_exchange, list_names, [])),
            lists:sublist(lists:sort(Queues ++ Exchanges), ?MAX_NAMED);
        false -> []
    end.

-spec select_invalid(warren_agent_broker:answer([tuple()])) -> [row()].
select_invalid({ok, Resources}) ->
    [#{kind => Kind, vhost => Vhost, hex => binary:encode_hex(Name)}
     || {resource, Vhost, Kind, Name} <- Resources,
        byte_size(Name) =< ?MAX_NAME_BYTES, not warren_agent_text:is_utf8(Name)];
select_invalid({error, Reason}) ->
    warren_agent_log:throttled(?MODULE, "waiting for the names of queues and exchanges: ~ts",
                               [warren_agent_reasons:describe(Reason)]),
    [].
