%% What a classic queue knows of its use, for a converted one: whether it is empty or unused, who consumes
%% exclusively, and when it was last declared. Channels call it.
-module(warren_replication_usage).

-export([read/1, renew/1, admit_consumer/2]).

-type usage() :: warren_replication_fifo:usage().

%% Among a consumer's arguments, since a quorum queue does not keep the flag.
-define(EXCLUSIVE, {<<"x-warren-exclusive">>, bool, true}).
%% Milliseconds.
-define(TIMEOUT, 2000).
%% Milliseconds in which RabbitMQ deletes an expired queue, or removes the consumers of a closed channel.
-define(GRACE, 250).

%% Returns the queue's use after all that this channel has sent to it. Raises if it does not answer.
-spec read(tuple()) -> usage().
read(Record) ->
    Read = fun() ->
                   %% Publishes wait at low priority, and this command changes nothing.
                   Removal = rabbit_fifo:make_checkout({<<>>, self()}, remove, #{}),
                   ok = ra:pipeline_command(warren_replication_enqueue:find_leader(Record), Removal, 1, low),
                   receive {'$gen_cast', {queue_event, _, {_, {applied, _}}}} -> query_usage(Record)
                   after ?TIMEOUT -> none
                   end
           end,
    #{} = run_apart(Read).

%% Starts the queue's x-expires again. If RabbitMQ is deleting the queue, it returns once that is done.
-spec renew(tuple()) -> ok.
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
-spec retry_renewal(tuple(), fun(() -> atom()), Until :: integer()) -> ok.
retry_renewal(Record, Touch, Until) ->
    timer:sleep(?GRACE),
    case warren_replication_clock:now_ms() < Until andalso rabbit_amqqueue:exists(amqqueue:get_name(Record))
        andalso run_apart(Touch) =/= ok of
        true -> retry_renewal(Record, Touch, Until);
        false -> ok
    end.

%% Returns what to add to the arguments of a new consumer. A queue that does not answer admits it.
-spec admit_consumer(tuple(), IsExclusive :: boolean()) -> {ok, list()} | in_use.
admit_consumer(Record, IsExclusive) ->
    Added = case IsExclusive of
                true -> lock_queue(Record), [?EXCLUSIVE];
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

%% Keeps other exclusive consumers waiting until this channel has handled its method.
-spec lock_queue(tuple()) -> ok.
lock_queue(Record) ->
    Channel = self(),
    Reply = alias([reply]),
    {_, Node} = warren_replication_enqueue:find_leader(Record),
    Hold = fun() -> Reply ! {Reply, locked}, rabbit_channel:flush(Channel) end,
    _ = spawn(fun() -> global:trans({{?MODULE, amqqueue:get_name(Record)}, self()}, Hold, [Node]) end),
    receive {Reply, locked} -> ok
    after ?TIMEOUT ->
        _ = unalias(Reply),
        receive {Reply, locked} -> ok after 0 -> ok end
    end.

-spec query_usage(tuple()) -> usage().
query_usage(Record) ->
    element(2, warren_replication_fifo:query(warren_replication_enqueue:find_leader(Record), read_usage, [],
                                             ?TIMEOUT)).

%% A message that it does not expect, such as a late answer, would end the channel.
-spec run_apart(fun(() -> Result)) -> none | Result.
run_apart(Function) ->
    Caller = self(),
    Process = spawn(fun() -> Caller ! {self(), try Function() catch _:_ -> none end} end),
    receive {Process, Result} -> Result end.
