%% Reads and writes RabbitMQ's global parameters, which it keeps in its metadata store, by Raft.
%%
%% A parameter's key is an atom in RabbitMQ 4.3. Once the feature flag of 4.4 is on, a new parameter has a
%% binary, and an old one gets it (warren_replication_rekeying). A swap at that moment fails, as for a change.
-module(warren_agent_parameter).

-export([read/2, write/3, read_latest/2, swap/4, decode_json/1]).

-type broker() :: warren_agent_broker:broker().
-type key() :: atom() | binary().

-define(FLAG, 'rabbitmq_4.4.0').

%% Returns a value as the broker beside this agent has it, or not_found.
-spec read(broker(), atom()) -> warren_agent_broker:answer(term()).
read(Broker, Name) ->
    maybe
        {ok, {_, Value}} ?= look_up(Broker, Name),
        {ok, Value}
    end.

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
        {ok, Pattern} ?= find_path(Broker, {if_any, [Name, atom_to_binary(Name)]}),
        {ok, {ok, Found}} ?=
            warren_agent_broker:call(Broker, rabbit_khepri, get_many, [Pattern, #{favor => consistency}]),
        %% While a parameter has both keys, the atom is the newer one, and sorts first.
        case lists:sort(maps:values(Found)) of
            [] -> {ok, not_found};
            [{_, _, Value} | _] -> {ok, Value}
        end
    else
        {ok, Other} -> {error, Other};
        {error, Reason} -> {error, Reason}
    end.

%% Replaces the value that was read. Fails if it has changed since.
-spec swap(broker(), atom(), Old :: term(), New :: term()) -> ok | {error, term()}.
swap(Broker, Name, Old, New) ->
    maybe
        {ok, Key} ?= find_key(Broker, Name),
        Record = {runtime_parameters, Key, New},
        {ok, Path} ?= find_path(Broker, Key),
        {ok, Store} ?= warren_agent_broker:call(Broker, rabbit_khepri, get_store_id, []),
        Answer = case Old of
                     not_found -> warren_agent_broker:call(Broker, khepri, create, [Store, Path, Record]);
                     _ -> warren_agent_broker:call(Broker, khepri, compare_and_swap,
                                                   [Store, Path, {runtime_parameters, Key, Old}, Record])
                 end,
        warren_agent_broker:expect(ok, Answer)
    end.

%% Returns what a value that is a JSON text stands for. Pure.
-spec decode_json(term()) -> json:decode_value() | {invalid, term()}.
decode_json(Text) when is_binary(Text) -> try json:decode(Text) catch error:Reason -> {invalid, Reason} end;
decode_json(Other) -> {invalid, Other}.

%% Returns a parameter's key and value. Only 4.4 knows the flag, and takes a binary.
-spec look_up(broker(), atom()) -> warren_agent_broker:answer({key(), not_found | term()}).
look_up(Broker, Name) ->
    maybe
        {ok, {_, not_found}} ?= read_key(Broker, Name),
        {ok, Stability} ?= warren_agent_broker:call(Broker, rabbit_feature_flags, get_stability, [?FLAG]),
        case Stability of
            undefined -> {ok, {Name, not_found}};
            _ -> read_key(Broker, atom_to_binary(Name))
        end
    end.

-spec read_key(broker(), key()) -> warren_agent_broker:answer({key(), not_found | term()}).
read_key(Broker, Key) ->
    maybe
        {ok, Value} ?= warren_agent_broker:call(Broker, rabbit_runtime_parameters, value_global, [Key]),
        {ok, {Key, Value}}
    end.

%% Returns the key that a parameter has, or would get.
-spec find_key(broker(), atom()) -> warren_agent_broker:answer(key()).
find_key(Broker, Name) ->
    maybe
        {ok, {<<Binary/binary>>, not_found}} ?= look_up(Broker, Name),
        case warren_agent_broker:call(Broker, rabbit_feature_flags, is_enabled, [?FLAG, non_blocking]) of
            {ok, true} -> {ok, Binary};
            {ok, _} -> {ok, Name};
            Failed -> Failed
        end
    else
        {ok, {Key, _}} -> {ok, Key};
        {error, Reason} -> {error, Reason}
    end.

-spec find_path(broker(), key() | {if_any, [key()]}) -> warren_agent_broker:answer(term()).
find_path(Broker, Key) -> warren_agent_broker:call(Broker, rabbit_db_rtparams, khepri_global_rp_path, [Key]).
