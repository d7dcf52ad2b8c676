%% Collects dead messages while this broker has a memory alarm, so that the alarm ends when its cause does.
%%
%% Erlang frees a message's body only when every process that has seen it has had a major collection. A
%% connection or a channel that has passed on large messages may have none for hours, least of all while the
%% alarm blocks the publishers. RabbitMQ's `background_gc_enabled` would stop every deep queue once a minute,
%% with or without an alarm.
-module(warren_broker_garbage).

-export([start/0]).

%% Milliseconds.
-define(INTERVAL, 3000).

-spec start() -> pid().
start() -> spawn(fun watch_alarms/0).

-spec watch_alarms() -> no_return().
watch_alarms() ->
    timer:sleep(?INTERVAL),
    _ = [garbage_collect(Process)
         || has_memory_alarm(), Process <- processes(), is_worth_collecting(Process)],
    watch_alarms().

-spec has_memory_alarm() -> boolean().
has_memory_alarm() ->
    try is_pid(whereis(rabbit_alarm)) andalso rabbit_alarm:get_alarms() of
        [_ | _] = Alarms -> lists:keymember({resource_limit, memory, node()}, 1, Alarms);
        _ -> false
    catch
        %% RabbitMQ has stopped meanwhile.
        exit:_ -> false
    end.

%% A collection copies the heap, for which a broker in an alarm may have no room. So a process is left alone
%% unless it refers to more binaries than its heap takes.
-spec is_worth_collecting(pid()) -> boolean().
is_worth_collecting(Process) ->
    case process_info(Process, [total_heap_size, garbage_collection_info]) of
        [{_, Heap}, {_, Sizes}] ->
            #{bin_vheap_size := Young, bin_old_vheap_size := Old} = maps:from_list(Sizes),
            Young + Old > Heap;
        undefined -> false
    end.
