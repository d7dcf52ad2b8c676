%% Reads the region's metadata store, Khepri, and tells from its log whether definitions may have changed.
%%
%% The agents write global parameters every second, and reading all definitions each time would cost a region
%% with thousands of queues much of a core.
-module(warren_replication_metadata).

-export([new/0, detect_change/1, catch_up/1, list_queues/0, list_queues/1, delete_parameter/3,
         list_global_atoms/0, has_global_binary/1, rekey_global/1, find_leader_node/0,
         read_own/1, list_own/1, write_own/2, delete_own/1]).

-export_type([position/0]).

%% The last applied entry that was looked at, and when a change is reported in any case.
-opaque position() :: {none | non_neg_integer(), integer()}.

%% Milliseconds after which a change is reported once more, since the store counts it before it shows it.
-define(SETTLING, 1000).
%% Milliseconds after which one is reported without a reason.
-define(STALE, 60_000).
%% The most entries that are read.
-define(ENTRIES, 100).
-define(MAX_FILE_NAME, 255).

-spec new() -> position().
new() -> {none, erlang:monotonic_time(millisecond)}.

-spec detect_change(position()) -> {boolean(), position()}.
detect_change({Seen, Due}) ->
    Member = {rabbit_khepri:get_store_id(), node()},
    Applied = maps:get(last_applied, ra:key_metrics(Member), none),
    Now = erlang:monotonic_time(millisecond),
    case Applied =:= Seen orelse has_only_parameters(Member, Seen, Applied) of
        false -> {true, {Applied, Now + ?SETTLING}};
        true when Now >= Due -> {true, {Applied, Now + ?STALE}};
        true -> {false, {Applied, Due}}
    end.

-spec has_only_parameters({atom(), node()}, none | non_neg_integer(), none | non_neg_integer()) -> boolean().
has_only_parameters(Member, Seen, Applied) when Applied - Seen =< ?ENTRIES, Applied > Seen ->
    try warren_replication_raft:read_commands(Member, lists:seq(Seen + 1, Applied)) of
        Entries ->
            Applied - Seen =:=
                length([Name
                        || _ := {_, Command} <- Entries,
                           <<Name/binary>> <- [warren_replication_series:name_written_parameter(Command)],
                           not is_exported(Name)])
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(false, Reason, Stack)
    end;
has_only_parameters(_, _, _) -> false.

%% Says whether the exported definitions depend on a global parameter.
-spec is_exported(binary()) -> boolean().
is_exported(<<"warren_owner.", _/binary>>) -> true;
is_exported(Name) -> lists:member(Name, [<<"warren_role">>, <<"warren_declared">>, <<"warren_revision">>]).

%% Returns when this broker has applied all that the store had committed.
-spec catch_up(timeout()) -> ok.
catch_up(Timeout) -> ok = rabbit_khepri:fence(Timeout).

%% Returns the queues' records as this broker has them. rabbit_amqqueue:list/0 would wait for every broker.
-spec list_queues() -> [tuple()].
list_queues() -> lists:filter(fun can_start/1, rabbit_db_queue:get_all()).

%% RabbitMQ records a stream whose name is too long for its directory, and tries to start it for ever.
-spec can_start(tuple()) -> boolean().
can_start(Record) ->
    case amqqueue:get_type_state(Record) of
        #{name := Directory} when length(Directory) > ?MAX_FILE_NAME -> false;
        _ -> true
    end.

-spec list_queues(Vhost :: binary()) -> [tuple()].
list_queues(Vhost) -> rabbit_db_queue:get_all(Vhost).

%% Deletes a runtime parameter without telling the plugin that it belongs to.
-spec delete_parameter(binary(), binary(), binary()) -> ok.
delete_parameter(Vhost, Component, Name) -> rabbit_db_rtparams:delete(Vhost, Component, Name).

%% Returns the keys of the global parameters that are atoms.
-spec list_global_atoms() -> [atom()].
list_global_atoms() ->
    ets:select(rabbit_khepri_global_rtparam, [{{runtime_parameters, '$1', '_'}, [{is_atom, '$1'}], ['$1']}]).

-spec has_global_binary(atom()) -> boolean().
has_global_binary(Name) -> ets:member(rabbit_khepri_global_rtparam, atom_to_binary(Name)).

%% Moves a global parameter from its atom to its binary, in one step. A value under the binary is older.
-spec rekey_global(atom()) -> ok.
rekey_global(Name) ->
    Key = atom_to_binary(Name),
    [Old, New] = [rabbit_db_rtparams:khepri_global_rp_path(One) || One <- [Name, Key]],
    rabbit_khepri:transaction(
      fun() ->
              case khepri_tx:get(Old) of
                  {ok, {_, _, Value}} -> ok = khepri_tx:put(New, {runtime_parameters, Key, Value});
                  _ -> ok
              end,
              ok = khepri_tx:delete(Old)
      end, rw).

%% The plugin has a branch of its own, which RabbitMQ ignores and no export of definitions has.
-spec read_own([atom() | binary()]) -> none | term().
read_own(Path) ->
    case rabbit_khepri:get([warren_replication | Path]) of
        {ok, undefined} -> none;
        {ok, Value} -> Value;
        {error, {khepri, node_not_found, _}} -> none
    end.

%% Returns the values below a name, by the rest of their paths.
-spec list_own(atom()) -> #{[binary()] => term()}.
list_own(Name) ->
    {ok, Found} = rabbit_khepri:get_many("/:warren_replication/:" ++ atom_to_list(Name) ++ "/**"),
    #{Path => Value || [_, _ | Path] := Value <- Found, Value =/= undefined}.

-spec write_own([atom() | binary()], term()) -> ok.
write_own(Path, Value) -> ok = rabbit_khepri:put([warren_replication | Path], Value).

%% Also deletes all below the path.
-spec delete_own([atom() | binary()]) -> ok.
delete_own(Path) -> ok = rabbit_khepri:delete([warren_replication | Path]).

%% Returns this broker while it knows no leader.
-spec find_leader_node() -> node().
find_leader_node() ->
    case warren_replication_raft:find_leader(rabbit_khepri:get_store_id()) of
        {_, Node} -> Node;
        undefined -> node()
    end.
