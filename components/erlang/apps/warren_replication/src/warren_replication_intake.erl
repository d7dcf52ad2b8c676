%% Writes the parts that a receiver has got to the store, and reports how far the replica is.
-module(warren_replication_intake).

-export([open/3, store/2, is_outdated/1]).

-export_type([intake/0]).

%% commands: the number of those that the store has of this session. orphans: as they were at `swept`.
%% format: that in which the session gets streams' entries. unretained: when it first failed to store retained
%% messages.
-record(intake, {source :: binary(), session :: binary(), config :: warren_replication_config:config(),
                 commands = 0 :: non_neg_integer(), orphans :: warren_replication_orphans:orphans(),
                 swept = 0 :: integer(), format :: 1 | 2, unretained = none :: none | integer()}).
-opaque intake() :: #intake{}.

%% Milliseconds between two writes while the other region's queues do not change.
-define(IDLE_WRITES, 5000).
%% The most bytes of messages in an entry of the log. Ra limits what it has in memory by entries.
-define(PIECE, 262_144).
%% Milliseconds for which the other brokers are asked for their release.
-define(PATIENCE, 250).
%% Milliseconds after which a new session asks again for retained messages that could not be stored.
-define(RETAIN_AGAIN, 30_000).
-define(UNRETAINED, <<"the standby can't store MQTT's retained messages">>).

%% Starts a session, and returns what its first request says of the store.
-spec open(binary(), binary(), warren_replication_config:config()) -> {map(), intake()}.
open(Source, Session, Config) ->
    warren_replication_status:update({replica, Source}, #{drained => []}),
    Stored = warren_replication_store:command({open, Source, Session}),
    warren_replication_history:record_session(Source, Stored, Config),
    Format = choose_format(),
    {(maps:merge(warren_replication_store:inspect(describe_cursors, [Source]),
                 warren_replication_retained:describe()))#{format => Format},
     #intake{source = Source, session = Session, config = Config, format = Format,
             orphans = warren_replication_orphans:list(Source)}}.

%% Says whether a new session would get more: the region's last broker has been upgraded, or retained messages
%% are missing.
-spec is_outdated(intake()) -> boolean().
is_outdated(#intake{format = Format, unretained = Since}) ->
    Since =/= none andalso os:system_time(millisecond) - Since > ?RETAIN_AGAIN
        orelse Format =:= 1 andalso choose_format() =:= 2.

%% A broker of warren 0.11.0 can't append a run, and would send a copied one back as this region's own. The
%% store remembers that none is left, since a broker that is down does not answer.
-spec choose_format() -> 1 | 2.
choose_format() ->
    case warren_replication_store:inspect(accepts_runs, [])
        orelse are_brokers_upgraded() andalso warren_replication_store:command(accept_runs) =:= ok of
        true -> 2;
        false -> 1
    end.

-spec are_brokers_upgraded() -> boolean().
are_brokers_upgraded() ->
    Brokers = rabbit_nodes:list_members(),
    Function = [warren_replication_machine, accepts_runs, 1],
    Brokers -- nodes([this, visible]) =:= [] andalso
        lists:usort(erpc:multicall(Brokers, erlang, function_exported, Function, ?PATIENCE)) =:= [{ok, true}].

-spec store([map(), ...], intake()) -> intake().
store(Received, #intake{source = Source, swept = Swept} = Before) ->
    Now = os:system_time(millisecond),
    Intake = store_retained(Received, Now, Before),
    %% The queues go on without the retained messages, and so does a failover. A switchover waits for them.
    Omitted = case Intake#intake.unretained of
                  none ->
                      warren_replication_status:clear_error({retained, Source}),
                      [retained];
                  _ ->
                      warren_replication_status:record_error({retained, Source}, {text, ?UNRETAINED}),
                      [retained, acknowledged_until]
              end,
    Parts = [convert_times(maps:without(Omitted, Part), Now) || Part <- Received],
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

-spec store_retained([map()], Now :: integer(), intake()) -> intake().
store_retained(Parts, Now, #intake{source = Source, config = Config, unretained = none} = Intake) ->
    case warren_replication_retained:store(Parts, Source, Config) of
        ok -> Intake;
        _ -> Intake#intake{unretained = Now}
    end;
store_retained(_, _, Intake) -> Intake.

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
report_part(Source, Part) ->
    Fields = [complete_until, acknowledged_until, waiting, unreadable, answered, drained],
    case Part of
        #{definitions := _} ->
            warren_replication_status:update({definitions, Source}, #{arrival => make_ref()});
        _ -> ok
    end,
    warren_replication_status:update({replica, Source}, maps:with(Fields, Part)),
    warren_replication_status:clear_error({receiver, Source}).
