%% Queries of a quorum queue's state. They run in the queue's process, so their time is the applications'.
%%
%% Ready messages wait in one bucket for each priority, in the order of their indexes. So a bucket's head
%% tells what has left it and its tail what is new, however deep it is. All other messages are called loose
%% here: unacknowledged, returned, delayed, or waiting to be dead-lettered. They are listed each time.
-module(warren_replication_fifo).

-export([query/4, inspect/3, list_live/2, list_checked_out/4, list_dead_letters/2, read_overview/2,
         read_usage/2]).

-export_type([question/0, inspection/0, entry/0, bucket/0, reason/0, usage/0]).

-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
-type bucket() :: non_neg_integer().
-type reason() :: expired | rejected | maxlen | delivery_limit.
-type entry() :: {index(), Bytes :: non_neg_integer(), bucket() | loose}.
%% It asks for at most `limit` messages after the index `listed`. edges: those of the last inspection.
-type question() :: #{listed := index(), limit := non_neg_integer(), edges := #{bucket() => index()}, _ => _}.
%% heads: each bucket's first index. edges: the last index in the front half of its queue. unlisted: how many
%% messages come after the page.
-type inspection() :: #{heads := #{bucket() => index()}, edges := #{bucket() => index()}, loose := ranges(),
                        dead := #{reason() => ranges()}, page := [entry()], newest := index(),
                        unlisted := non_neg_integer(), _ => _}.
%% consumers: the arguments of each application's. overdue: whether its x-expires has passed.
-type usage() :: #{ready := non_neg_integer(), consumers := [list()], overdue := boolean()}.
-type context() :: #{machine_version := non_neg_integer(), _ => _}.
-type buckets() :: #{bucket() => {pos_integer(), Rear :: list(), Front :: list()}}.
%% Of the loose messages: all indexes, and the entries after the listed index.
-type parts() :: {buckets(), Loose :: [index()], New :: [entry()], Dead :: [{reason(), index()}]}.

