%% Sends the queues that confirms wait for, each by jobs of its own, beside the feed's passes over all queues.
%%
%% It only adds messages: it looks for those after the last sent one, and reads them. So it needs no listing
%% of what a queue held before. Removals stay with the passes.
-module(warren_replication_express).

-export([new/1, list_extents/1, list_busy/1, start_jobs/3, continue/4]).

-export_type([express/0, result/0]).

-import(warren_replication_clock, [now_ms/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type time() :: warren_replication_progress:time().
-type feed() :: warren_replication_feed:feed().
-type job() :: fun(() -> result()).

%% began: when it asked the queue. sent: the last index that was sent then. final: the last index that has to
%% be sent for the queue to be whole. pause: milliseconds that the queue gets for its own work afterwards.
-record(look, {queue :: warren_replication_queues:queue(), began :: time(), sent :: index(),
               applied = 0 :: index(), final = infinity :: index() | infinity,
               pause = 0 :: non_neg_integer()}).
-opaque result() :: {looked, #look{}, warren_replication_logs:answer(),
                     unchanged | [warren_replication_demands:target()]}
                  | {read, #look{}, warren_replication_logs:result()}.
%% extents: each also has `deaths`, as last observed, and `rested`, the time of its queue's next look.
%% busy: the queues with a job, and the bytes that it reads.
-record(express, {config :: warren_replication_config:config(),
                  extents = #{} :: #{id() => warren_replication_demands:extent()},
                  busy = #{} :: #{id() => non_neg_integer()}}).
-opaque express() :: #express{}.

%% The most jobs at a time.
-define(JOBS, 64).
%% Bytes that a job may read without credit, and at most.
-define(SHARE, 65_536).
-define(PART, 2_097_152).
%% Milliseconds after a job that got nowhere.
-define(RETRY, 10).
%% A look that has walked many messages is followed by a millisecond's pause for so many, up to a limit.
-define(EFFORT, 200).
-define(LONGEST_PAUSE, 2000).

-spec new(warren_replication_config:config()) -> express().
new(Config) -> #express{config = Config}.

-spec list_extents(express()) -> #{id() => warren_replication_demands:extent()}.
list_extents(#express{extents = Extents}) -> Extents.

-spec list_busy(express()) -> [id()].
list_busy(#express{busy = Busy}) -> maps:keys(Busy).

%% Returns a job for each wanted queue that can have one, and why others have none: until a time, or until
%% a pass has found the queue.
-spec start_jobs([{id(), NotBefore :: time()}], feed(), express()) ->
          {[job()], [time() | unknown], express()}.
start_jobs(Wanted, Feed, Express) ->
    lists:foldl(fun(One, Started) -> start_job(One, Feed, Started) end, {[], [], Express}, Wanted).

-spec start_job({id(), time()}, feed(), Started) -> Started
              when Started :: {[job()], [time() | unknown], express()}.
start_job({Id, _}, _, {_, _, #express{busy = Busy}} = Started)
  when is_map_key(Id, Busy); map_size(Busy) >= ?JOBS ->
    Started;
start_job({Id, NotBefore}, Feed, {Jobs, Obstacles, #express{config = Config, busy = Busy} = Express}) ->
    #{deaths := Deaths, rested := Rested} = find_extent(Id, Express),
    Due = max(NotBefore, Rested),
    case Due =< now_ms() andalso warren_replication_feed:ask_unsent(Id, Feed) of
        false -> {Jobs, [Due | Obstacles], Express};
        unknown -> {Jobs, [unknown | Obstacles], Express};
        Question ->
            {[fun() -> look_at(Question, Deaths, Config) end | Jobs], Obstacles,
             Express#express{busy = Busy#{Id => 0}}}
    end.

-spec look_at({warren_replication_queues:queue(), map()}, Deaths :: term(),
              warren_replication_config:config()) -> result().
look_at({#{id := Id} = Queue, #{listed := Sent}} = Question, Known, Config) ->
    Look = #look{queue = Queue, began = now_ms(), sent = Sent},
    case warren_replication_logs:observe([Question]) of
        #{Id := #{deaths := Deaths} = Answer} when Deaths =/= none, Deaths =/= Known ->
            {looked, Look, Answer, warren_replication_dead_letters:list_targets(Queue, Config)};
        #{Id := Answer} -> {looked, Look, Answer, unchanged}
    end.

%% Takes a job's result, and the bytes for which there is credit. Returns the queue's next job, if it has one.
-spec continue(result(), integer(), feed(), express()) -> {[job()], feed(), express()}.
continue({looked, #look{queue = #{id := Id} = Queue} = Asked, #{page := Page} = Answer, Targets}, Credit,
         Feed, #express{busy = Busy} = Before) ->
    Express = note_deaths(Id, Answer, Targets, Before),
    Look = note_answer(Answer, Asked),
    Room = Credit - lists:sum(maps:values(Busy)),
    Budget = max(?SHARE, min(?PART, Room)),
    case warren_replication_cursor:take_bytes(Budget, Page) of
        {[_ | _] = Wanted, Bytes} when Room > 0; Bytes =< 2 * ?SHARE ->
            Read = warren_replication_feed:plan_read([{Queue, {Wanted, Budget}}], Budget, Feed),
            {[fun() -> {read, Look, maps:get(Id, Read())} end], Feed,
             Express#express{busy = Busy#{Id := Bytes}}};
        _ -> {[], Feed, end_job(Look, Look#look.sent, Feed, Express)}
    end;
continue({looked, Look, _, _}, _, Feed, Express) -> {[], Feed, end_job(Look, 0, Feed, Express)};
continue({read, #look{queue = #{id := Id}, sent = Sent} = Look, {_, Batches}}, _, Feed, Express) ->
    case warren_replication_feed:add_batches(Id, Batches, Feed) of
        {Last, Added} -> {[], Added, end_job(Look, Last, Added, Express)};
        none -> {[], Feed, end_job(Look, Sent, Feed, Express)}
    end.

-spec note_answer(warren_replication_cursor:observation(), #look{}) -> #look{}.
note_answer(#{applied := Applied, page := Page, unlisted := Unlisted, loose := Loose}, Look) ->
    Look#look{applied = Applied,
              pause = min(?LONGEST_PAUSE, warren_replication_ranges:count(Loose) div ?EFFORT),
              final = case {Unlisted, Page} of
                          {0, []} -> Look#look.sent;
                          {0, _} -> element(1, lists:last(Page));
                          _ -> infinity
                      end}.

-spec note_deaths(id(), map(), unchanged | [warren_replication_demands:target()], express()) -> express().
note_deaths(_, _, unchanged, Express) -> Express;
note_deaths(Id, #{deaths := Deaths}, Targets, #express{extents = Extents} = Express) ->
    Extent = (find_extent(Id, Express))#{deaths := Deaths, targets := Targets,
                                         died := warren_replication_progress:add_dead_letter_delay(now_ms())},
    Express#express{extents = Extents#{Id => Extent}}.

%% Only what the look itself has seen counts as sent. A pass may have sent more meanwhile, and passed over a
%% message that died after the look.
-spec end_job(#look{}, Last :: index(), feed(), express()) -> express().
end_job(#look{queue = #{id := Id}, applied = Applied, pause = Pause} = Look, Last, Feed,
        #express{extents = Extents, busy = Busy} = Express) ->
    #{index := Index} = Extent = find_extent(Id, Express),
    Next = if
               Last >= Look#look.final ->
                   Extent#{index := max(Index, Applied), time := Look#look.began, rested := now_ms() + Pause};
               Last > Look#look.sent -> Extent#{index := max(Index, Last), rested := now_ms() + Pause};
               true -> Extent#{index := max(Index, min(Last, Applied)), rested := now_ms() + ?RETRY + Pause}
           end,
    Queues = warren_replication_feed:list_queues(Feed),
    Kept = case map_size(Extents) > map_size(Queues) of
               true -> maps:with(maps:keys(Queues) ++ maps:keys(Busy), Extents);
               false -> Extents
           end,
    Express#express{extents = Kept#{Id => Next}, busy = maps:remove(Id, Busy)}.

-spec find_extent(id(), express()) -> warren_replication_demands:extent().
find_extent(Id, #express{extents = Extents}) ->
    Never = warren_replication_progress:long_ago(),
    maps:get(Id, Extents,
             #{index => 0, time => Never, died => Never, targets => [], deaths => none, rested => Never}).
