%% Deletes the messages of this region's queues that another region has restored, so that consumers do not get
%% them again when this region reopens.
%%
%% The other region claims up to which index it has restored a queue, and does so only once this region's
%% replica has those messages back. A purge could take a message that has just arrived. So messages are
%% checked out, and only those up to that index are settled.
-module(warren_replication_release).

-export([run/1]).
%% Called on the broker of a queue's leader.
-export([discard_deliveries/1]).

-type index() :: warren_replication_ranges:index().
-type last_indexes() :: warren_replication_wire:last_indexes().
-type queue() :: warren_replication_queues:queue().
-type counts() :: #{warren_replication_wire:id() => unknown | non_neg_integer()}.

%% Milliseconds.
-define(INTERVAL, 250).
-define(TIMEOUT, 5000).
%% Milliseconds after which a queue lets the others have their turn, and the count is reported.
-define(TURN, 2000).
%% Queues at a time, and messages of each.
-define(AT_ONCE, 32).
-define(STEP, 2000).
%% It takes over as the single active consumer.
-define(PRIORITY, 1 bsl 40).

-spec run(warren_replication_config:config()) -> no_return().
run(Config) -> run(#{}, Config).

%% Done: the queues that hold nothing up to an index. They never will again.
-spec run(last_indexes(), warren_replication_config:config()) -> no_return().
run(Done, Config) ->
    timer:sleep(?INTERVAL),
    run(case is_closed() of true -> release_queues(Done, Config); false -> Done end, Config).

%% An open region's messages belong to its consumers.
-spec is_closed() -> boolean().
is_closed() -> maps:get(release, warren_replication_status:read_directive()).

-spec release_queues(last_indexes(), warren_replication_config:config()) -> last_indexes().
release_queues(Done, Config) ->
    Began = os:system_time(millisecond),
    Claims = warren_replication_store:inspect(list_claims, []),
    Claimed = merge_claims(maps:values(Claims)),
    Open = #{Id => Index || Claimed =/= Done, Id := Index <- Claimed, maps:get(Id, Done, none) =/= Index},
    Queues = [Queue || map_size(Open) > 0,
                       #{id := Id, type := quorum} = Queue <- warren_replication_queues:list(Config),
                       is_map_key(Id, Open)],
    Count = fun(#{id := Id} = Queue) -> count_up_to(maps:get(Id, Open), Queue) end,
    Counted = run_turns(Count, Queues, #{Id => unknown || #{id := Id} <- Queues}, Began),
    Proven = merge_claims([select_verified(Peer, Taken) || Queues =/= [], Peer := Taken <- Claims]),
    Release = fun(#{id := Id} = Queue) ->
                      Deadline = erlang:monotonic_time(millisecond) + ?TURN,
                      release_queue(Queue, {maps:get(Id, Proven), maps:get(Id, Counted)}, Deadline),
                      Count(Queue)
              end,
    Holding = [Queue || #{id := Id} = Queue <- Queues, is_map_key(Id, Proven),
                        not lists:member(maps:get(Id, Counted), [0, unknown])],
    maps:without([Id || Id := Left <- run_turns(Release, Holding, Counted, Began), Left =/= 0], Claimed).

-spec merge_claims([last_indexes()]) -> last_indexes().
merge_claims(Claims) ->
    lists:foldl(fun(Some, All) -> maps:merge_with(fun(_, One, Other) -> max(One, Other) end, Some, All) end,
                #{}, Claims).

%% In a queue that has gone back in time, those indexes may be of other messages.
-spec select_verified(binary(), last_indexes()) -> last_indexes().
select_verified(Peer, Taken) ->
    case warren_replication_status:read_field({sender, Peer}, unverified) of
        none -> #{};
        Unverified -> maps:without(Unverified, Taken)
    end.

%% Runs a function that returns a queue's count on each queue, and reports the sum as it goes.
-spec run_turns(fun((queue()) -> non_neg_integer()), [queue()], counts(), integer()) -> counts().
run_turns(Function, Queues, Before, Began) ->
    {Now, Later} = lists:split(min(?AT_ONCE, length(Queues)), Queues),
    Results = lists:zip(Now, warren_replication_parallel:map(Function, Now, unknown)),
    Counts = maps:merge(Before, #{Id => Count || {#{id := Id}, Count} <- Results}),
    Total = case lists:member(unknown, maps:values(Counts)) of
                true -> null;
                false -> lists:sum(maps:values(Counts))
            end,
    _ = Total =:= null andalso Later =/= []
        orelse warren_replication_status:update(unreleased, #{messages => Total, counted => Began}),
    case Later of
        [] -> Counts;
        _ -> run_turns(Function, Later, Counts, Began)
    end.

-spec count_up_to(index(), queue()) -> non_neg_integer().
count_up_to(Index, Queue) ->
    {ok, Live} = warren_replication_queues:read_live(Queue),
    warren_replication_ranges:count(element(1, warren_replication_ranges:split(Index, Live))).

-spec release_queue(queue(), {index(), Left :: integer()}, Deadline :: integer()) -> ok.
release_queue(Queue, {Index, Left}, Deadline) ->
    Leader = warren_replication_queues:find_leader(Queue),
    case Left > 0 andalso erlang:monotonic_time(millisecond) < Deadline andalso
        settle_ready(Queue, Leader, {Index, min(?STEP, Left)}) + settle_dead_letters(Queue, Leader, Index) of
        false -> ok;
        0 ->
            %% The rest may be delayed, or waiting for a retry. The check lists all of them, so once a turn.
            case is_closed() andalso has_only_restored_delays(Leader, Index) of
                true -> release_delayed(Queue, Leader, Index, erlang:monotonic_time(millisecond) + ?TURN);
                false -> ok
            end;
        Settled -> release_queue(Queue, {Index, Left - Settled}, Deadline)
    end.

%% Ends the delays a step at a time, and settles each step at once.
-spec release_delayed(queue(), {atom(), node()}, index(), Deadline :: integer()) -> ok.
release_delayed(Queue, Leader, Index, Deadline) ->
    case erlang:monotonic_time(millisecond) < Deadline andalso is_closed()
        andalso warren_replication_queues:is_current(Queue)
        andalso send_command(Leader, warren_replication_commands:make_retry(?STEP)) of
        {ok, Ready} when Ready > 0 ->
            _ = settle_ready(Queue, Leader, {Index, Ready}),
            release_delayed(Queue, Leader, Index, Deadline);
        _ -> ok
    end.

%% A queue ends its delays by their time, and not by index. A message that no other region has restored would
%% then be early, if this region opens again.
-spec has_only_restored_delays({atom(), node()}, index()) -> boolean().
has_only_restored_delays(Leader, Index) ->
    Question = #{listed => Index, limit => 0, edges => #{}},
    {_, #{loose := Unordered}} = warren_replication_fifo:query(Leader, inspect, [Question], ?TIMEOUT),
    warren_replication_ranges:last(Unordered) =< Index.

%% A consumer on the leader's broker is only told where its messages are, so their bodies are never read.
-spec settle_ready(queue(), {atom(), node()}, {index(), pos_integer()}) -> non_neg_integer().
settle_ready(Queue, {_, Node} = Leader, {Index, Count}) ->
    Consumer = {<<"warren.release">>, spawn(Node, ?MODULE, discard_deliveries, [self()])},
    Checkout = warren_replication_commands:make_checkout(Consumer, {once, Count}, ?PRIORITY),
    {ok, #{key := Key}} = send_command(Leader, Checkout),
    {_, Delivered} = warren_replication_fifo:query(Leader, list_checked_out, [Key, Count], ?TIMEOUT),
    Ids = select_restored(Delivered, Index, Queue),
    _ = send_command(Leader, warren_replication_commands:make_settle(Key, Ids)),
    _ = send_command(Leader, warren_replication_commands:make_removal(Consumer)),
    length(Ids).

-spec settle_dead_letters(queue(), {atom(), node()}, index()) -> non_neg_integer().
settle_dead_letters(Queue, Leader, Index) ->
    maybe
        {_, {Worker, Letters}} ?= warren_replication_fifo:query(Leader, list_dead_letters, [], ?TIMEOUT),
        [_ | _] = Ids ?= select_restored(Letters, Index, Queue),
        Send = fun(Command) -> send_command(Leader, Command) end,
        _ = warren_replication_commands:settle_dead_letters(Leader, {Worker, Ids}, Send),
        await_worker(Leader, Worker, ?TIMEOUT),
        length(Ids)
    else
        _ -> 0
    end.

%% A new worker counts its messages anew.
-spec await_worker({atom(), node()}, pid(), Patience :: integer()) -> ok.
await_worker(Leader, Old, Patience) ->
    case warren_replication_fifo:query(Leader, list_dead_letters, [], ?TIMEOUT) of
        {_, {Old, _}} when Patience =< 0 -> exit(no_leader);
        {_, {Old, _}} ->
            timer:sleep(10),
            await_worker(Leader, Old, Patience - 10);
        _ -> ok
    end.

-spec select_restored([{Id, index()}], index(), queue()) -> [Id].
select_restored(Messages, Index, Queue) ->
    [Id || is_closed(), warren_replication_queues:is_current(Queue), {Id, At} <- Messages, At =< Index].

-spec send_command({atom(), node()}, term()) -> term().
send_command(Leader, Command) ->
    {ok, Reply, _} = ra:process_command(Leader, Command, ?TIMEOUT),
    Reply.

-spec discard_deliveries(pid() | reference()) -> ok.
discard_deliveries(Owner) when is_pid(Owner) -> discard_deliveries(monitor(process, Owner));
discard_deliveries(Monitor) ->
    receive
        {'DOWN', Monitor, _, _, _} -> ok;
        _ -> discard_deliveries(Monitor)
    end.
