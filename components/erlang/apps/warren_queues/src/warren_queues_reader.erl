%% Looks at messages, and leaves them in their queue.
%%
%% A quorum queue is asked as `rabbitmq-queues peek` asks it, which delivers nothing. A delivery would change
%% it: basic.nack moves a message to the end of a queue without a delivery limit, and all other ways back
%% count towards the limit. A classic queue can only deliver; its messages keep their places, and are marked
%% as redelivered.
-module(warren_queues_reader).

-export([read_first/3, measure_ages/1, map_first/3]).

-type queue() :: warren_queues_amqp:queue().
-type message() :: warren_queues_message:message().

%% Bytes of all bodies in one answer, which passes through the broker's memory several times.
-define(BYTES, 1_048_576).
%% Milliseconds after which no further queue is asked for its age.
-define(AGES_TIMEOUT, 20_000).

-spec read_first(binary(), binary(), pos_integer()) -> term().
read_first(Vhost, Name, Count) ->
    Describe = fun(Message) -> warren_queues_message:describe(Message, ?BYTES div Count) end,
    warren_queues_command:answer(
      fun() -> map_first(Describe, warren_queues_amqp:find_queue(Vhost, Name), Count) end).

%% Returns a function's value for each of the first ready messages.
-spec map_first(fun((message()) -> Value), queue(), non_neg_integer()) -> [Value].
map_first(Function, Queue, Limit) ->
    {Ready, _} = warren_queues_amqp:count(Queue),
    Count = min(Limit, Ready),
    Take = fun(Channel, Some) -> lists:map(Function, warren_queues_amqp:take(Channel, Queue, Some)) end,
    case amqqueue:get_type(Queue) of
        _ when Count =:= 0 -> [];
        rabbit_quorum_queue ->
            [Function(Message) || Position <- lists:seq(1, Count), Message <- peek(Queue, Position)];
        rabbit_stream_queue ->
            warren_queues_amqp:with_channels(Queue, 1, fun([Channel]) -> Take(Channel, Count) end);
        _ ->
            warren_queues_amqp:with_channels(
              Queue, 1, fun([Channel]) -> [Value || _ <- lists:seq(1, Count), Value <- Take(Channel, 1)] end)
    end.

-spec peek(queue(), pos_integer()) -> [message()].
peek(Queue, Position) ->
    case ask_leader(Queue, {peek, Position}) of
        {ok, {Header, Stored}} ->
            Counts = maps:with([delivery_count, acquired_count],
                               if is_map(Header) -> Header; true -> #{} end),
            Counted = case Counts of
                          #{delivery_count := Count} ->
                              mc:set_annotation(<<"x-delivery-count">>, Count, Stored);
                          _ -> Stored
                      end,
            Content = mc:protocol_state(mc:prepare(read, mc:convert(mc_amqpl, Counted))),
            {Properties, Body} = rabbit_basic:from_content(Content),
            [#{exchange => mc:exchange(Stored), key => hd(mc:routing_keys(Stored) ++ [<<>>]),
               redelivered => Counts =/= #{}, properties => Properties, body => Body}];
        {error, no_message_at_pos} -> [];
        _ -> throw({failure, silent, element(4, amqqueue:get_name(Queue))})
    end.

%% Returns the age of each quorum queue's oldest message in milliseconds; null if the queue does not say.
-spec measure_ages([[binary()]]) -> [non_neg_integer() | null].
measure_ages(Names) ->
    Deadline = erlang:monotonic_time(millisecond) + ?AGES_TIMEOUT,
    [maybe
         true ?= erlang:monotonic_time(millisecond) < Deadline,
         {ok, Queue} ?= rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
         {ok, Oldest} ?= ask_leader(Queue, oldest_entry_timestamp),
         max(0, erlang:system_time(millisecond) - Oldest)
     else
         _ -> null
     end || [Vhost, Name] <- Names].

-spec ask_leader(queue(), term()) -> term().
ask_leader(Queue, Command) ->
    try ra:aux_command(amqqueue:get_pid(Queue), Command) catch exit:Reason -> {error, Reason} end.
