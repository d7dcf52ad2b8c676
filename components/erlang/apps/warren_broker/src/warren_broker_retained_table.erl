%% One broker's copy of the retained messages: the values in DETS files, and their versions in memory.
%%
%% Of two rows with one key the higher version stays, so copies agree in whatever order they get the rows.
%% A cleared topic keeps a row, which an older value can't replace. The row with the topic `all` clears all
%% older rows of its vhost.
-module(warren_broker_retained_table).

-export([open/1, close/1, sync/1, store/3, read/2, find_version/2, fits/4, has_vhost/2, sweep/1,
         get_digests/1, open_cursor/2, read_page/4]).

-export_type([table/0, key/0, version/0, value/0, row/0, origin/0, digests/0, cursor/0, limits/0]).

-type key() :: {Vhost :: binary(), Topic :: binary() | all}.
%% The epoch at which its region served applications, microseconds since 1970, and a number for its broker.
-type version() :: {integer(), integer(), integer()}.
%% The timestamp is RabbitMQ's, in seconds. Only a message that expires needs one.
-type value() :: cleared | {Qos :: 0..2, Payload :: binary(), Properties :: map(), undefined | integer()}.
-type row() :: {key(), version(), value()}.
%% Where this copy has a row from: `client`, `disk`, another broker, or another region.
-type origin() :: atom() | binary().
%% The sum of the hashes of each bucket's keys and versions. Copies with the same sum have the same rows.
-type digests() :: #{{Vhost :: binary(), Bucket :: non_neg_integer()} => integer()}.
-type limits() :: {Count :: non_neg_integer() | infinity, Bytes :: non_neg_integer() | infinity}.

%% number: of the change that wrote it. bytes: 0 if cleared. expires: microseconds since 1970.
-record(entry, {key :: key(), version :: version(), number :: pos_integer(), bytes :: non_neg_integer(),
                expires :: never | integer()}).
