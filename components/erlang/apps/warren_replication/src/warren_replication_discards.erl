%% Remembers the purges and deletions of an open region, so that they also end the messages that are still to
%% be restored.
%%
%% A discard names a queue or a vhost, and a time by the source's clock. For example, west has opened at
%% epoch 2, and an operator purges `orders` at 12:00. West then drops each message that east's `orders` has
%% enqueued until 12:00, whether the replica has that message now or gets it when east returns. If east was
%% only cut off, and has confirmed another order at 12:01, west restores that order.
%%
%% A discard counts only at its epoch. Discards lie in the metadata store, where every broker can write them,
%% and are deleted once the source has nothing left to hand over. They also travel with the definitions, to a
%% second standby that has more of east's messages than west had.
-module(warren_replication_discards).

-export([new/0, list_sources/1, record/2, run_step/3, note_replica/1, export/0]).
%% Called on the broker of the store's leader.
-export([await_steps/1]).

-export_type([target/0]).

%% [Vhost], or [Vhost, Name, Type]. The type counts since a restore may wait for an operator to delete a queue
%% of another type.
-type target() :: [binary(), ...].

%% Milliseconds.
-define(TIMEOUT, 5000).
%% Milliseconds for which a source that knows of its successor may still take messages.
-define(CLOSING, 10_000).
%% So many discards are kept before those are left out that probably end nothing.
-define(MOST, 1000).

%% Makes the table of the steps that run on this broker.
-spec new() -> ok.
new() ->
    ?MODULE = ets:new(?MODULE, [named_table, public]),
    ok.

