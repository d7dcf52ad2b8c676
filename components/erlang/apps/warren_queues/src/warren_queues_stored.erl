%% Moves a message in the form in which its queue stores it.
%%
%% A channel converts it to AMQP 0-9-1, which has no `subject`, no footer, and no type of an ID.
-module(warren_queues_stored).

-export([attach/3, append_copy/2, publish_all/2]).

-type queue() :: warren_queues_amqp:queue().
-type message() :: warren_queues_message:message().
-type answer() :: sent | refused | unconfirmed | missing.

%% Milliseconds to wait for a confirm.
-define(CONFIRM_TIMEOUT, 60_000).
%% Milliseconds for one member to apply a command, and before all are asked again.
-define(ATTEMPT, 15_000).
-define(PAUSE, 200).

%% Adds the keys `original` and `stored`. Messages: all that the consumer has got, in their order, by which
%% the queue numbers them. Consumer: the queue's leader, and its keys for that consumer.
-spec attach([message()], queue(), Consumer :: {term(), [term()]}) -> [message()].
attach([], _, _) -> [];
attach(Messages, Queue, Consumer) ->
    maybe
        {Leader, [Key]} ?= Consumer,
        {ok, Found} ?= ra:aux_command(Leader, {get_checked_out, Key, lists:seq(0, length(Messages) - 1)}),
        true ?= length(Found) =:= length(Messages),
        [case Stored of
             {mc, mc_amqpl, _, _} -> Message#{original => Stored};
             _ -> Message#{original => Stored, stored => Stored}
         end || {Message, {_, {_, Stored}}} <- lists:zip(Messages, Found)]
    else
        _ -> throw({failure, silent, element(4, amqqueue:get_name(Queue))})
    end.

%% Puts a message at the end of the quorum queue that it is from, without its counters. It comes as a dead
%% letter does, which no length, size or missing standby refuses.
-spec append_copy(message(), queue()) -> ok.
append_copy(#{original := Original} = Message, Queue) ->
    #{stored := Copy} = warren_queues_message:drop_counters(Message#{stored => Original}),
    Command = rabbit_fifo:make_enqueue(undefined, undefined, mc:prepare(store, Copy)),
    apply_command(Command, Queue, erlang:monotonic_time(millisecond) + ?CONFIRM_TIMEOUT).

%% The record's leader may have gone since the run began, so each broker is asked until a new one is elected.
%% An attempt that timed out may still be applied, which doubles the dead letter. Waiting for it instead
%% would lose the dead letter to a leader that hangs.
-spec apply_command(term(), queue(), Deadline :: integer()) -> ok.
apply_command(Command, Queue, Deadline) ->
    {Member, _} = amqqueue:get_pid(Queue),
    IsApplied = fun(Node) -> element(1, ra:process_command({Member, Node}, Command, ?ATTEMPT)) =:= ok end,
    case {lists:any(IsApplied, nodes([this, visible])), erlang:monotonic_time(millisecond) < Deadline} of
        {true, _} -> ok;
        {false, true} -> timer:sleep(?PAUSE), apply_command(Command, Queue, Deadline);
        {false, false} -> throw({failure, uncopied, element(4, amqqueue:get_name(Queue))})
    end.

%% Returns the queue's answer to each. A queue numbers the messages of each process, so each call has its own.
%% That process is ended with the wait: one that a promotion holds up would deliver its messages later.
-spec publish_all([message()], queue()) -> [answer()].
publish_all(Messages, Queue) ->
    Numbered = lists:enumerate([Stored || #{stored := Stored} <- Messages]),
    Caller = self(),
    Publish = fun() ->
                      {Client, Answers} = lists:foldl(fun(One, Sent) -> publish(One, Queue, Sent) end,
                                                      {rabbit_queue_type:init(), #{}}, Numbered),
                      _ = erlang:send_after(?CONFIRM_TIMEOUT, self(), give_up),
                      Caller ! {self(), await_answers(length(Numbered), Client, Answers)}
              end,
    {Publisher, Monitor} = spawn_monitor(Publish),
    {ok, Timer} = timer:kill_after(2 * ?CONFIRM_TIMEOUT, Publisher),
    Answers = receive
                  {Publisher, Given} -> demonitor(Monitor, [flush]), Given;
                  {'DOWN', Monitor, _, _, _} -> #{}
              end,
    _ = timer:cancel(Timer),
    [maps:get(Number, Answers, unconfirmed) || {Number, _} <- Numbered].

-spec publish({pos_integer(), term()}, queue(), {term(), map()}) -> {term(), map()}.
publish({Number, Stored}, Queue, {Client, Answers}) ->
    HasPlugin = ets:whereis(warren_replication_status) =/= undefined,
    case if HasPlugin -> intercept(Stored, Queue); true -> {ok, Stored} end of
        refused -> {Client, Answers#{Number => refused}};
        {ok, Message} ->
            Options = #{correlation => Number},
            {ok, Next, Actions} = rabbit_queue_type:deliver([Queue], Message, Options, Client),
            {Next, maps:merge(Answers, read_answers(Actions))}
    end.

%% Does what the plugin does in a channel: it waits for a promotion's older messages, ranks the priority for a
%% converted queue, and makes a synchronous queue's confirms wait for the standby. It finds the queue by
%% routing, and refuses a message by routing it elsewhere.
-spec intercept(term(), queue()) -> {ok, term()} | refused.
intercept(Stored, Queue) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Queue),
    [Order, Priorities, Publishers] =
        [warren_replication_order, warren_replication_priorities, warren_replication_publishers],
    Routed = mc:set_annotation(x, <<>>, mc:set_annotation(rk, [Name], Stored)),
    Context = #{vhost => Vhost, protocol => amqp10},
    Pass = fun({Module, Way}, Message) -> Module:intercept(Message, Context, Way, #{}) end,
    Passed = lists:foldl(Pass, Routed, [{Priorities, outgoing}, {Order, incoming}, {Priorities, incoming},
                                        {Publishers, incoming}]),
    case mc:routing_keys(Passed) of
        [Name] -> {ok, mc:set_annotation(x, mc:exchange(Stored),
                                         mc:set_annotation(rk, mc:routing_keys(Stored), Passed))};
        _ -> refused
    end.

-spec await_answers(non_neg_integer(), term(), map()) -> #{pos_integer() => answer()}.
await_answers(Count, _, Answers) when map_size(Answers) =:= Count -> Answers;
await_answers(Count, Client, Answers) ->
    receive
        %% From warren_replication_publishers, and before any answer of the queue.
        {system, _, {replace_state, Replace}} -> await_answers(Count, Replace(Client), Answers);
        {'$gen_cast', {queue_event, Name, Event}} ->
            case rabbit_queue_type:handle_event(Name, Event, Client) of
                {ok, Next, Actions} -> await_answers(Count, Next, maps:merge(Answers, read_answers(Actions)));
                _ -> maps:merge(maps:from_keys(lists:seq(1, Count), missing), Answers)
            end;
        give_up -> Answers
    end.

%% A queue may have a message that it rejects for another reason than its length.
-spec read_answers([tuple()]) -> #{pos_integer() => answer()}.
read_answers(Actions) ->
    maps:merge(#{Number => sent || {settled, _, Numbers} <- Actions, Number <- Numbers},
               #{Number => if Reason =:= maxlen -> refused; true -> unconfirmed end
                 || {rejected, _, Reason, Numbers} <- Actions, Number <- Numbers}).