%% The version of rabbit_fifo whose records these positions are of. Not every image has its header files.
-define(VERSION, 8).
-define(MESSAGES, 3).
-define(RETURNS, 5).
-define(CONSUMERS, 10).
-define(DLX, 12).
-define(DELAYED, 18).
-define(CHECKED_OUT, 5).
-define(PACKED_INDEX, 16#FFF_FFFF_FFFF).
%% Bytes that a message of unknown size counts as, so that it is read alone.
-define(UNKNOWN_SIZE, 131_072).

%% Runs a function of this module in a member. Returns the member's applied index and term with the result.
-spec query({atom(), node()}, atom(), [term()], timeout()) -> {{index(), non_neg_integer()}, term()}.
query(Member, Function, Arguments, Timeout) ->
    case ra:local_query(Member, {?MODULE, Function, Arguments, [with_context]}, Timeout) of
        {ok, Result, _} -> Result;
        _ -> exit(no_leader)
    end.

-spec inspect(question(), context(), tuple()) -> inspection().
inspect(#{listed := Listed, limit := Limit, edges := Known}, #{machine_version := Version}, State) ->
    {Buckets, Loose, New, Dead} = split_state(Version, Listed, State),
    Edges = #{Bucket => find_edge(Front, maps:get(Bucket, Known, 0)) || Bucket := {_, _, Front} <- Buckets},
    Ranges = warren_replication_ranges:from_list(Loose),
    Newest = lists:max([warren_replication_ranges:last(Ranges) | maps:values(Edges)]
                       ++ [to_index(Last) || _ := {_, [Last | _], _} <- Buckets]),
    ByReason = maps:groups_from_list(fun({Reason, _}) -> Reason end, fun({_, Index}) -> Index end, Dead),
    (list_page({Listed, Limit}, New, Buckets, Edges))
        #{heads => find_heads(Buckets), edges => Edges, loose => Ranges, newest => Newest,
          dead => #{Reason => warren_replication_ranges:from_list(Indexes) || Reason := Indexes <- ByReason}}.

-spec find_heads(buckets()) -> #{bucket() => index()}.
find_heads(Buckets) -> #{Bucket => to_index(hd(Front)) || Bucket := {_, _, Front} <- Buckets}.

%% The front only grows when it is used up, and RabbitMQ has then walked it too.
-spec find_edge(list(), index()) -> index().
find_edge([Head | _] = Front, Known) ->
    case to_index(Head) =< Known of
        true -> Known;
        false -> to_index(lists:last(Front))
    end.

-spec list_page({index(), non_neg_integer()}, [entry()], buckets(), #{bucket() => index()}) -> map().
list_page({_, Limit} = Wanted, New, Buckets, Edges) ->
    Add = fun(Bucket, Queue, {Page, Total}) ->
                  {Messages, Count} = list_bucket(Wanted, Queue, maps:get(Bucket, Edges)),
                  Entries = [to_entry(Message, Bucket) || Message <- Messages],
                  {lists:sublist(lists:merge(Page, Entries), Limit), Total + Count}
          end,
    {Page, Total} = maps:fold(Add, {lists:sublist(New, Limit), length(New)}, Buckets),
    #{page => Page, unlisted => Total - length(Page)}.

%% Returns the oldest messages after an index, and how many there are after it.
-spec list_bucket({index(), non_neg_integer()}, {_, list(), list()}, index()) -> {list(), non_neg_integer()}.
list_bucket({Listed, Limit}, {_, Rear, Front}, Edge) ->
    Older = case Edge > Listed of
                true -> lists:dropwhile(fun(Message) -> to_index(Message) =< Listed end, Front);
                false -> []
            end,
    First = lists:sublist(Older, Limit),
    Newer = count_after(Listed, Rear, 0),
    More = min(Newer, Limit - length(First)),
    {First ++ lists:reverse(lists:sublist(lists:nthtail(Newer - More, Rear), More)), length(Older) + Newer}.

-spec count_after(index(), list(), non_neg_integer()) -> non_neg_integer().
count_after(_, [], Count) -> Count;
count_after(Index, [Message | Older], Count) ->
    case to_index(Message) > Index of
        true -> count_after(Index, Older, Count + 1);
        false -> Count
    end.

%% Another version is read the same way if that agrees with what it says itself, and else the slow way.
-spec split_state(non_neg_integer(), Listed :: index(), tuple()) -> parts().
split_state(?VERSION, Listed, State) -> split_state(Listed, State);
split_state(Version, Listed, State) ->
    try
        #{num_messages := Count, smallest_raft_index := First} =
            (rabbit_fifo:which_module(Version)):overview(State),
        {Buckets, Loose, _, _} = Parts = split_state(Listed, State),
        Count = length(Loose) + lists:sum([Size || _ := {Size, _, _} <- Buckets]),
        First = lists:min([undefined | maps:values(find_heads(Buckets))] ++ Loose),
        Parts
    catch
        error:Reason:Stack ->
            warren_replication_faults:fall_back(ok, Reason, Stack),
            Live = warren_replication_ranges:to_list(list_live(#{machine_version => Version}, State)),
            {#{}, Live, [{Index, ?UNKNOWN_SIZE, loose} || Index <- Live, Index > Listed], []}
    end.

-spec split_state(Listed :: index(), tuple()) -> parts().
split_state(Listed, State) ->
    {pq, Buckets, _, _} = element(?MESSAGES, State),
    {rabbit_fifo_dlx, Worker, Discards, _, _, _} = element(?DLX, State),
    Dead = maps:values(list_forwarded(Worker)) ++ lqueue:to_list(Discards),
    Loose = [Message || _ := Consumer <- element(?CONSUMERS, State),
                        {_, Message} <- maps:values(element(?CHECKED_OUT, Consumer))]
        ++ lqueue:to_list(element(?RETURNS, State)) ++ gb_trees:values(element(2, element(?DELAYED, State)))
        ++ [Message || [_ | Message] <- Dead],
    {Buckets, lists:sort([to_index(Message) || Message <- Loose]),
     lists:sort([to_entry(Message, loose) || Message <- Loose, to_index(Message) > Listed]),
     lists:sort([{Reason, to_index(Message)} || [Reason | Message] <- Dead])}.

-spec list_forwarded(undefined | tuple()) -> map().
list_forwarded(undefined) -> #{};
list_forwarded({dlx_consumer, _, _, CheckedOut, _}) -> CheckedOut.

-spec to_entry(term(), bucket() | loose) -> entry().
to_entry(Message, Place) ->
    {to_index(Message), rabbit_fifo:get_header(size, rabbit_fifo:get_msg_header(Message)), Place}.

-spec to_index(term()) -> index().
to_index([Index | _]) -> Index;
to_index(Packed) -> Packed band ?PACKED_INDEX.

%% Returns the indexes of all messages. It walks the whole queue.
-spec list_live(context(), tuple()) -> ranges().
list_live(#{machine_version := Version}, State) ->
    {ra_seq, Live} = (rabbit_fifo:which_module(Version)):live_indexes(State),
    warren_replication_ranges:from_sequence(Live).

%% Returns the id and the index of each of a consumer's first deliveries.
-spec list_checked_out(term(), pos_integer(), context(), tuple()) -> [{non_neg_integer(), index()}].
list_checked_out(Consumer, Count, #{machine_version := Version}, State) ->
    Module = rabbit_fifo:which_module(Version),
    [{Id, Index} || {Id, {Index, _}} <- Module:get_checked_out(Consumer, 0, Count - 1, State)].

%% Returns the process that forwards the queue's dead letters, with the id and the index of each that it has.
-spec list_dead_letters(context(), tuple()) -> none | {pid(), [{non_neg_integer(), index()}]}.
list_dead_letters(_, State) ->
    case element(2, element(?DLX, State)) of
        {dlx_consumer, Worker, _, CheckedOut, _} ->
            {Worker, [{Id, to_index(Message)} || Id := [_ | Message] <- CheckedOut]};
        _ -> none
    end.

%% Returns RabbitMQ's overview, with the consumers' tags.
-spec read_overview(context(), tuple()) -> map().
read_overview(#{machine_version := Version}, State) ->
    Module = rabbit_fifo:which_module(Version),
    (Module:overview(State))#{tags => [element(2, Consumer)
                                       || _ := Consumer <- Module:query_consumers(State)]}.

%% Whoever holds a message of a basic.get is a consumer to the queue, without a prefetch.
-spec read_usage(context(), tuple()) -> usage().
read_usage(#{machine_version := Version}, State) ->
    Module = rabbit_fifo:which_module(Version),
    #{ready => element(1, Module:query_stat(State)),
      overdue => lists:keymember(spawn_deleter, 3, Module:tick(erlang:system_time(millisecond), State)),
      consumers => [Arguments
                    || _ := {_, Tag, _, Prefetch, _, Status, Arguments, _} <- Module:query_consumers(State),
                       is_integer(Prefetch), Status =/= suspected_down,
                       Tag =/= warren_replication_expiry:consumer_tag()]}.
