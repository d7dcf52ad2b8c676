%% Keeps the store about as large as the queues that it replicates. A batch stays on disk while one of its
%% messages is live, and takes memory however small it is: sparse and small batches are written again as one.
-module(warren_replication_compaction).

-export([run/1, plan_rewrites/1]).

-type listed() :: {warren_replication_ranges:index(), warren_replication_batches:batch()}.

%% Milliseconds.
-define(INTERVAL, 10_000).
%% Batches that are looked at in one query.
-define(PAGE, 1000).
%% The most live bytes and messages of a new batch.
-define(BYTES, 262_144).
-define(MESSAGES, 512).
%% So many neighbours are merged even if all their messages are live.
-define(MANY, 16).
%% Bytes of dead messages that are worth a rewrite.
-define(WASTE, 32_768).
%% The most bytes that are read for one new batch.
-define(READ_BYTES, 8_388_608).

-spec run(warren_replication_config:config()) -> no_return().
run(#{peers := Peers} = Config) ->
    timer:sleep(?INTERVAL),
    Sources = maps:keys(Peers),
    _ = maps:keys(warren_replication_store:query(summarize, [])) -- Sources =:= []
        orelse warren_replication_store:command({retain, Sources}),
    _ = [compact_queue({Source, Id}, 0)
         || warren_replication_store:is_upgraded(),
            Source <- Sources -- maps:get(restore, warren_replication_status:read_directive()),
            Id := #{count := Count} <- warren_replication_store:query(list_queues, [Source]), Count > 0],
    true = garbage_collect(),
    run(Config).

-spec compact_queue(warren_replication_machine:key(), warren_replication_ranges:index()) -> ok.
compact_queue(Key, From) ->
    Batches = warren_replication_store:inspect(list_batches, [Key, From, ?PAGE]),
    lists:foreach(fun(Run) -> rewrite(Key, Run) end, plan_rewrites(Batches)),
    if length(Batches) < ?PAGE -> ok; true -> compact_queue(Key, element(1, lists:last(Batches)) + 1) end.

-spec rewrite(warren_replication_machine:key(), [listed()]) -> term().
rewrite(Key, Run) ->
    try warren_replication_store:read_messages([Batch || {_, Batch} <- Run]) of
        Messages ->
            warren_replication_store:command({rewrite, Key,
                                              [{Last, Entry} || {Last, #{entry := Entry}} <- Run],
                                              lists:sum([element(1, measure(Batch)) || {_, Batch} <- Run]),
                                              warren_replication_payload:join(Messages)})
    catch
        exit:batch_was_compacted -> ok
    end.

%% Returns the runs of neighbouring batches that are worth a rewrite. Pure.
-spec plan_rewrites([listed()]) -> [[listed()]].
plan_rewrites([]) -> [];
plan_rewrites([{_, Batch} = First | Others]) ->
    {More, Rest, {_, Live, Stored}} = extend_run(Others, measure(Batch), []),
    case length(More) + 1 >= ?MANY orelse Stored - Live > max(Live, ?WASTE) of
        true -> [[First | More] | plan_rewrites(Rest)];
        false -> plan_rewrites(Rest)
    end.

-spec extend_run([listed()], Sizes, [listed()]) -> {[listed()], [listed()], Sizes}
              when Sizes :: {non_neg_integer(), non_neg_integer(), non_neg_integer()}.
extend_run([], Sizes, Run) -> {lists:reverse(Run), [], Sizes};
extend_run([{_, Batch} = Next | Rest] = All, {Count, Live, Stored} = Sizes, Run) ->
    case measure(Batch) of
        {Messages, Bytes, Size}
          when Count + Messages =< ?MESSAGES, Live + Bytes =< ?BYTES, Stored + Size =< ?READ_BYTES ->
            extend_run(Rest, {Count + Messages, Live + Bytes, Stored + Size}, [Next | Run]);
        _ -> {lists:reverse(Run), All, Sizes}
    end.

%% Returns a batch's live messages, their bytes by its average, and all its bytes.
-spec measure(warren_replication_batches:batch()) ->
          {non_neg_integer(), non_neg_integer(), non_neg_integer()}.
measure(#{live := Live, size := Size, bytes := Bytes}) ->
    Count = warren_replication_ranges:count(Live),
    {Count, Bytes * Count div Size, Bytes}.
