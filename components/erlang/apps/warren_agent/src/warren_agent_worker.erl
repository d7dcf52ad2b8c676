%% The behaviour of the agent's workers: a process that takes a turn at an interval, and may fail by itself.
%%
%% If a callback raises, the worker starts anew at its next turn; the failure is counted and logged. A worker
%% that exceeds its memory limit is killed, and restarted by the supervisor.
-module(warren_agent_worker).

-behaviour(gen_server).

-export([start_link/3, child_spec/3, wake/1, wake/3, last_measurement/2, limit_heap/0]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-export_type([context/0]).

%% broker: whom all workers ask; name: this node; clock: milliseconds since 1970.
-type context() :: #{broker := warren_agent_broker:broker(), name := atom(), clock := fun(() -> integer()),
                     files := #{atom() => file:filename()}, port := inet:port_number()}.

%% A worker has a state, and start/1 and tick/2; or it has none, and measure/1, whose result
%% last_measurement/2 returns.
-callback start(context()) -> term().
-callback tick(term(), context()) -> term().
-callback measure(context()) -> term().
%% A message that arrives between two turns.
-callback handle_message(term(), term(), context()) -> term().
-callback stop(term(), context()) -> term().

-optional_callbacks([start/1, tick/2, measure/1, handle_message/3, stop/2]).

%% next: the timer of the next turn.
-record(worker, {module :: module(), every :: pos_integer(), context :: context(), state :: term(),
                 next :: reference()}).

%% Words: 16 MiB, and more for each byte of the configuration, since the workers have data for each queue.
-define(BASE_HEAP_WORDS, 2 * 1024 * 1024).
-define(WORDS_PER_BYTE, 4).
%% Milliseconds between two turns of a worker that others keep waking.
-define(WAKE_DELAY, 50).

%% Interval: milliseconds between two turns.
-spec child_spec(module(), pos_integer(), context()) -> supervisor:child_spec().
child_spec(Module, Interval, Context) ->
    #{id => Module, start => {?MODULE, start_link, [Module, Interval, Context]}, shutdown => 2000}.

-spec start_link(module(), pos_integer(), context()) -> gen_server:start_ret().
start_link(Module, Interval, Context) ->
    gen_server:start_link({local, registered_name(Module)}, ?MODULE, {Module, Interval, Context}, []).

%% Makes a worker take its next turn at once, since something that it reads has changed.
-spec wake(module()) -> ok.
wake(Module) -> gen_server:cast(registered_name(Module), soon).

%% Agents of all releases wake each other's fence by this name.
-spec registered_name(module()) -> atom().
registered_name(warren_agent_fence) -> warden_fence;
registered_name(Module) -> Module.

%% Wakes a worker of the agent beside any broker, by way of that broker, which has none of this code.
-spec wake(warren_agent_broker:broker(), node(), module()) -> ok.
wake(Broker, Node, Module) ->
    Worker = {registered_name(Module), warren_agent_node:agent_node(Node)},
    warren_agent_broker:cast(Broker, erpc, cast, [Node, gen_server, cast, [Worker, soon]]).

%% What a worker has measured last. Default: while another agent of the region is active, or before the first
%% turn.
-spec last_measurement(module(), Default) -> term() | Default.
last_measurement(Module, Default) ->
    case warren_agent_node:is_active() of
        true -> warren_agent_cache:get({measured, Module}, Default);
        false -> Default
    end.

%% Sets the memory limit of the calling process, for the present configuration.
-spec limit_heap() -> ok.
limit_heap() ->
    Words = ?BASE_HEAP_WORDS + ?WORDS_PER_BYTE * warren_agent_cache:get(config_bytes, 0),
    _ = process_flag(max_heap_size, #{size => Words, kill => true, error_logger => true}),
    ok.

-spec init({module(), pos_integer(), context()}) -> {ok, #worker{}}.
init({Module, Interval, Context}) ->
    _ = process_flag(trap_exit, true),
    limit_heap(),
    %% function_exported/3 is false for a module that is not loaded.
    {module, Module} = code:ensure_loaded(Module),
    {ok, #worker{module = Module, every = Interval, context = Context,
                 state = call_optional(Module, start, [Context], none),
                 next = erlang:send_after(0, self(), tick)}}.

-spec handle_info(term(), #worker{}) -> {noreply, #worker{}}.
handle_info(tick, #worker{module = Module, every = Interval, context = Context} = Worker) ->
    limit_heap(),
    Began = erlang:monotonic_time(millisecond),
    Next = run_guarded(fun(State) -> run_turn(Module, State, Context) end, Worker),
    Took = erlang:monotonic_time(millisecond) - Began,
    warren_agent_cache:put({turn, Module}, Took),
    {noreply, Next#worker{next = erlang:send_after(max(Interval - Took, Interval div 10), self(), tick)}};
handle_info(Message, #worker{module = Module, context = Context} = Worker) ->
    Handle = fun(State) -> call_optional(Module, handle_message, [Message, State, Context], State) end,
    {noreply, run_guarded(Handle, Worker)}.

-spec run_turn(module(), term(), context()) -> term().
run_turn(Module, State, Context) ->
    case erlang:function_exported(Module, measure, 1) of
        true ->
            warren_agent_cache:put({measured, Module}, Module:measure(Context)),
            State;
        false -> Module:tick(State, Context)
    end.

-spec run_guarded(fun((term()) -> term()), #worker{}) -> #worker{}.
run_guarded(Function, #worker{module = Module, context = Context, state = State} = Worker) ->
    try
        Worker#worker{state = Function(State)}
    catch
        Class:Reason:Stack ->
            warren_agent_log:failure(Module, raised, "~ts failed and begins anew: ~tp:~tp at ~tp",
                                     [Module, Class, Reason, lists:sublist(Stack, 3)]),
            ok = terminate(Reason, Worker),
            Worker#worker{state = call_optional(Module, start, [Context], none)}
    end.

-spec handle_call(term(), gen_server:from(), #worker{}) -> {reply, ok, #worker{}}.
handle_call(_, _, Worker) -> {reply, ok, Worker}.

-spec handle_cast(term(), #worker{}) -> {noreply, #worker{}}.
handle_cast(soon, #worker{next = Timer} = Worker) ->
    case erlang:cancel_timer(Timer) of
        false -> {noreply, Worker};
        Left -> {noreply, Worker#worker{next = erlang:send_after(min(Left, ?WAKE_DELAY), self(), tick)}}
    end;
handle_cast(_, Worker) -> {noreply, Worker}.

-spec terminate(term(), #worker{}) -> ok.
terminate(_, #worker{module = Module, context = Context, state = State}) ->
    try call_optional(Module, stop, [State, Context], ok) of
        _ -> ok
    catch
        Class:Reason -> warren_agent_log:info("~ts did not stop cleanly: ~tp:~tp", [Module, Class, Reason])
    end.

%% The result of an optional callback, or Default.
-spec call_optional(module(), atom(), [term()], term()) -> term().
call_optional(Module, Function, Arguments, Default) ->
    case erlang:function_exported(Module, Function, length(Arguments)) of
        true -> apply(Module, Function, Arguments);
        false -> Default
    end.