%% Returns the regions whose traffic this one has, and which may still have messages for it.
-spec list_sources(warren_replication_config:config()) -> [binary()].
list_sources(#{region := Region, peers := Peers}) ->
    [Source || Source := _ <- Peers, warren_replication_role:find_server(Source) =:= Region,
               read([Source]) =/= [handed_over]].

%% Returns when the discard is stored, and no step is left that has begun without it.
-spec record(target(), Sources :: [binary()]) -> ok.
record(Target, Sources) ->
    Now = os:system_time(millisecond),
    Epoch = warren_replication_role:read_epoch(),
    Replicas = warren_replication_store:inspect(summarize, []),
    %% An offset includes the time that a part took, so each message in the replica counts as earlier.
    _ = [write([Source | Path], Epoch, Now - maps:get(clock_offset, maps:get(Source, Replicas, #{}), 0))
         || Source <- Sources, has_room(Source, Target), Path <- [Target | list_stream_ids(Source, Target)]],
    {_, Node} = warren_replication_store:leader(),
    erpc:call(Node, ?MODULE, await_steps, [Target], ?TIMEOUT).

%% An application that declares and deletes a queue for each job would fill the metadata store while a region
%% is lost. The source has such a queue only if it was declared there within the lag.
-spec has_room(binary(), target()) -> boolean().
has_room(Source, [Vhost, Name, _] = Target) ->
    IsTarget = fun(#{vhost := Of, name := Named}) -> {Of, Named} =:= {Vhost, Name} end,
    warren_replication_store:inspect(find_definition, [Source, [<<"queues">>, Vhost, Name]]) =/= none
        orelse read([Source | Target]) =/= []
        orelse map_size(warren_replication_metadata:list_own(discards)) < ?MOST
        orelse lists:any(IsTarget, maps:values(warren_replication_store:inspect(list_queues, [Source])));
has_room(_, _) -> true.

%% Returns the target with each id that the stream has at the source (warren_replication_superseded).
-spec list_stream_ids(binary(), target()) -> [[binary()]].
list_stream_ids(Source, [Vhost, Name, <<"stream">>] = Target) ->
    [Target ++ [Id]
     || Id := #{vhost := Of, name := Named} <- warren_replication_store:inspect(list_queues, [Source]),
        {Of, Named} =:= {Vhost, Name}, warren_replication_streams:is_producer(Id)];
list_stream_ids(_, _) -> [].

-spec await_steps(target()) -> ok.
await_steps(Target) ->
    Monitors = [monitor(process, Step)
                || {Step, Queue} <- ets:tab2list(?MODULE), lists:prefix(Target, Queue)],
    lists:foreach(fun(Monitor) -> receive {'DOWN', Monitor, _, _, _} -> ok end end, Monitors).

%% Runs a step of a restore, in a process that ends with it. The step gets the time until which the queue's
%% messages are discarded. It is listed before it reads, so record/2 waits for it, or it sees the discard.
-spec run_step(warren_replication_machine:key(), Queue :: map(), fun((none | integer()) -> ok)) -> ok.
run_step({Source, Id}, #{vhost := Vhost, name := Name} = Queue, Step) ->
    Type = case warren_replication_streams:is_stream(Id) of true -> <<"stream">>; false -> <<"quorum">> end,
    true = ets:insert(?MODULE, {self(), [Vhost, Name, Type]}),
    try
        _ = warren_replication_role:read_openness() =:= closed
            orelse warren_replication_metadata:catch_up(?TIMEOUT),
        Read = case Queue of #{forwarded := true} -> fun read_exported/1; _ -> fun read/1 end,
        Step(case lists:flatmap(Read, [[Source, Vhost], [Source, Vhost, Name, Type]]) of
                 [] -> none;
                 Times -> lists:max(Times)
             end)
    after
        ets:delete(?MODULE, self())
    end.

%% Deletes a source's discards once the source has closed, and all that it had has arrived and is restored.
%% Purges and deletions then cost nothing until the next epoch.
-spec note_replica(binary()) -> ok.
note_replica(Source) ->
    Epoch = warren_replication_role:read_epoch(),
    case {warren_replication_status:can_restore(Source) andalso read([Source]) =:= [],
          warren_replication_status:read_fields({replica, Source}),
          warren_replication_status:read_field({restore, Source}, deposed)} of
        {true, #{unreadable := [], complete_until := Until}, {Epoch, Since}} when Until > Since + ?CLOSING ->
            case map_size(warren_replication_store:query(list_work, [Source, all])) of
                0 -> forget_source(Source, Epoch);
                _ -> ok
            end;
        {true, _, {Epoch, _}} -> ok;
        {true, #{epoch := Epoch}, _} ->
            warren_replication_status:update({restore, Source},
                                             #{deposed => {Epoch, os:system_time(millisecond)}});
        _ -> warren_replication_status:update({restore, Source}, #{deposed => none})
    end.

%% The ids of deleted streams stay, and now tell the source that it may delete these streams. No export may
%% lack them meanwhile, or the source would append a new stream's copies to the deleted one.
-spec forget_source(binary(), non_neg_integer()) -> ok.
forget_source(Source, Epoch) ->
    Streams = [Path || [<<"discards">> | [Of, _, _, _, _] = Path] := _ <- export(), Of =:= Source],
    lists:foreach(fun(Path) -> write(Path, Epoch, handed_over) end, Streams),
    Others = [Path || [Of, _ | _] = Path := _ <- warren_replication_metadata:list_own(discards),
                      Of =:= Source],
    _ = [case lists:any(fun(Stream) -> lists:prefix(Path, Stream) end, Streams) of
             true -> warren_replication_metadata:write_own([discards | Path], undefined);
             false -> warren_replication_metadata:delete_own([discards | Path])
         end || Path <- Others -- Streams],
    write([Source], Epoch, handed_over).

%% Returns the discards as definitions, which no follower applies.
-spec export() -> warren_replication_definitions:objects().
export() ->
    Present = warren_replication_role:read_epoch(),
    #{[<<"discards">> | Path] => {Epoch, Value}
      || [_, _ | _] = Path := {Epoch, Value} <- warren_replication_metadata:list_own(discards),
         Epoch =:= Present}.

%% Returns a discard of the region that has the source's traffic.
-spec read_exported([binary(), ...]) -> [integer()].
read_exported([Source | _] = Path) ->
    Arguments = [warren_replication_role:find_server(Source), [<<"discards">> | Path]],
    [Time || {Epoch, Time} <- [warren_replication_store:inspect(find_definition, Arguments)],
             Epoch =:= warren_replication_role:read_epoch(), is_integer(Time)].

-spec read([binary(), ...]) -> [integer() | handed_over].
read(Path) ->
    [Value || {Epoch, Value} <- [warren_replication_metadata:read_own([discards | Path])],
              Epoch =:= warren_replication_role:read_epoch()].

-spec write([binary(), ...], non_neg_integer(), integer() | handed_over) -> ok.
write(Path, Epoch, Value) -> warren_replication_metadata:write_own([discards | Path], {Epoch, Value}).
