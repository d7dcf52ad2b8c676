%% Looks at the logs of quorum queues and streams, and reads messages from them, without consuming.
%%
%% Each is observed at its leader: a follower may not have applied a message that was confirmed already.
-module(warren_replication_logs).

-export([observe/1, read/3]).
%% Called in other brokers of the region.
-export([observe_here/1, read_here/3]).

-export_type([answer/0, result/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type queue() :: warren_replication_queues:queue().
%% rewound: the log has gone back in time. A stream's is as it was up to that index.
-type answer() :: unreadable | {rewound, index()} | warren_replication_cursor:observation().
%% interrupted: a message could not be read, as when it was acknowledged and compacted meanwhile.
-type result() :: {ok | interrupted, [map()]}.
-type read() :: {queue(), {warren_replication_cursor:read(), Share :: pos_integer()}}.

%% Milliseconds for one queue, and for all of a broker.
-define(TIMEOUT, 2000).
-define(BROKER_TIMEOUT, 20_000).
%% Milliseconds between two looks at the leaders, while a broker does not answer.
-define(LOOK_EVERY, 250).
%% The most messages and bytes of a batch. A larger message is a batch of its own.
-define(BATCH, 512).
-define(BATCH_BYTES, 240_000).

%% A question is a cursor's. With `suspect`, a log counts as rewound unless it is proven not to be.
-spec observe([{queue(), map()}]) -> #{id() => answer()}.
observe(Questions) ->
    Items = [{Queue#{member := warren_replication_queues:find_leader(Queue)}, Question}
             || {Queue, Question} <- Questions],
    call_brokers(observe_here, Items, [], unreadable).

%% Each broker stops at the batch that reaches the budget of bytes.
-spec read([read()], integer(), warren_replication_streams:reader()) -> #{id() => result()}.
read(Reads, Budget, Reader) ->
    Items = [{Queue#{member := choose_member(Queue, Wanted)}, Read} || {Queue, {Wanted, _} = Read} <- Reads],
    call_brokers(read_here, Items, [Budget, Reader], {interrupted, []}).

%% Applied entries are the same in all members, and this broker's need not cross the network again.
-spec choose_member(queue(), warren_replication_cursor:read()) -> warren_replication_queues:member().
choose_member(#{member := {Name, _}} = Queue, [_ | _] = Wanted) ->
    {Last, _, _} = lists:last(Wanted),
    case ra:key_metrics({Name, node()}) of
        #{state := follower, membership := voter, last_applied := Applied} when Applied >= Last ->
            {Name, node()};
        _ -> warren_replication_queues:find_leader(Queue)
    end;
choose_member(#{member := Writer}, _) -> Writer.

-spec call_brokers(atom(), [{queue(), term()}], [term()], Failed) -> #{id() => Failed | term()}.
call_brokers(Function, Items, Arguments, Failed) ->
    ByNode = maps:groups_from_list(fun({#{member := {_, Node}}, _}) -> Node end, Items),
    %% Connecting to a lost broker would take seconds, each time.
    Requests = [{Some, erpc:send_request(Node, ?MODULE, Function, [Some | Arguments])}
                || Node := Some <- maps:with(nodes([this, visible]), ByNode)],
    Until = warren_replication_clock:now_ms() + ?BROKER_TIMEOUT,
    Results = [try lists:zip(Some, await_broker(Request, [Queue || {Queue, _} <- Some], Until))
               catch _:Reason:Stack -> warren_replication_faults:fall_back([], Reason, Stack)
               end || {Some, Request} <- Requests],
    maps:merge(#{Id => Failed || {#{id := Id}, _} <- Items},
               #{Id => Result || {{#{id := Id} = Queue, _}, Result} <- lists:append(Results),
                                 warren_replication_queues:is_current(Queue)}).

%% Raft replaces a silent leader seconds before the cluster gives its broker up. A session's first pass looks
%% at all queues, and no synchronous queue confirms until that pass has ended.
-spec await_broker(erpc:request_id(), [queue()], Until :: integer()) -> [term()].
await_broker(Request, Queues, Until) ->
    case erpc:wait_response(Request, ?LOOK_EVERY) of
        {response, Results} -> Results;
        no_response ->
            HasMoved = lists:any(fun has_moved/1, Queues),
            case HasMoved orelse warren_replication_clock:now_ms() >= Until of
                true ->
                    try erpc:receive_response(Request, 0)
                    catch error:{erpc, timeout} when HasMoved -> exit(leader_moved)
                    end;
                false -> await_broker(Request, Queues, Until)
            end
    end.

%% Another broker is asked as a queue's leader, and this one also as a follower.
-spec has_moved(queue()) -> boolean().
has_moved(#{member := {_, Node} = Asked} = Queue) ->
    Node =/= node() andalso warren_replication_queues:find_leader(Queue) =/= Asked.

%% Stamps are checked one after another, since each takes a message into memory.
-spec observe_here([{queue(), map()}]) -> [answer()].
observe_here(Questions) ->
    Answers = warren_replication_parallel:map(fun observe_log/1, Questions, unreadable),
    [try check_stamp(Question, Answer)
     catch _:Reason:Stack -> warren_replication_faults:fall_back(unreadable, Reason, Stack)
     end || {{_, Question}, Answer} <- lists:zip(Questions, Answers)].

-spec observe_log({queue(), map()}) -> answer().
observe_log({#{type := stream} = Stream, Question}) -> warren_replication_streams:observe(Stream, Question);
observe_log({#{member := Member} = Queue, #{applied := Seen} = Question}) ->
    case ra:key_metrics(Member) of
        #{state := leader, last_index := Last} when Last < Seen -> {rewound, 0};
        %% A new leader may not have applied all that the old one had.
        #{state := leader, last_applied := Reached} when Reached >= Seen ->
            {{Applied, Term}, Inspection} =
                warren_replication_fifo:query(Member, inspect, [Question], ?TIMEOUT),
            Deaths =
                try count_deaths(Queue, Term)
                catch error:Reason:Stack -> warren_replication_faults:fall_back(make_ref(), Reason, Stack)
                end,
            Inspection#{member => Member, applied => Applied, term => Term, deaths => Deaths};
        _ -> unreadable
    end.

%% Returns something that changes when the queue makes a dead letter. RabbitMQ counts them only by broker.
-spec count_deaths(queue(), Term :: integer()) -> none | {integer(), non_neg_integer()}.
count_deaths(#{vhost := Vhost, name := Name}, Term) ->
    {ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
    case rabbit_queue_type_util:args_policy_lookup(<<"dead-letter-exchange">>, fun min/2, Record) of
        undefined -> none;
        _ ->
            All = [persistent_term:get({rabbit_global_counters, rabbit_quorum_queue, Strategy})
                   || Strategy <- [at_most_once, at_least_once]],
            {Term, lists:sum([counters:get(Counters, Position)
                              || Counters <- All,
                                 Position <- lists:seq(1, maps:get(size, counters:info(Counters)))])}
    end.

%% A log may have grown past the cursor again. Within one leader's term it can't have gone back.
-spec check_stamp(map(), answer()) -> answer().
check_stamp(#{term := Known, stamp := Stamp, suspect := Suspect},
            #{term := Term, member := Member, page := _} = Answer) when Term =/= Known ->
    case [{Index, Time} || {Index, _} <- [Stamp],
                           _ := {Time, _} <- warren_replication_raft:read_commands(Member, [Index])] of
        [Stamp] -> Answer;
        [] when not Suspect -> Answer;
        _ -> {rewound, 0}
    end;
check_stamp(_, Answer) -> Answer.

-spec read_here([read()], integer(), warren_replication_streams:reader()) -> [result()].
read_here([], _, _) -> [];
read_here([{#{member := Member} = Queue, {Wanted, Share}} | Rest], Budget, Reader) ->
    {_, Batches} = Result =
        try
            case Wanted of
                {_, _} -> warren_replication_streams:read_batches(Queue, Wanted, min(Share, Budget), Reader);
                _ -> read_batches(Member, Wanted, Budget)
            end
        catch _:Reason:Stack -> warren_replication_faults:fall_back({interrupted, []}, Reason, Stack)
        end,
    [Result | read_here(Rest, Budget - iolist_size([Payload || #{payload := Payload} <- Batches]), Reader)].

-spec read_batches({atom(), node()}, [warren_replication_fifo:entry()], integer()) -> result().
read_batches(_, Wanted, Budget) when Wanted =:= []; Budget =< 0 -> {ok, []};
read_batches(Member, [{First, Size, _} | Others], Budget) ->
    {Indexes, Later} = fill_batch(Others, {?BATCH - 1, ?BATCH_BYTES - Size}, [First]),
    case warren_replication_raft:read_commands(Member, Indexes) of
        Entries when map_size(Entries) < length(Indexes) -> {interrupted, []};
        Entries ->
            Messages = [{Index, At, warren_replication_commands:read_message(Command)}
                        || Index <- Indexes, {At, Command} <- [maps:get(Index, Entries)]],
            {Last, Time, _} = lists:last(Messages),
            Payload = warren_replication_payload:encode(Messages),
            {Result, Rest} = read_batches(Member, Later, Budget - byte_size(Payload)),
            {Result, [#{indexes => warren_replication_ranges:from_list(Indexes), payload => Payload,
                        stamp => {Last, Time}} | Rest]}
    end.

-spec fill_batch(Entries, {non_neg_integer(), integer()}, [index()]) -> {[index()], Entries}.
fill_batch([{Index, Size, _} | Rest], {Count, Bytes}, Indexes) when Count > 0, Size =< Bytes ->
    fill_batch(Rest, {Count - 1, Bytes - Size}, [Index | Indexes]);
fill_batch(Rest, _, Indexes) -> {lists:reverse(Indexes), Rest}.
