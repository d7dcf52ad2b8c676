%% One step of a restore: puts some batches of a replica's queue where they belong.
%%
%% They go straight into their queue, as they were in the other one. The store drops them once the queue has
%% confirmed them, so that a restore that is interrupted goes on where it was.
-module(warren_replication_delivery).

-export([run_step/4, find_remaining_ttl/3]).

-type key() :: warren_replication_machine:key().
-type index() :: warren_replication_ranges:index().
-type message() :: warren_replication_payload:message().

%% Milliseconds between two attempts with quarantined messages.
-define(DEAD_LETTERS, 1000).
-define(UNDECODABLE, 30_000).
%% Milliseconds between two looks at a queue without room.
-define(FULL, 100).
%% Milliseconds between two looks at a stream whose definition is yet to change, or that waits its turn.
-define(OUTDATED, 200).

%% It exits with {blocked, Reason} if waiting will not help. {blocked, Reason, Index, Milliseconds} and
%% {retry, Reason, Milliseconds} also say where and when to go on. {wait, Milliseconds} is no failure.
-spec run_step(key(), map(), [warren_replication_batches:batch()], warren_replication_config:config()) -> ok.
run_step({Source, _} = Key, #{ended := Epoch} = Stream, _, Config) ->
    #{open := Open, epoch := Present, promoting := Sources} = warren_replication_status:read_directive(),
    _ = not Open andalso (Epoch =:= Present orelse lists:member(Source, Sources))
        andalso delete_stream(Stream, Config),
    write({forget, Key});
run_step({Source, Id} = Key, #{count := 0, lost_after := Same} = Stream, _, _) ->
    _ = warren_replication_streams:return_entries(Stream, {Source, Id, Same})
        andalso add_notice(Key, rewound, Stream, 0),
    write({returned, Key});
run_step(Key, #{count := 0}, _, _) -> take(Key, all, 0);
run_step(_, _, [], _) -> ok;
run_step(Key, Queue, Batches, Config) ->
    Step = fun(Until) ->
                   case list_discarded(Until, Batches) of
                       [] -> restore_batches(Key, Queue, Batches, Config);
                       Discarded -> discard(Key, Queue, Discarded, Until)
                   end
           end,
    warren_replication_discards:run_step(Key, Queue, Step).

%% Warren 0.11.0 sends a stream's messages with the time 0, which proves nothing.
-spec list_discarded(Until :: none | integer(), [warren_replication_batches:batch()]) ->
          [warren_replication_payload:encoded()].
list_discarded(none, _) -> [];
list_discarded(Until, Batches) ->
    [Message || {_, Time, _} = Message <- warren_replication_store:read_messages(Batches),
                Time > 0, Time =< Until].

%% Discarded messages are taken like restored ones, so that their region releases them too.
-spec discard(key(), map(), [warren_replication_payload:encoded(), ...], Until :: integer()) -> ok.
discard({_, Id} = Key, Queue, Discarded, Until) ->
    _ = warren_replication_streams:is_stream(Id)
        orelse warren_replication_dead_letters:forward_dead(Queue, Discarded, Until),
    {Last, _, _} = lists:last(Discarded),
    case Queue of
        #{aside := _} -> write({drop, Key, [{0, Last}]});
        _ -> take(Key, Last, 0)
    end.

-spec restore_batches(key(), map(), [warren_replication_batches:batch()],
                      warren_replication_config:config()) ->
          ok.
restore_batches({_, <<"stream-", _/binary>>} = Key, Stream, Batches, Config) ->
    Encoded = warren_replication_store:read_messages(Batches),
    case warren_replication_messages:decode(Encoded) of
        {Messages, []} ->
            Notes = lists:map(fun warren_replication_payload:decode_notes/1, Encoded),
            append_to_stream(Key, Stream, lists:zip(Messages, Notes), Config);
        {_, Failed} when not is_map_key(aside, Stream) -> quarantine_undecodable(Key, Failed);
        _ -> exit({blocked, undecodable, find_next(Key, Encoded), ?UNDECODABLE})
    end;
restore_batches(Key, #{aside := Reason} = Queue, Batches, Config) ->
    Encoded = warren_replication_store:read_messages(Batches),
    {Messages, _} = warren_replication_messages:decode(Encoded),
    {Done, Pause} = case Reason of
                        _ when Messages =:= [] -> {[], ?UNDECODABLE};
                        undecodable ->
                            {deliver(Key, Queue, ensure_queue(Key, Queue, Config), Messages), ?UNDECODABLE};
                        _ -> {warren_replication_dead_letters:forward(Queue, Reason, Messages), ?DEAD_LETTERS}
                    end,
    _ = Done =:= [] orelse write({drop, Key, warren_replication_ranges:from_list(Done)}),
    Why = case Pause of ?UNDECODABLE -> undecodable; ?DEAD_LETTERS -> no_dead_letter_route end,
    length(Done) =:= length(Encoded) orelse exit({blocked, Why, find_next(Key, Encoded), Pause}),
    ok;
restore_batches(Key, Queue, Batches, Config) ->
    Record = ensure_queue(Key, Queue, Config),
    case maps:to_list(maps:remove(undecodable, maps:get(marks, Queue, #{}))) of
        [{Reason, Indexes} | _] ->
            Owner = warren_replication_dead_letters:identify_owner(Queue),
            write({set_aside, Key, {#{aside => Reason, owner => Owner}, Indexes}});
        [] ->
            case warren_replication_messages:decode(warren_replication_store:read_messages(Batches)) of
                {Messages, []} -> record_restored(Key, Queue, deliver(Key, Queue, Record, Messages));
                {_, Failed} -> quarantine_undecodable(Key, Failed)
            end
    end.

-spec quarantine_undecodable(key(), [index()]) -> ok.
quarantine_undecodable(Key, Indexes) ->
    write({set_aside, Key, {#{aside => undecodable}, warren_replication_ranges:from_list(Indexes)}}).

%% They count as no restored messages, and are no other region's to drop. Only the primary's gaps matter, and
%% another region's must not declare a stream again that the primary has deleted.
-spec append_to_stream(key(), map(), [{message(), warren_replication_payload:notes()}],
                       warren_replication_config:config()) ->
          ok.
append_to_stream(_, _, [], _) -> ok;
append_to_stream({Source, _} = Key, #{name := Name} = Stream, Messages, Config) ->
    warren_replication_superseded:is_superseded(Source, Stream, Config) andalso exit({wait, ?OUTDATED}),
    Mode = warren_replication_mirror:choose_mode(Key),
    Count = case lists:member(Mode, [follow, take_over])
                orelse lists:any(fun({{_, _, Content}, _}) -> Content =/= [] end, Messages) of
                true ->
                    Record = ensure_queue(Key, Stream, Config),
                    is_ahead_of_definition(Key, Stream, Record) andalso exit({retry, outdated, ?OUTDATED}),
                    Writer = find_writer(Record),
                    warren_replication_mirror:endangers_own_messages(Record, Writer)
                        andalso exit({retry, not_handed_over, ?OUTDATED}),
                    warren_replication_mirror:append({Writer, Name}, Mode, Messages);
                false -> length(Messages)
            end,
    Count > 0 orelse exit({wait, ?OUTDATED}),
    Done = list_indexes([Message || {Message, _} <- lists:sublist(Messages, Count)]),
    case Stream of
        #{aside := _} -> write({drop, Key, warren_replication_ranges:from_list(Done)});
        _ -> write({take, Key, lists:last(Done), 0})
    end.

-spec find_writer(tuple()) -> pid().
find_writer(Record) ->
    case amqqueue:get_pid(Record) of
        Writer when is_pid(Writer) -> Writer;
        _ -> exit(no_leader)
    end.

%% The messages of a stream that was declared again may come before its definition. With them, this region's
%% stream would keep the old arguments for good, or would lose the messages to the old stream's deletion.
-spec is_ahead_of_definition(key(), map(), tuple()) -> boolean().
is_ahead_of_definition({Source, _}, #{taken := 0, detached := false} = Stream, Record) ->
    #{vhost := Vhost, name := Name, arguments := Arguments} = Stream,
    warren_replication_follower:will_replace(Source, [<<"queues">>, Vhost, Name],
                                             [Arguments, amqqueue:get_arguments(Record)])
        andalso warren_replication_objects:is_empty(Record);
is_ahead_of_definition(_, _, _) -> false.

%% Each region's stack alone deletes the streams that it declares.
-spec delete_stream(map(), warren_replication_config:config()) -> term().
delete_stream(#{vhost := Vhost, name := Name}, Config) ->
    Key = [<<"queues">>, Vhost, Name],
    maybe
        #{type := stream} ?= warren_replication_queues:find(Vhost, Name),
        true ?= warren_replication_config:is_queue_included(Vhost, Name, Config),
        false ?= is_map_key(Key, warren_replication_definitions:read_declared([<<"queues">>])),
        {error, Reason} ?= warren_replication_objects:change({delete, Key}),
        exit(Reason)
    end.

%% Messages that are stuck keep none behind them from being tried.
-spec find_next(key(), [warren_replication_payload:encoded()]) -> index().
find_next(Key, Tried) ->
    {Last, _, _} = lists:last(Tried),
    case warren_replication_store:inspect(list_batches, [Key, Last, 2]) of
        [_, {Next, _}] -> Next;
        _ -> 0
    end.

-spec ensure_queue(key(), map(), warren_replication_config:config()) -> tuple().
ensure_queue({_, Id}, #{vhost := Vhost, name := Name} = Queue, Config) ->
    warren_replication_config:is_name_included(Vhost, Name, Config) orelse exit({blocked, excluded}),
    {Type, Module} = case warren_replication_streams:is_stream(Id) of
                         true -> {<<"stream">>, rabbit_stream_queue};
                         false -> {<<"quorum">>, rabbit_quorum_queue}
                     end,
    Record = warren_replication_objects:ensure_queue(Queue, Type),
    amqqueue:get_type(Record) =:= Module orelse exit({blocked, another_type}),
    Record.

%% Returns the indexes of the first messages, which the queue has confirmed or had no room for.
-spec deliver(key(), map(), tuple(), [message()]) -> [index()].
deliver(Key, #{count := Count, clock_offset := Offset} = Queue, Record, Messages) ->
    case warren_replication_limits:fit_messages(Record, Messages, max(0, Count - length(Messages))) of
        {drop, Dropped} ->
            _ = warren_replication_dead_letters:forward(Queue, maxlen, Dropped),
            add_notice(Key, dropped, Queue, length(Dropped)),
            write({drop, Key, warren_replication_ranges:from_list(list_indexes(Dropped))}),
            [];
        {deliver, []} -> exit({retry, full, ?FULL});
        {deliver, Fitting} ->
            Ttl = read_queue_ttl(Queue, Record),
            There = os:system_time(millisecond) - Offset,
            warren_replication_enqueue:force(Record, [age_message(Content, Ttl, There - Time)
                                                      || {_, Time, Content} <- Fitting]),
            list_indexes(Fitting)
    end.

%% That of a link's outbound queue must not become the message's own, which would cross the link with it.
-spec read_queue_ttl(map(), tuple()) -> undefined | integer().
read_queue_ttl(#{name := Name}, Record) ->
    case warren_replication_config:is_reserved(Name) of
        true -> undefined;
        false -> rabbit_queue_type_util:args_policy_lookup(<<"message-ttl">>, fun min/2, Record)
    end.

-spec record_restored(key(), map(), [index()]) -> ok.
record_restored(_, _, []) -> ok;
record_restored(Key, Queue, Indexes) ->
    take(Key, lists:last(Indexes), length(Indexes)),
    case Queue of
        #{orphaned := _} -> add_notice(Key, rewound, Queue, length(Indexes));
        #{forwarded := true} -> add_notice(Key, forwarded, Queue, length(Indexes));
        _ -> ok
    end.

-spec take(key(), index() | all, non_neg_integer()) -> ok.
take(Key, Index, Count) ->
    try write({take, Key, Index, Count}) after warren_replication_claims:record_change() end.

-spec add_notice(key(), rewound | dropped | forwarded, map(), non_neg_integer()) -> ok.
add_notice({Source, _}, Kind, Queue, Count) ->
    write({notice, Source, #{kind => Kind, count => Count, time => os:system_time(millisecond),
                             queue => warren_replication_catalog:format_name(Queue)}}).

-spec write(warren_replication_machine:command()) -> ok.
write(Command) ->
    case warren_replication_store:command(Command) of
        ok -> ok;
        {error, Reason} -> exit(Reason)
    end.

-spec list_indexes([message()]) -> [index()].
list_indexes(Messages) -> [Index || {Index, _, _} <- Messages].

-spec age_message(tuple(), undefined | integer(), integer()) -> tuple().
age_message(Content, Ttl, Age) ->
    case find_remaining_ttl(Ttl, mc:ttl(Content), Age) of
        undefined -> Content;
        Remaining -> mc:set_ttl(Remaining, Content)
    end.

%% Returns what is left of the shorter time to live, the queue's or the message's, in milliseconds. Pure.
-spec find_remaining_ttl(undefined | integer(), undefined | integer(), Age :: integer()) ->
          undefined | non_neg_integer().
find_remaining_ttl(undefined, undefined, _) -> undefined;
find_remaining_ttl(Queue, Message, Age) -> max(0, min(Queue, Message) - max(0, Age)).
