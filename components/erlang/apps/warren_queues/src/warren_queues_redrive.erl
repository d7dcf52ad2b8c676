%% Sends dead letters back, each to the queue in which it died last, or all to one queue.
%%
%% A message is acknowledged only when its new queue has confirmed it. The command is asked before each batch,
%% and a batch ends without it, so an interruption neither loses nor doubles a message.
%%
%% A message that can't be sent is held until the end, to get at those behind it. Then it returns.
%%
%% A shovel has one destination for all messages, and drops those that reach no queue.
-module(warren_queues_redrive).

-export([preview/4, run/4]).

-type queue() :: warren_queues_amqp:queue().
-type message() :: warren_queues_message:message().
%% The queue that gets a message, or why the message stays, with the queue that was meant.
-type fate() :: {sent | no_origin | missing | reserved | exclusive | same_queue | died_again | full |
                 too_large | refused | unconfirmed, binary()}.
%% id: marks the messages and names the exchanges of this run. unseen: of the messages that were ready at the
%% start. limit: messages that may still be sent. batch: the size of the next one.
%% consumer, publisher: channels.
-type run() :: #{source := queue(), into := binary() | null, id := binary(), total := non_neg_integer(),
                 unseen := integer(), limit := non_neg_integer(), batch := pos_integer(),
                 fates := #{fate() => pos_integer()}, consumer => pid(), publisher => pid(),
                 delivery_limit => non_neg_integer() | none}.

%% Of one batch; the bytes as far as the last batch tells.
-define(MESSAGES, 100).
-define(BYTES, 8_388_608).
%% Messages that a preview looks at. The time for it grows with their square.
-define(PREVIEWED, 1000).
%% Milliseconds without a confirm after which a run ends.
-define(CONFIRM_TIMEOUT, 60_000).

