%% The state machine of the store: which messages of other regions' queues this region holds. Pure.
%%
%% The messages stay in the Raft log. The state only says which of them are live, and Ra deletes the entries
%% that hold none. Format 2 adds keys and commands to format 1. It is version 1 to Ra, which changes over when
%% all members have it.
-module(warren_replication_machine).

-export([init/1, apply/3, live_indexes/1, overview/1, version/0, which_module/1]).
-export([summarize/1, list_queues/2, list_batches/4, get_definitions/2, list_taken/1]).
-export([is_upgraded/1, get_checkpoint/2, describe_cursors/2, list_detached/2, list_work/3, list_claims/1,
         list_unskipped/3, count_messages/3, find_definition/3, find_served/2, accepts_runs/1]).

-export_type([state/0, command/0, key/0]).

-compile({no_auto_import, [apply/3]}).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type ranges() :: warren_replication_ranges:ranges().
-type last_indexes() :: warren_replication_wire:last_indexes().
-type replica() :: warren_replication_replica:replica().
-type checkpoint() :: warren_replication_checkpoint:checkpoint().
%% A region and one of its queues.
-type key() :: {binary(), id()}.
%% garbage: bytes of the log that a snapshot would free. checkpoints: this region's own, by receiver; only
%% format 2 has them. runs: each broker of the region can take a stream's entries as runs.
-opaque state() :: #{replicas := #{binary() => replica()}, garbage := non_neg_integer(),
                     checkpoints => #{binary() => checkpoint()}, runs => true}.
%% Commands are stored, and keep their names. `set_aside` quarantines messages.
-type command() :: {open, Source :: binary(), Session :: binary()} |
                   {session, Source :: binary(), {binary(), pos_integer()},
                    {piece | append | commit, term()}} |
                   {take, key(), index() | all, Count :: non_neg_integer()} |
                   {rewrite, key(), Entries :: [{index(), index()}], pos_integer(), Payload :: binary()} |
                   {forget_deleted, Source :: binary(), [warren_replication_definitions:key()]} |
                   {retain, Sources :: [binary()]} |
                   {checkpoint, Receiver :: binary(), checkpoint()} | {drop, key(), ranges()} |
                   {skip, Source :: binary(), last_indexes()} | {set_aside, key(), {map(), ranges()}} |
                   {returned | forget, key()} | accept_runs |
                   {notice, Source :: binary(), warren_replication_replica:notice()}.

-define(SNAPSHOT_AFTER, 16_777_216).
%% Bytes that an entry without messages counts as.
-define(ENTRY, 2048).

-spec init(map()) -> state().
init(_) -> #{replicas => #{}, garbage => 0}.

-spec version() -> 1.
version() -> 1.

-spec which_module(0 | 1) -> module().
which_module(_) -> ?MODULE.

