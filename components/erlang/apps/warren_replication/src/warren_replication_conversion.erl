%% The arguments of converted queues: quorum queues that an application has declared as classic ones.
%% docs/converted-queues.md has what they promise. Pure.
-module(warren_replication_conversion).

-export([read_intent/1, convert/1, keep_classic/1, match_queue/2, is_converted/1, find_max_priority/1,
         choose_rank/2]).

-export_type([arguments/0, order/0]).

-type arguments() :: [{binary(), atom(), term()}].
%% How a queue has to order its messages: first in, first out; as a classic queue with this x-max-priority; or
%% as it does by itself, since it is not converted.
-type order() :: fifo | pos_integer() | own.

-define(TYPE, <<"x-queue-type">>).
-define(LIMIT, <<"x-delivery-limit">>).
-define(CONVERTED, <<"x-warren-converted">>).
-define(MAX_PRIORITY, <<"x-warren-max-priority">>).
%% A quorum queue refuses these. Only the first still means something.
-define(CLASSIC_ONLY,
        [<<"x-max-priority">>, <<"x-queue-mode">>, <<"x-queue-version">>, <<"x-queue-master-locator">>]).
%% Whoever gives one of these has a quorum queue in mind.
-define(QUORUM_ONLY,
        [?LIMIT, <<"x-dead-letter-strategy">>, <<"x-quorum-initial-group-size">>,
         <<"x-delayed-retry-type">>]).
%% A quorum queue's highest priority, and the lowest that several of a classic queue's may share.
-define(TOP, 31).
-define(SHARED, 16).

%% Returns the type that a declaration asks for.
-spec read_intent(arguments()) -> untyped | classic | other.
read_intent(Arguments) ->
    case {find(?TYPE, Arguments), lists:any(fun(Key) -> find(Key, Arguments) =/= none end, ?QUORUM_ONLY)} of
        {none, false} -> untyped;
        {<<"classic">>, false} -> classic;
        _ -> other
    end.

%% Returns the arguments of a new queue. With a wrong x-max-priority RabbitMQ then answers as it always does.
-spec convert(arguments()) -> arguments().
convert(Arguments) ->
    Converted = store([{?CONVERTED, bool, true}, {?LIMIT, long, -1}], to_quorum(Arguments)),
    case {find(<<"x-overflow">>, Arguments), find(<<"x-max-priority">>, Arguments)} of
        {<<"reject-publish-dlx">>, _} -> keep_classic(Arguments);
        {_, none} -> Converted;
        {_, Max} when is_integer(Max), Max >= 0, Max =< 255 ->
            store([{?MAX_PRIORITY, long, max(Max, 1)}], Converted);
        _ -> keep_classic(Arguments)
    end.

-spec keep_classic(arguments()) -> arguments().
keep_classic(Arguments) -> store([{?TYPE, longstr, <<"classic">>}], Arguments).

%% Returns the arguments with which a quorum queue that exists is declared again. If the queue is deleted
%% at that moment, they make a converted queue again.
-spec match_queue(arguments(), Stored :: arguments()) -> arguments().
match_queue(Arguments, Stored) ->
    Typed = case read_intent(Arguments) of
                other -> Arguments;
                _ ->
                    Own = [lists:keyfind(Key, 1, Stored) || Key <- [?CONVERTED, ?MAX_PRIORITY]],
                    store([Argument || {_, _, _} = Argument <- Own], to_quorum(Arguments))
            end,
    case {is_converted(Stored), find(?LIMIT, Stored), find(?LIMIT, Arguments)} of
        {true, -1, none} -> store([{?LIMIT, long, -1}], Typed);
        _ -> Typed
    end.

-spec is_converted(arguments()) -> boolean().
is_converted(Stored) -> find(?CONVERTED, Stored) =:= true.

-spec find_max_priority(arguments()) -> none | pos_integer().
find_max_priority(Stored) ->
    case find(?MAX_PRIORITY, Stored) of
        Max when is_integer(Max), Max > 0 -> Max;
        _ -> none
    end.

%% Returns the priority that gives a message the place in its quorum queues that it would have in classic
%% ones. A message has one priority for all its queues, so it keeps its own if they disagree.
-spec choose_rank(undefined | integer(), [order()]) -> undefined | integer().
choose_rank(Priority, Orders) ->
    case lists:partition(fun erlang:is_integer/1, lists:usort(Orders)) of
        {[], [fifo]} -> undefined;
        {[_ | _] = Maximums, []} -> rank_priority(Priority, lists:max(Maximums));
        _ -> Priority
    end.

-spec rank_priority(undefined | integer(), Max :: pos_integer()) -> integer().
rank_priority(undefined, _) -> 0;
rank_priority(Priority, Max) when Max =< ?TOP; Priority < ?SHARED -> min(Priority, Max);
rank_priority(Priority, Max) ->
    ?SHARED + (min(Priority, Max) - ?SHARED) * (?TOP - ?SHARED) div (Max - ?SHARED).

-spec to_quorum(arguments()) -> arguments().
to_quorum(Arguments) ->
    store([{?TYPE, longstr, <<"quorum">>}],
          [Argument || {Key, _, _} = Argument <- Arguments, not lists:member(Key, ?CLASSIC_ONLY)]).

-spec store(New :: arguments(), arguments()) -> arguments().
store(New, Arguments) -> lists:ukeysort(1, New ++ Arguments).

-spec find(binary(), arguments()) -> term().
find(Key, Arguments) ->
    case lists:keyfind(Key, 1, Arguments) of
        {_, _, Value} -> Value;
        false -> none
    end.
