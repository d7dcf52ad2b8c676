%% Calls functions in the broker beside this agent, each within a time limit.
%%
%% Only functions that the broker has: none of this code is loaded there. To call one for many items, the
%% broker's own lists:map/2 does it in one request.
-module(warren_agent_broker).

-export([call/4, call_within/5, cast/4, call_on/5, multicall/5, collect_answers/5, call_each/3,
         call_each_on/4, external_fun/2, find_raft_servers/2]).
-export([expect/2, unwrap/1, run_parallel/1, exit_with_result/1]).

-export_type([broker/0, answer/1]).

%% The broker's node; tests answer by a function.
-type broker() :: node() | fun((module(), atom(), [term()]) -> term()).
-type answer(Value) :: {ok, Value} | {error, term()}.

%% Milliseconds. Longer than a healthy broker takes, and short enough for a watermark each second.
-define(TIMEOUT, 1500).
%% Milliseconds for a call that goes through the local broker to another one.
-define(REMOTE_TIMEOUT, 1000).
%% Milliseconds for all functions of run_parallel/1 together.
-define(PARALLEL_TIMEOUT, 2000).

-spec call(broker(), module(), atom(), [term()]) -> answer(term()).
call(Broker, Module, Function, Arguments) -> call_within(?TIMEOUT, Broker, Module, Function, Arguments).

-spec call_within(timeout(), broker(), module(), atom(), [term()]) -> answer(term()).
call_within(Timeout, Broker, Module, Function, Arguments) ->
    try
        case is_atom(Broker) of
            true -> {ok, erpc:call(Broker, Module, Function, Arguments, Timeout)};
            false -> {ok, Broker(Module, Function, Arguments)}
        end
    catch
        Class:Reason -> {error, {Class, Reason}}
    end.

%% Does not wait for the result.
-spec cast(broker(), module(), atom(), [term()]) -> ok.
cast(Broker, Module, Function, Arguments) when is_atom(Broker) ->
    erpc:cast(Broker, Module, Function, Arguments);
cast(Broker, Module, Function, Arguments) ->
    _ = call(Broker, Module, Function, Arguments),
    ok.

%% Calls a function on any broker of the cluster. The call goes through the local broker, since the agent is
%% connected to no other.
-spec call_on(broker(), node(), module(), atom(), [term()]) -> answer(term()).
call_on(Broker, Broker, Module, Function, Arguments) ->
    call(Broker, Module, Function, Arguments);
call_on(Broker, Node, Module, Function, Arguments) ->
    call(Broker, erpc, call, [Node, Module, Function, Arguments, ?REMOTE_TIMEOUT]).

%% Calls a function on all of these brokers at once; an error if one of them does not answer.
-spec multicall(broker(), [node()], module(), atom(), [term()]) -> answer([term()]).
multicall(Broker, Nodes, Module, Function, Arguments) ->
    case call(Broker, erpc, multicall, [Nodes, Module, Function, Arguments, ?REMOTE_TIMEOUT]) of
        {ok, Answers} when is_list(Answers) ->
            case [Value || {ok, Value} <- Answers] of
                Values when length(Values) =:= length(Nodes) -> {ok, Values};
                _ -> {error, {silent, Answers}}
            end;
        {ok, Other} -> {error, Other};
        Error -> Error
    end.

