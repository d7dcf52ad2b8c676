%% Reads and writes the store: a Ra cluster with a member on each broker (warren_replication_members), whose
%% state machine is warren_replication_machine. All functions raise if it does not answer.
-module(warren_replication_store).

-export([member/0, leader/0, is_leader/0, command/1, commands/1, query/2, inspect/2, is_upgraded/0,
         read_messages/1]).

%% Milliseconds.
-define(WRITE_TIMEOUT, 30_000).
-define(READ_TIMEOUT, 5000).

-spec member() -> {atom(), node()}.
member() -> {warren_replicas, node()}.

-spec leader() -> {atom(), node()}.
leader() ->
    case warren_replication_raft:find_leader(warren_replicas) of
        undefined -> exit(no_leader);
        Leader -> Leader
    end.

-spec is_leader() -> boolean().
is_leader() -> maps:get(state, ra:key_metrics(member())) =:= leader.

-spec command(warren_replication_machine:command()) -> term().
command(Command) -> unwrap(ra:process_command(member(), Command, ?WRITE_TIMEOUT)).

%% Writes commands without waiting in between, and returns the result of the last one.
-spec commands([warren_replication_machine:command(), ...]) -> term().
commands([Last]) -> command(Last);
commands([Command | Rest]) ->
    ok = ra:pipeline_command(member(), Command, no_correlation, normal),
    commands(Rest).

%% Calls a function of the state machine with the state as its last argument, after all earlier writes.
-spec query(atom(), [term()]) -> term().
query(Function, Arguments) ->
    unwrap(ra:consistent_query(member(), {warren_replication_machine, Function, Arguments}, ?READ_TIMEOUT)).

%% Calls one without asking the other members. On the leader it sees all writes that have returned.
-spec inspect(atom(), [term()]) -> term().
inspect(Function, Arguments) ->
    element(2, unwrap(ra:local_query(member(), {warren_replication_machine, Function, Arguments},
                                     ?READ_TIMEOUT))).

%% Says whether all members know format 2.
-spec is_upgraded() -> boolean().
is_upgraded() -> inspect(is_upgraded, []).

%% Returns the live messages of batches, in order.
-spec read_messages([warren_replication_batches:batch()]) -> [warren_replication_payload:encoded()].
read_messages(Batches) ->
    Indexes = lists:usort(lists:flatmap(fun warren_replication_batches:list_entries/1, Batches)),
    Entries = warren_replication_raft:read_commands(member(), Indexes),
    map_size(Entries) =:= length(Indexes) orelse exit(batch_was_compacted),
    lists:append([select_live(Batch, Entries) || Batch <- Batches]).

-spec select_live(warren_replication_batches:batch(), map()) -> [warren_replication_payload:encoded()].
select_live(#{live := Live} = Batch, Entries) ->
    Pieces = [find_payload(maps:get(Index, Entries))
              || Index <- warren_replication_batches:list_entries(Batch)],
    Messages = warren_replication_payload:split(iolist_to_binary(Pieces)),
    Stored = warren_replication_ranges:from_list([Index || {Index, _, _} <- Messages]),
    Indexes = warren_replication_ranges:to_list(warren_replication_ranges:intersect(Stored, Live)),
    Wanted = maps:from_keys(Indexes, []),
    [Message || {Index, _, _} = Message <- Messages, is_map_key(Index, Wanted)].

-spec find_payload(tuple()) -> binary().
find_payload({_, {session, _, _, {piece, Piece}}}) -> Piece;
find_payload({_, {session, _, _, {append, #{payload := Payload}}}}) -> Payload;
find_payload({_, {rewrite, _, _, _, Payload}}) -> Payload.

-spec unwrap(term()) -> term().
unwrap({ok, Result, _}) -> Result;
unwrap({Failure, _}) -> exit({store_unavailable, Failure}).
