%% How many bytes standby copies take, and may take, on a broker's volume: RabbitMQ reports neither.
%%
%% Each broker of the region has a member of each copy, and all members are nearly alike. So only the broker
%% beside the active agent is asked.
-module(warren_copies_sizes).

-behaviour(warren_agent_worker).

-export([measure/1]).

%% bytes: of all segments; most: the stream's limit and one segment, by which it may exceed it.
-type size() :: #{link := binary(), source := binary(), vhost := binary(), exchange := binary(),
                  bytes := non_neg_integer(), most := pos_integer()}.

%% RabbitMQ's default.
-define(SEGMENT_BYTES, 500_000_000).

-spec measure(warren_agent_worker:context()) -> [size()].
measure(#{broker := Broker}) ->
    [Size || warren_agent_node:is_active(),
             Copy <- warren_agent_config:local_copies(warren_agent_config:current()),
             {ok, Size} <- [read_size(Copy, Broker)]].

-spec read_size(warren_agent_config:copy(), warren_agent_broker:broker()) -> {ok, size()} | error.
read_size(#{vhost := Vhost, stream := Stream} = Copy, Broker) ->
    maybe
        {ok, {ok, Queue}} ?= warren_agent_broker:call(Broker, rabbit_amqqueue, lookup,
                                                      [{resource, Vhost, queue, Stream}]),
        {ok, Log} ?= warren_agent_broker:call(Broker, amqqueue, get_type_state, [Queue]),
        {ok, Directory} ?= warren_agent_broker:call(Broker, osiris_log, directory, [Log]),
        {ok, [_ | _] = Names} ?=
            warren_agent_broker:call(Broker, filelib, wildcard, ["*.segment", Directory]),
        {ok, Sizes} ?= warren_agent_broker:call_each(Broker, {filelib, file_size},
                                                     [filename:join(Directory, Name) || Name <- Names]),
        {ok, Bound} ?= read_policy_key(<<"max-length-bytes">>, Queue, Broker),
        {ok, Segment} ?= read_policy_key(<<"stream-max-segment-size-bytes">>, Queue, Broker),
        true ?= is_integer(Bound),
        {ok, (maps:with([link, source, vhost, exchange], Copy))
             #{bytes => lists:sum(Sizes),
               most => Bound + if is_integer(Segment) -> Segment; true -> ?SEGMENT_BYTES end}}
    else
        Other ->
            warren_agent_log:failure(?MODULE, {Vhost, Stream},
                                     "the size of stream ~ts in vhost ~ts is unknown: ~ts",
                                     [Stream, Vhost, warren_agent_reasons:describe(Other)]),
            error
    end.

-spec read_policy_key(binary(), term(), warren_agent_broker:broker()) -> warren_agent_broker:answer(term()).
read_policy_key(Name, Queue, Broker) -> warren_agent_broker:call(Broker, rabbit_policy, get, [Name, Queue]).