%% changes: the key and the origin of each entry, by its number. usage: by vhost, its messages, their bytes,
%% and its cleared topics.
-record(table, {entries :: ets:tid(), changes :: ets:tid(), last = 0 :: non_neg_integer(),
                usage = #{} :: #{binary() => {integer(), integer(), integer()}}, digests = #{} :: digests()}).
-opaque table() :: #table{}.
%% A reader has the changes up to `number`, and had the buckets in `same` when change `opened` was the last.
-record(cursor, {changes :: ets:tid(), number :: non_neg_integer(), opened :: non_neg_integer(),
                 same :: digests()}).
-opaque cursor() :: #cursor{}.

%% A DETS file has 2 GB at most. A key's file is part of the stored format, and its bucket of the protocol.
-define(FILES, 8).
-define(BUCKETS, 256).
%% Cleared topics that a vhost remembers.
-define(CLEARED, 100_000).
%% Bytes that each row counts for in a page, also if it is passed over.
-define(ROW_BYTES, 64).

-spec open(file:filename()) -> table().
open(Directory) ->
    ok = filelib:ensure_path(Directory),
    Empty = #table{entries = ets:new(entries, [{keypos, #entry.key}]),
                   changes = ets:new(changes, [ordered_set])},
    Load = fun(Row, Table) -> add_entry(Row, disk, Table) end,
    #table{usage = Usage} = Loaded =
        lists:foldl(fun(File, Table) -> #table{} = dets:foldl(Load, Table, open_file(Directory, File)) end,
                    Empty, list_files()),
    lists:foldl(fun drop_older/2, Loaded, maps:keys(Usage)).

%% The other brokers have the rows of a file that DETS can't repair.
-spec open_file(file:filename(), {module(), integer()}) -> dets:tab_name().
open_file(Directory, {_, Number} = File) ->
    Path = filename:join(Directory, integer_to_list(Number) ++ ".dets"),
    case dets:open_file(File, [{file, Path}]) of
        {ok, File} -> File;
        {error, Reason} when element(1, Reason) =/= file_error ->
            logger:error("warren: a file of retained MQTT messages is set aside: ~0tp", [Reason]),
            ok = file:rename(Path, Path ++ ".damaged"),
            {ok, File} = dets:open_file(File, [{file, Path}]),
            File
    end.

-spec close(table()) -> ok.
close(_) -> lists:foreach(fun dets:close/1, list_files()).

%% Returns when all rows are on disk. An unchanged file costs nothing.
-spec sync(table()) -> ok.
sync(_) -> lists:foreach(fun(File) -> ok = dets:sync(File) end, list_files()).

-spec list_files() -> [{module(), integer()}].
list_files() -> [{?MODULE, Number} || Number <- lists:seq(0, ?FILES - 1)].

-spec choose_file(key()) -> {module(), integer()}.
choose_file(Key) -> {?MODULE, erlang:phash2(Key, ?FILES)}.

%% Stores a row unless the table has that version or a higher one.
-spec store(row(), origin(), table()) -> table().
store({{Vhost, Topic} = Key, Version, _} = Row, Origin, Table) ->
    case Version > read_version(Key, Table) of
        false -> Table;
        true ->
            ok = dets:insert(choose_file(Key), Row),
            Next = add_entry(Row, Origin, Table),
            case Topic of all -> drop_older(Vhost, Next); _ -> Next end
    end.

-spec read(key(), table()) -> {none | version(), value()}.
read(Key, #table{entries = Entries} = Table) ->
    Now = os:system_time(microsecond),
    case ets:lookup(Entries, Key) of
        [#entry{bytes = Bytes, expires = Expires}] when Bytes > 0, Expires > Now ->
            [{_, Version, Value}] = dets:lookup(choose_file(Key), Key),
            {Version, Value};
        _ -> {read_version(Key, Table), cleared}
    end.

%% `none` is lower than any version.
-spec read_version(key(), table()) -> none | version().
read_version({Vhost, _} = Key, #table{entries = Entries}) ->
    case ets:lookup(Entries, Key) ++ ets:lookup(Entries, {Vhost, all}) of
        [#entry{version = Version} | _] -> Version;
        [] -> none
    end.

%% Returns the version that a row has to exceed to replace what the table has.
-spec find_version(key(), table()) -> none | version().
find_version({Vhost, all}, Table) ->
    lists:max([none | [Version || #entry{version = Version} <- select({Vhost, '_'}, [], Table)]]);
find_version(Key, Table) -> read_version(Key, Table).

%% A value that takes no more room than the one before it fits also in a vhost that is over its limits.
-spec fits(key(), value(), limits(), table()) -> boolean().
fits(_, cleared, _, _) -> true;
fits({Vhost, _} = Key, Value, {MaxCount, MaxBytes}, #table{entries = Entries, usage = Usage}) ->
    {Count, Bytes, _} = maps:get(Vhost, Usage, {0, 0, 0}),
    Before = lists:sum([Size || #entry{bytes = Size} <- ets:lookup(Entries, Key)]),
    Growth = count_bytes(Key, Value) - Before,
    (Before > 0 orelse Count < MaxCount) andalso (Growth =< 0 orelse Bytes + Growth =< MaxBytes).

-spec has_vhost(binary(), table()) -> boolean().
has_vhost(Vhost, #table{usage = Usage}) -> is_map_key(Vhost, Usage).

%% Frees the room of expired messages, and forgets the oldest of too many cleared topics. Each copy does that
%% by itself. An expired message becomes a cleared topic of the same version.
-spec sweep(table()) -> table().
sweep(Table) ->
    Expire = fun(#entry{key = Key, version = Version}, Before) ->
                     ok = dets:insert(choose_file(Key), {Key, Version, cleared}),
                     add_entry({Key, Version, cleared}, disk, Before)
             end,
    Expired = select('_', [{'=<', {element, #entry.expires, '$_'}, os:system_time(microsecond)}], Table),
    #table{usage = Usage} = Swept = lists:foldl(Expire, Table, Expired),
    maps:fold(fun forget_cleared/3, Swept, Usage).

-spec forget_cleared(binary(), {integer(), integer(), integer()}, table()) -> table().
forget_cleared(Vhost, {_, _, Count}, Table) when Count > ?CLEARED + ?CLEARED div 10 ->
    Cleared = select({Vhost, '$1'}, [{is_binary, '$1'}, {'=:=', {element, #entry.bytes, '$_'}, 0}], Table),
    drop(lists:sublist(lists:keysort(#entry.version, Cleared), Count - ?CLEARED), Table);
forget_cleared(_, _, Table) -> Table.

-spec drop_older(binary(), table()) -> table().
drop_older(Vhost, Table) ->
    case read_version({Vhost, all}, Table) of
        none -> Table;
        Version ->
            IsOlder = {'<', {element, #entry.version, '$_'}, {const, Version}},
            drop(select({Vhost, '_'}, [IsOlder], Table), Table)
    end.

-spec drop([#entry{}], table()) -> table().
drop(Entries, Table) ->
    lists:foldl(fun(#entry{key = Key} = Entry, Before) ->
                        ok = dets:delete(choose_file(Key), Key),
                        remove_entry(Entry, Before)
                end, Table, Entries).

-spec select(KeyPattern :: term(), Guards :: list(), table()) -> [#entry{}].
select(Key, Guards, #table{entries = Entries}) ->
    Pattern = erlang:make_tuple(record_info(size, entry), '_', [{#entry.key, Key}]),
    ets:select(Entries, [{Pattern, Guards, ['$_']}]).

-spec add_entry(row(), origin(), table()) -> table().
add_entry({{Vhost, Topic}, Version, Value}, Origin, #table{entries = Entries, last = Last} = Table) ->
    %% A topic is a part of its packet, which would stay in memory.
    Key = {Vhost, case Topic of all -> all; _ -> binary:copy(Topic) end},
    Without = lists:foldl(fun remove_entry/2, Table, ets:lookup(Entries, Key)),
    Entry = #entry{key = Key, version = Version, number = Last + 1, bytes = count_bytes(Key, Value),
                   expires = find_expiry(Version, Value)},
    true = ets:insert(Entries, Entry),
    true = ets:insert(Table#table.changes, {Last + 1, Key, Origin}),
    count_entry(Entry, 1, Without#table{last = Last + 1}).

-spec remove_entry(#entry{}, table()) -> table().
remove_entry(#entry{key = Key, number = Number} = Entry, Table) ->
    true = ets:delete(Table#table.entries, Key),
    true = ets:delete(Table#table.changes, Number),
    count_entry(Entry, -1, Table).

-spec count_entry(#entry{}, Sign :: 1 | -1, table()) -> table().
count_entry(#entry{key = {Vhost, _} = Key, version = Version, bytes = Size}, Sign,
            #table{usage = Usage, digests = Digests} = Table) ->
    Counted = case {Size, maps:get(Vhost, Usage, {0, 0, 0})} of
                  {0, {Count, Bytes, Cleared}} -> {Count, Bytes, Cleared + Sign};
                  {_, {Count, Bytes, Cleared}} -> {Count + Sign, Bytes + Sign * Size, Cleared}
              end,
    Bucket = choose_bucket(Key),
    Digest = maps:get(Bucket, Digests, 0) + Sign * erlang:phash2({Key, Version}, 1 bsl 32),
    Table#table{usage = Usage#{Vhost => Counted}, digests = Digests#{Bucket => Digest}}.

-spec choose_bucket(key()) -> {binary(), non_neg_integer()}.
choose_bucket({Vhost, Topic}) -> {Vhost, erlang:phash2(Topic, ?BUCKETS)}.

-spec count_bytes(key(), value()) -> non_neg_integer().
count_bytes(_, cleared) -> 0;
count_bytes({_, Topic}, {_, Payload, Properties, _}) ->
    byte_size(Topic) + byte_size(Payload) + erlang:external_size(Properties).

-spec find_expiry(version(), value()) -> never | integer().
find_expiry({_, Time, _}, {_, _, #{'Message-Expiry-Interval' := Seconds}, _}) -> Time + Seconds * 1_000_000;
find_expiry(_, _) -> never.

-spec get_digests(table()) -> digests().
get_digests(#table{digests = Digests}) -> Digests.

%% Returns a cursor for a copy with these digests, or for one that wants only the changes from now on.
-spec open_cursor(digests() | now, table()) -> cursor().
open_cursor(now, #table{changes = Changes, last = Last}) ->
    #cursor{changes = Changes, number = Last, opened = Last, same = #{}};
open_cursor(Theirs, #table{changes = Changes, last = Last, digests = Own}) ->
    #cursor{changes = Changes, number = 0, opened = Last,
            same = maps:filter(fun(Bucket, Digest) -> maps:find(Bucket, Own) =:= {ok, Digest} end, Theirs)}.

%% Returns the wanted rows after a cursor, up to the one that reaches the bytes, with the number of the last
%% change that was read, and of the table's last. A topic that has changed many times is one row. `stale`
%% if the cursor is of an earlier life of the table.
-spec read_page(cursor(), fun((origin()) -> boolean()), integer(), table()) ->
          stale | #{rows := [row()], cursor := cursor(), read := integer(), last := integer()}.
read_page(#cursor{changes = Changes} = Cursor, IsWanted, Bytes, #table{changes = Changes} = Table) ->
    {Rows, Read} = read_rows(Cursor, IsWanted, Bytes, Table, []),
    Same = if Read < Cursor#cursor.opened -> Cursor#cursor.same; true -> #{} end,
    #{rows => Rows, cursor => Cursor#cursor{number = Read, same = Same}, read => Read,
      last => Table#table.last};
read_page(_, _, _, _) -> stale.

-spec read_rows(cursor(), fun((origin()) -> boolean()), integer(), table(), [row()]) -> {[row()], integer()}.
read_rows(#cursor{number = Read, opened = Opened, same = Same} = Cursor, IsWanted, Bytes, Table, Rows) ->
    case ets:next(Table#table.changes, Read) of
        '$end_of_table' -> {Rows, Table#table.last};
        _ when Bytes =< 0 -> {Rows, Read};
        Number ->
            [{_, Key, Origin}] = ets:lookup(Table#table.changes, Number),
            Next = Cursor#cursor{number = Number},
            %% A copy that has lost its disk lacks also the rows that came from it.
            IsSent = if Number =< Opened -> not is_map_key(choose_bucket(Key), Same);
                        true -> IsWanted(Origin)
                     end,
            case IsSent of
                false -> read_rows(Next, IsWanted, Bytes - ?ROW_BYTES, Table, Rows);
                true ->
                    {Version, Value} = read(Key, Table),
                    read_rows(Next, IsWanted, Bytes - ?ROW_BYTES - count_bytes(Key, Value), Table,
                              [{Key, Version, Value} | Rows])
            end
    end.
