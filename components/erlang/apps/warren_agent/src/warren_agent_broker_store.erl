%% What fencing stores in the brokers: the role and the fenced users in RabbitMQ's metadata store, state in
%% the memory of the running brokers, users' limits, and each broker's gate.
%%
%% The gate is `connection_max`, RabbitMQ's limit of connections to one node. It is 0 in the configuration of
%% fenced brokers, so that a broker that starts accepts nobody until the users' limits are right. MQTT and
%% streams have limits of their own, which are 0 and lifted with it.
-module(warren_agent_broker_store).

-export([read_role/1, raise_role/3, read_vouched_boot/1, read_drill_time/1, read_backup_times/1,
         read_declared/1, is_deployed_unfenced/1, read_lost_regions/2]).
-export([read_brokers/2, write_memory/3, open_gates/2, is_gate_shut/1, set_user_limits/3,
         can_any_user_connect/2]).

-export_type([limits/0, broker_state/0, declared/0]).

%% Limits by user, as RabbitMQ has them.
-type limits() :: #{binary() => #{binary() => integer()}}.
%% What the stack declares: the role, the users that a closed region refuses, and dr.lost.
-type declared() :: #{declared := none | warren_agent_role:role(), users := limits(), lost := [binary()]}.
%% A running broker. life: identifies the run of its RabbitMQ, which may end while its Erlang VM goes on.
-type broker_state() :: #{node := node(), life := term(), memory := none | warren_agent_role:memory(),
                          shut := boolean()}.
-type broker() :: warren_agent_broker:broker().

%% Global parameters.
-define(ROLE, warren_role).
-define(FENCE, warren_fence).
-define(ITEMS, warren_declared).
-define(VOUCHED, warren_promoted).
-define(DRILLED, warren_drilled).
-define(BACKED_UP, warren_backed_up).
%% A key of the environment of RabbitMQ's application.
-define(MEMORY, warren_memory).
-define(ACTOR, <<"warren">>).
-define(CONNECTIONS, <<"max-connections">>).
%% AMQP's gate is opened last, since it alone decides whether a broker counts as shut.
-define(GATES, [{rabbitmq_mqtt, max_connections}, {rabbitmq_stream, max_connections},
                {rabbit, connection_max}]).

-spec read_role(broker()) -> warren_agent_broker:answer(none | warren_agent_role:role()).
read_role(Broker) -> read_parameter(Broker, ?ROLE, none, fun warren_agent_role:from_fields/1).

%% Replaces the role that was read by a higher one. Fails if it has changed since.
-spec raise_role(broker(), none | warren_agent_role:role(), warren_agent_role:role()) -> ok | {error, term()}.
raise_role(Broker, Old, New) -> warren_agent_parameter:swap(Broker, ?ROLE, to_pairs(Old), to_pairs(New)).

%% RabbitMQ stores a JSON object as a list of pairs.
-spec to_pairs(none | warren_agent_role:role()) -> not_found | [{binary(), term()}].
to_pairs(none) -> not_found;
to_pairs(Role) ->
    [{atom_to_binary(Name), Value}
     || Name := Value <- maps:iterator(warren_agent_role:to_fields(Role), ordered)].

