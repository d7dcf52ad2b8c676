%% Tells whether the region's definitions may have changed, from the log of its metadata store.
%%
%% The agents write global parameters every second, and reading all definitions each time would cost a region
%% with thousands of queues much of a core.
-module(warren_replication_metadata).

-export([new/0, detect_change/1]).

-export_type([position/0]).

%% The last applied entry that was looked at, and when a change is reported in any case.
-opaque position() :: {none | non_neg_integer(), integer()}.

%% Milliseconds after which a change is reported once more, since the store counts it before it shows it.
-define(SETTLING, 1000).
%% Milliseconds after which one is reported without a reason.
-define(STALE, 60_000).
%% The most entries that are read.
-define(ENTRIES, 100).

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
    try warren_replication_logs:read_entries(Member, lists:seq(Seen + 1, Applied)) of
        Entries ->
            Applied - Seen =:=
                length([Name
                        || _ := {_, _, {'$usr', _, {put, [_, runtime_params, Name], _, _}, _}} <- Entries,
                           is_atom(Name), Name =/= warren_role, Name =/= warren_declared])
    catch
        _:_ -> false
    end;
has_only_parameters(_, _, _) -> false.
