%% Keeps a region replicating while its brokers are restarted from the plugin of format 1 to this one.
%%
%% The old plugin can't answer this one's calls. So an old broker leads the store for as long as one runs, and
%% the new ones answer its calls.
-module(warren_replication_upgrade).

-export([yield_to_old_broker/0, yield_to/1, poll_queues/1, inspect_queue/1, read_queue/3, read_stream/4]).

-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
-type member() :: warren_replication_queues:member().

%% Milliseconds.
-define(TIMEOUT, 2000).

%% Called on the broker of the store's leader.
-spec yield_to_old_broker() -> ok.
yield_to_old_broker() ->
    {Name, _} = Member = warren_replication_store:member(),
    Nodes = [Node || not warren_replication_store:is_upgraded(), Node <- nodes()],
    Versions = erpc:multicall(Nodes, warren_replication_machine, version, [], ?TIMEOUT),
    _ = lists:any(fun(Node) -> ra:transfer_leadership(Member, {Name, Node}) =:= ok end,
                  [Node || {Node, {error, {exception, undef, _}}} <- lists:zip(Nodes, Versions)]),
    ok.

%% A broker of 0.9.0 or earlier can't place messages in the streams that it leads, and appends them itself.
-spec yield_to(node()) -> ok.
yield_to(Node) ->
    {Name, _} = Member = warren_replication_store:member(),
    _ = ra:transfer_leadership(Member, {Name, Node}),
    ok.

-spec poll_queues([{Id, member(), Seen :: none | index(), Sent :: index()}]) -> [{Id, atom() | map()}].
poll_queues(Items) ->
    [{Id, try poll_queue(Member, Seen) of
              #{applied := Applied} when Applied < Sent -> unreadable;
              Answer -> Answer
          catch _:Reason:Stack -> warren_replication_faults:fall_back(unreadable, Reason, Stack)
          end} || {Id, Member, Seen, Sent} <- Items].

-spec poll_queue(member(), none | index()) -> unchanged | map().
poll_queue({Writer, _} = Member, _) when is_pid(Writer) ->
    {First, Last} = warren_replication_osiris:read_bounds(Writer),
    #{member => Member, applied => Last, bytes => 0,
      live => warren_replication_ranges:from_bounds(First + 1, Last)};
poll_queue(Member, Seen) ->
    case ra:key_metrics(Member) of
        #{state := leader, last_applied := Seen} -> unchanged;
        #{state := leader} ->
            {ok, {{Applied, _}, {Live, Bytes}}, _} = ra:local_query(Member, fun inspect_queue/1, ?TIMEOUT),
            #{member => Member, applied => Applied, bytes => Bytes,
              live => warren_replication_ranges:from_sequence(Live)}
    end.

%% Brokers with the old plugin have version 8 of rabbit_fifo, and so keep all queues at it.
-spec inspect_queue(tuple()) -> {list(), non_neg_integer()}.
inspect_queue(State) ->
    Context = #{machine_version => 8},
    {lists:reverse(warren_replication_fifo:list_live(Context, State)),
     maps:get(enqueue_message_bytes, warren_replication_fifo:read_overview(Context, State))}.

-spec read_queue(member(), ranges(), integer()) -> warren_replication_logs:result().
read_queue(Member, [{First, _} | _] = Wanted, Budget) ->
    Question = #{listed => First - 1, limit => warren_replication_ranges:count(Wanted), edges => #{}},
    {_, #{page := Page}} = warren_replication_fifo:query(Member, inspect, [Question], ?TIMEOUT),
    Last = warren_replication_ranges:last(Wanted),
    Entries = [Entry || {Index, _, _} = Entry <- Page, Index =< Last],
    to_format_1(warren_replication_logs:read_batches(Member, Entries, Budget)).

-spec read_stream(map(), ranges(), integer(), warren_replication_streams:reader()) ->
          warren_replication_logs:result().
read_stream(Stream, [Wanted], Budget, Reader) ->
    to_format_1(warren_replication_streams:read_batches(Stream#{former => []}, Wanted, Budget, Reader)).

-spec to_format_1(warren_replication_logs:result()) -> warren_replication_logs:result().
to_format_1({Result, Batches}) -> {Result, lists:map(fun warren_replication_wire:downgrade_batch/1, Batches)}.