%% Reads the epoch and the boot in which a failover lets the region open without a quorum.
-spec read_vouched_boot(broker()) -> warren_agent_broker:answer(none | warren_agent_role:vouched()).
read_vouched_boot(Broker) ->
    read_parameter(Broker, ?VOUCHED, none, fun(#{<<"epoch">> := Epoch, <<"boot">> := Boot}) -> {Epoch, Boot};
                                              (_) -> error
                                           end).

%% Returns the time of the last successful drill, in seconds since 1970; 0 if there was none.
-spec read_drill_time(broker()) -> warren_agent_broker:answer(non_neg_integer()).
read_drill_time(Broker) -> read_parameter(Broker, ?DRILLED, 0, fun parse_time/1).

%% Returns the times of the last backup, and of the last one that found a gap, in the same form.
-spec read_backup_times(broker()) -> warren_agent_broker:answer(#{time := integer(), gap := term()}).
read_backup_times(Broker) ->
    read_parameter(Broker, ?BACKED_UP, #{time => 0, gap => 0},
                   fun(Object) ->
                           case parse_time(Object) of
                               error -> error;
                               Time -> #{time => Time, gap => maps:get(<<"gap">>, Object, 0)}
                           end
                   end).

-spec parse_time(term()) -> integer() | error.
parse_time(#{<<"time">> := Time}) when is_integer(Time) -> Time;
parse_time(_) -> error.

%% Reads the role and the fenced users of the stack, as the topology job has imported them.
-spec read_declared(broker()) -> warren_agent_broker:answer(declared()).
read_declared(Broker) ->
    read_parameter(Broker, ?FENCE, #{declared => none, users => #{}, lost => []},
                   fun(Object) ->
                           case {warren_agent_role:from_fields(Object), Object} of
                               {{_, _} = Role, #{<<"users">> := Users}} ->
                                   #{declared => Role, lost => maps:get(<<"lost">>, Object, []),
                                     users => #{User => to_map(Limits) || User := Limits <- to_map(Users)}};
                               _ -> error
                           end
                   end).

%% Says whether a topology job has applied a document without a fence, and none with one has begun. A job
%% that replicates queues lists its items before it imports any (warren_topology_pass).
-spec is_deployed_unfenced(broker()) -> warren_agent_broker:answer(boolean()).
is_deployed_unfenced(Broker) ->
    read_parameter(Broker, ?ITEMS, false,
                   fun(Items) ->
                           not lists:member(<<"/api/global-parameters/warren_fence">>,
                                            maps:get(<<"global_parameters">>, Items, []))
                   end).

%% The regions that the stack declares lost; none if it declares another role than this one.
-spec read_lost_regions(broker(), warren_agent_role:role()) -> warren_agent_broker:answer([binary()]).
read_lost_regions(Broker, Role) ->
    read_parameter(Broker, ?FENCE, [], fun(Object) ->
                                               case warren_agent_role:from_fields(Object) of
                                                   Role -> maps:get(<<"lost">>, Object, []);
                                                   _ -> []
                                               end
                                       end).

%% RabbitMQ may store a JSON object as a list of pairs.
-spec to_map(map() | [{binary(), term()}]) -> #{binary() => term()}.
to_map(Object) when is_map(Object) -> Object;
to_map(Object) -> maps:from_list(Object).

%% Returns a global parameter as Parse converts it, or Missing. An unexpected value is an error.
-spec read_parameter(broker(), atom(), Missing, fun((map()) -> Value | error)) ->
          warren_agent_broker:answer(Missing | Value).
read_parameter(Broker, Name, Missing, Parse) ->
    case warren_agent_parameter:read_latest(Broker, Name) of
        {ok, not_found} -> {ok, Missing};
        {ok, Value} when is_list(Value) ->
            case Parse(maps:from_list(Value)) of
                error -> {error, {unexpected, Value}};
                Parsed -> {ok, Parsed}
            end;
        {ok, _} -> {error, {unexpected, Name}};
        {error, Reason} -> {error, Reason}
    end.

%% Reads the memory and the gate of each running broker; an error if one of them does not answer.
-spec read_brokers(broker(), [node()]) -> warren_agent_broker:answer([broker_state()]).
read_brokers(_, []) -> {error, no_broker_runs};
read_brokers(Broker, Running) ->
    maybe
        {ok, Lives} ?= warren_agent_broker:multicall(Broker, Running, erlang, whereis, [rabbit_sup]),
        {ok, Memories} ?= warren_agent_broker:multicall(Broker, Running, application, get_env,
                                                        [rabbit, ?MEMORY, none]),
        {ok, Gates} ?= warren_agent_broker:multicall(Broker, Running, application, get_env,
                                                     [rabbit, connection_max, infinity]),
        {ok, [#{node => Node, life => Life, memory => current_memory(Life, Memory), shut => Gate =:= 0}
              || {Node, {Life, Memory, Gate}} <- lists:zip(Running, lists:zip3(Lives, Memories, Gates))]}
    end.

-spec current_memory(term(), term()) -> none | warren_agent_role:memory().
current_memory(Life, {Life, Memory}) -> Memory;
current_memory(_, _) -> none.

%% Updates the brokers' memory, and wakes the agents beside those that change.
-spec write_memory(broker(), [broker_state()], warren_agent_role:memory()) -> ok | {error, term()}.
write_memory(Broker, Brokers, Memory) ->
    apply_to_each([Node || #{memory := Current} = Node <- Brokers, Current =/= Memory],
                  fun(#{node := Node, life := Life}) ->
                          Answer = warren_agent_broker:call_on(Broker, Node, application, set_env,
                                                               [rabbit, ?MEMORY, {Life, Memory}]),
                          ok = warren_agent_worker:wake(Broker, Node, warren_agent_fence),
                          Answer
                  end).

-spec open_gates(broker(), [broker_state()]) -> ok | {error, term()}.
open_gates(Broker, Brokers) ->
    apply_to_each([{Node, Gate} || #{shut := true, node := Node} <- Brokers, Gate <- ?GATES],
                  fun({Node, {Application, Key}}) ->
                          warren_agent_broker:call_on(Broker, Node, application, set_env,
                                                      [Application, Key, infinity])
                  end).

%% Whether the gate of the broker beside this agent is shut; an error while its RabbitMQ does not run.
-spec is_gate_shut(broker()) -> warren_agent_broker:answer(boolean()).
is_gate_shut(Broker) ->
    maybe
        {ok, Life} ?= warren_agent_broker:call(Broker, erlang, whereis, [rabbit_sup]),
        true ?= is_pid(Life),
        {ok, Gate} ?=
            warren_agent_broker:call(Broker, application, get_env, [rabbit, connection_max, infinity]),
        {ok, Gate =:= 0}
    else
        false -> {error, not_running};
        Error -> Error
    end.

%% Gives users their limits, or a limit of 0 connections.
-spec set_user_limits(broker(), limits(), open | closed) -> ok | {error, term()}.
set_user_limits(Broker, Fenced, To) ->
    maybe
        {ok, Users} ?= read_user_limits(Broker, Fenced),
        apply_to_each([{User, Wanted}
                       || {User, Current} <- Users, Wanted <- [desired_limits(maps:get(User, Fenced), To)],
                          maps:with(maps:keys(Wanted), Current) =/= Wanted],
                      fun({User, Wanted}) ->
                              warren_agent_broker:call(Broker, rabbit_auth_backend_internal, set_user_limits,
                                                       [User, Wanted, ?ACTOR])
                      end)
    end.

-spec can_any_user_connect(broker(), limits()) -> warren_agent_broker:answer(boolean()).
can_any_user_connect(Broker, Fenced) ->
    maybe
        {ok, Users} ?= read_user_limits(Broker, Fenced),
        {ok, lists:any(fun({_, Current}) -> maps:get(?CONNECTIONS, Current, -1) =/= 0 end, Users)}
    end.

%% Returns those of the users that exist, with their current limits.
-spec read_user_limits(broker(), limits()) -> warren_agent_broker:answer([{binary(), map()}]).
read_user_limits(Broker, Fenced) ->
    Users = maps:keys(Fenced),
    maybe
        {ok, Limits} ?= warren_agent_broker:call_each(Broker, {rabbit_auth_backend_internal, get_user_limits},
                                                      Users),
        {ok, [{User, Current} || {User, Current} <- lists:zip(Users, Limits), is_map(Current)]}
    end.

-spec desired_limits(#{binary() => integer()}, open | closed) -> #{binary() => integer()}.
desired_limits(Limits, open) -> Limits;
desired_limits(Limits, closed) -> Limits#{?CONNECTIONS => 0}.

-spec apply_to_each([Item], fun((Item) -> warren_agent_broker:answer(term()))) -> ok | {error, term()}.
apply_to_each(Items, Do) ->
    case [Answer || Item <- Items, Answer <- [warren_agent_broker:expect(ok, Do(Item))], Answer =/= ok] of
        [] -> ok;
        [Error | _] -> Error
    end.
