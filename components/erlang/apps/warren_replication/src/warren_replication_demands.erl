%% What the synchronizer wants to know of one receiver: when it has stored queues up to some indexes. Pure.
-module(warren_replication_demands).

-export([new/0, add/2, record_part/4, take_stored/2]).

-export_type([demands/0, demand/0, goals/0]).

-type id() :: warren_replication_wire:id().
-type time() :: warren_replication_progress:time().
-type goals() :: warren_replication_wire:last_indexes().
%% until: when nobody waits for it any longer.
-type demand() :: #{reference := reference(), goals := goals(), until := time()}.
%% Those that are not sent whole, and the others with the number of the part that completed them.
-opaque demands() :: {[demand()], [{pos_integer(), demand()}]}.

-spec new() -> demands().
new() -> {[], []}.

-spec add(demand(), demands()) -> demands().
add(Demand, {Open, Sent}) -> {[Demand | Open], Sent}.

%% Takes the index up to which each queue is sent with a part. Returns whether that meets a demand.
-spec record_part(pos_integer(), fun((id()) -> integer()), Now :: time(), demands()) ->
          {boolean(), demands()}.
record_part(Number, FindSent, Now, {Open, Sent}) ->
    Left = [Demand#{goals := maps:filter(fun(Id, Index) -> FindSent(Id) < Index end, Goals)}
            || #{goals := Goals, until := Until} = Demand <- Open, Until > Now],
    {Met, Unmet} = lists:partition(fun(#{goals := Goals}) -> Goals =:= #{} end, Left),
    {Met =/= [], {Unmet, [{Number, Demand} || Demand <- Met] ++ Sent}}.

%% Returns those that are met once the receiver has stored the parts up to a number.
-spec take_stored(non_neg_integer(), demands()) -> {[reference()], demands()}.
take_stored(Stored, {Open, Sent}) ->
    {Later, Done} = lists:splitwith(fun({Number, _}) -> Number > Stored end, Sent),
    {[Reference || {_, #{reference := Reference}} <- Done], {Open, Later}}.
