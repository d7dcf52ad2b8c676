%% Reads the state of a quorum queue (rabbit_fifo), to tell which messages it holds without consuming any. A
%% message is named by the Raft index of its enqueue command.
%%
%% The queries run in the queue's own process, where applications wait for them. So inspect/3 avoids walking
%% a deep queue. Ready messages wait in one bucket for each priority, in the order of their indexes: a
%% bucket's first message tells what has left it, and new messages are at its end. Only the unordered messages
%% are listed each time: those that are checked out, returned, delayed, or waiting to be dead-lettered.
%%
%% For example, a queue has enqueued messages of 100 bytes at the indexes 5 to 9, all into bucket 27. A
%% consumer has checked out 5 and 6, and has settled 5. The caller knows the queue up to index 7:
%%
%%   query(Member, inspect, [#{listed => 7, limit => 1, edges => #{}}], Timeout)
%%
%%   heads => #{27 => 7}, loose => [{6, 6}]   5 has gone: it is before the bucket's head, and not unordered.
%%   page => [{8, 100, 27}]                   8 is the next message.
%%   unlisted => 1, newest => 9               One more follows, at index 9.
%%
%% Brokers of other releases call these queries too. So the queries keep their names, and their arguments and
%% results keep their form. In those, `loose` means unordered.
-module(warren_replication_fifo).

-export([query/4]).
%% The queries.
-export([inspect/3, list_live/2, list_checked_out/4, list_dead_letters/2, read_overview/2, read_usage/2]).

-export_type([question/0, inspection/0, entry/0, bucket/0, reason/0, usage/0]).

-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
%% RabbitMQ's key for the ready messages of one priority: 31 minus the priority.
-type bucket() :: non_neg_integer().
%% Why a message is dead-lettered.
-type reason() :: expired | rejected | maxlen | delivery_limit.
-type entry() :: {index(), Bytes :: non_neg_integer(), bucket() | loose}.
%% Asks for at most `limit` messages after the index `listed`. The last inspection's `edges` spare a walk.
-type question() :: #{listed := index(), limit := non_neg_integer(), edges := #{bucket() => index()}, _ => _}.
-type inspection() :: #{%% The first message of each bucket, and the last message of its front list.
                        heads := #{bucket() => index()}, edges := #{bucket() => index()},
                        %% All unordered messages, and those of them that wait to be dead-lettered.
                        loose := ranges(), dead := #{reason() => ranges()},
                        %% The messages that were asked for, and how many follow them.
                        page := [entry()], unlisted := non_neg_integer(),
                        %% The queue's last message; 0 if it is empty.
                        newest := index(), _ => _}.
%% `consumers` are those of applications. A queue is `overdue` once its x-expires has passed.
-type usage() :: #{ready := non_neg_integer(), consumers := [Arguments :: list()], overdue := boolean()}.
%% The id by which a consumer settles a message that it has checked out, and the message's index.
-type delivery() :: {MessageId :: non_neg_integer(), index()}.
%% What Ra gives a query, beside the state.
-type context() :: #{machine_version := non_neg_integer(), _ => _}.
-type state() :: tuple().
%% What rabbit_fifo keeps in memory of a message: its index and its header.
-type message() :: term().

%% A bucket is a queue of two lists. Messages join the rear, which begins with the newest one, and leave the
%% front, which begins with the oldest. When the front is used up, RabbitMQ reverses the rear to replace it.
-record(bucket, {length :: pos_integer(), front :: [message()], rear :: [message()]}).
%% Where a queue's messages are. The lists are sorted.
-record(contents, {buckets = #{} :: #{bucket() => #bucket{}},
                   unordered :: [index()],
                   %% The unordered messages after the index that the caller has listed.
                   new_unordered :: [entry()],
                   dead_letters = [] :: [{reason(), index()}]}).

%% Bytes that a message of unknown size counts as, so that it is read in a batch of its own.
-define(UNKNOWN_SIZE, 131_072).

%% RabbitMQ's private layouts. Not every image has the header files. Only the last section of this module uses
%% them, and warren_replication_layouts lists them for the image check.
%% Positions of fields in #rabbit_fifo{}, #consumer{} and #delayed{}.
-define(STATE_MESSAGES, 3).
-define(STATE_RETURNS, 5).
-define(STATE_CONSUMERS, 10).
-define(STATE_DLX, 12).
-define(STATE_DELAYED, 18).
-define(CONSUMER_CHECKED_OUT, 5).
-define(DELAYED_TREE, 2).
-define(PACKED_INDEX_MASK, 16#FFF_FFFF_FFFF).
-record(pq, {buckets, len, bitmap}).
-record(rabbit_fifo_dlx, {consumer, discards, ra_indexes, msg_bytes, msg_bytes_checkout}).
-record(dlx_consumer, {pid, prefetch, checked_out, next_msg_id}).

%%% Queries

%% Runs one of the queries below in a member of a queue. Ra adds the context and the state to the arguments.
-spec query({atom(), node()}, atom(), [term()], timeout()) ->
          {{Applied :: index(), RaftTerm :: non_neg_integer()}, Result :: term()}.
query(Member, Function, Arguments, Timeout) ->
    case ra:local_query(Member, {?MODULE, Function, Arguments, [with_context]}, Timeout) of
        {ok, Result, _Leader} -> Result;
        _ -> exit(no_leader)
    end.

%% Returns the next page of messages, and what a caller needs to tell which of the earlier ones have gone.
-spec inspect(question(), context(), state()) -> inspection().
inspect(#{listed := Listed, edges := KnownEdges} = Question, #{machine_version := Version}, State) ->
    #contents{buckets = Buckets} = Contents = read_contents(Version, Listed, State),
    Edges = #{Key => find_front_end(Bucket, maps:get(Key, KnownEdges, 0)) || Key := Bucket <- Buckets},
    Unordered = warren_replication_ranges:from_list(Contents#contents.unordered),
    RearEnds = [read_index(Last) || _ := #bucket{rear = [Last | _]} <- Buckets],
    {Page, Total} = list_page(Question, Contents, Edges),
    #{heads => find_heads(Buckets), edges => Edges, loose => Unordered,
      dead => group_by_reason(Contents#contents.dead_letters), page => Page, unlisted => Total - length(Page),
      newest => lists:max([warren_replication_ranges:last(Unordered) | maps:values(Edges)] ++ RearEnds)}.

%% Returns the indexes of all messages. It walks the whole queue.
-spec list_live(context(), state()) -> ranges().
list_live(#{machine_version := Version}, State) ->
    {ra_seq, Live} = (rabbit_fifo:which_module(Version)):live_indexes(State),
    warren_replication_ranges:from_sequence(Live).

%% Returns the first messages that a consumer has checked out.
-spec list_checked_out(ConsumerKey :: term(), pos_integer(), context(), state()) -> [delivery()].
list_checked_out(ConsumerKey, Count, #{machine_version := Version}, State) ->
    Module = rabbit_fifo:which_module(Version),
    [{Id, Index} || {Id, {Index, _Header}} <- Module:get_checked_out(ConsumerKey, 0, Count - 1, State)].

%% Returns the worker that forwards the queue's at-least-once dead letters, and those that it has checked out.
-spec list_dead_letters(context(), state()) -> none | {pid(), [delivery()]}.
list_dead_letters(_, State) ->
    case read_dlx_worker(State) of
        {Worker, CheckedOut} -> {Worker, [{Id, read_index(Message)} || Id := Message <- CheckedOut]};
        none -> none
    end.

%% Returns RabbitMQ's overview of the queue, with the consumers' tags.
-spec read_overview(context(), state()) -> map().
read_overview(#{machine_version := Version}, State) ->
    Module = rabbit_fifo:which_module(Version),
    (Module:overview(State))#{tags => read_consumer_tags(Module, State)}.

%% The holder of a message from basic.get is a consumer to rabbit_fifo, but has no prefetch and is left out.
-spec read_usage(context(), state()) -> usage().
read_usage(#{machine_version := Version}, State) ->
    Module = rabbit_fifo:which_module(Version),
    Consumers = [Arguments
                 || #{tag := Tag, prefetch := Prefetch, status := Status, arguments := Arguments}
                        <- read_consumers(Module, State),
                    is_integer(Prefetch), Status =/= suspected_down,
                    Tag =/= warren_replication_expiry:consumer_tag()],
    #{ready => count_ready(Module, State), overdue => has_expired(Module, State), consumers => Consumers}.

%%% The steps of an inspection

-spec read_contents(Version :: non_neg_integer(), Listed :: index(), state()) -> #contents{}.
read_contents(Version, Listed, State) ->
    case warren_replication_series:is_known_queue_version(Version) of
        true -> read_known_layout(Listed, State);
        false -> read_other_version(Version, Listed, State)
    end.

%% A state of another version is read like the known ones, if the result agrees with the queue's own overview.
%% Otherwise all messages count as unordered, which is correct and slow.
-spec read_other_version(Version :: non_neg_integer(), Listed :: index(), state()) -> #contents{}.
read_other_version(Version, Listed, State) ->
    try
        Overview = (rabbit_fifo:which_module(Version)):overview(State),
        Contents = read_known_layout(Listed, State),
        assert_agreement(Overview, Contents),
        Contents
    catch
        error:Reason:Stack ->
            warren_replication_faults:fall_back(ok, Reason, Stack),
            Live = warren_replication_ranges:to_list(list_live(#{machine_version => Version}, State)),
            #contents{unordered = Live,
                      new_unordered = [{Index, ?UNKNOWN_SIZE, loose} || Index <- Live, Index > Listed]}
    end.

%% Raises unless both have the same number of messages and the same smallest index. That of an empty queue is
%% `undefined`, which sorts after every number.
-spec assert_agreement(Overview :: map(), #contents{}) -> ok.
assert_agreement(Overview, #contents{buckets = Buckets, unordered = Unordered}) ->
    #{num_messages := Count, smallest_raft_index := Smallest} = Overview,
    Count = length(Unordered) + lists:sum([Length || _ := #bucket{length = Length} <- Buckets]),
    Smallest = lists:min([undefined | maps:values(find_heads(Buckets))] ++ Unordered),
    ok.

-spec find_heads(#{bucket() => #bucket{}}) -> #{bucket() => index()}.
find_heads(Buckets) -> #{Key => read_index(hd(Front)) || Key := #bucket{front = Front} <- Buckets}.

%% Returns the last index of a bucket's front list. The one from the last inspection holds until the front is
%% used up. So the list is walked only after RabbitMQ has walked it too, to reverse it.
-spec find_front_end(#bucket{}, Known :: index()) -> index().
find_front_end(#bucket{front = [Head | _] = Front}, Known) ->
    case read_index(Head) =< Known of
        true -> Known;
        false -> read_index(lists:last(Front))
    end.

-spec group_by_reason([{reason(), index()}]) -> #{reason() => ranges()}.
group_by_reason(DeadLetters) ->
    Groups = maps:groups_from_list(fun({Reason, _}) -> Reason end, fun({_, Index}) -> Index end, DeadLetters),
    #{Reason => warren_replication_ranges:from_list(Indexes) || Reason := Indexes <- Groups}.

%% Returns the first `limit` messages after the index `listed`, and how many there are after that index.
-spec list_page(question(), #contents{}, #{bucket() => index()}) -> {[entry()], non_neg_integer()}.
list_page(#{limit := Limit} = Question, #contents{buckets = Buckets, new_unordered = Unordered}, FrontEnds) ->
    AddBucket = fun(Key, Bucket, {Page, Total}) ->
                        {Messages, Count} = list_bucket(Question, Bucket, maps:get(Key, FrontEnds)),
                        Entries = [make_entry(Message, Key) || Message <- Messages],
                        {lists:sublist(lists:merge(Page, Entries), Limit), Total + Count}
                end,
    maps:fold(AddBucket, {lists:sublist(Unordered, Limit), length(Unordered)}, Buckets).

%% Returns the same for one bucket. It skips a front list that the caller has listed to its end.
-spec list_bucket(question(), #bucket{}, FrontEnd :: index()) -> {[message()], non_neg_integer()}.
list_bucket(#{listed := Listed, limit := Limit}, #bucket{front = Front, rear = Rear}, FrontEnd) ->
    NewInFront = case FrontEnd > Listed of
                     true -> lists:dropwhile(fun(Message) -> read_index(Message) =< Listed end, Front);
                     false -> []
                 end,
    FromFront = lists:sublist(NewInFront, Limit),
    RearCount = count_newer(Listed, Rear, 0),
    Wanted = min(RearCount, Limit - length(FromFront)),
    FromRear = lists:reverse(lists:sublist(lists:nthtail(RearCount - Wanted, Rear), Wanted)),
    {FromFront ++ FromRear, length(NewInFront) + RearCount}.

%% Counts the messages of a rear list that are after an index.
-spec count_newer(index(), [message()], non_neg_integer()) -> non_neg_integer().
count_newer(_, [], Count) -> Count;
count_newer(Index, [Message | Older], Count) ->
    case read_index(Message) > Index of
        true -> count_newer(Index, Older, Count + 1);
        false -> Count
    end.

-spec make_entry(message(), bucket() | loose) -> entry().
make_entry(Message, Place) ->
    {read_index(Message), rabbit_fifo:get_header(size, rabbit_fifo:get_msg_header(Message)), Place}.

%%% RabbitMQ's private layouts

-spec read_known_layout(Listed :: index(), state()) -> #contents{}.
read_known_layout(Listed, State) ->
    #pq{buckets = Buckets} = element(?STATE_MESSAGES, State),
    DeadLetters = read_dead_letters(State),
    CheckedOut = [Message || _ := Consumer <- element(?STATE_CONSUMERS, State),
                             {_Timeout, Message} <- maps:values(element(?CONSUMER_CHECKED_OUT, Consumer))],
    Returned = lqueue:to_list(element(?STATE_RETURNS, State)),
    Delayed = gb_trees:values(element(?DELAYED_TREE, element(?STATE_DELAYED, State))),
    Unordered = CheckedOut ++ Returned ++ Delayed ++ [Message || [_Reason | Message] <- DeadLetters],
    #contents{buckets = #{Key => #bucket{length = Length, front = Front, rear = Rear}
                          || Key := {Length, Rear, Front} <- Buckets},
              unordered = lists:sort([read_index(Message) || Message <- Unordered]),
              new_unordered = lists:sort([make_entry(Message, loose)
                                          || Message <- Unordered, read_index(Message) > Listed]),
              dead_letters = lists:sort([{Reason, read_index(Message)}
                                         || [Reason | Message] <- DeadLetters])}.

%% Returns the at-least-once dead letters, each as [Reason | Message]: those that the worker has checked out,
%% and those that wait for it.
-spec read_dead_letters(state()) -> [term()].
read_dead_letters(State) ->
    #rabbit_fifo_dlx{consumer = Worker, discards = Waiting} = element(?STATE_DLX, State),
    case Worker of
        undefined -> lqueue:to_list(Waiting);
        #dlx_consumer{checked_out = CheckedOut} -> maps:values(CheckedOut) ++ lqueue:to_list(Waiting)
    end.

-spec read_dlx_worker(state()) -> none | {pid(), #{MessageId :: non_neg_integer() => message()}}.
read_dlx_worker(State) ->
    case element(#rabbit_fifo_dlx.consumer, element(?STATE_DLX, State)) of
        #dlx_consumer{pid = Worker, checked_out = CheckedOut} ->
            {Worker, #{Id => Message || Id := [_Reason | Message] <- CheckedOut}};
        _ -> none
    end.

%% A message is [Index | Header], or an integer into which its index and its size are packed.
-spec read_index(message()) -> index().
read_index([Index | _Header]) -> Index;
read_index(Packed) -> Packed band ?PACKED_INDEX_MASK.

-spec read_consumers(module(), state()) -> [map()].
read_consumers(Module, State) ->
    [#{tag => Tag, prefetch => Prefetch, status => Status, arguments => Arguments}
     || _ := {_Pid, Tag, _Ack, Prefetch, _IsActive, Status, Arguments, _User}
            <- Module:query_consumers(State)].

%% It relies only on the tag's position among the fields above.
-spec read_consumer_tags(module(), state()) -> [binary()].
read_consumer_tags(Module, State) -> [element(2, Consumer) || _ := Consumer <- Module:query_consumers(State)].

%% query_stat/1 returns {Ready, Consumers}.
-spec count_ready(module(), state()) -> non_neg_integer().
count_ready(Module, State) -> element(1, Module:query_stat(State)).

%% The tick of an expired queue returns the effect {mod_call, _, spawn_deleter, _}. Nobody runs it here.
-spec has_expired(module(), state()) -> boolean().
has_expired(Module, State) ->
    lists:keymember(spawn_deleter, 3, Module:tick(erlang:system_time(millisecond), State)).
