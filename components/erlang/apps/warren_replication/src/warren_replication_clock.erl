%% The clock by which the plugin measures durations.
-module(warren_replication_clock).

-export([now_ms/0]).

-spec now_ms() -> warren_replication_progress:time().
now_ms() -> erlang:monotonic_time(millisecond).
