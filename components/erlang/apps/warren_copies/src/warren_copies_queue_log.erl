%% Counts the messages of a quorum queue that were not published to given exchanges, from its Raft log.
%%
%% Each message is read once, inside the broker: only the name of its exchange comes here. Needs RabbitMQ 4.3.
-module(warren_copies_queue_log).

-export([new/0, examine/5]).

-export_type([cursor/0]).

-import(warren_agent_broker, [nest_call/3]).

-type broker() :: warren_agent_broker:broker().
-type range() :: {non_neg_integer(), non_neg_integer()}.
%% upto: all messages up to this index were examined; runs: ranges, newest first, in which all messages came
%% by other exchanges; bypassed: how many of these the queue still holds; unexamined: messages after `upto`.
-type cursor() :: #{upto := integer(), runs := [range()], bypassed := non_neg_integer(),
                    unexamined := non_neg_integer()}.
-type server() :: {atom(), node()}.

%% Messages of one request, and their bytes if they are of the queue's average size.
-define(BATCH, 500).
-define(BATCH_BYTES, 8_000_000).
%% Ranges of indexes that are fetched in a turn, and runs that are kept of a queue. They bound the memory:
%% messages beyond them stay unexamined until earlier ones are acknowledged.
-define(MAX_RANGES, 20_000).
-define(MAX_RUNS, 500).
-define(TIMEOUT_MS, 900).

-spec new() -> cursor().
new() -> #{upto => -1, runs => [], bypassed => 0, unexamined => 0}.

%% Examines one batch of new messages, and more until the deadline, in monotonic milliseconds.
-spec examine(broker(), server(), [binary()], cursor(), integer()) -> warren_agent_broker:answer(cursor()).
examine(Broker, {_, Node} = Server, Exchanges, #{upto := Upto, runs := Runs} = Cursor, Deadline) ->
    From = lists:min([Upto + 1 | [Low || {Low, _} <- Runs]]),
    Oldest = nest_call(lists, sublist,
                       [nest_call(lists, reverse, [live_indexes(Server, From)]), ?MAX_RANGES]),
    maybe
        {ok, Sequence} ?= warren_agent_broker:run_nested(Broker, Node, Oldest),
        Live = [case Item of {_, _} -> Item; _ -> {Item, Item} end || Item <- Sequence],
        New = ranges_after(Upto, Live),
        {ok, Size} ?= batch_size(Broker, Server, New),
        #{upto := Reached, runs := NewRuns} =
            read_batches({Broker, Server, Exchanges, Size, Deadline}, New, Cursor),
        {ok, Unexamined} ?=
            case length(Live) < ?MAX_RANGES of
                true -> {ok, count_indexes(ranges_after(Reached, Live))};
                false -> warren_agent_broker:run_nested(Broker, Node,
                                                        nest_call(ra_seq, length,
                                                                  [live_indexes(Server, Reached + 1)]))
            end,
        Held = intersect_runs(lists:reverse(NewRuns), Live),
        {ok, #{upto => Reached, runs => lists:usort(fun erlang:'>='/2, [Run || {Run, _} <- Held]),
               bypassed => count_indexes([Part || {_, Part} <- Held]), unexamined => Unexamined}}
    end.

%% The indexes of the queue's messages from one on, newest first: out of {ok, {_, {ra_seq, Indexes}}, _}.
-spec live_indexes(server(), integer()) -> warren_agent_broker:nested().
live_indexes(Server, From) ->
    Answer = nest_call(ra, local_query, [Server, {rabbit_fifo, live_indexes, []}, ?TIMEOUT_MS]),
    nest_call(ra_seq, floor, [From, nest_elements([2, 2, 2], Answer)]).

-spec nest_elements([pos_integer()], warren_agent_broker:nested()) -> warren_agent_broker:nested().
nest_elements(Positions, Tuple) ->
    lists:foldl(fun(Position, Outer) -> nest_call(erlang, element, [Position, Outer]) end, Tuple, Positions).

-spec batch_size(broker(), server(), [range()]) -> warren_agent_broker:answer(pos_integer()).
batch_size(_, _, []) -> {ok, 1};
batch_size(Broker, {_, Node} = Server, _) ->
    case warren_agent_broker:call_on(Broker, Node, ra, member_overview, [Server]) of
        {ok, {ok, #{machine := #{num_messages := Messages, enqueue_message_bytes := Ready,
                                 checkout_message_bytes := Delivered}}, _}} ->
            {ok, max(1, min(?BATCH, ?BATCH_BYTES * max(1, Messages) div max(1, Ready + Delivered)))};
        Other -> {error, Other}
    end.

