%% Which region serves applications, as this region's agent has stored it.
-module(warren_replication_role).

-export([read_epoch/0, read_primary/0, find_server/1, read_parameter/1, read_openness/0,
         is_open_in_other_broker/0]).

-export_type([openness/0]).

%% unknown: the agent has not told this broker since it started.
-type openness() :: open | closed | unknown.

%% Milliseconds.
-define(TIMEOUT, 5000).

%% Says whether applications may use the region. The agent tells each broker before it accepts connections
%% (warren_agent_broker_store). A watchdog closes the broker also without an agent.
-spec read_openness() -> openness().
read_openness() ->
    Life = whereis(rabbit_sup),
    case application:get_env(rabbit, warren_memory, none) of
        {Life, #{role := {Epoch, _}, opened := Epoch}} -> ask_watchdog();
        {Life, _} -> closed;
        _ -> unknown
    end.

%% Not every broker has the watchdog's modules.
-spec ask_watchdog() -> open | closed.
ask_watchdog() ->
    Deadline = persistent_term:get({warren_watchdog_access, deadline}, none),
    case Deadline =:= none orelse erlang:monotonic_time(millisecond) < atomics:get(Deadline, 1) of
        true -> open;
        false -> closed
    end.

-spec is_open_in_other_broker() -> boolean().
is_open_in_other_broker() ->
    Others = rabbit_nodes:list_members() -- [node()],
    lists:member({ok, open}, erpc:multicall(Others, ?MODULE, read_openness, [], ?TIMEOUT)).

%% Returns the highest epoch that this region knows.
-spec read_epoch() -> non_neg_integer().
read_epoch() ->
    case read_parameter(warren_role) of
        #{<<"epoch">> := Epoch} -> Epoch;
        _ -> 0
    end.

%% Returns none with active-active.
-spec read_primary() -> none | binary().
read_primary() ->
    case read_parameter(warren_role) of
        #{<<"primary">> := Primary} when is_binary(Primary) -> Primary;
        _ -> none
    end.

%% Returns the region that has a region's traffic, which may be that one itself.
-spec find_server(binary()) -> binary().
find_server(Region) ->
    case read_parameter(warren_role) of
        #{<<"taken">> := Taken} -> maps:get(Region, rabbit_data_coercion:to_map(Taken), Region);
        #{<<"primary">> := Primary} when is_binary(Primary) -> Primary;
        _ -> Region
    end.

-spec read_parameter(atom()) -> none | map().
read_parameter(Name) ->
    case warren_replication_series:read_global(Name) of
        not_found -> none;
        Value -> rabbit_data_coercion:to_map(Value)
    end.
