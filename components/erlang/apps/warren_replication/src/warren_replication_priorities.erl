%% Ranks the messages of converted queues with x-max-priority as a classic queue does: one without a priority
%% last, and those above the maximum as the maximum. Consumers get the priority that was published.
%%
%% A message has one rank for all its queues, so it is left alone if that would change another queue's order.
%% In a vhost without such queues a message costs one lookup.
-module(warren_replication_priorities).

-export([run/0, note_queue/2, intercept/4]).

%% A message's annotations: RabbitMQ's own, and ours.
-define(PRIORITY, p).
-define(PUBLISHED, <<"warren-priority">>).
%% Milliseconds.
-define(INTERVAL, 1000).

%% Keeps the table of the vhosts that have such queues.
-spec run() -> no_return().
run() ->
    ?MODULE = ets:new(?MODULE, [named_table, public, {read_concurrency, true}]),
    follow_queues(warren_replication_metadata:new()).

-spec follow_queues(warren_replication_metadata:position()) -> no_return().
follow_queues(Position) ->
    {Changed, Next} = warren_replication_metadata:detect_change(Position),
    Note = fun(Record) -> note_queue(amqqueue:get_vhost(Record), amqqueue:get_arguments(Record)) end,
    case Changed of
        true -> lists:foreach(Note, rabbit_db_queue:get_all());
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
    try ets:member(?MODULE, Vhost) andalso list_maximums(Vhost, Message) of
        [_ | _] = Maximums -> rank_message(Message, lists:max(Maximums));
        _ -> Message
    catch
        _:_ -> Message
    end;
intercept(Message, _, outgoing, _) ->
    case mc:get_annotation(?PUBLISHED, Message) of
        undefined -> Message;
        false -> element(2, mc:take_annotation(?PRIORITY, Message));
        Priority -> mc:set_annotation(?PRIORITY, Priority, Message)
    end;
intercept(Message, _, _, _) -> Message.

%% Returns the x-max-priority of each of the message's queues to which priorities matter; none unless it is
%% converted. That atom is greater than any number.
-spec list_maximums(binary(), tuple()) -> [none | pos_integer()].
list_maximums(Vhost, Message) ->
    [warren_replication_conversion:find_max_priority(amqqueue:get_arguments(Record))
     || Name <- warren_replication_routes:list_targets(Vhost, Message),
        {ok, Record} <- [rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name))],
        amqqueue:get_type(Record) =/= rabbit_classic_queue
            orelse lists:keymember(<<"x-max-priority">>, 1, amqqueue:get_arguments(Record))].

-spec rank_message(tuple(), none | pos_integer()) -> tuple().
rank_message(Message, none) -> Message;
rank_message(Message, Max) ->
    Published = mc:priority(Message),
    case warren_replication_conversion:rank_priority(Published, Max) of
        Published -> Message;
        Rank ->
            Kept = mc:set_annotation(?PUBLISHED, is_integer(Published) andalso Published, Message),
            mc:set_annotation(?PRIORITY, Rank, Kept)
    end.