%% Like multicall/5, and leaves out the brokers that do not answer.
-spec collect_answers(broker(), [node()], module(), atom(), [term()]) -> answer(#{node() => term()}).
collect_answers(Broker, Nodes, Module, Function, Arguments) ->
    Request = [Nodes, Module, Function, Arguments, ?REMOTE_TIMEOUT],
    maybe
        {ok, Answers} ?= request_list(Nodes, fun() -> call(Broker, erpc, multicall, Request) end),
        {ok, #{Node => Value || {Node, {ok, Value}} <- lists:zip(Nodes, Answers)}}
    end.

%% Calls a function for each item, in one request.
-spec call_each(broker(), {module(), atom()}, [term()]) -> answer([term()]).
call_each(Broker, Function, Items) ->
    request_list(Items, fun() -> call(Broker, lists, map, [external_fun(Function, 1), Items]) end).

%% Like call_each/3 on any broker, optionally with a second argument that all items share.
-spec call_each_on(broker(), node(), {module(), atom(), term()} | {module(), atom()}, [term()]) ->
          answer([term()]).
call_each_on(Broker, Node, {Module, Function, More}, Items) ->
    Arguments = [external_fun({Module, Function}, 2), Items, [More || _ <- Items]],
    request_list(Items, fun() -> call_on(Broker, Node, lists, zipwith, Arguments) end);
call_each_on(Broker, Node, Function, Items) ->
    request_list(Items, fun() -> call_on(Broker, Node, lists, map, [external_fun(Function, 1), Items]) end).

%% Refers to a function by name, so that the broker runs its own code.
-spec external_fun({module(), atom()}, 1 | 2) -> function().
external_fun({Module, Function}, Arity) -> erlang:make_fun(Module, Function, Arity).

-spec request_list([term()], fun(() -> answer(term()))) -> answer([term()]).
request_list([], _) -> {ok, []};
request_list(_, Request) ->
    case Request() of
        {ok, Results} when is_list(Results) -> {ok, Results};
        {ok, Other} -> {error, {unexpected, Other}};
        {error, Reason} -> {error, Reason}
    end.

%% The Raft server of each of these queues, as the metadata store has it. Queues that do not exist or have no
%% members (classic ones) are left out.
-spec find_raft_servers(broker(), [warren_agent_config:queue()]) ->
          answer(#{warren_agent_config:queue() => {atom(), node()}}).
find_raft_servers(Broker, Queues) ->
    maybe
        {ok, Results} ?= call_each(Broker, {rabbit_amqqueue, lookup},
                                   [{resource, Vhost, queue, Name} || {Vhost, Name} <- Queues]),
        Existing = [{Queue, Record} || {Queue, {ok, Record}} <- lists:zip(Queues, Results)],
        {ok, Servers} ?= call_each(Broker, {amqqueue, get_pid}, [Record || {_, Record} <- Existing]),
        {ok, #{Queue => Server || {{Queue, _}, {_, _} = Server} <- lists:zip(Existing, Servers)}}
    end.

%% ok for the expected answer; any other one is an error.
-spec expect(term(), answer(term())) -> ok | {error, term()}.
expect(Expected, {ok, Expected}) -> ok;
expect(_, {ok, Other}) -> {error, Other};
expect(_, {error, Reason}) -> {error, Reason}.

%% Returns an answer's value, or throws {failed, Reason}.
-spec unwrap(ok | answer(Value)) -> ok | Value.
unwrap(ok) -> ok;
unwrap({ok, Value}) -> Value;
unwrap({error, Reason}) -> throw({failed, Reason}).

%% Runs these functions at once. The results, or an error for each that failed or took too long.
-spec run_parallel([fun(() -> Value)]) -> [answer(Value)].
run_parallel([Only]) -> [{ok, Only()}];
run_parallel(Functions) ->
    Deadline = erlang:monotonic_time(millisecond) + ?PARALLEL_TIMEOUT,
    Running = [spawn_monitor(?MODULE, exit_with_result, [Function]) || Function <- Functions],
    [await_result(One, Deadline) || One <- Running].

%% The entry point of each process of run_parallel/1.
-spec exit_with_result(fun(() -> term())) -> no_return().
exit_with_result(Function) -> exit({given, Function()}).

-spec await_result({pid(), reference()}, integer()) -> answer(term()).
await_result({Process, Monitor}, Deadline) ->
    receive
        {'DOWN', Monitor, process, Process, {given, Value}} -> {ok, Value};
        {'DOWN', Monitor, process, Process, Why} -> {error, Why}
    after max(0, Deadline - erlang:monotonic_time(millisecond)) ->
            true = erlang:demonitor(Monitor, [flush]),
            true = exit(Process, kill),
            {error, timeout}
    end.
