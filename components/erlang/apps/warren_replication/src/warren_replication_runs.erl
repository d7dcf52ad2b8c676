%% Runs: neighbouring entries of a chunk that have one origin. They are copied byte for byte, since an entry
%% may have any encoding, and a sub-batch any compression.
%%
%% A copied chunk names its origin once (warren_replication_chunks). Up to warren 0.11.0, each copied message
%% had its origin in the annotation x-warren-origin. Streams still hold such copies, and a region with a
%% broker of that release takes no others.
-module(warren_replication_runs).

-export([list/2, slice/2, annotate_messages/2]).

-export_type([run/0, origin/0]).

-type offset() :: non_neg_integer().
-type index() :: warren_replication_ranges:index().
%% Where a message was published: the cluster, the stream's id, and its offset there plus one.
-type origin() :: {binary(), warren_replication_wire:id(), index()}.
%% offset and origin are those of its last message. count: of its messages. data: its entries, as in the log.
-type run() :: #{offset := offset(), count := pos_integer(), data := binary(),
                 origin := none | {none | binary(), warren_replication_wire:id(), index()}, _ => _}.

-define(ORIGIN, <<"x-warren-origin">>).

%% Returns the runs of a chunk in the stream of this name. Their origin is none unless they carry one.
-spec list(warren_replication_chunks:chunk(), Name :: binary()) -> [run()].
list(#{type := messages, first := First, next := Next, data := Data, origin := Origin}, Name)
  when Next > First ->
    case Origin =:= none andalso binary:match(Data, ?ORIGIN) =/= nomatch of
        false -> [#{offset => Next - 1, count => Next - First, data => Data, origin => Origin}];
        true ->
            [#{offset => Last, count => Count, data => Entry, origin => read_annotation(Entry, Name)}
             || {Last, Count, Entry} <- warren_replication_chunks:split_entries(First, Data), Count > 0]
    end;
list(_, _) -> [].

%% Returns the entries that end at one offset or later, and before another. A sub-batch stays whole. Pure.
-spec slice({From :: integer(), Until :: integer()}, Run) -> [Run] when Run :: run().
slice({From, Until}, #{offset := Last, count := Count} = Run) when From =< Last - Count + 1, Last < Until ->
    [Run];
slice({From, Until}, #{offset := Last, count := Count, data := Data, origin := Origin} = Run) ->
    Entries = warren_replication_chunks:split_entries(Last - Count + 1, Data),
    case [Entry || {Offset, Size, _} = Entry <- Entries, Size > 0, Offset >= From, Offset < Until] of
        [] -> [];
        Kept ->
            {Offsets, Counts, Parts} = lists:unzip3(Kept),
            End = lists:last(Offsets),
            [Run#{offset := End, count := lists:sum(Counts), data := iolist_to_binary(Parts),
                  origin := case Origin of
                                none -> none;
                                {Cluster, Producer, Index} -> {Cluster, Producer, Index - (Last - End)}
                            end}]
    end.

%% Returns a run's messages as warren 0.11.0 takes them, each with its index. That release has no form for an
%% entry that is no AMQP 1.0 message, or is in a compression other than gzip. This raises at such an entry, so
%% the stream counts as unreadable until the reader takes runs, and no entry is skipped.
-spec annotate_messages(run(), Name :: binary()) -> [{index(), warren_replication_payload:annotated()}].
annotate_messages(#{offset := Last, count := Count, data := Data, origin := {Cluster, Producer, At}}, Name) ->
    Messages = warren_replication_chunks:list_messages(Last - Count + 1, Data),
    length(Messages) =:= Count orelse error(no_amqp_message),
    [{Offset + 1, annotate_message(Message, {Cluster, Producer, At - (Last - Offset)}, Name)}
     || {Offset, Message} <- Messages].

-spec annotate_message(binary(), origin(), binary()) -> warren_replication_payload:annotated().
annotate_message(Data, {Cluster, Producer, Index}, Name) ->
    Message = mc_amqp:init_from_stream(Data, #{}),
    Text = io_lib:format("~s ~s ~b ~b", [Cluster, Producer, Index - 1, compute_seal(Message, Name)]),
    Filter = [Value || {utf8, Value} <- [mc:x_header(<<"x-stream-filter-value">>, Message)]],
    Annotated = mc:set_annotation(?ORIGIN, iolist_to_binary(Text), Message),
    {Producer, Index, Filter, iolist_to_binary(mc:protocol_state(Annotated))}.

%% Any application may write the annotation's name into an entry of any encoding.
-spec read_annotation(Entry :: binary(), Name :: binary()) -> none | origin().
read_annotation(Entry, Name) ->
    try
        <<0:1, _:31, Data/binary>> = Entry,
        Message = mc_amqp:init_from_stream(Data, #{}),
        {_, Text} = mc:x_header(?ORIGIN, Message),
        [Cluster, Producer, Offset, Seal] = binary:split(Text, <<" ">>, [global]),
        Origin = {Cluster, Producer, binary_to_integer(Offset) + 1},
        true = binary_to_integer(Seal) =:= compute_seal(Message, Name)
            andalso warren_replication_chunks:is_origin(Origin),
        Origin
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(none, Reason, Stack)
    end.

%% An application that publishes what it has consumed may keep the headers. Then the stream is another one, or
%% the message has another x-stream-offset.
-spec compute_seal(tuple(), Name :: binary()) -> integer().
compute_seal(Message, Name) -> erlang:phash2({Name, mc:x_header(<<"x-stream-offset">>, Message)}).
