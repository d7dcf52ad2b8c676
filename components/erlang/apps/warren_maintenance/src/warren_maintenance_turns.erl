%% Lets one Job at a time change a region. A killed update leaves its Job running, with the former target.
-module(warren_maintenance_turns).

-export([take_turn/1]).

-type region() :: warren_maintenance_region:region().

%% Waits for earlier Jobs. Returns a region in which each wait ends this Job once there is a later one.
-spec take_turn(region()) -> region().
take_turn(#{pause := Pause} = Region) ->
    warren_maintenance_region:await(fun() -> check_other_jobs(Region) end, Region),
    Region#{pause := fun() -> Pause(), check_other_jobs(Region) end}.

-spec check_other_jobs(region()) -> [iodata()].
check_other_jobs(#{pod := Own} = Region) ->
    #{<<"items">> := Pods} = warren_maintenance_region:fetch_object(jobs, Region),
    Jobs = [{Name, Created, is_running(Pod)}
            || #{<<"metadata">> := #{<<"name">> := Name, <<"creationTimestamp">> := Created}} = Pod <- Pods],
    Starts = [Created || {Name, Created, _} <- Jobs, Name =:= Own],
    case [Name || Start <- Starts, {Name, Created, _} <- Jobs, Created > Start] of
        [] -> [["the pod ", Name, " of an earlier update ends its step"]
               || Start <- Starts, {Name, Created, true} <- Jobs, Created < Start];
        [Later | _] -> throw({failed, ["the pod ", Later, " of a later update takes over."]})
    end.

%% A pod on a silent node keeps its phase, but is not ready.
-spec is_running(map()) -> boolean().
is_running(#{<<"status">> := #{<<"conditions">> := Conditions}}) ->
    [Status || #{<<"type">> := <<"Ready">>, <<"status">> := Status} <- Conditions] =:= [<<"True">>];
is_running(_) -> false.
