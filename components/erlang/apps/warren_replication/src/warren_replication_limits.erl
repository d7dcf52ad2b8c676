%% Keeps restored messages from pushing newer ones out of a queue that drops its head when it is full.
-module(warren_replication_limits).

-export([fit_messages/3, choose_messages/3]).

-type message() :: warren_replication_payload:message().
%% How many more messages and bytes a queue takes. consumers: whether it has any, and whether they keep up.
%% They are `idle` at an empty queue, and `waiting` if it has only delayed messages.
-type room() :: #{messages := integer(), bytes := integer(), consumers := none | idle | waiting | busy}.

-define(UNLIMITED, 1 bsl 58).
%% Milliseconds.
-define(TIMEOUT, 5000).

%% Says what to do with the first of these messages. Later: how many more are to be restored after them.
-spec fit_messages(tuple(), [message()], Later :: non_neg_integer()) -> {deliver | drop, [message()]}.
fit_messages(Record, Messages, Later) ->
    case read_room(Record) of
        unlimited -> {deliver, Messages};
        Room ->
            Sizes = [Head + Body || {_, _, Content} <- Messages, {Head, Body} <- [mc:size(Content)]],
            {Action, Count} = choose_messages(Sizes, Later, Room),
            {Action, lists:sublist(Messages, Count)}
    end.

-spec read_room(tuple()) -> unlimited | room().
read_room(Record) ->
    maybe
        [_ | _] ?= [Key || Key <- [<<"max-length">>, <<"max-length-bytes">>],
                           rabbit_queue_type_util:args_policy_lookup(Key, fun min/2, Record) =/= undefined],
        {_, #{config := #{overflow_strategy := drop_head} = Limits,
              num_ready_messages := Ready} = Overview} ?=
            warren_replication_fifo:query(warren_replication_enqueue:find_leader(Record), read_overview, [],
                                          ?TIMEOUT),
        #{num_delayed_messages := Delayed, enqueue_message_bytes := Bytes, tags := Tags} = Overview,
        #{messages => min(?UNLIMITED, maps:get(max_length, Limits)) - Ready - Delayed,
          bytes => min(?UNLIMITED, maps:get(max_bytes, Limits)) - Bytes,
          consumers => case Tags -- [warren_replication_expiry:consumer_tag()] of
                           [] -> none;
                           _ when Ready + Delayed =:= 0 -> idle;
                           _ when Ready =:= 0 -> waiting;
                           _ -> busy
                       end}
    else
        _ -> unlimited
    end.

%% Without consumers the oldest are dropped, as the queue would have done. With them the messages wait until
%% the queue is empty, where they are the first to be pushed out. Pure.
-spec choose_messages([non_neg_integer()], non_neg_integer(), room()) -> {deliver | drop, non_neg_integer()}.
choose_messages(Sizes, Later, #{messages := Messages, bytes := Bytes, consumers := Consumers}) ->
    case {length(Sizes) - count_fitting(lists:reverse(Sizes), Messages - Later, Bytes), Consumers} of
        {0, _} -> {deliver, length(Sizes)};
        {Excess, none} -> {drop, Excess};
        {_, idle} -> {deliver, max(1, count_fitting(Sizes, Messages, Bytes))};
        {_, waiting} -> {deliver, count_fitting(Sizes, Messages, Bytes)};
        {_, busy} -> {deliver, 0}
    end.

-spec count_fitting([non_neg_integer()], integer(), integer()) -> non_neg_integer().
count_fitting([Size | Rest], Messages, Bytes) when Messages > 0, Size =< Bytes ->
    1 + count_fitting(Rest, Messages - 1, Bytes - Size);
count_fitting(_, _, _) -> 0.
