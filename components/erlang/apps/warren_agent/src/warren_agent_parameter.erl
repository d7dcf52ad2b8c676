%% Reads and writes RabbitMQ's global parameters, which it keeps in its metadata store, by Raft.
-module(warren_agent_parameter).

-export([read/2, write/3, read_latest/2, swap/4, decode_json/1]).

-type broker() :: warren_agent_broker:broker().

%% Returns a value as the broker beside this agent has it, or not_found.
-spec read(broker(), atom()) -> warren_agent_broker:answer(term()).
read(Broker, Name) -> warren_agent_broker:call(Broker, rabbit_runtime_parameters, value_global, [Name]).

-spec write(broker(), atom(), term()) -> ok | {error, term()}.
write(Broker, Name, Value) ->
    case warren_agent_broker:call(Broker, rabbit_runtime_parameters, set_global,
                                  [Name, Value, <<"warren">>]) of
        {ok, ok} -> ok;
        {ok, Other} -> {error, {Name, Other}};
        Error -> Error
    end.

%% Like read/2, from the store's leader: a broker that has just started may not have the latest value.
-spec read_latest(broker(), atom()) -> warren_agent_broker:answer(term()).
read_latest(Broker, Name) ->
    maybe
        {ok, Path} ?= find_path(Broker, Name),
        {ok, {ok, {runtime_parameters, Name, Value}}} ?=
            warren_agent_broker:call(Broker, rabbit_khepri, get, [Path, #{favor => consistency}]),
        {ok, Value}
    else
        {ok, {error, {khepri, node_not_found, _}}} -> {ok, not_found};
        {ok, Other} -> {error, Other};
        {error, Reason} -> {error, Reason}
    end.

%% Replaces the value that was read. Fails if it has changed since.
-spec swap(broker(), atom(), Old :: term(), New :: term()) -> ok | {error, term()}.
swap(Broker, Name, Old, New) ->
    Record = {runtime_parameters, Name, New},
    maybe
        {ok, Path} ?= find_path(Broker, Name),
        {ok, Store} ?= warren_agent_broker:call(Broker, rabbit_khepri, get_store_id, []),
        Answer = case Old of
                     not_found -> warren_agent_broker:call(Broker, khepri, create, [Store, Path, Record]);
                     _ -> warren_agent_broker:call(Broker, khepri, compare_and_swap,
                                                   [Store, Path, {runtime_parameters, Name, Old}, Record])
                 end,
        warren_agent_broker:expect(ok, Answer)
    end.

%% Returns what a value that is a JSON text stands for. Pure.
-spec decode_json(term()) -> json:decode_value() | {invalid, term()}.
decode_json(Text) when is_binary(Text) -> try json:decode(Text) catch error:Reason -> {invalid, Reason} end;
decode_json(Other) -> {invalid, Other}.

-spec find_path(broker(), atom()) -> warren_agent_broker:answer(term()).
find_path(Broker, Name) ->
    warren_agent_broker:call(Broker, rabbit_db_rtparams, khepri_global_rp_path, [Name]).
