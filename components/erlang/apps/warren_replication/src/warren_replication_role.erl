%% Which region serves applications, as this region's agent has stored it.
-module(warren_replication_role).

-export([read_epoch/0, read_primary/0, find_server/1, read_parameter/1]).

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
    case rabbit_runtime_parameters:value_global(Name) of
        not_found -> none;
        Value -> rabbit_data_coercion:to_map(Value)
    end.
