%% What the plugin takes from Ra beyond its public module `ra`: leaders, entries of logs, and counters.
-module(warren_replication_raft).

-export([find_leader/1, has_server/2, read_commands/2, find_applied_counter/1]).

%% The contract of read_entries/4 lacks `undefined`, which it returns if it has opened no file.
-dialyzer({nowarn_function, read_entries/2}).

-type index() :: warren_replication_ranges:index().
-type server() :: {atom(), node()}.

%% Milliseconds.
-define(TIMEOUT, 2000).

%% Returns the leader as this broker last heard of it.
-spec find_leader(Cluster :: atom()) -> undefined | server().
find_leader(Cluster) -> ra_leaderboard:lookup_leader(Cluster).

%% Says whether this broker has the server's data, whether or not it runs.
-spec has_server(System :: atom(), atom()) -> boolean().
has_server(System, Name) -> ra_directory:uid_of(System, Name) =/= undefined.

%% Returns those of the entries that a server of this broker still has, each with the time at which the log
%% got it. One of Ra's own has no command.
-spec read_commands(server(), [index()]) -> #{index() => {none | integer(), Command :: none | term()}}.
read_commands(Server, Indexes) ->
    #{Index => {maps:get(ts, element(2, Entry), none),
                case Entry of {'$usr', _, Command, _} -> Command; _ -> none end}
      || Index := {_, _, Entry} <- read_entries(Server, Indexes)}.

-spec read_entries(server(), [index()]) -> #{index() => {index(), non_neg_integer(), tuple()}}.
read_entries(Server, Indexes) ->
    try ra_server_proc:read_entries(Server, Indexes, undefined, ?TIMEOUT) of
        {ok, {Entries, Files}} ->
            _ = Files =:= undefined orelse ra_flru:evict_all(Files),
            Entries;
        _ -> exit(no_leader)
    catch
        exit:{missing_key, _} -> #{}
    end.

%% Returns where a server of this broker counts its applied index.
-spec find_applied_counter(term()) -> none | {counters:counters_ref(), pos_integer()}.
find_applied_counter(Server) ->
    Field = lists:keyfind(last_applied, 1, persistent_term:get(ra_seshat_fields_spec, [])),
    case {ra_counters:fetch(Server), Field} of
        {Counters, {_, Position, _, _}} when Counters =/= undefined -> {Counters, Position};
        _ -> none
    end.
