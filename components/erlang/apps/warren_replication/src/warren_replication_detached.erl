%% Runs a change to its end, even if its caller is stopped meanwhile.
%%
%% The workers are stopped whenever the configuration or the store's leader changes. RabbitMQ makes a change
%% in several steps within the caller's process, and never completes one that was cut short.
-module(warren_replication_detached).

-export([run/1]).

%% Returns the function's result, or raises its exception.
-spec run(fun(() -> Result)) -> Result.
run(Function) ->
    Caller = self(),
    {Process, Monitor} = spawn_monitor(fun() -> Caller ! {self(), catch_outcome(Function)} end),
    receive
        {Process, Outcome} ->
            true = demonitor(Monitor, [flush]),
            case Outcome of
                {returned, Result} -> Result;
                {raised, Class, Reason, Stack} -> erlang:raise(Class, Reason, Stack)
            end;
        {'DOWN', Monitor, _, _, Reason} -> exit(Reason)
    end.

%% An uncaught error would be logged with its arguments, which may be passwords.
-spec catch_outcome(fun(() -> Result)) ->
          {returned, Result} | {raised, error | exit | throw, term(), erlang:stacktrace()}.
catch_outcome(Function) ->
    try {returned, Function()}
    catch Class:Reason:Stack -> {raised, Class, Reason, Stack}
    end.
