%% Shares a turn of the inventory among the logs of the queues that are copied.
-module(warren_copies_scans).

-export([scan_logs/5]).

-type queue() :: warren_agent_config:queue().
-type subject() :: warren_agent_inventory:subject().
-type described() :: warren_agent_inventory:described().
%% applied: the log's last applied index then; at: when the cursor was last known to be true.
-type scan() :: #{cursor := warren_copies_queue_log:cursor(), applied := integer(), at := integer()}.

%% Milliseconds of a turn in which logs are read.
-define(BUDGET, 500).

%% Those that have waited longest come first, so that a deep queue does not take every turn. A queue without
%% a leader, or whose log can't be read, is left out.
-spec scan_logs(warren_agent_broker:broker(), [subject()], described(), #{subject() => scan()}, integer()) ->
          #{subject() => scan()}.
scan_logs(Broker, Subjects, Queues, Before, Now) ->
    Leaders = find_leaders(Broker, maps:with([Queue || {Queue, _} <- Subjects], Queues)),
    Deadline = erlang:monotonic_time(millisecond) + ?BUDGET,
    New = #{cursor => warren_copies_queue_log:new(), applied => -1, at => 0},
    Waiting = lists:sort([{At, Subject, Leader, Scan}
                          || {Queue, _} = Subject <- Subjects, #{Queue := Leader} <- [Leaders],
                             #{at := At} = Scan <- [maps:get(Subject, Before, New)]]),
    #{Subject => Next || {_, {_, Exchanges} = Subject, Leader, Scan} <- Waiting,
                         {ok, #{at := At} = Next}
                             <- [scan_log(Broker, Leader, Exchanges, Scan, {Now, Deadline})],
                         At > 0}.

-spec scan_log(warren_agent_broker:broker(), {{atom(), node()}, integer()}, [binary()], scan(),
               {integer(), integer()}) -> warren_agent_broker:answer(scan()).
scan_log(_, {_, Applied}, _, #{applied := Applied, cursor := #{unexamined := 0}} = Scan, {Now, _}) ->
    {ok, Scan#{at := Now}};
%% The queue was deleted and declared again.
scan_log(Broker, {_, Applied} = Leader, Exchanges, #{applied := Last}, Times) when Applied < Last ->
    scan_log(Broker, Leader, Exchanges, #{cursor => warren_copies_queue_log:new(), applied => -1, at => 0},
             Times);
scan_log(Broker, {Server, Applied}, Exchanges, #{cursor := Cursor} = Scan, {Now, Deadline}) ->
    case erlang:monotonic_time(millisecond) < Deadline
        andalso warren_copies_queue_log:examine(Broker, Server, Exchanges, Cursor, Deadline) of
        false -> {ok, Scan};
        {ok, Next} -> {ok, #{cursor => Next, applied => Applied, at => Now}};
        Error -> Error
    end.

%% The leader of each queue that has one, and its last applied index.
-spec find_leaders(warren_agent_broker:broker(), described()) -> #{queue() => {{atom(), node()}, integer()}}.
find_leaders(Broker, Queues) ->
    Servers = #{Queue => Server || Queue := {_, {_, _} = Server} <- Queues},
    #{Queue => {Server, Applied}
      || Node := Led <- warren_agent_watermark_poller:group_by_leader(Servers, Broker),
         {ok, Logs}
             <- [warren_agent_broker:call_each_on(Broker, Node, {ra, key_metrics}, [One || {_, One} <- Led])],
         {{Queue, Server}, #{state := leader, last_applied := Applied}} <- lists:zip(Led, Logs)}.
