%% What a sender knows of one queue and one receiver: which messages it lacks, and which have gone. Pure.
%%
%% A queue is listed a page at a time, and a new session lists it from the start: the receiver only tells its
%% last index, and may hold anything up to that. So what is sent may be ahead of what is listed.
-module(warren_replication_cursor).

-export([new/2, ask/2, ask_unsent/2, observe/3, plan_read/2, plan_reads/2, take_bytes/2, is_unsent/2,
         list_gone/2, record_sent/2, take_marks/1, find_position/1, needs_page/1, count_waiting/1,
         has_sent/1]).

-export_type([cursor/0, observation/0, read/0, stamp/0]).

-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
-type time() :: warren_replication_progress:time().
%% An index, and the time at which the log got it. A log that has another time there has gone back.
-type stamp() :: none | {index(), integer()}.
%% A stream's has `first`, its first offset; a quorum queue's has an inspection. term: changes with the
%% leader.
-type observation() :: #{applied := index(), term := term(), _ => _}.
%% The messages of a quorum queue with their sizes, or the first and the last index of a stream.
-type read() :: [warren_replication_fifo:entry(), ...] | {index(), index()}.
%% Messages, and a time at which none of them had been delivered yet.
-type dated() :: {time(), ranges()}.

%% spans: by bucket, the listed indexes that no other live message has; one range if there is one priority.
%% trimmed: a stream's first offset. loose: the unordered messages (warren_replication_fifo). marked: the dead
%% letters that the receiver knows as such.
-record(cursor, {sent :: index(), stamp :: stamp(), applied :: index(), term = none :: term(),
                 listed = 0 :: index(), newest = 0 :: index(), unlisted = 0 :: non_neg_integer(),
                 backlog = [] :: [] | read(), edges = #{} :: map(), trimmed = 0 :: index(),
                 spans = #{} :: #{warren_replication_fifo:bucket() => queue:queue({index(), index()})},
                 loose = [] :: [dated()], dead = #{} :: map(), marked = #{} :: map()}).
-opaque cursor() :: #cursor{}.

%% Bytes that a message takes beyond the size that its queue knows.
-define(OVERHEAD, 200).
%% The most dates that are kept for unordered messages.
-define(DATES, 8).
%% Bytes that a queue gets at least when it has its turn.
-define(SHARE, 65_536).

-spec new(index(), stamp()) -> cursor().
new(Sent, Stamp) -> #cursor{sent = Sent, stamp = Stamp, applied = Sent}.

%% Returns the next question for the queue. It asks for a page only when the last one is sent, and until
%% then for the number of new messages.
-spec ask(pos_integer(), cursor()) -> map().
ask(Limit, #cursor{listed = Listed, edges = Edges, backlog = Backlog} = Cursor) ->
    Page = case Backlog of
               [] -> #{listed => Listed, limit => Limit};
               _ -> #{listed => max(Listed, Cursor#cursor.newest), limit => 0}
           end,
    Page#{edges => Edges, applied => Cursor#cursor.applied, term => Cursor#cursor.term,
          stamp => Cursor#cursor.stamp}.

%% Returns a question for the messages after the last sent one, however far the listing is.
-spec ask_unsent(pos_integer(), cursor()) -> map().
ask_unsent(Limit, #cursor{sent = Sent, applied = Applied} = Cursor) ->
    (ask(Limit, Cursor))#{listed := Sent, limit := Limit, applied := max(Sent, Applied)}.

%% Returns the sent messages that have gone. Since: when the last observation was still true.
-spec observe(observation(), time(), cursor()) -> {[dated()], cursor()}.
observe(#{applied := Applied, term := Term} = Observation, Since, #cursor{sent = Sent} = Cursor) ->
    {Gone, Next} = case Observation of
                       #{first := First} -> observe_stream({First, Applied}, Since, Cursor);
                       _ -> observe_queue(Observation, Since, Cursor)
                   end,
    {[{Time, Held}
      || {Time, Ranges} <- Gone, {[_ | _] = Held, _} <- [warren_replication_ranges:split(Sent, Ranges)]],
     Next#cursor{applied = Applied, term = Term}}.

-spec observe_stream({index(), index()}, time(), cursor()) -> {[dated()], cursor()}.
observe_stream({First, Last}, Since, #cursor{sent = Sent, trimmed = Trimmed} = Cursor) ->
    {case First > Trimmed of true -> [{Since, [{0, First}]}]; false -> [] end,
     Cursor#cursor{trimmed = First, listed = Last, newest = Last,
                   backlog = drop_sent(Sent, {First + 1, Last})}}.

-spec observe_queue(observation(), time(), cursor()) -> {[dated()], cursor()}.
observe_queue(#{heads := Heads, loose := Loose, edges := Edges, dead := Dead} = Observation, Since, Cursor) ->
    Popped = #{Bucket => pop_spans(maps:get(Bucket, Heads, infinity), Spans, [])
               || Bucket := Spans <- Cursor#cursor.spans},
    Delivered = Cursor#cursor.loose ++ [{Since, unite([Left || _ := {Left, _} <- Popped])}],
    Gone = [{Time, warren_replication_ranges:subtract(Ranges, Loose)} || {Time, Ranges} <- Delivered],
    Staying = [{Time, warren_replication_ranges:intersect(Ranges, Loose)} || {Time, Ranges} <- Delivered],
    Backlog = drop_gone(unite([Ranges || {_, Ranges} <- Gone]), Cursor#cursor.backlog),
    Unlisted = maps:get(unlisted, Observation)
        + case Cursor#cursor.backlog of [] -> 0; _ -> Cursor#cursor.unlisted end,
    Pruned = Cursor#cursor{spans = #{Bucket => Rest || Bucket := {_, Rest} <- Popped}, edges = Edges,
                           dead = Dead, loose = Staying, backlog = Backlog, unlisted = Unlisted},
    {Missing, Next} = add_page(Observation, Since, Pruned),
    {[Missing | Gone], Next}.

-spec pop_spans(index() | infinity, Spans, ranges()) -> {ranges(), Spans} when Spans :: queue:queue().
pop_spans(Head, Spans, Left) ->
    case queue:out(Spans) of
        {{value, {_, Last} = Span}, Rest} when Last < Head -> pop_spans(Head, Rest, [Span | Left]);
        {{value, {First, Last}}, Rest} when First < Head ->
            {lists:reverse(Left, [{First, Head - 1}]), queue:in_r({Head, Last}, Rest)};
        _ -> {lists:reverse(Left), Spans}
    end.

%% Returns the indexes that the page passes over. Messages may have been sent that are newer than the page.
-spec add_page(observation(), time(), cursor()) -> {dated(), cursor()}.
add_page(#{page := Page, newest := Newest, applied := Applied}, Since,
         #cursor{listed = Before, sent = Sent} = Cursor) ->
    {Last, Spans} = lists:foldl(fun add_span/2, {Before, Cursor#cursor.spans}, Page),
    Listed = case Newest =< Last of true -> max(Last, min(Sent, Applied)); false -> Last end,
    Arrived = case Cursor#cursor.newest =< Before of
                  true -> Since;
                  false -> warren_replication_progress:long_ago()
              end,
    Loose = Cursor#cursor.loose ++ [{Arrived, queue:to_list(maps:get(loose, Spans, queue:new()))}],
    Live = warren_replication_ranges:from_list([Index || {Index, _, _} <- Page, Index =< Sent]),
    Passed = warren_replication_ranges:from_bounds(Before + 1, Listed),
    {{Arrived, warren_replication_ranges:subtract(Passed, Live)},
     Cursor#cursor{listed = Listed, newest = Newest, spans = maps:remove(loose, Spans),
                   loose = merge_dates([Dated || {_, [_ | _]} = Dated <- Loose]),
                   backlog = Cursor#cursor.backlog ++ drop_sent(Sent, Page)}}.

%% A span takes in the dead indexes before its message, so that neighbours join.
-spec add_span(warren_replication_fifo:entry(), {index(), map()}) -> {index(), map()}.
add_span({Index, _, Place}, {Previous, All}) ->
    Spans = maps:get(Place, All, queue:new()),
    {Index, All#{Place => case queue:out_r(Spans) of
                              {{value, {First, Previous}}, Rest} -> queue:in({First, Index}, Rest);
                              _ -> queue:in({Previous + 1, Index}, Spans)
                          end}}.

-spec merge_dates([dated()]) -> [dated()].
merge_dates([{Time, Ranges}, {Other, More} | Rest] = All) when length(All) > ?DATES ->
    merge_dates([{min(Time, Other), warren_replication_ranges:union(Ranges, More)} | Rest]);
merge_dates(All) -> All.

-spec unite([ranges()]) -> ranges().
unite(Sets) -> lists:foldl(fun warren_replication_ranges:union/2, [], Sets).

-spec drop_gone(ranges(), [] | read()) -> [] | read().
drop_gone([{_, Last} | Rest], [{Index, _, _} | _] = Backlog) when Last < Index -> drop_gone(Rest, Backlog);
drop_gone([{First, _} | _] = Gone, [{Index, _, _} = Entry | Rest]) ->
    case Index < First of
        true -> [Entry | drop_gone(Gone, Rest)];
        false -> drop_gone(Gone, Rest)
    end;
drop_gone(_, Backlog) -> Backlog.

-spec drop_sent(index(), [] | read()) -> [] | read().
drop_sent(Sent, {First, Last}) when Last > Sent, Last >= First -> {max(First, Sent + 1), Last};
drop_sent(_, {_, _}) -> [];
drop_sent(Sent, Entries) -> lists:dropwhile(fun({Index, _, _}) -> Index =< Sent end, Entries).

%% Gives each queue an equal share of the bytes that those before it have left.
-spec plan_reads(integer(), [{Queue, cursor()}]) -> [{Queue, {read(), Share :: pos_integer()}}].
plan_reads(Budget, Turns) -> plan_reads(Budget, Turns, length(Turns)).

-spec plan_reads(integer(), [{Queue, cursor()}], non_neg_integer()) -> [{Queue, {read(), pos_integer()}}].
plan_reads(Budget, [{Queue, Cursor} | Rest], Count) when Budget > 0 ->
    Share = max(?SHARE, Budget div Count),
    case plan_read(Share, Cursor) of
        {[], _} -> plan_reads(Budget, Rest, Count - 1);
        {Wanted, Bytes} -> [{Queue, {Wanted, Share}} | plan_reads(Budget - Bytes, Rest, Count - 1)]
    end;
plan_reads(_, _, _) -> [].

%% Returns the next messages, up to the one that reaches so many bytes, and the bytes that they count as.
-spec plan_read(pos_integer(), cursor()) -> {[] | read(), non_neg_integer()}.
plan_read(Budget, #cursor{backlog = {First, Last}}) ->
    {{First, Last}, min(Budget, (Last - First + 1) * 4096)};
plan_read(Budget, #cursor{backlog = Backlog}) -> take_bytes(Budget, Backlog).

-spec take_bytes(pos_integer(), [warren_replication_fifo:entry()]) -> {[] | read(), non_neg_integer()}.
take_bytes(Budget, Entries) -> take_bytes(Budget, Entries, [], 0).

-spec take_bytes(pos_integer(), list(), list(), non_neg_integer()) -> {list(), non_neg_integer()}.
take_bytes(Budget, [{Index, Size, Place} | Rest], Taken, Bytes) when Bytes < Budget ->
    take_bytes(Budget, Rest, [{Index, Size + ?OVERHEAD, Place} | Taken], Bytes + Size + ?OVERHEAD);
take_bytes(_, _, Taken, Bytes) -> {lists:reverse(Taken), Bytes}.

%% Says whether none of these messages has been sent since they were planned.
-spec is_unsent(ranges(), cursor()) -> boolean().
is_unsent([{First, _} | _], #cursor{sent = Sent}) -> First > Sent.

%% Returns those of a quorum queue's unsent messages that an observation has found gone.
-spec list_gone(ranges(), cursor()) -> ranges().
list_gone(Indexes, #cursor{listed = Listed, backlog = Backlog}) when is_list(Backlog) ->
    {Known, _} = warren_replication_ranges:split(Listed, Indexes),
    Last = warren_replication_ranges:last(Known),
    Live = [Index || {Index, _, _} <- lists:takewhile(fun({Index, _, _}) -> Index =< Last end, Backlog)],
    warren_replication_ranges:subtract(Known, warren_replication_ranges:from_list(Live)).

-spec record_sent(#{indexes := ranges(), stamp := stamp(), _ => _}, cursor()) -> cursor().
record_sent(#{indexes := Indexes, stamp := Stamp}, #cursor{backlog = Backlog, stamp = Earlier} = Cursor) ->
    Sent = warren_replication_ranges:last(Indexes),
    Cursor#cursor{sent = Sent, backlog = drop_sent(Sent, Backlog),
                  stamp = case Stamp of none -> Earlier; _ -> Stamp end}.

%% Returns the sent messages that have become dead letters since the last call.
-spec take_marks(cursor()) -> {#{warren_replication_fifo:reason() => ranges()}, cursor()}.
take_marks(#cursor{sent = Sent, dead = Dead, marked = Marked} = Cursor) ->
    Known = #{Reason => element(1, warren_replication_ranges:split(Sent, Ranges))
              || Reason := Ranges <- Dead},
    New = #{Reason => warren_replication_ranges:subtract(Ranges, maps:get(Reason, Marked, []))
            || Reason := Ranges <- Known},
    {#{Reason => Ranges || Reason := [_ | _] = Ranges <- New}, Cursor#cursor{marked = Known}}.

%% Returns the index up to which the receiver has the queue, and the queue's newest one.
-spec find_position(cursor()) -> caught_up | warren_replication_progress:position().
find_position(#cursor{backlog = [], listed = Listed, newest = Newest}) when Listed >= Newest -> caught_up;
find_position(#cursor{sent = Sent, listed = Listed, newest = Newest}) ->
    #{sent => min(Sent, Listed), newest => Newest}.

-spec needs_page(cursor()) -> boolean().
needs_page(#cursor{backlog = Backlog, listed = Listed, newest = Newest}) ->
    Backlog =:= [] andalso Listed < Newest.

%% Returns how many messages the receiver lacks, with those that have left since the last page.
-spec count_waiting(cursor()) -> non_neg_integer().
count_waiting(#cursor{backlog = {First, Last}}) -> Last - First + 1;
count_waiting(#cursor{backlog = Backlog, unlisted = Unlisted}) -> length(Backlog) + Unlisted.

-spec has_sent(cursor()) -> boolean().
has_sent(#cursor{sent = Sent}) -> Sent > 0.
