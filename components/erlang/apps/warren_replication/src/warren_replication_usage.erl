%% What a classic queue knows of its use, for a converted one: whether it runs, whether it is empty or
%% unused, who consumes exclusively, and when it was last declared. Channels call it.
-module(warren_replication_usage).

-export([read/1, renew/1, admit_consumer/2, await_rival/1, await_start/1]).

-type usage() :: warren_replication_fifo:usage().

%% Among a consumer's arguments, since a quorum queue does not keep the flag.
-define(EXCLUSIVE, {<<"x-warren-exclusive">>, bool, true}).
%% Milliseconds.
-define(TIMEOUT, 2000).
-define(POLL, 10).
%% Milliseconds that RabbitMQ gives a new quorum queue to start.
-define(START, 5000).
%% Milliseconds in which RabbitMQ deletes an expired queue, or removes the consumers of a closed channel.
-define(GRACE, 250).

%% Returns the queue's use after all that this channel has sent to it. Raises if it does not answer.
-spec read(tuple()) -> usage().
read(Record) ->
    Read = fun() ->
                   %% Publishes wait at low priority, and this command changes nothing.
                   Removal = warren_replication_commands:make_removal({<<>>, self()}),
                   ok = ra:pipeline_command(warren_replication_enqueue:find_leader(Record), Removal, 1, low),
                   receive {'$gen_cast', {queue_event, _, {_, {applied, _}}}} -> query_usage(Record)
                   after ?TIMEOUT -> none
                   end
           end,
    #{} = run_apart(Read).

%% Starts the queue's x-expires again. If RabbitMQ is deleting the queue, it returns once that is done.
-spec renew(tuple()) -> ok | failed.
renew(Record) ->
    Touch = fun() -> warren_replication_expiry:touch_queue(Record) end,
    Result = case run_apart(fun() -> query_usage(Record) end) of
                 #{consumers := [_ | _]} -> ok;
                 #{overdue := true} ->
                     _ = run_apart(Touch),
                     timer:sleep(?GRACE),
                     run_apart(Touch);
                 _ -> run_apart(Touch)
             end,
    case Result of
        ok -> ok;
        _ -> retry_renewal(Record, Touch, warren_replication_clock:now_ms() + ?TIMEOUT)
    end.

%% The queue is being deleted, or elects a leader.
-spec retry_renewal(tuple(), fun(() -> atom()), Until :: integer()) -> ok | failed.
retry_renewal(Record, Touch, Until) ->
    timer:sleep(?GRACE),
    case warren_replication_clock:now_ms() < Until andalso rabbit_amqqueue:exists(amqqueue:get_name(Record))
        andalso run_apart(Touch) of
        ok -> ok;
        false -> failed;
        _ -> retry_renewal(Record, Touch, Until)
    end.

%% Returns what to add to the arguments of a new consumer. A queue that does not answer admits it.
-spec admit_consumer(tuple(), IsExclusive :: boolean()) -> {ok, list()} | in_use.
admit_consumer(Record, IsExclusive) ->
    Added = case IsExclusive of
                true ->
                    {_, Node} = warren_replication_enqueue:find_leader(Record),
                    take_lock(amqqueue:get_name(Record), Node, fun() -> false end, ?TIMEOUT),
                    [?EXCLUSIVE];
                false -> []
            end,
    case has_rival(Record, IsExclusive) andalso timer:sleep(?GRACE) =:= ok
        andalso has_rival(Record, IsExclusive) of
        true -> in_use;
        false -> {ok, Added}
    end.

-spec has_rival(tuple(), IsExclusive :: boolean()) -> boolean().
has_rival(Record, IsExclusive) ->
    case run_apart(fun() -> query_usage(Record) end) of
        #{consumers := Others} ->
            lists:any(fun(Arguments) -> IsExclusive orelse lists:member(?EXCLUSIVE, Arguments) end, Others);
        none -> false
    end.

%% RabbitMQ stores a quorum queue before it starts the queue, and answers a second declarer in between. So one
%% declarer of a new queue goes on, and the others wait here until the queue runs.
-spec await_rival(Name :: tuple()) -> ok.
await_rival(Name) ->
    %% The declaration needs that node anyway.
    Node = warren_replication_metadata:find_leader_node(),
    take_lock({new, Name}, Node, fun() -> rabbit_amqqueue:exists(Name) end, ?START),
    case rabbit_amqqueue:lookup(Name) of
        {ok, Record} -> await_start(Record);
        {error, not_found} -> ok
    end.

%% Returns when a quorum queue has had a leader, or is deleted. Only brokers with a member know the leader.
-spec await_start(tuple()) -> ok.
await_start(Record) ->
    case amqqueue:get_type(Record) =:= rabbit_quorum_queue andalso amqqueue:get_pid(Record) of
        {Cluster, _} = Member ->
            poll(fun() ->
                         warren_replication_raft:find_leader(Cluster) =/= undefined
                             orelse run_apart(fun() -> element(1, ra:members(Member, ?TIMEOUT)) end) =:= ok
                             orelse not rabbit_amqqueue:exists(amqqueue:get_name(Record))
                 end, warren_replication_clock:now_ms() + ?START);
        false -> ok
    end.

%% Keeps the channels that want the same lock waiting until this one has handled its method.
-spec take_lock(term(), node(), IsNeedless :: fun(() -> boolean()), timeout()) -> ok.
take_lock(Key, Node, IsNeedless, Timeout) ->
    Channel = self(),
    Reply = alias([reply]),
    Until = warren_replication_clock:now_ms() + Timeout,
    Lock = fun() -> IsNeedless() orelse global:set_lock({{?MODULE, Key}, self()}, [Node], 0) end,
    %% The lock ends with this process. A STOMP connection answers a system message as a channel does.
    _ = spawn(fun() ->
                      poll(Lock, Until),
                      Reply ! {Reply, locked},
                      try sys:statistics(Channel, get, infinity) catch exit:_ -> ended end
              end),
    receive {Reply, locked} -> ok
    after Timeout ->
        _ = unalias(Reply),
        receive {Reply, locked} -> ok after 0 -> ok end
    end.

-spec poll(fun(() -> boolean()), Until :: integer()) -> ok.
poll(IsDone, Until) ->
    case IsDone() orelse warren_replication_clock:now_ms() >= Until of
        true -> ok;
        false ->
            timer:sleep(?POLL),
            poll(IsDone, Until)
    end.

-spec query_usage(tuple()) -> usage().
query_usage(Record) ->
    element(2, warren_replication_fifo:query(warren_replication_enqueue:find_leader(Record), read_usage, [],
                                             ?TIMEOUT)).

%% A message that it does not expect, such as a late answer, would end the channel. Erlang logs an error.
-spec run_apart(fun(() -> Result)) -> none | Result.
run_apart(Function) ->
    Caller = self(),
    {Process, Monitor} = spawn_monitor(fun() -> Caller ! {self(), Function()} end),
    receive
        {Process, Result} ->
            demonitor(Monitor, [flush]),
            Result;
        {'DOWN', Monitor, _, _, _} -> none
    end.
