%% Ranks the messages of converted queues as a classic queue does, since a quorum queue obeys every priority,
%% and counts none as 4. Without x-max-priority all messages get the same rank: none. With it, a message
%% without a priority is last, and those above the maximum are equal. Consumers get the published priority.
%%
%% In a vhost without x-max-priority, a message without a priority costs one lookup.
-module(warren_replication_priorities).

-export([run/0, note_queue/2, intercept/4, rank_message/2, restore_priority/1]).

-type order() :: warren_replication_conversion:order().

%% A message's annotations: RabbitMQ's own, and ours.
-define(PRIORITY, p).
-define(PUBLISHED, <<"warren-priority">>).
%% Milliseconds.
-define(INTERVAL, 1000).

%% Keeps the table of the vhosts that have converted queues with x-max-priority.
-spec run() -> no_return().
run() ->
    ?MODULE = ets:new(?MODULE, [named_table, public, {read_concurrency, true}]),
    follow_queues(warren_replication_metadata:new()).

-spec follow_queues(warren_replication_metadata:position()) -> no_return().
follow_queues(Position) ->
    {Changed, Next} = warren_replication_metadata:detect_change(Position),
    Note = fun(Record) -> note_queue(amqqueue:get_vhost(Record), amqqueue:get_arguments(Record)) end,
    case Changed of
        true -> lists:foreach(Note, warren_replication_metadata:list_queues());
        false -> ok
    end,
    timer:sleep(?INTERVAL),
    follow_queues(Next).

-spec note_queue(binary(), warren_replication_conversion:arguments()) -> ok.
note_queue(Vhost, Arguments) ->
    case {warren_replication_conversion:find_max_priority(Arguments), ets:whereis(?MODULE)} of
        {Max, Table} when Max =:= none; Table =:= undefined -> ok;
        {_, Table} -> true = ets:insert(Table, {Vhost}), ok
    end.

-spec intercept(tuple(), map(), incoming | outgoing, map()) -> tuple().
intercept(Message, #{vhost := Vhost}, incoming, _) ->
    try
        case mc:priority(Message) =/= undefined orelse has_maximums(Vhost) of
            true -> rank_message(Message, find_targets(Vhost, Message));
            false -> Message
        end
    catch
        error:Reason:Stack -> warren_replication_faults:fall_back(Message, Reason, Stack)
    end;
intercept(Message, _, outgoing, _) -> restore_priority(Message);
intercept(Message, _, _, _) -> Message.

-spec has_maximums(binary()) -> boolean().
has_maximums(Vhost) ->
    try ets:member(?MODULE, Vhost)
    catch error:badarg -> false
    end.

%% Returns a message as it has to be stored in these queues.
-spec rank_message(tuple(), Records :: [tuple()]) -> tuple().
rank_message(Message, Records) ->
    Published = mc:priority(Message),
    Orders = list_orders([{Record, Message} || Record <- Records], #{}),
    case warren_replication_conversion:choose_rank(Published, Orders) of
        Published -> Message;
        Rank ->
            Kept = mc:set_annotation(?PUBLISHED, is_integer(Published) andalso Published, Message),
            set_priority(Rank, Kept)
    end.

%% Returns a stored message with the priority that was published.
-spec restore_priority(tuple()) -> tuple().
restore_priority(Message) ->
    case mc:get_annotation(?PUBLISHED, Message) of
        undefined -> Message;
        false -> set_priority(undefined, Message);
        Priority -> set_priority(Priority, Message)
    end.

-spec set_priority(undefined | integer(), tuple()) -> tuple().
set_priority(undefined, Message) -> element(2, mc:take_annotation(?PRIORITY, Message));
set_priority(Priority, Message) -> mc:set_annotation(?PRIORITY, Priority, Message).

%% No interceptor sees a dead letter, so a message in a delay queue needs the rank for the queues that it will
%% expire into. Passed: the names of such delay queues, each of which is followed once.
-spec list_orders([{Record :: tuple(), Message :: tuple()}], Passed :: #{tuple() => []}) -> [order()].
list_orders([], _) -> [];
list_orders(Arrivals, Passed) ->
    Steps = [{amqqueue:get_name(Record), follow_message(Record, Message, map_size(Passed) > 0)}
             || {Record, Message} <- Arrivals],
    Delays = #{Name => Next || {Name, {expires, Next}} <- Steps, not is_map_key(Name, Passed)},
    Later = #{amqqueue:get_name(Record) => Arrival || _ := Next <- Delays, {Record, _} = Arrival <- Next},
    case [Order || {_, {stays, Order}} <- Steps]
        ++ list_orders(maps:values(Later), maps:merge(Passed, maps:from_keys(maps:keys(Delays), []))) of
        [] when map_size(Delays) > 0 -> [fifo];
        Orders -> Orders
    end.

%% Frameworks send 0 for no priority, which must not hold up a queue whose dead letters are only kept.
-spec follow_message(tuple(), tuple(), IsDeadLetter :: boolean()) ->
          ignored | {stays, order()} | {expires, [{tuple(), tuple()}]}.
follow_message(Record, Message, IsDeadLetter) ->
    case {read_order(Record), mc:priority(Message)} of
        {none, _} -> ignored;
        {own, Priority} when IsDeadLetter, Priority =:= 0 orelse Priority =:= undefined -> {stays, fifo};
        {fifo, _} ->
            case warren_replication_routes:foresee_expiry(Record, Message) of
                {ok, Expired} ->
                    {expires, [{Next, Expired} || Next <- find_targets(amqqueue:get_vhost(Record), Expired)]};
                none -> {stays, fifo}
            end;
        {Order, _} -> {stays, Order}
    end.

%% Streams and classic queues without a maximum ignore the rank.
-spec read_order(tuple()) -> none | order().
read_order(Record) ->
    Arguments = amqqueue:get_arguments(Record),
    case {amqqueue:get_type(Record), warren_replication_conversion:is_converted(Arguments),
          warren_replication_conversion:find_max_priority(Arguments)} of
        {rabbit_quorum_queue, true, none} -> fifo;
        {rabbit_quorum_queue, _, none} -> own;
        {rabbit_quorum_queue, _, Max} -> Max;
        _ -> case lists:keymember(<<"x-max-priority">>, 1, Arguments) of true -> own; false -> none end
    end.

-spec find_targets(binary(), tuple()) -> [tuple()].
find_targets(Vhost, Message) ->
    [Record || Name <- warren_replication_routes:list_targets(Vhost, Message),
               {ok, Record} <- [rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name))]].
