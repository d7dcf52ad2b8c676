%% The last part of the image check: it lets RabbitMQ start, tries its behaviour, and ends the broker.
-module(warren_agent_trial).

-export([start/0, start/1, try_broker/1, run_trials/1]).

-type trial() :: {Behaviour :: string(), fun(() -> term())}.

%% Called by `erl -s` before RabbitMQ starts, with the modules that list further trials.
-spec start() -> ok.
start() -> start([]).

-spec start([module()]) -> ok.
start(Modules) ->
    %% RabbitMQ starts other nodes, which need no check.
    true = os:unsetenv("ERL_AFLAGS"),
    _ = spawn(?MODULE, try_broker, [Modules]),
    ok.

-spec try_broker([module()]) -> no_return().
try_broker(Modules) ->
    await_broker(),
    Own = {"keep a global parameter for an agent", fun try_parameter/0},
    end_check(run_trials([Own | [One || Module <- Modules, One <- Module:list_trials()]])).

%% `erl` reports that it has started when RabbitMQ's boot has returned. A boot that fails ends the node.
-spec await_broker() -> ok.
await_broker() ->
    case init:get_status() of
        {started, _} -> ok;
        _ ->
            timer:sleep(50),
            await_broker()
    end.

%% Returns the first trial that raises, and why.
-spec run_trials([trial()]) -> ok | {failed, string(), Reason :: term()}.
run_trials([]) -> ok;
run_trials([{Behaviour, Try} | Later]) ->
    try Try() of _ -> run_trials(Later) catch _:Reason -> {failed, Behaviour, Reason} end.

%% The topology job and the commands write a parameter by RabbitMQ's own function, and agents replace it.
-spec try_parameter() -> term().
try_parameter() ->
    %% Without the time limit of a call, since the Job may get little of a processor.
    Broker = fun erlang:apply/3,
    ok = warren_agent_parameter:write(Broker, warren_tried, 1),
    {ok, 1} = warren_agent_parameter:read_latest(Broker, warren_tried),
    ok = warren_agent_parameter:swap(Broker, warren_tried, 1, 2),
    {error, _} = warren_agent_parameter:swap(Broker, warren_tried, 1, 3),
    {ok, 2} = warren_agent_parameter:read_latest(Broker, warren_tried),
    {ok, 2} = warren_agent_parameter:read(Broker, warren_tried).

-spec end_check(ok | {failed, string(), term()}) -> no_return().
end_check(ok) ->
    io:format("it has all that agents call, and behaves as warren expects~n"),
    halt(0);
end_check({failed, Behaviour, Reason}) ->
    io:format("FAILED: the RabbitMQ of this image does not ~ts (~0tP). Stay with the image before it "
              "(broker.version, broker.image), or use a release of warren that knows this one.~n",
              [Behaviour, Reason, 12]),
    halt(1).
