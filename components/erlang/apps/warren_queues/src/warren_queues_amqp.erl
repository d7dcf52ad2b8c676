%% Takes messages from a queue by the broker's own client, which needs no user. Whatever is not acknowledged
%% returns to its queue when the channel closes.
-module(warren_queues_amqp).

-export([find_queue/2, count/1, query/2, with_channels/3, take/3]).

-export_type([queue/0]).

%% RabbitMQ's #amqqueue{}.
-type queue() :: tuple().
-type message() :: warren_queues_message:message().

%% Milliseconds to wait for a queue's answer, and for a message that it had a moment ago.
-define(TIMEOUT, 10_000).

-spec find_queue(binary(), binary()) -> queue().
find_queue(Vhost, Name) ->
    case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of
        {ok, Queue} -> Queue;
        {error, not_found} -> throw({failure, missing, Name})
    end.

%% Returns the numbers of ready messages and of consumers, as of now. Of a stream: its offsets, and 0.
-spec count(queue()) -> {non_neg_integer(), non_neg_integer()}.
count(Queue) ->
    Server = amqqueue:get_pid(Queue),
    try
        case amqqueue:get_type(Queue) of
            rabbit_quorum_queue -> element(1, query(Queue, query_stat));
            rabbit_stream_queue ->
                #{first_chunk_id := First, committed_offset := Last} =
                    erpc:call(node(Server), osiris, get_stats, [Server], ?TIMEOUT),
                {max(0, Last - max(0, First) + 1), 0};
            _ ->
                {ok, Ready, Consumers} = rabbit_amqqueue:stat(Queue),
                {Ready, Consumers}
        end
    catch
        _:_ -> throw({failure, silent, element(4, amqqueue:get_name(Queue))})
    end.

%% Returns what a function of rabbit_fifo says of a quorum queue's present state, and the queue's leader.
%%
%% During an upgrade the state has an earlier form. A consistent query would then end the leader, while a
%% local one only fails, and the leader's own RabbitMQ knows the module for that form.
-spec query(queue(), atom()) -> {term(), {atom(), node()}}.
query(Queue, Function) ->
    maybe
        {ok, _, {_, Node} = Leader} ?=
            ra:consistent_query(amqqueue:get_pid(Queue), {erlang, is_tuple, []}, ?TIMEOUT),
        {ok, {_, Value}, _} ?=
            case ra:local_query(Leader, fun rabbit_fifo:Function/1, ?TIMEOUT) of
                {error, function_clause} ->
                    erpc:call(Node, rabbit_fifo_client, local_query, [Leader, Function], ?TIMEOUT);
                Answer -> Answer
            end,
        {Value, Leader}
    else
        _ -> throw({failure, silent, element(4, amqqueue:get_name(Queue))})
    end.

%% A stream can only be read on a broker that has a member of it.
-spec with_channels(queue(), pos_integer(), fun(([pid()]) -> Value)) -> Value.
with_channels(Queue, Count, Function) ->
    Node = case amqqueue:get_type(Queue) of rabbit_stream_queue -> amqqueue:qnode(Queue); _ -> node() end,
    Direct = {amqp_params_direct, none, none, amqqueue:get_vhost(Queue), Node, none, []},
    case amqp_connection:start(Direct, <<"warren queues">>) of
        {ok, Connection} ->
            %% The connection ends with this process, which cleans up even if the connection is closed first.
            _ = process_flag(trap_exit, true),
            true = link(Connection),
            try
                Function([Channel || _ <- lists:seq(1, Count),
                                     {ok, Channel} <- [amqp_connection:open_channel(Connection)]])
            after
                true = unlink(Connection),
                try amqp_connection:close(Connection, ?TIMEOUT) catch exit:_ -> ok end
            end;
        {error, Reason} -> throw({failure, channel, iolist_to_binary(io_lib:format("~0p", [Reason]))})
    end.

%% Takes the next messages, and none beyond them. It waits for those of a quorum queue or a stream.
-spec take(pid(), queue(), pos_integer()) -> [message()].
take(Channel, Queue, Count) ->
    {resource, _, queue, Name} = amqqueue:get_name(Queue),
    case amqqueue:get_type(Queue) of
        %% basic.get would write to the disks for each message, and a single active consumer forbids it.
        rabbit_quorum_queue ->
            Tag = subscribe(Channel, Name, Count, []),
            %% The queue no longer lists a consumer that is cancelled.
            {Consumers, Leader} = query(Queue, query_consumers),
            Keys = [Key || Key := Info <- Consumers, element(2, Info) =:= Tag],
            warren_queues_stored:attach(consume(Channel, Tag, Count), Queue, {Leader, Keys});
        rabbit_stream_queue ->
            Tag = subscribe(Channel, Name, Count, [{<<"x-stream-offset">>, longstr, <<"first">>}]),
            consume(Channel, Tag, Count);
        %% The end of a consumer would delete an auto-delete queue.
        _ -> get(Channel, Name, Count)
    end.

-spec get(pid(), binary(), non_neg_integer()) -> [message()].
get(_, _, 0) -> [];
get(Channel, Name, Count) ->
    case amqp_channel:call(Channel, {'basic.get', 0, Name, false}) of
        {{'basic.get_ok', Tag, Redelivered, Exchange, Key, _}, Content} ->
            [to_message(Tag, Redelivered, Exchange, Key, Content) | get(Channel, Name, Count - 1)];
        {'basic.get_empty', _} -> []
    end.

%% Returns the consumer's tag.
-spec subscribe(pid(), binary(), pos_integer(), list()) -> binary().
subscribe(Channel, Name, Count, Arguments) ->
    {'basic.qos_ok'} = amqp_channel:call(Channel, {'basic.qos', 0, Count, false}),
    Consume = {'basic.consume', 0, Name, <<>>, false, false, false, false, Arguments},
    {'basic.consume_ok', Consumer} = amqp_channel:subscribe(Channel, Consume, self()),
    Consumer.

-spec consume(pid(), binary(), pos_integer()) -> [message()].
consume(Channel, Consumer, Count) ->
    Taken = collect(Consumer, Count),
    {'basic.cancel_ok', _} = amqp_channel:call(Channel, {'basic.cancel', Consumer, false}),
    Taken ++ collect(Consumer, Count - length(Taken)).

-spec collect(binary(), non_neg_integer()) -> [message()].
collect(_, 0) -> [];
collect(Consumer, Count) ->
    receive
        {{'basic.deliver', Consumer, Tag, Redelivered, Exchange, Key}, Content} ->
            [to_message(Tag, Redelivered, Exchange, Key, Content) | collect(Consumer, Count - 1)];
        {'basic.cancel_ok', Consumer} -> [];
        %% Those of earlier consumers, which would pile up.
        {Method, _} when Method =:= 'basic.consume_ok'; Method =:= 'basic.cancel_ok' ->
            collect(Consumer, Count)
    after ?TIMEOUT -> []
    end.

-spec to_message(pos_integer(), boolean(), binary(), binary(), {amqp_msg, tuple(), binary()}) -> message().
to_message(Tag, Redelivered, Exchange, Key, {amqp_msg, Properties, Body}) ->
    #{tag => Tag, redelivered => Redelivered, exchange => Exchange, key => Key, properties => Properties,
      body => Body}.
