%% Keeps what a replica has stored and dropped, for backups: a stream with one entry for each write.
%%
%% A part is written here before it is stored. So whatever the store has, the history has, unless it says
%% that it has a gap: backups never stop the replication for long.
-module(warren_replication_history).

-export([record_session/3, record_parts/3, describe/2, read_page/3]).

-type config() :: warren_replication_config:config().

%% Milliseconds for which a write is tried, which is enough for an election, and without one after a failure.
-define(PATIENCE, 10_000).
-define(PAUSE, 60_000).
-define(PAGE_BYTES, 4_194_304).

%% Records up to which index the store has each queue. The source sends all beyond that again, if it is live.
-spec record_session(binary(), warren_replication_wire:last_indexes(), config()) -> ok.
record_session(_, _, #{backed_up := none}) -> ok;
record_session(Source, LastIndexes, Config) ->
    _ = write(Source, fun() -> warren_replication_records:encode_event(#{stored => LastIndexes}) end, Config),
    ok.

-spec record_parts(binary(), [map()], config()) -> ok.
record_parts(_, _, #{backed_up := none}) -> ok;
record_parts(Source, Parts, Config) ->
    Written = write(Source, fun() -> [encode_part(Part, Config) || Part <- Parts] end, Config),
    warren_replication_status:update({history, Source},
                                     #{time => Time || Written, #{complete := true, now := Time} <- Parts}).

%% The backups' format calls a part a round.
-spec encode_part(map(), config()) -> iodata().
encode_part(#{batches := Batches, removed := Removed, now := Time} = Part, Config) ->
    Gone = #{Id => case Indexes of all -> null; _ -> [[First, Last] || {First, Last} <- Indexes] end
             || Id := Indexes <- Removed, not warren_replication_streams:is_stream(Id)},
    Round = (maps:with([complete, unreadable], Part))#{round => Time, removed => Gone},
    [[[warren_replication_records:encode_queue(Batch)
      | warren_replication_records:encode_messages(warren_replication_payload:split(Payload))]
      || #{payload := Payload} = Batch <- Batches, warren_replication_config:is_backed_up(Batch, Config)],
     warren_replication_records:encode_event(Round)].

-spec write(binary(), fun(() -> iodata()), config()) -> boolean().
write(Source, Encode, Config) ->
    Now = erlang:monotonic_time(millisecond),
    Failed = maps:get(failed, warren_replication_status:read_fields({history, Source}), none),
    try (Failed =:= none orelse Now - Failed > ?PAUSE) andalso
            append(Source, [case Failed of none -> []; _ -> [encode_gap()] end, Encode()], Now + ?PATIENCE,
                   Config) of
        false -> false;
        ok ->
            warren_replication_status:update({history, Source}, #{failed => none}),
            true
    catch
        _:Reason ->
            logger:warning("warren_replication: the backups' history of ~ts gets a gap: ~ts",
                           [Source, warren_replication_reasons:format_term(Reason)]),
            warren_replication_status:update({history, Source}, #{failed => Now}),
            false
    end.

%% An entry that is written twice in a row changes nothing.
-spec append(binary(), iodata(), integer(), config()) -> ok.
append(Source, Entry, Deadline, #{vhost := Vhost} = Config) ->
    try
        warren_replication_osiris:write(warren_replication_osiris:find_writer(Vhost, name_stream(Source)),
                                        [{undefined, erlang:unique_integer(), Entry}], ?PATIENCE)
    catch
        _:Reason ->
            erlang:monotonic_time(millisecond) < Deadline orelse exit(Reason),
            timer:sleep(250),
            append(Source, Entry, Deadline, Config)
    end.

-spec encode_gap() -> iodata().
encode_gap() -> warren_replication_records:encode_event(#{gap => true}).

-spec name_stream(binary()) -> binary().
name_stream(Source) -> <<"warren.replication.", Source/binary, ".history">>.

%% series: tells the stream from one that was declared again. last: the offset of its last entry, which the
%% store may not have yet. time: of the last complete round in it, by the source's clock.
-spec describe(binary(), config()) ->
          #{series := binary(), last := non_neg_integer(), time := null | integer()}.
describe(Source, Config) ->
    Time = maps:get(time, warren_replication_status:read_fields({history, Source}), null),
    #{id := Id, member := {Writer, _}} = find_stream(Source, Config),
    {_, Next} = warren_replication_osiris:read_bounds(Writer),
    #{series => Id, last => max(0, Next - 1), time => Time}.

%% Returns records from an offset on, or from the first one that the stream has if it lacks that one.
%% from and next: their offsets. gap: whether one of them follows a gap.
-spec read_page(binary(), {Series :: binary(), non_neg_integer()}, config()) -> {map(), iodata()}.
read_page(Source, {Series, Offset}, Config) ->
    #{id := Id, member := {Writer, Node}} = find_stream(Source, Config),
    {First, Until} = warren_replication_osiris:read_bounds(Writer),
    From = if Id =:= Series -> max(First, Offset); true -> First end,
    {Entries, Next, _} = erpc:call(Node, warren_replication_osiris, read,
                                   [Writer, {From, Until}, ?PAGE_BYTES]),
    Gap = iolist_to_binary(encode_gap()),
    {#{series => Id, from => lists:min([Next | [At || {At, _} <- Entries]]), next => Next,
       gap => lists:any(fun({_, Data}) -> binary:longest_common_prefix([Gap, Data]) =:= byte_size(Gap) end,
                        Entries)},
     [[warren_replication_records:encode_offset(At), Data] || {At, Data} <- Entries]}.

-spec find_stream(binary(), config()) -> warren_replication_queues:queue().
find_stream(Source, #{vhost := Vhost}) ->
    case warren_replication_queues:find(Vhost, name_stream(Source)) of
        none -> exit({text, <<"the history of ", Source/binary, " is not declared">>});
        #{id := none} = New -> #{id := <<_/binary>>} = warren_replication_queues:renew_id(New, 0);
        Stream -> Stream
    end.
