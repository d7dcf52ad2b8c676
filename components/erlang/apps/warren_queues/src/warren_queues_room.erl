%% How much a queue can take before it drops something.
%%
%% A full queue with `drop-head` confirms each new message, and drops its oldest. With `reject-publish-dlx`,
%% it refuses the message, but also sends a copy to the dead-letter queue, which still has the original.
-module(warren_queues_room).

-export([measure/1, weigh/1, take/2]).

-export_type([room/0]).

-type queue() :: warren_queues_amqp:queue().
%% Messages and bytes.
-type room() :: {integer() | infinity, integer() | infinity}.

-define(UNLIMITED, {infinity, infinity}).
%% Bytes for the header that a redrive adds.
-define(ADDED, 64).

%% A queue with `reject-publish` has no limit here, since it refuses by itself.
-spec measure(queue()) -> room().
measure(Queue) ->
    try
        case amqqueue:get_type(Queue) of
            rabbit_quorum_queue -> measure_quorum(Queue);
            rabbit_stream_queue -> ?UNLIMITED;
            _ -> measure_classic(Queue)
        end
    catch
        _:_ -> throw({failure, silent, element(4, amqqueue:get_name(Queue))})
    end.

%% Counts as rabbit_fifo:is_over_limit/1 does.
-spec measure_quorum(queue()) -> room().
measure_quorum(Queue) ->
    {#{config := Config} = State, _} = warren_queues_amqp:query(Queue, overview),
    Sum = fun(Keys) -> lists:sum([maps:get(Key, State) || Key <- Keys]) end,
    case Config of
        #{overflow_strategy := reject_publish} -> ?UNLIMITED;
        #{max_length := Messages, max_bytes := Bytes} ->
            {subtract(Messages, Sum([num_ready_messages, num_delayed_messages, num_discarded,
                                     num_discard_checked_out])),
             subtract(Bytes, Sum([enqueue_message_bytes, discard_message_bytes,
                                  discard_checkout_message_bytes]))}
    end.

-spec measure_classic(queue()) -> room().
measure_classic(Queue) ->
    Read = fun(Key, Choose) -> rabbit_queue_type_util:args_policy_lookup(Key, Choose, Queue) end,
    case Read(<<"overflow">>, fun(_Policy, Argument) -> Argument end) of
        <<"reject-publish">> -> ?UNLIMITED;
        _ ->
            [{_, Messages}, {_, Bytes}] = rabbit_amqqueue:info(Queue, [messages_ready, message_bytes_ready]),
            {subtract(Read(<<"max-length">>, fun min/2), Messages),
             subtract(Read(<<"max-length-bytes">>, fun min/2), Bytes)}
    end.

%% Returns the most bytes that a message takes. A quorum queue counts its properties too.
-spec weigh(warren_queues_message:message()) -> pos_integer().
weigh(#{properties := Properties, body := Body}) ->
    byte_size(Body) + erlang:external_size(Properties) + ?ADDED.

%% Returns whether a message fits, and the room after it. Once one has not, no smaller one overtakes it.
-spec take(non_neg_integer(), room()) -> {boolean(), room()}.
take(Size, {Messages, Bytes}) ->
    {Messages >= 1 andalso Bytes >= Size, {subtract(Messages, 1), subtract(Bytes, Size)}}.

-spec subtract(integer() | undefined | infinity, integer()) -> integer() | infinity.
subtract(Limit, Used) when is_integer(Limit) -> Limit - Used;
subtract(_, _) -> infinity.
