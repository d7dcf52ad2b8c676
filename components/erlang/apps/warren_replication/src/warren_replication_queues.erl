%% This region's quorum queues and streams, and what the plugin keeps among the options of their records.
-module(warren_replication_queues).

-export([list/1, list_streams/1, find/2, find_leader/1, is_current/1, renew_id/2, add_return/2, read_live/1]).

-export_type([queue/0, member/0, return/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
%% A quorum queue's Ra server, or a stream's writer.
-type member() :: {atom() | pid(), node()}.
%% A region has lost the entries of one of its streams after an index. Here they end before an offset.
-type return() :: {Region :: binary(), id(), After :: index(), Until :: index()}.
%% id: none until one could be stored. member: its leader, as the metadata store knows it. former: its ids
%% from before it went back in time, oldest first, each with the index up to which it is still the same.
%% return: in a view of a stream with only these entries, whose id begins with the stream's.
-type queue() :: #{id := none | id(), type := quorum | stream, vhost := binary(), name := binary(),
                   arguments := list(), member := member(), former := [{id(), index()}],
                   returns := [return()], return => return()}.

%% Options are deleted with their queue. A queue that is declared again starts at index 0, and RabbitMQ has
%% nothing that tells it from the earlier one.
-define(ID, warren_id).
-define(FORMER, warren_former).
-define(RETURNS, warren_returns).
%% Queues that get an id in one call, since each takes a write to the metadata store.
-define(NEW_IDS, 100).
%% Milliseconds.
-define(TIMEOUT, 5000).

%% Returns the queues that are replicated.
-spec list(warren_replication_config:config()) -> [queue()].
list(Config) ->
    Queues = [Queue || Record <- warren_replication_metadata:list_queues(),
                       #{vhost := Vhost, name := Name} = Queue <- [describe(Record)],
                       warren_replication_config:is_queue_included(Vhost, Name, Config)],
    {New, Identified} = lists:partition(fun(#{id := Id}) -> Id =:= none end, Queues),
    {Now, Later} = lists:split(min(?NEW_IDS, length(New)), New),
    warren_replication_parallel:map(fun(Queue) -> renew_id(Queue, 0) end, Now, none) ++ Later ++ Identified.

%% Returns the streams that are replicated, and gives none an id.
-spec list_streams(warren_replication_config:config()) -> [queue()].
list_streams(Config) ->
    [Stream || Record <- warren_replication_metadata:list_queues(),
               #{type := stream, vhost := Vhost, name := Name} = Stream <- [describe(Record)],
               warren_replication_config:is_queue_included(Vhost, Name, Config)].

-spec find(binary(), binary()) -> none | queue().
find(Vhost, Name) ->
    case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of
        {ok, Record} -> describe(Record);
        _ -> none
    end.

-spec describe(tuple()) -> none | queue().
describe(Record) ->
    case {amqqueue:get_type(Record), amqqueue:get_pid(Record)} of
        {rabbit_quorum_queue, Server} -> describe(Record, quorum, Server);
        {rabbit_stream_queue, Writer} when is_pid(Writer) -> describe(Record, stream, {Writer, node(Writer)});
        {rabbit_stream_queue, _} -> describe(Record, stream, {none, node()});
        _ -> none
    end.

-spec describe(tuple(), quorum | stream, member()) -> queue().
describe(Record, Type, Member) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Record),
    Options = amqqueue:get_options(Record),
    #{id => maps:get(?ID, Options, none), type => Type, vhost => Vhost, name => Name, member => Member,
      arguments => amqqueue:get_arguments(Record),
      former => maps:get(?FORMER, Options, []), returns => maps:get(?RETURNS, Options, [])}.

-spec find_leader(#{member := member(), _ => _}) -> member().
find_leader(#{type := stream, member := Member}) -> Member;
find_leader(#{member := {Cluster, _} = Member}) ->
    case warren_replication_raft:find_leader(Cluster) of
        undefined -> Member;
        Leader -> Leader
    end.

%% Says whether what was just read is of this queue, and not of a later one with its name.
-spec is_current(queue()) -> boolean().
is_current(#{id := Id, vhost := Vhost, name := Name} = Queue) ->
    case find(Vhost, Name) of
        #{id := Id} -> true;
        #{id := <<Own/binary>>} when is_map_key(return, Queue) -> string:prefix(Id, Own) =/= nomatch;
        _ -> false
    end.

%% Gives a queue a new id, unless somebody else just has. Other regions then take it for a new queue, and keep
%% what they have of the old one.
-spec renew_id(queue(), Same :: index()) -> queue().
renew_id(#{id := Old, type := Type, former := Former} = Queue, Same) ->
    New = iolist_to_binary([case Type of stream -> "stream-"; _ -> "" end,
                            binary:encode_hex(crypto:strong_rand_bytes(12), lowercase)]),
    Past = case Old of
               none -> #{};
               _ -> #{?FORMER => [{Id, min(Index, Same)} || {Id, Index} <- Former] ++ [{Old, Same}]}
           end,
    Renew = fun(Options) ->
                    case maps:get(?ID, Options, none) of
                        Old -> maps:merge(Options, Past#{?ID => New});
                        _ -> Options
                    end
            end,
    try update_options(Queue, Renew)
    catch _:Reason:Stack -> warren_replication_faults:fall_back(Queue#{id := none}, Reason, Stack)
    end.

-spec add_return(queue(), return()) -> queue().
add_return(Stream, {_, Id, _, _} = Return) ->
    Add = fun(Options) ->
                  Options#{?RETURNS => lists:keystore(Id, 2, maps:get(?RETURNS, Options, []), Return)}
          end,
    update_options(Stream, Add).

-spec update_options(queue(), fun((map()) -> map())) -> queue().
update_options(#{vhost := Vhost, name := Name}, Update) ->
    Set = fun(Record) -> amqqueue:set_options(Record, Update(amqqueue:get_options(Record))) end,
    #{} = describe(rabbit_amqqueue:update(rabbit_misc:r(Vhost, queue, Name), Set)).

%% Returns the messages that a queue holds now, as a majority of its members confirms.
-spec read_live(queue()) -> {ok, ranges()} | error.
read_live(Queue) ->
    try
        Live = list_live(find_leader(Queue)),
        true = is_current(Queue),
        {ok, Live}
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(error, Reason, Stack)
    end.

-spec list_live(member()) -> ranges().
list_live({Writer, _}) when is_pid(Writer) ->
    {First, Last} = warren_replication_osiris:read_bounds(Writer),
    warren_replication_ranges:from_bounds(First + 1, Last);
list_live(Member) ->
    %% An error in a consistent query would end the queue's process, so that one only waits for the majority.
    {ok, _, Leader} = ra:consistent_query(Member, {erlang, is_tuple, []}, ?TIMEOUT),
    element(2, warren_replication_fifo:query(Leader, list_live, [], ?TIMEOUT)).
