%% What the synchronizer wants to know of one receiver: when it has stored queues up to some indexes. Pure.
%%
%% A message may have died before it could be sent. So once a queue is sent up to its goal, the demand also
%% waits for the queues behind its dead-letter exchange, as they were when its last dead letter had arrived.
-module(warren_replication_demands).

-export([new/0, add/2, list_wanted/1, record_part/4, take_stored/2]).

-export_type([demands/0, demand/0, goals/0, extent/0, target/0]).

-type id() :: warren_replication_wire:id().
-type time() :: warren_replication_progress:time().
-type goals() :: warren_replication_wire:last_indexes().
%% A queue that dead letters may reach; `all` stands for one that can't be named.
-type target() :: id() | all.
%% How much of a queue is sent. index: each message up to it is sent, or has left the queue. time: all are
%% sent that the queue held then. died: when those that have left it as dead letters are in `targets`.
-type extent() :: #{index := warren_replication_ranges:index(), time := time(), died := time(),
                    targets := [target()], _ => _}.
%% A queue is needed as it was at a time. A dead letter may have died there too, which is followed once.
-type wait() :: {target(), time(), Follow :: boolean()}.
%% until: when nobody waits for it any longer.
-type demand() :: #{reference := reference(), goals := goals(), until := time(), waits => [wait()]}.
%% Those that are not sent whole, and the others with the number of the part that completed them.
-opaque demands() :: {[demand()], [{pos_integer(), demand()}]}.

-spec new() -> demands().
new() -> {[], []}.

-spec add(demand(), demands()) -> demands().
add(Demand, {Open, Sent}) -> {[Demand#{waits => []} | Open], Sent}.

%% Returns the queues that have to be sent further, each not before a time. The newest demand's come first.
-spec list_wanted(demands()) -> [{id(), time()}].
list_wanted({Open, _}) ->
    [Wanted || #{goals := Goals, waits := Waits} <- Open,
               Wanted <- [{Id, warren_replication_progress:long_ago()} || Id := _ <- Goals]
                   ++ [{Id, Time} || {<<Id/binary>>, Time, _} <- Waits]].

%% Takes how far a part completes some queues, and until when all. Returns whether that meets a demand.
-spec record_part(pos_integer(), {#{id() => extent()}, Complete :: time()}, Now :: time(), demands()) ->
          {boolean(), demands()}.
record_part(Number, {Extents, Complete}, Now, {Open, Sent}) ->
    Left = [reduce_demand(Demand, Extents, Complete) || #{until := Until} = Demand <- Open, Until > Now],
    IsMet = fun(#{goals := Goals, waits := Waits}) -> Goals =:= #{} andalso Waits =:= [] end,
    {Met, Unmet} = lists:partition(IsMet, Left),
    {Met =/= [], {Unmet, [{Number, Demand} || Demand <- Met] ++ Sent}}.

-spec reduce_demand(demand(), #{id() => extent()}, time()) -> demand().
reduce_demand(#{goals := Goals, waits := Waits} = Demand, Extents, Complete) ->
    Reached = #{Id => Extent
                || Id := Goal <- Goals, #{Id := #{index := Index} = Extent} <- [Extents], Index >= Goal},
    New = [Wait || _ := Extent <- Reached, Wait <- list_waits(Extent, true)],
    Demand#{goals := maps:without(maps:keys(Reached), Goals),
            waits := lists:usort(reduce_waits(New ++ Waits, Extents, Complete))}.

-spec reduce_waits([wait()], #{id() => extent()}, time()) -> [wait()].
reduce_waits(Waits, Extents, Complete) ->
    lists:flatmap(fun({Target, Time, Follow} = Wait) ->
                          case Extents of
                              _ when Complete >= Time -> [];
                              #{Target := #{time := Whole} = Extent} when Whole >= Time, Follow ->
                                  reduce_waits(list_waits(Extent, false), Extents, Complete);
                              #{Target := #{time := Whole}} when Whole >= Time -> [];
                              _ -> [Wait]
                          end
                  end, Waits).

-spec list_waits(extent(), boolean()) -> [wait()].
list_waits(#{died := Died, targets := Targets}, Follow) -> [{Target, Died, Follow} || Target <- Targets].

%% Returns those that are met once the receiver has stored the parts up to a number.
-spec take_stored(non_neg_integer(), demands()) -> {[reference()], demands()}.
take_stored(Stored, {Open, Sent}) ->
    {Later, Done} = lists:splitwith(fun({Number, _}) -> Number > Stored end, Sent),
    {[Reference || {_, #{reference := Reference}} <- Done], {Open, Later}}.
