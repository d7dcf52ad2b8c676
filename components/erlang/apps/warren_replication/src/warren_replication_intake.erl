%% Writes the parts that a receiver has got to the store, and reports how far the replica is.
-module(warren_replication_intake).

-export([open/3, store/2]).

-export_type([intake/0]).

%% commands: the number of those that the store has of this session. orphans: as they were at `swept`.
-record(intake, {source :: binary(), session :: binary(), config :: warren_replication_config:config(),
                 commands = 0 :: non_neg_integer(), orphans :: warren_replication_orphans:orphans(),
                 swept = 0 :: integer()}).
-opaque intake() :: #intake{}.

%% Milliseconds between two writes while the other region's queues do not change.
-define(IDLE_WRITES, 5000).
%% The most bytes of messages in an entry of the log. Ra limits what it has in memory by entries.
-define(PIECE, 262_144).

%% Starts a session, and returns what its first request says of the store.
-spec open(binary(), binary(), warren_replication_config:config()) -> {map(), intake()}.
open(Source, Session, Config) ->
    warren_replication_status:update({replica, Source}, #{drained => []}),
    Stored = warren_replication_store:command({open, Source, Session}),
    warren_replication_history:record_session(Source, Stored, Config),
    {maps:merge(warren_replication_store:inspect(describe_cursors, [Source]),
                warren_replication_retained:describe()),
     #intake{source = Source, session = Session, config = Config,
             orphans = warren_replication_orphans:list(Source)}}.

-spec store([map(), ...], intake()) -> intake().
store(Received, #intake{source = Source, swept = Swept} = Intake) ->
    Now = os:system_time(millisecond),
    warren_replication_retained:store(Received, Source, Intake#intake.config),
    Parts = [convert_times(maps:remove(retained, Part), Now) || Part <- Received],
    %% Before the messages, which a region with a lower epoch must not restore.
    warren_replication_status:update({replica, Source}, maps:with([epoch], lists:last(Parts))),
    Next = case {abs(Now - Swept) > ?IDLE_WRITES, lists:any(fun warren_replication_wire:has_news/1, Parts)} of
               {true, _} ->
                   write_parts(Parts,
                               Intake#intake{orphans = warren_replication_orphans:list(Source), swept = Now});
               {false, true} -> write_parts(Parts, Intake);
               {false, false} -> Intake
           end,
    lists:foreach(fun(Part) -> report_part(Source, Part) end, Parts),
    Next.

%% A request took some time on its way, so these times are never later than the true ones.
-spec convert_times(map(), integer()) -> map().
convert_times(#{clock := Asked, now := There} = Part, Now) ->
    Keys = [complete_until, acknowledged_until],
    Times = #{Key => min(Now, Asked + Time) || Key := Time <- maps:with(Keys, Part), Asked + Time > 0},
    maps:merge(maps:without(Keys, Part), Times#{answered => Now, clock_offset => Now - There}).

-spec write_parts([map()], intake()) -> intake().
write_parts(Received, #intake{source = Source, session = Session, commands = Count} = Intake) ->
    {Parts, Orphans} = lists:mapfoldl(fun warren_replication_orphans:prune/2, Intake#intake.orphans,
                                      Received),
    warren_replication_history:record_parts(Source, Parts, Intake#intake.config),
    Commands = lists:flatmap(fun list_commands/1, Parts),
    ok = warren_replication_store:commands([{session, Source, {Session, Count + Number}, Command}
                                            || {Number, Command} <- lists:enumerate(Commands)]),
    Intake#intake{commands = Count + length(Commands), orphans = Orphans}.

-spec list_commands(map()) -> [tuple()].
list_commands(#{batches := Batches, cluster := Cluster} = Part) ->
    lists:append([cut_batch(mark_undecodable(Batch#{cluster => Cluster})) || Batch <- Batches])
        ++ [{commit, maps:with([cluster, removed, taken, definitions, complete_until, clock_offset, marks,
                                orphaned, ended, checkpoint, answered], Part)}].

%% Such messages are stored all the same: this region may decode them once it has the same plugins.
-spec mark_undecodable(map()) -> map().
mark_undecodable(#{payload := Payload} = Batch) ->
    {_, Failed} = warren_replication_messages:decode(warren_replication_payload:split(Payload)),
    case Failed of
        [] -> Batch#{marks => #{}};
        _ -> Batch#{marks => #{undecodable => warren_replication_ranges:from_list(Failed)}}
    end.

-spec cut_batch(map()) -> [tuple()].
cut_batch(#{payload := <<Piece:?PIECE/binary, Rest/binary>>} = Batch) ->
    [{piece, Piece} | cut_batch(Batch#{payload := Rest})];
cut_batch(Batch) -> [{append, Batch}].

-spec report_part(binary(), map()) -> ok.
report_part(Source, #{opaque := Opaque} = Part) ->
    Fields = [complete_until, acknowledged_until, waiting, unreadable, answered, drained],
    case Part of
        #{definitions := _} ->
            warren_replication_status:update({definitions, Source}, #{arrival => make_ref()});
        _ -> ok
    end,
    warren_replication_status:update({replica, Source}, maps:with(Fields, Part)),
    case Opaque of
        [] -> warren_replication_status:clear_error({streams, Source});
        _ -> warren_replication_status:record_error({streams, Source}, {text, lists:join(", ", Opaque)})
    end,
    warren_replication_status:clear_error({receiver, Source}).
