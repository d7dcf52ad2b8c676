%% Reads this region's quorum queues from their Raft logs, without consuming, and lists them with its streams.
%%
%% Each queue is asked at its leader: a follower may not have applied a message that was confirmed already.
-module(warren_replication_queues).

-export([list/1, find/2, poll/1, read/4, read_live/1, renew_id/1, mark_opaque/1, count_changes/0]).
%% Called in other brokers of the region, or in a queue's process.
-export([poll_here/1, read_here/4, inspect/1]).

-export_type([queue/0, polled/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
%% A quorum queue's Ra server, or a stream's writer.
-type member() :: {atom() | pid(), node()}.
%% id: none until one could be stored. member: its leader, as the metadata store knows it. opaque: whether it
%% is a stream with entries that can't be replicated.
-type queue() :: #{id := none | id(), type := quorum | stream, vhost := binary(), name := binary(),
                   arguments := list(), member := member(), opaque := boolean()}.
%% rewound: its log ends before what was sent, as after a restore of the volumes. bytes: of all its messages.
-type polled() :: unchanged | unreadable | rewound |
                  #{member := member(), applied := index(), live := ranges(), bytes := non_neg_integer()}.

%% A key among the options of a queue's record, which is deleted with the queue. A queue that is declared
%% again starts at index 0, and RabbitMQ has nothing that tells it from the earlier one.
-define(ID, warren_id).
-define(OPAQUE, warren_opaque).
%% Queues that get an id in one call, since each takes a write to the metadata store.
-define(NEW_IDS, 100).
%% Milliseconds.
-define(TIMEOUT, 2000).
%% The most messages of a batch, and the bytes after which it ends.
-define(BATCH, 512).
-define(BATCH_BYTES, 262_144).

%% Returns the queues that are replicated.
-spec list(warren_replication_config:config()) -> [queue()].
list(Config) ->
    Queues = [Queue || Type <- [quorum, stream], Record <- rabbit_amqqueue:list_by_type(Type),
                       #{vhost := Vhost, name := Name} = Queue <- [describe(Record)],
                       warren_replication_config:is_queue_included(Vhost, Name, Config)],
    {New, Identified} = lists:partition(fun(#{id := Id}) -> Id =:= none end, Queues),
    {Now, Later} = lists:split(min(?NEW_IDS, length(New)), New),
    [renew_id(Queue) || Queue <- Now] ++ Later ++ Identified.

%% Returns a number that changes when definitions do.
-spec count_changes() -> term().
count_changes() -> maps:get(last_applied, ra:key_metrics({rabbit_khepri:get_store_id(), node()}), none).

-spec find(binary(), binary()) -> none | queue().
find(Vhost, Name) ->
    case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of
        {ok, Record} ->
            case amqqueue:get_type(Record) of
                Type when Type =:= rabbit_quorum_queue; Type =:= rabbit_stream_queue -> describe(Record);
                _ -> none
            end;
        _ -> none
    end.

-spec describe(tuple()) -> queue().
describe(Record) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Record),
    {Type, Member} = case {amqqueue:get_type(Record), amqqueue:get_pid(Record)} of
                         {rabbit_quorum_queue, Server} -> {quorum, Server};
                         {_, Writer} when is_pid(Writer) -> {stream, {Writer, node(Writer)}};
                         _ -> {stream, {none, node()}}
                     end,
    Options = amqqueue:get_options(Record),
    #{id => maps:get(?ID, Options, none), type => Type, vhost => Vhost, name => Name, member => Member,
      arguments => amqqueue:get_arguments(Record), opaque => is_map_key(?OPAQUE, Options)}.

%% Gives a queue a new id, unless somebody else just has. Other regions then take it for a new queue.
-spec renew_id(queue()) -> queue().
renew_id(#{id := Old, type := Type, vhost := Vhost, name := Name} = Queue) ->
    New = iolist_to_binary([["stream-" || Type =:= stream],
                            binary:encode_hex(crypto:strong_rand_bytes(12), lowercase)]),
    Renew = fun(Record) ->
                    Options = amqqueue:get_options(Record),
                    case maps:get(?ID, Options, none) of
                        Old -> amqqueue:set_options(Record, Options#{?ID => New});
                        _ -> Record
                    end
            end,
    try describe(rabbit_amqqueue:update(rabbit_misc:r(Vhost, queue, Name), Renew))
    catch _:_ -> Queue#{id := none}
    end.

-spec mark_opaque(queue()) -> term().
mark_opaque(#{opaque := true}) -> ok;
mark_opaque(#{vhost := Vhost, name := Name}) ->
    Mark = fun(Record) -> amqqueue:set_options(Record, (amqqueue:get_options(Record))#{?OPAQUE => true}) end,
    rabbit_amqqueue:update(rabbit_misc:r(Vhost, queue, Name), Mark).

%% Asks queues which messages they hold. With each queue come its applied index at the last poll, and the last
%% index that was sent.
-spec poll([{queue(), none | index(), index()}]) -> #{id() => polled()}.
poll(Wanted) ->
    Asked = [{Id, find_leader(Queue), Seen, Sent} || {#{id := Id} = Queue, Seen, Sent} <- Wanted],
    Requests = [erpc:send_request(Node, ?MODULE, poll_here, [Items])
                || Node := Items <- maps:groups_from_list(fun({_, {_, Node}, _, _}) -> Node end, Asked),
                   %% Connecting to a lost broker would take all of the time limit, in each round.
                   lists:member(Node, nodes([this, visible]))],
    Until = {abs, erlang:monotonic_time(millisecond) + 2 * ?TIMEOUT},
    Answers = maps:from_list(lists:append([try erpc:receive_response(Request, Until) catch _:_ -> [] end
                                           || Request <- Requests])),
    #{Id => case maps:get(Id, Answers, unreadable) of
                Answer when is_map(Answer); Answer =:= rewound ->
                    case is_same(Queue) of true -> Answer; false -> unreadable end;
                Answer -> Answer
            end || {#{id := Id} = Queue, _, _} <- Wanted}.

-spec find_leader(queue()) -> member().
find_leader(#{type := stream, member := Member}) -> Member;
find_leader(#{member := {Cluster, _} = Member}) ->
    case ra_leaderboard:lookup_leader(Cluster) of
        undefined -> Member;
        Leader -> Leader
    end.

%% Says whether what was just read is of this queue, and not of a later one with its name.
-spec is_same(queue()) -> boolean().
is_same(#{id := Id, vhost := Vhost, name := Name}) ->
    case find(Vhost, Name) of
        #{id := Id} -> true;
        _ -> false
    end.

-spec poll_here([{id(), member(), none | index(), index()}]) -> [{id(), polled()}].
poll_here(Items) -> [{Id, poll_member(Member, Seen, Sent)} || {Id, Member, Seen, Sent} <- Items].

-spec poll_member(member(), none | index(), index()) -> polled().
poll_member({Writer, _}, Seen, Sent) when is_pid(Writer) ->
    warren_replication_streams:poll_writer(Writer, Seen, Sent);
poll_member({none, _}, _, _) -> unreadable;
poll_member(Member, Seen, Sent) ->
    case ra:key_metrics(Member) of
        #{state := leader, last_index := Last} when Last < Sent -> rewound;
        #{state := leader, last_applied := Seen} -> unchanged;
        #{state := leader} ->
            case ra:local_query(Member, {?MODULE, inspect, []}, ?TIMEOUT) of
                %% A new leader may not have applied all that the old one had.
                {ok, {{Applied, _}, {Live, Bytes}}, _} when Applied >= Sent ->
                    #{member => Member, applied => Applied, bytes => Bytes,
                      live => warren_replication_ranges:from_sequence(Live)};
                _ -> unreadable
            end;
        _ -> unreadable
    end.

%% Returns the indexes and the bytes of a queue's messages: ready, unacknowledged, delayed, or waiting to be
%% dead-lettered.
-spec inspect(term()) -> {list(), non_neg_integer()}.
inspect(State) ->
    {ra_seq, Live} = rabbit_fifo:live_indexes(State),
    Sizes = maps:with([enqueue_message_bytes, checkout_message_bytes, discard_message_bytes,
                       discard_checkout_message_bytes], rabbit_fifo:overview(State)),
    {Live, lists:sum(maps:values(Sizes))}.

%% Returns the messages that a queue holds now, as a majority of its members confirms.
-spec read_live(queue()) -> {ok, ranges()} | error.
read_live(#{type := stream, member := Member}) ->
    case poll_member(Member, none, 0) of
        #{live := Live} -> {ok, Live};
        _ -> error
    end;
read_live(Queue) ->
    case ra:consistent_query(find_leader(Queue), {?MODULE, inspect, []}, ?TIMEOUT) of
        {ok, {Live, _}, _} ->
            case is_same(Queue) of
                true -> {ok, warren_replication_ranges:from_sequence(Live)};
                false -> error
            end;
        _ -> error
    end.

%% Reads the first of these messages until a budget of bytes is spent, from the member that was polled.
%% Returns interrupted if one of them could not be read, as when it was acknowledged and compacted meanwhile.
-spec read(queue(), {polled(), ranges()}, pos_integer(), none | warren_replication_streams:reader()) ->
          {ok | interrupted, [warren_replication_wire:batch()]}.
read(#{type := stream} = Stream, {#{member := {_, Node} = Member}, Wanted}, Budget, Reader) ->
    read_at(Node, Stream, warren_replication_streams, [Stream#{member := Member}, Wanted, Budget, Reader]);
read(Queue, {#{member := {_, Node} = Member, bytes := Bytes, live := Live}, Wanted}, Budget, _) ->
    Average = Bytes div max(1, warren_replication_ranges:count(Live)),
    Enough = warren_replication_ranges:take(max(1, Budget div max(Average, 100)), Wanted),
    read_at(Node, Queue, ?MODULE, [Member, Enough, Average, Budget]).

-spec read_at(node(), queue(), module(), [term()]) -> {ok | interrupted, [warren_replication_wire:batch()]}.
read_at(Node, Queue, Module, Arguments) ->
    try erpc:call(Node, Module, read_here, Arguments, 10 * ?TIMEOUT) of
        {Result, Batches} ->
            Origin = maps:with([id, vhost, name, arguments], Queue),
            case is_same(Queue) of
                true -> {Result, [maps:merge(Origin, Batch) || Batch <- Batches]};
                false -> {interrupted, []}
            end
    catch
        _:_ -> {interrupted, []}
    end.

%% A message's size is only known once it is read, so each batch goes by the size of those before it.
-spec read_here(member(), ranges(), non_neg_integer(), integer()) -> {ok | interrupted, [map()]}.
read_here(_, Wanted, _, Budget) when Wanted =:= []; Budget =< 0 -> {ok, []};
read_here(Member, Wanted, Size, Budget) ->
    Indexes = warren_replication_ranges:take(max(1, min(?BATCH, ?BATCH_BYTES div max(1, Size))), Wanted),
    Listed = warren_replication_ranges:to_list(Indexes),
    {ok, {Entries, Files}} = ra_server_proc:read_entries(Member, Listed, undefined, ?TIMEOUT),
    _ = Files =:= undefined orelse ra_flru:evict_all(Files),
    case lists:all(fun(Index) -> is_map_key(Index, Entries) end, Listed) of
        false -> {interrupted, []};
        true ->
            Payload = warren_replication_wire:encode_messages([to_message(maps:get(Index, Entries))
                                                               || Index <- Listed]),
            {Result, Rest} = read_here(Member, warren_replication_ranges:subtract(Wanted, Indexes),
                                       max(Size, byte_size(Payload) div length(Listed)),
                                       Budget - byte_size(Payload)),
            {Result, [#{indexes => Indexes, payload => Payload} | Rest]}
    end.

-spec to_message(tuple()) -> warren_replication_wire:message().
to_message({Index, _, {'$usr', #{ts := Time}, Command, _}}) ->
    {Index, Time, rabbit_fifo:get_msg_from_cmd(Command)}.
