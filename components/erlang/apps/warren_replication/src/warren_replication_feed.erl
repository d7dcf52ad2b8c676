%% Finds what one receiver lacks of this region's queues, a pass at a time.
%%
%% The queues themselves are the buffer. A pass looks at those that have changed, and reads no more bytes than
%% it is given, so a receiver that is slow, full or lost costs this region nothing.
%%
%% Whatever may wait for a queue or for the metadata is a job, which another process can run. Meanwhile
%% warren_replication_express may send messages of the same queues.
-module(warren_replication_feed).

-export([new/4, begin_pass/1, continue_pass/3, list_unverified/1, stop/1]).
%% For what is sent between two steps of a pass.
-export([list_queues/1, ask_unsent/2, plan_read/3, add_batches/3, take_batches/1]).

-export_type([feed/0, pass/0, job/0, result/0]).

-import(warren_replication_clock, [now_ms/0]).

-type id() :: warren_replication_wire:id().
-type time() :: warren_replication_progress:time().
%% The fields of a part (warren_replication_wire), with monotonic times. export: the definitions, if they were
%% read. more: whether another pass would find more at once. effort: how many items had to be walked.
-type pass() :: #{export := none | warren_replication_definitions:export(), more := boolean(),
                  effort := non_neg_integer(), atom() => term()}.