-spec read_batches({broker(), server(), [binary()], pos_integer(), integer()}, [range()], cursor()) ->
          cursor().
read_batches(_, New, #{runs := Runs} = Cursor) when New =:= []; length(Runs) >= ?MAX_RUNS -> Cursor;
read_batches({Broker, Server, Exchanges, Size, Deadline} = Job, New, Cursor) ->
    Indexes = take_indexes(Size, New),
    case read_exchanges(Broker, Server, Indexes) of
        {ok, Names} when length(Names) =:= length(Indexes) ->
            #{upto := Upto} = Next =
                lists:foldl(fun({Index, Name}, Last) ->
                                    advance_cursor(Index, is_copied(Name, Exchanges), Last)
                            end, Cursor, lists:zip(Indexes, Names)),
            case erlang:monotonic_time(millisecond) < Deadline of
                true -> read_batches(Job, ranges_after(Upto, New), Next);
                false -> Next
            end;
        %% One was acknowledged and compacted meanwhile. The next turn does not ask for it.
        {ok, _} -> Cursor;
        {error, Reason} ->
            warren_agent_log:throttled(?MODULE, "the log of ~ts was not read: ~ts",
                                       [element(1, Server), warren_agent_reasons:describe(Reason)]),
            Cursor
    end.

%% In the order of the indexes. An entry is {Index, Term, {'$usr', Meta, Command, ReplyMode}}.
-spec read_exchanges(broker(), server(), [non_neg_integer()]) -> warren_agent_broker:answer(term()).
read_exchanges(Broker, {_, Node} = Server, Indexes) ->
    Read = nest_call(ra_server_proc, read_entries, [Server, Indexes, undefined, ?TIMEOUT_MS]),
    Entries = nest_call(lists, keysort, [1, nest_call(maps, values, [nest_elements([2, 1], Read)])]),
    Positions = [3 || _ <- Indexes],
    Third = fun(Tuples) -> nest_call(lists, zipwith, [fun erlang:element/2, Positions, Tuples, trim]) end,
    Messages = nest_call(lists, map, [warren_agent_broker:external_fun({rabbit_fifo, get_msg_from_cmd}, 1),
                                      Third(Third(Entries))]),
    warren_agent_broker:run_nested(Broker, Node,
                                   nest_call(lists, map,
                                             [warren_agent_broker:external_fun({mc, exchange}, 1),
                                              Messages])).

%% Replayed messages are in the copies of the region that they came from, where a promotion looks for them.
-spec is_copied(term(), [binary()]) -> boolean().
is_copied(<<"warren.replay.", _/binary>>, _) -> true;
is_copied(Name, Exchanges) -> lists:member(Name, Exchanges).

-spec advance_cursor(non_neg_integer(), boolean(), cursor()) -> cursor().
advance_cursor(Index, true, Cursor) -> Cursor#{upto := Index};
advance_cursor(Index, false, #{upto := Upto, runs := [{Low, Upto} | Runs]} = Cursor) ->
    Cursor#{upto := Index, runs := [{Low, Index} | Runs]};
advance_cursor(Index, false, #{runs := Runs} = Cursor) ->
    Cursor#{upto := Index, runs := [{Index, Index} | Runs]}.

-spec ranges_after(integer(), [range()]) -> [range()].
ranges_after(Index, [{_, High} | Ranges]) when High =< Index -> ranges_after(Index, Ranges);
ranges_after(Index, [{Low, High} | Ranges]) -> [{max(Low, Index + 1), High} | Ranges];
ranges_after(_, []) -> [].

-spec take_indexes(non_neg_integer(), [range()]) -> [non_neg_integer()].
take_indexes(Count, Ranges) when Count =:= 0; Ranges =:= [] -> [];
take_indexes(Count, [{Low, High} | Ranges]) ->
    Last = min(High, Low + Count - 1),
    lists:seq(Low, Last) ++ take_indexes(Count - (Last - Low + 1), Ranges).

-spec count_indexes([range()]) -> non_neg_integer().
count_indexes(Ranges) -> lists:sum([High - Low + 1 || {Low, High} <- Ranges]).

%% Each run with each part of it that is live. Both lists begin with the oldest.
-spec intersect_runs([range()], [range()]) -> [{range(), range()}].
intersect_runs([{Low, High} = Run | Runs] = AllRuns, [{From, To} | Live] = AllLive) ->
    Later = case High < To of
                true -> intersect_runs(Runs, AllLive);
                false -> intersect_runs(AllRuns, Live)
            end,
    case {max(Low, From), min(High, To)} of
        {First, Last} when First =< Last -> [{Run, {First, Last}} | Later];
        _ -> Later
    end;
intersect_runs(_, _) -> [].