%% Returns what run/4 would do with the first messages. Into: null for where they died. Limit: null for all.
-spec preview(binary(), binary(), binary() | null, pos_integer() | null) -> term().
preview(Vhost, Name, Into, Limit) ->
    warren_queues_command:answer(
      fun() ->
              #{source := Source} = Run = prepare(Vhost, Name, Into, Limit),
              Decide = fun(Message) -> {decide(Message, Run), warren_queues_room:weigh(Message)} end,
              Fates = keep_excess(warren_queues_reader:map_first(Decide, Source, ?PREVIEWED), Run),
              Record = fun(_, #{limit := 0} = Full) -> Full; (Fate, Earlier) -> record(Fate, Earlier) end,
              summarize(lists:foldl(Record, Run, Fates), null)
      end).

-spec run(binary(), binary(), binary() | null, pos_integer() | null) -> term().
run(Vhost, Name, Into, Limit) ->
    warren_queues_command:answer(
      fun() ->
              #{source := Source} = Run = prepare(Vhost, Name, Into, Limit),
              warren_queues_amqp:with_channels(Source, 2, fun(Channels) -> use_channels(Channels, Run) end)
      end).

-spec prepare(binary(), binary(), binary() | null, pos_integer() | null) -> run().
prepare(Vhost, Name, Into, Limit) ->
    Source = warren_queues_amqp:find_queue(Vhost, Name),
    _ = amqqueue:get_type(Source) =:= rabbit_stream_queue andalso throw({failure, stream, Name}),
    _ = is_reserved(Name) andalso throw({failure, reserved, Name}),
    {Ready, Consumers} = warren_queues_amqp:count(Source),
    _ = Consumers > 0 andalso amqqueue:get_type(Source) =:= rabbit_quorum_queue
        andalso lists:member({<<"x-single-active-consumer">>, bool, true}, amqqueue:get_arguments(Source))
        andalso throw({failure, single_active_consumer, Name}),
    case Into =:= null orelse check_target(Into, Source) of
        {Code, _} when Code =/= sent -> throw({failure, Code, Into});
        _ ->
            #{source => Source, into => Into, id => binary:encode_hex(rand:bytes(8), lowercase),
              total => Ready, unseen => Ready, limit => if Limit =:= null -> Ready; true -> Limit end,
              batch => 10, fates => #{}}
    end.

-spec use_channels([pid()], run()) -> map().
use_channels([Consumer, Publisher], #{source := Source} = Run) ->
    %% A transaction's acknowledgements are one command of a quorum queue. Of single ones, a channel holds
    %% back those beyond 32, and drops them when it closes.
    {'tx.select_ok'} = amqp_channel:call(Consumer, {'tx.select'}),
    {'confirm.select_ok'} = amqp_channel:call(Publisher, {'confirm.select', false}),
    ok = amqp_channel:register_confirm_handler(Publisher, self()),
    ok = amqp_channel:register_return_handler(Publisher, self()),
    try move_batches(Run#{consumer => Consumer, publisher => Publisher, delivery_limit => read_limit(Source)})
    after
        _ = [rabbit_exchange:delete(rabbit_misc:r(amqqueue:get_vhost(Source), exchange, Exchange), false,
                                    <<"warren">>) || {{exchange, _}, Exchange} <- get()]
    end.

-spec read_limit(queue()) -> non_neg_integer() | none.
read_limit(Queue) ->
    case amqqueue:get_type(Queue) =:= rabbit_quorum_queue
        andalso rabbit_amqqueue:info(Queue, [delivery_limit]) of
        [{delivery_limit, Limit}] when is_integer(Limit), Limit >= 0 -> Limit;
        _ -> none
    end.

-spec move_batches(run()) -> map().
move_batches(#{unseen := Unseen, limit := Limit} = Run) when Unseen =< 0; Limit =:= 0 -> summarize(Run, null);
move_batches(#{total := Total, fates := #{{died_again, <<>>} := Count}} = Run) when Count > Total ->
    summarize(Run, null);
move_batches(Run) ->
    case try_batch(Run) of
        {continue, Next} -> move_batches(Next);
        {Ending, Last} -> summarize(Last, Ending)
    end.

%% A failure ends the run with what was counted before it.
-spec try_batch(run()) -> {continue | null | [atom() | binary()], run()}.
try_batch(#{source := Source, unseen := Unseen, limit := Limit, batch := Batch} = Run) ->
    try
        _ = warren_queues_command:ask(summarize(Run, null)) =:= stop andalso throw({failure, stopped, <<>>}),
        _ = is_closed() andalso throw({failure, closed, <<>>}),
        _ = [throw({failure, alarm, <<>>}) || {{resource_limit, _, _}, _} <- rabbit_alarm:get_alarms()],
        {Ready, _} = warren_queues_amqp:count(Source),
        case lists:min([Ready, Unseen, Limit, Batch]) of
            0 -> {null, Run};
            Count -> move_batch(Count, Run)
        end
    catch
        throw:{failure, Code, Detail} -> {[Code, Detail], Run};
        exit:{{shutdown, {server_initiated_close, _, Text}}, _} -> {[channel, Text], Run};
        exit:_ -> {[channel, <<"the channel has closed">>], Run}
    end.

%% The broker's own client passes the fence, so it has to look for itself. Not every broker has the plugin
%% or the watchdog.
-spec is_closed() -> boolean().
is_closed() ->
    [Plugin, Watchdog] = [warren_replication_status, warren_watchdog_access],
    ets:whereis(Plugin) =/= undefined andalso not maps:get(open, Plugin:read_directive(), true)
        orelse persistent_term:get({Watchdog, deadline}, none) =/= none
            andalso Watchdog:is_refused(<<"any">>).

-spec move_batch(pos_integer(), run()) -> {continue | [atom() | binary()], run()}.
move_batch(Count, #{consumer := Consumer, source := Source} = Run) ->
    Messages = warren_queues_amqp:take(Consumer, Source, Count),
    Decisions = keep_excess([{decide(One, Run), warren_queues_room:weigh(One)} || One <- Messages], Run),
    Groups = maps:groups_from_list(fun({Fate, _}) -> Fate end, fun({_, Message}) -> Message end,
                                   lists:zip(Decisions, Messages)),
    Outcomes = [Outcome || Decided := Group <- Groups, Outcome <- settle(send(Decided, Group, Run), Run)],
    Uncopied = try settle(renew([Message || {{Code, _}, Message} <- Outcomes, Code =/= sent], Run), Run) of
                   _ -> []
               catch
                   throw:{failure, uncopied, Name} -> [[uncopied, Name]]
               end,
    Fates = [Fate || {Fate, _} <- Outcomes],
    Largest = lists:max([1 | [byte_size(Body) || #{body := Body} <- Messages]]),
    Next = lists:foldl(fun record/2, Run#{batch := max(1, min(?MESSAGES, ?BYTES div Largest))}, Fates),
    Unsent = [[Code, Target] || {Code, Target} <- Fates, lists:member(Code, [full, refused, unconfirmed])],
    case Uncopied ++ Unsent of
        [Failure | _] -> {Failure, Next};
        [] when Messages =:= [] -> {[taken, element(4, amqqueue:get_name(Source))], Next};
        [] -> {continue, Next}
    end.

%% Removes the confirmed ones from their queue, and returns all.
-spec settle([{fate(), message()}], run()) -> [{fate(), message()}].
settle(Outcomes, #{consumer := Consumer}) ->
    _ = [ok = amqp_channel:call(Consumer, {'basic.ack', Tag, false})
         || {{sent, _}, #{tag := Tag}} <- Outcomes],
    {'tx.commit_ok'} = amqp_channel:call(Consumer, {'tx.commit'}),
    Outcomes.

-spec decide(message(), run()) -> fate().
decide(#{body := Body} = Message, #{source := Source, into := Into, id := Id}) ->
    %% It would close the channel, and those before it would stay unconfirmed in each run.
    IsTooLarge = byte_size(Body) > persistent_term:get(max_message_size),
    case {warren_queues_message:was_sent(Message, Id), warren_queues_message:find_origin(Message)} of
        {true, _} -> {died_again, <<>>};
        _ when IsTooLarge -> {too_large, <<>>};
        _ when Into =/= null -> {sent, Into};
        {_, none} -> {no_origin, <<>>};
        {_, {Origin, _}} -> check_target(Origin, Source)
    end.

%% Returns the fates of messages with these sizes, with `full` for those that their queue has no room for.
-spec keep_excess([{fate(), non_neg_integer()}], run()) -> [fate()].
keep_excess(Decided, #{source := Source}) ->
    Find = fun(Target) -> warren_queues_amqp:find_queue(amqqueue:get_vhost(Source), Target) end,
    Rooms = #{Target => warren_queues_room:measure(Find(Target))
              || Target <- lists:usort([Name || {{sent, Name}, _} <- Decided])},
    Fit = fun({{sent, Target}, Size}, Left) ->
                  {Fits, Room} = warren_queues_room:take(Size, maps:get(Target, Left)),
                  {{if Fits -> sent; true -> full end, Target}, Left#{Target := Room}};
             ({Fate, _}, Left) -> {Fate, Left}
          end,
    element(1, lists:mapfoldl(Fit, Rooms, Decided)).

-spec check_target(binary(), queue()) -> fate().
check_target(Target, Source) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Source),
    {case {is_reserved(Target), rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Target))} of
         {true, _} -> reserved;
         {_, {error, not_found}} -> missing;
         _ when Target =:= Name -> same_queue;
         {_, {ok, Queue}} -> case amqqueue:get_exclusive_owner(Queue) of none -> sent; _ -> exclusive end
     end, Target}.

%% The queues of warren and of links.
-spec is_reserved(binary()) -> boolean().
is_reserved(<<"warren.", _/binary>>) -> true;
is_reserved(<<"federation: ", _/binary>>) -> true;
is_reserved(_) -> false.

-spec send(fate(), [message()], run()) -> [{fate(), message()}].
send({sent, Target}, Messages, Run) -> publish_all(Messages, Target, Run);
send(Fate, Messages, _) -> [{Fate, Message} || Message <- Messages].

%% A dead letter brings its delivery count along, and a queue with a delivery limit drops it if it returns
%% with more. So such a message does not return: a copy of it goes to the end of its queue.
-spec renew([message()], run()) -> [{fate(), message()}].
renew(Staying, #{source := Source, delivery_limit := Limit}) ->
    Spent = [Message || Message <- Staying, Limit =/= none,
                        warren_queues_message:read_delivery_count(Message) >= Limit],
    _ = [warren_queues_stored:append_copy(Message, Source) || Message <- Spent],
    [{{sent, element(4, amqqueue:get_name(Source))}, Message} || Message <- Spent].

%% Returns the messages as they were given, each with the queue's answer.
-spec publish_all([message()], binary(), run()) -> [{fate(), message()}].
publish_all([], _, _) -> [];
publish_all([First | _] = Messages, Target, #{source := Source, id := Id} = Run) ->
    %% The two ways take turns, which keeps the order.
    IsStored = is_map_key(stored, First),
    {Alike, Rest} = lists:splitwith(fun(Message) -> is_map_key(stored, Message) =:= IsStored end, Messages),
    Changed = [warren_queues_message:send_back(Message, Id) || Message <- Alike],
    Answers = case IsStored of
                  true ->
                      Queue = warren_queues_amqp:find_queue(amqqueue:get_vhost(Source), Target),
                      warren_queues_stored:publish_all(Changed, Queue);
                  false -> publish_by_channel(Changed, Target, Run)
              end,
    [{{Answer, Target}, Message} || {Answer, Message} <- lists:zip(Answers, Alike)]
        ++ case lists:member(unconfirmed, Answers) of
               true -> [{{unconfirmed, Target}, Message} || Message <- Rest];
               false -> publish_all(Rest, Target, Run)
           end.

-spec publish_by_channel([message()], binary(), run()) -> [sent | refused | unconfirmed | missing].
publish_by_channel(Messages, Target, Run) ->
    Numbers = [publish(Message, Target, Run) || Message <- Messages],
    Answers = maps:from_list(await_confirms(Numbers)),
    %% A message that reached no queue is returned first, and then confirmed: the queue was deleted.
    IsGone = count_returns() > 0,
    [if IsGone -> missing; true -> maps:get(Number, Answers) end || Number <- Numbers].

%% Returns the number that its confirm will have.
-spec publish(message(), binary(), run()) -> pos_integer().
publish(Message, Target, #{publisher := Channel} = Run) ->
    #{key := Key, properties := Properties, body := Body} = Message,
    Exchange = case warren_queues_message:read_keys(Message) of
                   [Target] -> <<>>;
                   _ -> ensure_exchange(Target, Run)
               end,
    Number = amqp_channel:next_publish_seqno(Channel),
    Mandatory = {'basic.publish', 0, Exchange, Key, true, false},
    case amqp_channel:call(Channel, Mandatory, {amqp_msg, Properties, Body}) of
        ok -> Number;
        Refusal -> exit(Refusal)
    end.

%% The first exchange would give other queues the message again. By the default exchange it would lose its
%% routing key, which consumers read, and by which it finds its dead-letter queue when it dies again.
-spec ensure_exchange(binary(), run()) -> binary().
ensure_exchange(Target, #{publisher := Channel, id := Id}) ->
    case get({exchange, Target}) of
        undefined ->
            Number = integer_to_binary(erlang:unique_integer([positive])),
            Name = <<"warren.redrive.", Id/binary, ".", Number/binary>>,
            put({exchange, Target}, Name),
            {'exchange.declare_ok'} = amqp_channel:call(
                Channel, {'exchange.declare', 0, Name, <<"fanout">>, false, true, true, false, false, []}),
            {'queue.bind_ok'} = amqp_channel:call(Channel, {'queue.bind', 0, Target, Name, <<>>, false, []}),
            Name;
        Name -> Name
    end.

-spec await_confirms([pos_integer()]) -> [{pos_integer(), sent | refused | unconfirmed}].
await_confirms([]) -> [];
await_confirms(Numbers) ->
    Answer = fun(Last, IsMultiple, Code) ->
                     IsAnswered = fun(One) -> One =:= Last orelse IsMultiple andalso One < Last end,
                     {Answered, Rest} = lists:partition(IsAnswered, Numbers),
                     [{Number, Code} || Number <- Answered] ++ await_confirms(Rest)
             end,
    receive
        {'basic.ack', Last, IsMultiple} -> Answer(Last, IsMultiple, sent);
        {'basic.nack', Last, IsMultiple, _} -> Answer(Last, IsMultiple, refused)
    after ?CONFIRM_TIMEOUT -> [{Number, unconfirmed} || Number <- Numbers]
    end.

-spec count_returns() -> non_neg_integer().
count_returns() -> receive {{'basic.return', _, _, _, _}, _} -> 1 + count_returns() after 0 -> 0 end.

%% By its priority, a message that died again may come before those that were there at the start.
-spec record(fate(), run()) -> run().
record({Code, _} = Fate, #{fates := Fates, unseen := Unseen, limit := Limit} = Run) ->
    Run#{fates := maps:update_with(Fate, fun(Count) -> Count + 1 end, 1, Fates),
         unseen := if Code =:= died_again -> Unseen; true -> Unseen - 1 end,
         limit := if Code =:= sent -> Limit - 1; true -> Limit end}.

-spec summarize(run(), null | [atom() | binary()]) -> map().
summarize(#{total := Total, unseen := Unseen, fates := Fates}, Ending) ->
    #{total => Total, unseen => Unseen, ending => Ending,
      fates => [[Code, Queue, Count] || {Code, Queue} := Count <- Fates]}.
