%% Moves a message of AMQP 1.0 or MQTT in the form in which its queue stores it.
%%
%% A channel converts it to AMQP 0-9-1, which has no `subject`, no footer, and no type of an ID.
-module(warren_queues_stored).

-export([find_consumer/2, attach/3, publish_all/2]).

-type queue() :: warren_queues_amqp:queue().
-type message() :: warren_queues_message:message().
-type answer() :: sent | refused | unconfirmed | missing.

%% Milliseconds to wait for a queue's answer, and for a confirm.
-define(TIMEOUT, 10_000).
-define(CONFIRM_TIMEOUT, 60_000).

%% Returns the key under which a quorum queue knows a consumer that is not cancelled yet.
-spec find_consumer(queue(), Tag :: binary()) -> term().
find_consumer(Queue, Tag) ->
    case ra:consistent_query(amqqueue:get_pid(Queue), {rabbit_fifo, query_consumers, []}, ?TIMEOUT) of
        {ok, Consumers, Leader} -> {Leader, [Key || Key := Info <- Consumers, element(2, Info) =:= Tag]};
        _ -> fail(Queue)
    end.

%% Adds the key `stored` to those that need it. Messages: all that the consumer has got, in their order, by
%% which the queue numbers them.
-spec attach([message()], queue(), Consumer :: term()) -> [message()].
attach([], _, _) -> [];
attach(Messages, Queue, Consumer) ->
    maybe
        {Leader, [Key]} ?= Consumer,
        {ok, Found} ?= ra:aux_command(Leader, {get_checked_out, Key, lists:seq(0, length(Messages) - 1)}),
        true ?= length(Found) =:= length(Messages),
        [case Stored of
             {mc, Protocol, _, _} when Protocol =/= mc_amqpl -> Message#{stored => Stored};
             _ -> Message
         end || {Message, {_, {_, Stored}}} <- lists:zip(Messages, Found)]
    else
        _ -> fail(Queue)
    end.

-spec fail(queue()) -> no_return().
fail(Queue) -> throw({failure, silent, element(4, amqqueue:get_name(Queue))}).

%% Returns the queue's answer to each. A queue numbers the messages of each process, so each call has its own.
-spec publish_all([message()], queue()) -> [answer()].
publish_all(Messages, Queue) ->
    Numbered = lists:enumerate([Stored || #{stored := Stored} <- Messages]),
    Publish = fun() ->
                      {Client, Answers} = lists:foldl(fun(One, Sent) -> publish(One, Queue, Sent) end,
                                                      {rabbit_queue_type:init(), #{}}, Numbered),
                      await_answers(length(Numbered), Client, Answers)
              end,
    Answers = try erpc:call(node(), Publish, 2 * ?CONFIRM_TIMEOUT) catch _:_ -> #{} end,
    [maps:get(Number, Answers, unconfirmed) || {Number, _} <- Numbered].

-spec publish({pos_integer(), term()}, queue(), {term(), map()}) -> {term(), map()}.
publish({Number, Stored}, Queue, {Client, Answers}) ->
    {ok, Next, Actions} = rabbit_queue_type:deliver([Queue], Stored, #{correlation => Number}, Client),
    {Next, maps:merge(Answers, read_answers(Actions))}.

-spec await_answers(non_neg_integer(), term(), map()) -> #{pos_integer() => answer()}.
await_answers(Count, _, Answers) when map_size(Answers) =:= Count -> Answers;
await_answers(Count, Client, Answers) ->
    receive
        {'$gen_cast', {queue_event, Name, Event}} ->
            case rabbit_queue_type:handle_event(Name, Event, Client) of
                {ok, Next, Actions} -> await_answers(Count, Next, maps:merge(Answers, read_answers(Actions)));
                _ -> maps:merge(maps:from_keys(lists:seq(1, Count), missing), Answers)
            end
    after ?CONFIRM_TIMEOUT -> Answers
    end.

-spec read_answers([tuple()]) -> #{pos_integer() => answer()}.
read_answers(Actions) ->
    maps:merge(#{Number => sent || {settled, _, Numbers} <- Actions, Number <- Numbers},
               #{Number => refused || {rejected, _, _, Numbers} <- Actions, Number <- Numbers}).
