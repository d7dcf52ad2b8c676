%% The agent's log: a line for each event, and the same one at most once a minute.
-module(warren_agent_log).

-export([info/2, throttled/3, failure/4]).

-define(THROTTLE_MS, 60_000).
%% A reason may contain the whole state of a worker.
-define(MAX_LINE_LENGTH, 2000).

-spec info(io:format(), [term()]) -> ok.
info(Format, Arguments) ->
    Time = calendar:system_time_to_rfc3339(erlang:system_time(second), [{offset, "Z"}]),
    io:put_chars([Time, " ", io_lib:format(Format, Arguments, [{chars_limit, ?MAX_LINE_LENGTH}]), "\n"]).

%% Logs an event that may repeat every second. Subject: by which a repetition is recognized.
-spec throttled(term(), io:format(), [term()]) -> ok.
throttled(Subject, Format, Arguments) ->
    Now = erlang:monotonic_time(millisecond),
    case warren_agent_cache:get({said, Subject}, Now - ?THROTTLE_MS) of
        Last when Now - Last >= ?THROTTLE_MS ->
            warren_agent_cache:put({said, Subject}, Now),
            info(Format, Arguments);
        _ -> ok
    end.

%% Logs a failure of a worker, and counts it for the metrics.
-spec failure(module(), term(), io:format(), [term()]) -> ok.
failure(Worker, Subject, Format, Arguments) ->
    warren_agent_cache:increment({failures, Worker}),
    throttled({Worker, Subject}, Format, Arguments).