-type job() :: fun(() -> result()).
-opaque result() :: {refreshed, term()} | {observed, #{id() => warren_replication_logs:answer()}}
                  | {read, #{id() => warren_replication_logs:result()}}.
%% The bytes that a pass may read, and the queues that it leaves to others.
-type limits() :: {non_neg_integer(), [id()]}.

%% changed: the queues to look at, with the time until which they had not changed. behind: those that are not
%% sent whole, with the time of their last turn. silent: since when queues can't be read. unverified: those
%% that may have gone back in time. suspect: whether the region has. reader: the receiver's cluster and
%% format. batches: those of the next part. described: what the last pass has said of the region.
-record(feed, {catalog :: warren_replication_catalog:catalog(), reader :: map(), suspect :: boolean(),
               cursors :: #{id() => warren_replication_cursor:cursor()}, unverified :: #{id() => []},
               watchers :: warren_replication_watcher:watchers(),
               progress :: warren_replication_progress:progress(), changed :: #{id() => time()},
               behind = #{} :: #{id() => time()}, silent = #{} :: #{id() => time()}, orphaned = #{} :: map(),
               ended = [] :: [id()], effort = 0 :: non_neg_integer(), began = now_ms() :: time(),
               queues = #{} :: #{id() => warren_replication_queues:queue()}, batches = [] :: [map()],
               described = #{} :: map()}).
-opaque feed() :: #feed{}.

%% Milliseconds for which a queue without a leader holds back the removals of all others. It confirms no
%% message meanwhile, so that later removals can't be of messages that moved there.
-define(PATIENCE, 5000).
%% The most queues of a pass.
-define(QUEUES, 500).
%% Messages of one page at most and at least, and of all queues' pages together.
-define(PAGE, 16_384).
-define(SMALLEST_PAGE, 64).
-define(PAGES, 65_536).
%% Queues that a part names.
-define(NAMED, 20).

-spec new(binary(), warren_replication_wire:request(), Suspect :: boolean(),
          warren_replication_config:config()) ->
          feed().
new(Peer, #{cursors := LastIndexes} = Request, Suspect, Config) ->
    Stamps = maps:get(stamps, Request, #{}),
    Ids = maps:keys(LastIndexes),
    #feed{catalog = warren_replication_catalog:new(Peer, Config),
          reader = maps:merge(#{cluster => <<>>}, maps:with([cluster, format], Request)),
          cursors = #{Id => warren_replication_cursor:new(Last, maps:get(Id, Stamps, none))
                      || Id := Last <- LastIndexes},
          suspect = Suspect, unverified = maps:from_keys(Ids, []),
          watchers = warren_replication_watcher:new(),
          changed = maps:from_keys(Ids, warren_replication_progress:long_ago()),
          progress = warren_replication_progress:new()}.

-spec stop(feed()) -> ok.
stop(#feed{watchers = Watchers}) -> warren_replication_watcher:stop(Watchers).

-spec list_unverified(feed()) -> [id()].
list_unverified(#feed{unverified = Unverified}) -> maps:keys(Unverified).

-spec list_queues(feed()) -> #{id() => warren_replication_queues:queue()}.
list_queues(#feed{queues = Queues}) -> Queues.

%% Returns the question for a quorum queue's unsent messages. A receiver has to learn that a queue went back
%% in time before it gets that queue's messages again.
-spec ask_unsent(id(), feed()) -> unknown | {warren_replication_queues:queue(), map()}.
ask_unsent(Id, #feed{queues = Queues, cursors = Cursors, orphaned = Orphaned} = Feed) ->
    case Orphaned =:= #{} andalso not is_suspect(Id, Feed) andalso Queues of
        #{Id := #{type := quorum} = Queue} ->
            {Queue, (warren_replication_cursor:ask_unsent(?PAGE, maps:get(Id, Cursors)))#{suspect => false}};
        _ -> unknown
    end.

-spec plan_read(list(), non_neg_integer(), feed()) -> fun(() -> #{id() => warren_replication_logs:result()}).
plan_read(Reads, Budget, #feed{catalog = Catalog, reader = Receiver}) ->
    Reader = maps:merge(warren_replication_catalog:describe_region(Catalog), Receiver),
    fun() -> warren_replication_logs:read(Reads, Budget, Reader) end.

%% Takes a quorum queue's messages that were read outside a pass, and returns their last index. The next pass
%% looks at the queue, since the messages may have gone before the last one did.
-spec add_batches(id(), [map()], feed()) -> none | {warren_replication_ranges:index(), feed()}.
add_batches(Id, Batches, #feed{cursors = Cursors, watchers = Watchers, progress = Progress} = Feed) ->
    case Batches =/= [] andalso is_map_key(Id, Cursors) andalso is_unsent(Id, Batches, Feed) of
        false -> none;
        true ->
            Indexes = lists:foldr(fun warren_replication_ranges:union/2, [],
                                  [Some || #{indexes := Some} <- Batches]),
            Gone = warren_replication_cursor:list_gone(Indexes, maps:get(Id, Cursors)),
            Leader = warren_replication_queues:find_leader(find_queue(Id, Feed)),
            Watched = Feed#feed{watchers = warren_replication_watcher:watch(Id, Leader, 0, Watchers)},
            {warren_replication_ranges:last(Indexes),
             add_removals(Id, [{warren_replication_progress:long_ago(), Gone} || [_ | _] <- [Gone]],
                          warren_replication_progress:last_pass(Progress), record_sent(Id, Batches, Watched))}
    end.

%% Returns the fields of a part with these messages, and no other news.
-spec take_batches(feed()) -> {map(), feed()}.
take_batches(#feed{batches = Batches, described = Described} = Feed) ->
    {Described#{batches => Batches, marks => #{}, removed => #{}, orphaned => #{}, ended => []},
     Feed#feed{batches = []}}.

-spec begin_pass(feed()) -> {job(), feed()}.
begin_pass(#feed{catalog = Catalog} = Feed) ->
    {fun() -> {refreshed, warren_replication_catalog:refresh(Catalog)} end,
     Feed#feed{began = now_ms(), effort = 0}}.

%% Takes the result of a pass's job, and returns its next job or its end. It reads up to the batch that
%% reaches the budget. A receiver without one has a full disk, which only removals can free, so it gets all.
-spec continue_pass(result(), limits(), feed()) -> {job() | pass(), feed()}.
continue_pass({refreshed, Refreshed}, _, Feed) -> ask_queues(find_changed(refresh_queues(Refreshed, Feed)));
continue_pass({observed, Answers}, Limits, Feed) ->
    plan_backlogs(Limits, maps:fold(fun record_answer/3, Feed, Answers));
continue_pass({read, Results}, {Budget, _}, #feed{began = Began} = Feed) ->
    {Marks, Marked} = take_marks(maps:fold(fun record_read/3, Feed, Results)),
    #feed{progress = Progress, catalog = Catalog, batches = Batches} = Ended = end_pass(Began, Marked),
    Which = case Budget of 0 -> all; _ -> due end,
    {Removed, Later} = warren_replication_progress:take_removals(Which, Progress),
    {Export, Exported} = warren_replication_catalog:take_export(Catalog),
    Passed = [#{Id => [{Index, Index}]} || #{id := Id, passed := [Index]} <- Batches],
    Next = Ended#feed{progress = Later, catalog = Exported},
    Described = describe_pass(Next),
    {Described#{batches => [maps:remove(passed, Batch) || Batch <- Batches], marks => Marks,
                removed => lists:foldl(fun warren_replication_progress:merge_removals/2, Removed, Passed),
                export => Export, more => Batches =/= [] andalso map_size(Next#feed.behind) > 0},
     Next#feed{batches = [], orphaned = #{}, ended = [], described = Described}}.

-spec refresh_queues({unchanged | map(), warren_replication_catalog:catalog()}, feed()) -> feed().
refresh_queues({unchanged, Catalog}, Feed) -> Feed#feed{catalog = Catalog};
refresh_queues({Queues, Catalog}, #feed{cursors = Cursors, changed = Changed, progress = Progress} = Feed) ->
    New = #{Id => warren_replication_cursor:new(0, none) || Id := _ <- Queues, not is_map_key(Id, Cursors)},
    Since = #{Id => warren_replication_progress:last_pass(Progress) || Id := _ <- New},
    Former = #{Id => Same || _ := #{former := Ids} <- Queues, {Id, Same} <- Ids},
    lists:foldl(fun(Id, Before) -> forget_queue(Id, report_missing(Id, Former, Before)) end,
                Feed#feed{catalog = Catalog, queues = Queues, cursors = maps:merge(Cursors, New),
                          changed = maps:merge(Changed, Since), effort = 20 * map_size(Queues)},
                [Id || Id := _ <- Cursors, not is_map_key(Id, Queues)]).

%% A queue that is missing has been deleted, unless it or the region went back in time.
-spec report_missing(id(), map(), feed()) -> feed().
report_missing(Id, Former, #feed{cursors = Cursors, orphaned = Orphaned, progress = Progress} = Feed) ->
    case {warren_replication_cursor:has_sent(maps:get(Id, Cursors)),
          is_map_key(Id, Former) orelse is_suspect(Id, Feed)} of
        {false, _} -> Feed;
        {true, true} -> Feed#feed{orphaned = Orphaned#{Id => maps:get(Id, Former, 0)}};
        {true, false} ->
            Ended = case warren_replication_streams:is_producer(Id) of
                        true when not is_map_key(Id, Feed#feed.unverified) -> [Id];
                        _ -> []
                    end,
            add_removals(Id, [{warren_replication_progress:long_ago(), all}],
                         warren_replication_progress:last_pass(Progress),
                         Feed#feed{ended = Ended ++ Feed#feed.ended})
    end.

-spec is_suspect(id(), feed()) -> boolean().
is_suspect(Id, #feed{suspect = Suspect, unverified = Unverified}) ->
    Suspect andalso is_map_key(Id, Unverified).

-spec forget_queue(id(), feed()) -> feed().
forget_queue(Id, #feed{cursors = Cursors, changed = Changed, behind = Behind, silent = Silent} = Feed) ->
    Feed#feed{cursors = maps:remove(Id, Cursors), changed = maps:remove(Id, Changed),
              behind = maps:remove(Id, Behind), silent = maps:remove(Id, Silent),
              unverified = maps:remove(Id, Feed#feed.unverified)}.

%% Each removal has a time at which its messages were still ready. At PresentAt, the queue had them all.
-spec add_removals(id(), [{time(), all | warren_replication_ranges:ranges()}], time(), feed()) -> feed().
add_removals(Id, Removals, PresentAt, #feed{progress = Progress} = Feed) ->
    Times = #{present_at => PresentAt, noticed_at => now_ms()},
    Add = fun({ReadyAt, Indexes}, Before) ->
                  Removal = Times#{indexes => Indexes, ready_at => ReadyAt},
                  warren_replication_progress:add_removal(Id, Removal, Before)
          end,
    Feed#feed{progress = lists:foldl(Add, Progress, Removals)}.

-spec find_changed(feed()) -> feed().
find_changed(#feed{watchers = Before, cursors = Cursors, behind = Behind, changed = Changed} = Feed) ->
    {Reported, Watchers} = warren_replication_watcher:list_changed(Before),
    Unlisted = [Id || Id := _ <- Behind, warren_replication_cursor:needs_page(maps:get(Id, Cursors))],
    Since = warren_replication_progress:last_pass(Feed#feed.progress),
    Feed#feed{watchers = Watchers,
              changed = maps:merge(#{Id => Since || Id <- Reported ++ Unlisted, is_map_key(Id, Cursors)},
                                   Changed)}.

%% Queues that can't be read take no other's turn.
-spec ask_queues(feed()) -> {job(), feed()}.
ask_queues(#feed{changed = Changed, behind = Behind, silent = Silent, cursors = Cursors} = Feed) ->
    Limit = max(?SMALLEST_PAGE, min(?PAGE, ?PAGES div max(1, map_size(Changed) + map_size(Behind)))),
    {Retried, Waiting} = lists:partition(fun(Id) -> is_map_key(Id, Silent) end, sort_by_time(Changed)),
    Questions = [{find_queue(Id, Feed), Question#{suspect => is_suspect(Id, Feed)}}
                 || Id <- lists:sublist(Waiting, ?QUEUES) ++ Retried,
                    Question <- [warren_replication_cursor:ask(Limit, maps:get(Id, Cursors))]],
    {fun() -> {observed, warren_replication_logs:observe(Questions)} end,
     Feed#feed{effort = Feed#feed.effort + 100 * length(Retried)}}.

-spec record_answer(id(), warren_replication_logs:answer(), feed()) -> feed().
record_answer(Id, unreadable, Feed) -> record_silence(Id, Feed);
record_answer(Id, {rewound, Same}, Feed) ->
    _ = warren_replication_queues:renew_id(find_queue(Id, Feed), Same),
    record_silence(Id, Feed);
record_answer(Id, #{member := Member, applied := Applied} = Observation, #feed{cursors = Cursors} = Feed) ->
    {Seen, Changed} = maps:take(Id, Feed#feed.changed),
    {Gone, Cursor} = warren_replication_cursor:observe(Observation, Seen, maps:get(Id, Cursors)),
    Watchers = case Observation of
                   #{final := true} -> Feed#feed.watchers;
                   _ -> warren_replication_watcher:watch(Id, Member, Applied, Feed#feed.watchers)
               end,
    Effort = Feed#feed.effort + warren_replication_ranges:count(maps:get(loose, Observation, [])),
    add_removals(Id, [Removal || Gone =/= [], reports_removals(Id), Removal <- Gone], Seen,
                 Feed#feed{cursors = Cursors#{Id := Cursor}, changed = Changed, watchers = Watchers,
                           effort = Effort, behind = maps:merge(#{Id => Seen}, Feed#feed.behind),
                           unverified = maps:remove(Id, Feed#feed.unverified)}).

%% Copies push a former primary's last messages out of its stream, which the new one may have yet to append.
%% The stored role decides, since a session may begin before the agent has directed this broker.
-spec reports_removals(id()) -> boolean().
reports_removals(Id) ->
    not warren_replication_streams:is_stream(Id)
        orelse lists:member(warren_replication_role:read_primary(),
                            [none, maps:get(region, warren_replication_config:read())]).

-spec record_silence(id(), feed()) -> feed().
record_silence(Id, #feed{silent = Silent, changed = Changed, progress = Progress} = Feed) ->
    Feed#feed{silent = maps:merge(#{Id => now_ms()}, Silent),
              changed = maps:merge(#{Id => warren_replication_progress:last_pass(Progress)}, Changed)}.

%% Queues take turns.
-spec plan_backlogs(limits(), feed()) -> {job(), feed()}.
plan_backlogs({Budget, Busy}, #feed{behind = Behind, changed = Changed, cursors = Cursors} = Feed) ->
    Ids = sort_by_time(maps:without(Busy ++ maps:keys(Changed), Behind)),
    Turns = [{find_queue(Id, Feed), maps:get(Id, Cursors)} || Id <- Ids],
    Read = plan_read(warren_replication_cursor:plan_reads(Budget, Turns), Budget, Feed),
    {fun() -> {read, Read()} end, Feed}.

-spec record_read(id(), warren_replication_logs:result(), feed()) -> feed().
record_read(Id, {interrupted, []}, Feed) -> record_silence(Id, Feed);
record_read(_, {ok, []}, Feed) -> Feed;
record_read(Id, {_, Batches}, #feed{behind = Behind} = Feed) ->
    case warren_replication_streams:is_stream(Id) orelse is_unsent(Id, Batches, Feed) of
        true -> record_sent(Id, Batches, Feed#feed{behind = Behind#{Id := now_ms()}});
        false -> Feed
    end.

-spec is_unsent(id(), [map(), ...], feed()) -> boolean().
is_unsent(Id, [#{indexes := Indexes} | _], #feed{cursors = Cursors}) ->
    warren_replication_cursor:is_unsent(Indexes, maps:get(Id, Cursors)).

-spec record_sent(id(), [map()], feed()) -> feed().
record_sent(Id, Batches, #feed{cursors = Cursors} = Feed) ->
    Cursor = lists:foldl(fun warren_replication_cursor:record_sent/2, maps:get(Id, Cursors), Batches),
    Queue = maps:with([id, vhost, name, arguments], find_queue(Id, Feed)),
    Feed#feed{cursors = Cursors#{Id := Cursor},
              batches = Feed#feed.batches ++ [maps:merge(Queue, Batch) || Batch <- Batches]}.

-spec take_marks(feed()) -> {map(), feed()}.
take_marks(#feed{cursors = Cursors, behind = Behind} = Feed) ->
    Taken = #{Id => warren_replication_cursor:take_marks(maps:get(Id, Cursors)) || Id := _ <- Behind},
    {#{Id => Marks || Id := {Marks, _} <- Taken, map_size(Marks) > 0},
     Feed#feed{cursors = maps:merge(Cursors, #{Id => Cursor || Id := {_, Cursor} <- Taken})}}.

-spec end_pass(time(), feed()) -> feed().
end_pass(Began, #feed{cursors = Cursors, behind = Behind, changed = Changed, catalog = Catalog} = Feed) ->
    Silent = maps:with(maps:keys(Changed), Feed#feed.silent),
    Known = #{Id => Position
              || Id := _ <- Behind,
                 #{} = Position <- [warren_replication_cursor:find_position(maps:get(Id, Cursors))]},
    Unknown = case warren_replication_catalog:has_unnamed(Catalog) of
                  true -> [unnamed | maps:keys(Changed)];
                  false -> maps:keys(Changed)
              end,
    Positions = maps:without([Id || Id := Since <- Silent, Began - Since > ?PATIENCE],
                             maps:merge(Known, maps:from_keys(Unknown, unknown))),
    Feed#feed{silent = Silent, behind = maps:with(maps:keys(Known), Behind),
              progress = warren_replication_progress:end_pass(Began, Positions, Feed#feed.progress)}.

-spec describe_pass(feed()) -> map().
describe_pass(#feed{catalog = Catalog, progress = Progress, cursors = Cursors, silent = Silent} = Feed) ->
    Until = warren_replication_progress:complete_until(Progress),
    Began = warren_replication_progress:last_pass(Progress),
    %% A queue that is being declared or deleted is silent too. Until it is named, it holds `Until` back.
    Unreadable = lists:sublist([Id || Id := Since <- Silent, Began - Since > ?PATIENCE], ?NAMED),
    #{cluster => maps:get(cluster, warren_replication_catalog:describe_region(Catalog)),
      complete => Until =:= Began, complete_until => Until, orphaned => Feed#feed.orphaned,
      acknowledged_until => min(warren_replication_progress:acknowledged_until(Progress),
                                warren_replication_catalog:exported_until(Catalog)),
      waiting => lists:sum([warren_replication_cursor:count_waiting(maps:get(Id, Cursors))
                            || Id := _ <- Feed#feed.behind]),
      unreadable => [warren_replication_catalog:format_name(find_queue(Id, Feed)) || Id <- Unreadable],
      ended => Feed#feed.ended, effort => Feed#feed.effort}.

-spec find_queue(id(), feed()) -> warren_replication_queues:queue().
find_queue(Id, #feed{queues = Queues}) -> maps:get(Id, Queues).

-spec sort_by_time(#{id() => time()}) -> [id()].
sort_by_time(Times) -> [Id || {Id, _} <- lists:keysort(2, maps:to_list(Times))].
