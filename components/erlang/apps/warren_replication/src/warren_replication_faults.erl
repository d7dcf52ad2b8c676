%% Keeps the reason of a failure that the plugin goes on after.
-module(warren_replication_faults).

-export([fall_back/3]).

%% Milliseconds between two lines of one function. An election fails many reads a second.
-define(LOG_EVERY, 60_000).

%% Logs an exception, and returns what stands in for the result. The log gets no arguments, which may be
%% messages or password hashes.
-spec fall_back(Default, Reason :: term(), erlang:stacktrace()) -> Default.
fall_back(Default, Reason, Stack) ->
    Calls = [{Module, Function} || {Module, Function, _, _} <- Stack],
    Own = [Call || {Module, _} = Call <- Calls, lists:prefix("warren_", atom_to_list(Module))],
    Place = lists:sublist(Own ++ Calls, 1),
    _ = claim_turn(Place) andalso
        logger:info("warren_replication: goes on after a failure in ~w: ~ts",
                    [lists:uniq(lists:sublist(Calls, 1) ++ Place),
                     warren_replication_reasons:format_term(Reason)]),
    Default.

%% Processes of RabbitMQ's call it too, also while no worker of the plugin owns a table.
-spec claim_turn(term()) -> boolean().
claim_turn(Place) ->
    Now = warren_replication_clock:now_ms(),
    case persistent_term:get({?MODULE, Place}, none) of
        none ->
            Clock = atomics:new(1, []),
            atomics:put(Clock, 1, Now),
            persistent_term:put({?MODULE, Place}, Clock) =:= ok;
        Clock ->
            Last = atomics:get(Clock, 1),
            Now - Last >= ?LOG_EVERY andalso atomics:compare_exchange(Clock, 1, Last, Now) =:= ok
    end.