-spec apply(#{index := index(), _ => _}, command() | tuple(), state()) -> {state(), term(), [tuple()]}.
apply(#{index := Index}, Command, #{garbage := Before} = State) ->
    case execute(Index, Command, State#{garbage := Before + ?ENTRY}) of
        {#{garbage := Garbage} = Next, Reply} when Garbage > ?SNAPSHOT_AFTER ->
            Released = Next#{garbage := 0},
            {Released, Reply, [{release_cursor, Index, Released, #{condition => [{written, Index}]}}]};
        {Next, Reply} -> {Next, Reply, []}
    end.

-spec execute(index(), command() | tuple(), state()) -> {state(), term()}.
execute(_, {open, Source, Session}, State) ->
    #{queues := Queues} = Replica = find_replica(Source, State),
    {put_replica(Source, {maps:remove(pieces, Replica#{session := {Session, 0}}), 0}, State),
     #{Id => Last || Id := #{last := Last} <- Queues}};
%% A change of the leader can lose commands in flight. None after such a gap may count.
execute(Entry, {session, Source, {Session, Number}, Command}, State) ->
    case find_replica(Source, State) of
        #{session := {Session, Last}} = Replica when Number =:= Last + 1 ->
            Changed = warren_replication_replica:apply_command(Entry, Command,
                                                               Replica#{session := {Session, Number}}),
            {believe_claims(Command, put_replica(Source, Changed, State)), ok};
        _ -> {State, {error, stale_session}}
    end;
execute(_, {take, {Source, _} = Key, Index, Count}, State) ->
    #{restored := Restored} = Replica = find_replica(Source, State),
    Counted = put_replica(Source, {Replica#{restored := Restored + Count}, 0}, State),
    {update_queue(Key, fun(Queue) -> warren_replication_batches:take(Index, Queue) end, Counted), ok};
execute(Entry, {rewrite, Key, Old, Size, Payload}, State) ->
    New = #{entry => Entry, live => [], size => Size, bytes => byte_size(Payload)},
    {update_queue(Key, fun(Queue) -> warren_replication_batches:rewrite(Old, New, Queue) end, State), ok};
execute(_, {forget_deleted, Source, Keys}, State) ->
    #{deleted := Deleted} = Replica = find_replica(Source, State),
    {put_replica(Source, {Replica#{deleted := maps:without(Keys, Deleted)}, 0}, State), ok};
%% The replica of a region that left the stack may be the last copy of its messages, and stays with them.
execute(_, {retain, Sources}, #{replicas := Replicas} = State) ->
    {State#{replicas := #{Source => Replica
                          || Source := #{queues := Queues} = Replica <- Replicas,
                             lists:member(Source, Sources) orelse sum_counts(maps:values(Queues)) > 0}}, ok};
execute(_, {machine_version, _, 1}, State) -> {maps:merge(#{checkpoints => #{}}, State), ok};
execute(Entry, Command, #{checkpoints := _} = State) -> {execute_format_2(Entry, Command, State), ok};
execute(_, _, State) -> {State, {error, not_upgraded}}.

-spec execute_format_2(index(), command() | tuple(), state()) -> state().
execute_format_2(_, {checkpoint, Peer, Checkpoint}, #{checkpoints := Checkpoints} = State) ->
    State#{checkpoints := Checkpoints#{Peer => Checkpoint}};
execute_format_2(_, {skip, Source, LastIndexes}, State) -> skip_claimed(Source, LastIndexes, State);
execute_format_2(Entry, {set_aside, {Source, Id}, {Fields, Indexes}}, State) ->
    Replica = find_replica(Source, State),
    Changed = warren_replication_replica:quarantine_messages(Entry, Id, Indexes, Fields, Replica),
    put_replica(Source, Changed, State);
execute_format_2(_, {drop, Key, Indexes}, State) ->
    update_queue(Key, fun(Queue) -> warren_replication_batches:drop(Indexes, Queue) end, State);
execute_format_2(_, {returned, Key}, State) ->
    update_queue(Key, fun(Queue) -> {maps:remove(lost_after, Queue), 0} end, State);
execute_format_2(_, {forget, {Source, Id}}, State) ->
    #{queues := Queues} = Replica = find_replica(Source, State),
    put_replica(Source, {Replica#{queues := maps:remove(Id, Queues)}, 0}, State);
execute_format_2(_, {notice, Source, Notice}, State) ->
    put_replica(Source, {warren_replication_replica:add_notice(Notice, find_replica(Source, State)), 0},
                State);
execute_format_2(_, accept_runs, State) -> State#{runs => true};
execute_format_2(_, _, State) -> State.

%% Format 1 believes any region's claims, and its log has to be applied as it was.
-spec believe_claims(tuple(), state()) -> state().
believe_claims({commit, #{taken := Taken}}, #{replicas := Replicas} = State)
  when not is_map_key(checkpoints, State) ->
    lists:foldl(fun(Source, Before) -> skip_claimed(Source, Taken, Before) end, State, maps:keys(Replicas));
believe_claims(_, State) -> State.

-spec skip_claimed(binary(), last_indexes(), state()) -> state().
skip_claimed(Source, LastIndexes, State) ->
    put_replica(Source, warren_replication_replica:skip_claimed(LastIndexes, find_replica(Source, State)),
                State).

-spec update_queue(key(), fun((map()) -> {map(), non_neg_integer()}), state()) -> state().
update_queue({Source, Id}, Update, State) ->
    put_replica(Source, warren_replication_replica:update_queue(Id, Update, find_replica(Source, State)),
                State).

-spec find_replica(binary(), state()) -> replica().
find_replica(Source, #{replicas := Replicas}) -> maps:get(Source, Replicas, warren_replication_replica:new()).

-spec put_replica(binary(), {replica(), Freed :: non_neg_integer()}, state()) -> state().
put_replica(Source, {Replica, Freed}, #{replicas := Replicas, garbage := Garbage} = State) ->
    State#{replicas := Replicas#{Source => Replica}, garbage := Garbage + Freed}.

-spec live_indexes(state()) -> [index()].
live_indexes(#{replicas := Replicas}) ->
    lists:usort([Entry || _ := #{pieces := Pieces} <- Replicas, {Entry, _} <- Pieces]
                ++ [Entry || _ := #{queues := Queues} <- Replicas, _ := #{batches := Batches} <- Queues,
                             Batch <- gb_trees:values(Batches),
                             Entry <- warren_replication_batches:list_entries(Batch)]).

%% Ra logs this in place of the state, which has password hashes.
-spec overview(state()) -> map().
overview(State) -> #{replicas => summarize(State)}.

-spec summarize(state()) -> #{binary() => map()}.
summarize(#{replicas := Replicas}) ->
    #{Source => warren_replication_replica:summarize(Replica) || Source := Replica <- Replicas}.

-spec count_messages(binary(), [id()], state()) -> non_neg_integer().
count_messages(Source, Ids, State) ->
    sum_counts(maps:values(maps:with(Ids, maps:get(queues, find_replica(Source, State))))).

-spec sum_counts([map()]) -> non_neg_integer().
sum_counts(Queues) -> lists:sum([Count || #{count := Count} <- Queues]).

%% Returns a replica's queues, without their batches.
-spec list_queues(binary(), state()) -> #{id() => map()}.
list_queues(Source, State) ->
    #{Id => maps:remove(batches, Queue) || Id := Queue <- maps:get(queues, find_replica(Source, State))}.

%% Returns the quorum queues that only this region has.
-spec list_detached(binary(), state()) -> #{id() => map()}.
list_detached(Source, State) ->
    #{queues := Queues} = Replica = find_replica(Source, State),
    #{Id => maps:remove(batches, Queue)
      || Id := Queue <- Queues, warren_replication_replica:is_detached(Queue, Replica),
         not warren_replication_streams:is_stream(Id)}.

-spec list_work(binary(), all | standby, state()) -> #{id() => map()}.
list_work(Source, Scope, State) -> warren_replication_replica:list_work(Scope, find_replica(Source, State)).

%% Returns what the first request of a session says of the store.
-spec describe_cursors(binary(), state()) -> map().
describe_cursors(Source, State) ->
    #{queues := Queues} = Replica = find_replica(Source, State),
    Known = maps:without(maps:keys(list_detached(Source, State)), Queues),
    #{cursors => #{Id => Last || Id := #{last := Last} <- Known},
      checkpoint => maps:get(checkpoint, Replica, none),
      stamps => #{Id => Stamp || Id := #{stamp := Stamp} <- Known}}.

%% Returns at most so many of a queue's batches from an index on, each with its last index.
-spec list_batches(key(), index(), pos_integer(), state()) -> [{index(), warren_replication_batches:batch()}].
list_batches({Source, Id}, From, Count, State) ->
    case find_replica(Source, State) of
        #{queues := #{Id := Queue}} -> warren_replication_batches:list(From, Count, Queue);
        _ -> []
    end.

-spec find_definition(binary(), warren_replication_definitions:key(), state()) -> none | term().
find_definition(Source, Key, State) ->
    #{definitions := #{objects := Objects}} = find_replica(Source, State),
    maps:get(Key, Objects, none).

%% Returns a region's definitions with `served`, and the keys of those that it has deleted.
-spec get_definitions(binary(), state()) -> {map(), [warren_replication_definitions:key()]}.
get_definitions(Source, State) ->
    #{definitions := Export, deleted := Deleted} = find_replica(Source, State),
    {Export#{served => find_served(Source, State)}, maps:keys(Deleted)}.

%% Returns the last epoch at which a region was primary.
-spec find_served(binary(), state()) -> none | integer().
find_served(Source, State) ->
    #{definitions := #{serving := Epoch}} = Replica = find_replica(Source, State),
    maps:get(served, Replica, Epoch).

%% Returns up to which index this region has restored other regions' queues.
-spec list_taken(state()) -> #{here := last_indexes()}.
list_taken(#{replicas := Replicas}) ->
    #{here => #{Id => Taken
                || _ := #{queues := Queues} <- Replicas, Id := #{taken := Taken} <- Queues, Taken > 0,
                   not warren_replication_streams:is_stream(Id)}}.

%% Returns the same as other regions have said it, by region.
-spec list_claims(state()) -> #{binary() => last_indexes()}.
list_claims(#{replicas := Replicas}) -> #{Source => Taken || Source := #{taken := Taken} <- Replicas}.

%% Returns those of a region's claims that would change the replica of another one.
-spec list_unskipped(binary(), binary(), state()) -> last_indexes().
list_unskipped(Source, Claimant, State) ->
    #{queues := Queues} = find_replica(Source, State),
    #{Id => Index
      || Id := Index <- maps:get(taken, find_replica(Claimant, State)), #{Id := Queue} <- [Queues],
         not warren_replication_batches:is_past(Index, Queue)}.

-spec is_upgraded(state()) -> boolean().
is_upgraded(State) -> is_map_key(checkpoints, State).

-spec accepts_runs(state()) -> boolean().
accepts_runs(State) -> is_map_key(runs, State).

-spec get_checkpoint(binary(), state()) -> none | checkpoint().
get_checkpoint(Peer, State) -> maps:get(Peer, maps:get(checkpoints, State, #{}), none).
