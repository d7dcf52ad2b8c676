%% A broker that answers as the test says, and an agent of the stack `dev` beside it.
-module(warren_agent_fake).

-export([broker/1, amqp/0, amqp/1, got/1, delivery/4, heartbeat/1, process/0]).
-export([context/1, reset/0, agent/1, agent/2, active/1, config/1, replicating_config/1, view/1, document/1,
         isolated/1]).

%% Answers: by module and function, a value or a function of the arguments. Other functions do not exist.
%% `parameters` stands for the metadata store of 4.3: a function from a name to a record, none or an error.
broker(#{parameters := Read} = Answers) ->
    Store = #{{rabbit_db_rtparams, khepri_global_rp_path} => fun([Key]) -> Key end,
              {rabbit_feature_flags, get_stability} => undefined, {rabbit_khepri, get_store_id} => store,
              {rabbit_runtime_parameters, value_global} =>
                  fun([Name]) -> case Read(Name) of {_, _, Value} -> Value; _ -> not_found end end,
              {rabbit_khepri, get_many} => fun([{if_any, [Name, _]}, #{favor := consistency}]) ->
                                                   case Read(Name) of
                                                       {_, _, _} = Record -> {ok, #{Name => Record}};
                                                       none -> {ok, #{}};
                                                       Error -> Error
                                                   end end},
    broker(maps:merge(Store, maps:remove(parameters, Answers)));
broker(Answers) ->
    fun(lists, map, [Function, Items]) -> [named(Answers, Function, [Item]) || Item <- Items];
       (lists, zipwith, [Function, Items, More]) ->
            [named(Answers, Function, [Item, One]) || {Item, One} <- lists:zip(Items, More)];
       (erpc, call, [Node, M, F, A, _]) -> ((broker(Answers#{at => Node})))(M, F, A);
       (M, F, A) -> value(Answers, {M, F}, A)
    end.

named(Answers, Function, Arguments) ->
    {module, M} = erlang:fun_info(Function, module),
    {name, F} = erlang:fun_info(Function, name),
    value(Answers, {M, F}, Arguments).

value(Answers, Key, Arguments) ->
    case Answers of
        #{Key := Value} when is_function(Value, 1) -> Value(Arguments);
        #{Key := Value} -> Value;
        _ -> error({not_there, Key, Arguments})
    end.

amqp() -> amqp(#{}).

%% A broker whose AMQP client tells the test what it is asked for (`got/1`).
amqp(Answers) ->
    Test = self(),
    broker(maps:merge(
             #{{amqp_connection, start} => fun(_) -> {ok, process()} end,
               {amqp_connection, open_channel} => fun(_) -> {ok, process()} end,
               {amqp_connection, close} => fun(_) -> Test ! {closed, connection}, ok end,
               {amqp_channel, close} => fun(_) -> Test ! {closed, channel}, ok end,
               {amqp_channel, call} => fun([_, {'basic.qos', _, _, _}]) -> {'basic.qos_ok'};
                                          ([_, {'confirm.select', _}]) -> {'confirm.select_ok'};
                                          ([_, {'queue.declare', 0, Name, true, _, _, _, _, _}]) ->
                                               {'queue.declare_ok', Name, 0, 0} end,
               {amqp_channel, subscribe} => fun([_, Consume, _]) -> Test ! {consumes, Consume} end,
               {amqp_channel, cast} => fun([_, {'basic.ack', Tag, true}]) -> Test ! {acked, Tag};
                                          ([_, Publish, Message]) ->
                                               Test ! {published, {Publish, Message}} end},
             Answers)).

%% The next of these that the test was told.
got(Kind) -> receive {Kind, What} -> What after 0 -> none end.

%% A message of a type, for the consumer of a 'basic.consume'.
delivery(Consume, Tag, Type, Body) ->
    {{'basic.deliver', element(4, Consume), Tag, false, <<>>, <<>>},
     {amqp_msg, erlang:make_tuple(15, undefined, [{1, 'P_basic'}, {12, Type}]), Body}}.

%% One of east's.
heartbeat(Time) -> warren_agent_heartbeat:encode(#{source => <<"east">>, time => Time}).

%% A process that stays until the test ends, such as a connection or a channel of the broker's.
process() ->
    Test = self(),
    spawn(fun() -> Monitor = monitor(process, Test),
                   receive {'DOWN', Monitor, _, _, _} -> ok; stop -> ok end end).

context(Broker) ->
    #{broker => Broker, name => 'warden@a', clock => fun() -> 100_000 end, port => 0, files => #{}}.

%% Begins a test with an empty cache and an empty mailbox.
reset() ->
    _ = ets:whereis(warren_agent_cache) =:= undefined orelse ets:delete(warren_agent_cache),
    warren_agent_cache:new(),
    flush().

flush() -> receive _ -> flush() after 0 -> ok end.

%% The same for the active agent of a region.
agent(Region) -> agent(Region, #{}).

agent(Region, Changed) ->
    reset(),
    warren_agent_cache:put(config, maps:merge(config(Region), Changed)),
    active(true).

active(Active) ->
    warren_agent_cache:put(node, #{connected => true, active => Active, active_node => 'warden@a',
                                   running => ['rabbit@a'], absent => [], unresponsive => []}).

%% West at 1000 s, without replicas. Found: what it has heard.
view(Found) ->
    #{region => <<"west">>, now => 1_000_000, since => 0, boot => <<"b">>, lost => [], request => none,
      replicas => #{}, found => maps:from_list(Found)}.

%% With a fence and federation links, and without the replication, whose plugin a test would have to fake.
config(Region) -> maps:remove(replication, replicating_config(Region)).

replicating_config(Region) ->
    {ok, Config} = warren_agent_config:decode(document("configuration-" ++ atom_to_list(Region))),
    Config.

%% A document that is exchanged with Python.
document(Name) ->
    {ok, Text} = file:read_file("documents/" ++ Name ++ ".json"),
    Text.

%% Runs a test in a process of its own, with which all that it starts ends.
isolated(Test) ->
    fun() ->
            {_, Monitor} = spawn_monitor(fun() -> process_flag(trap_exit, true), reset(), Test(),
                                         exit(passed) end),
            receive {'DOWN', Monitor, process, _, Why} -> passed = Why end
    end.
