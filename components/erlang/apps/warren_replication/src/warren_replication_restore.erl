%% Decides which of another region's messages go into this region's queues and streams, and runs the steps.
%%
%% A region restores all of a replica while the agent says so. A standby appends to its streams, and restores
%% what no other region has: the primary takes whatever a standby's queues hold. Queues take turns, side by
%% side within a bound of bytes, and one that fails holds up no other.
-module(warren_replication_restore).

-export([run/2, select_step/1]).

-import(warren_replication_clock, [now_ms/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type batch() :: warren_replication_batches:batch().

%% text: none if it only waits. blocked: from when on its messages count as blocked. from: the index at which
%% the next attempt starts.
-record(failure, {text :: none | binary(), blocked :: integer(), retry :: integer(), from = 0 :: index()}).
%% waiting: the queues whose turn is to come. running: the bytes of each step.
-record(restore, {source :: binary(), config :: warren_replication_config:config(),
                  waiting = [] :: [{id(), map()}], running = #{} :: #{id() => non_neg_integer()},
                  failed = #{} :: #{id() => #failure{}}}).

%% Milliseconds.
-define(INTERVAL, 200).
-define(RETRY_AFTER, 1000).
%% Milliseconds for which a fault that may pass, such as an election, keeps a promotion from ending.
-define(PATIENCE, 30_000).
%% No step starts while so many steps or bytes are on their way.
-define(AT_ONCE, 32).
-define(BYTES, 8_388_608).
%% A step ends with the batch that reaches so many messages or bytes. They come twice if it is interrupted.
-define(STEP, 1000).
-define(STEP_BYTES, 2_097_152).

-spec run(binary(), warren_replication_config:config()) -> no_return().
run(Source, Config) -> serve(#restore{source = Source, config = Config}).

-spec serve(#restore{}) -> no_return().
serve(Before) ->
    Restore = start_steps(list_waiting(Before)),
    receive {ended, Id, Result} -> serve(end_step(Id, Result, Restore))
    after ?INTERVAL -> serve(Restore)
    end.

-spec list_waiting(#restore{}) -> #restore{}.
list_waiting(#restore{waiting = [], source = Source, config = Config, running = Running} = Restore) ->
    Forwards = warren_replication_claims:can_forward(Source, Config),
    warren_replication_claims:skip_claimed(Source, Config),
    Scope = case Forwards orelse warren_replication_status:can_restore(Source) of
                true -> all;
                false -> standby
            end,
    Work = warren_replication_store:inspect(list_work, [Source, Scope]),
    IsEmpty = Scope =:= all andalso [Id || Id := #{detached := false} <- Work] =:= [],
    warren_replication_claims:record_drained(Source, IsEmpty),
    _ = map_size(Work) =:= 0 andalso warren_replication_discards:note_replica(Source),
    Failed = maps:with(maps:keys(Work), Restore#restore.failed),
    report_failures(Source, Failed),
    Resting = [Id || Id := #failure{retry = Time} <- Failed, Time > now_ms()],
    Restore#restore{failed = Failed,
                    waiting = [{Id, Queue#{forwarded => Forwards}}
                               || Id := Queue <- maps:without(Resting ++ maps:keys(Running), Work)]};
list_waiting(Restore) -> Restore.

-spec report_failures(binary(), #{id() => #failure{}}) -> ok.
report_failures(Source, Failed) ->
    _ = case lists:sort([Text || _ := #failure{text = Text} <- Failed, Text =/= none]) of
            [] -> warren_replication_status:clear_error({restore, Source});
            [Text | _] -> warren_replication_status:record_error({restore, Source}, {text, Text})
        end,
    Blocked = [Id || Id := #failure{blocked = Time} <- Failed, Time =< now_ms()],
    warren_replication_status:update({restore, Source}, #{blocked => Blocked}).

-spec start_steps(#restore{}) -> #restore{}.
start_steps(#restore{waiting = [{Id, Queue} | Rest], running = Running, source = Source} = Restore) ->
    case {map_size(Running) < ?AT_ONCE andalso lists:sum(maps:values(Running)) < ?BYTES,
          can_deliver({Source, Id}, Queue)} of
        {false, _} -> Restore;
        {true, false} -> start_steps(Restore#restore{waiting = Rest});
        {true, true} ->
            start_steps(Restore#restore{waiting = Rest,
                                        running = Running#{Id => start_step(Id, Queue, Restore)}})
    end;
start_steps(Restore) -> Restore.

-spec can_deliver(warren_replication_machine:key(), map()) -> boolean().
can_deliver(_, #{aside := _}) -> true;
can_deliver(_, #{ended := _}) -> is_map_key(open, warren_replication_status:read_directive());
can_deliver({Source, <<"stream-", _/binary>>}, _) -> warren_replication_status:can_append(Source);
can_deliver(_, #{forwarded := true}) -> true;
%% Only a region that has sent all that it still has has shown what it has lost.
can_deliver({Source, _}, #{orphaned := Time}) ->
    Until = warren_replication_status:read_field({replica, Source}, complete_until),
    warren_replication_status:can_restore(Source) orelse is_integer(Until) andalso Until > Time;
can_deliver({Source, _}, _) -> warren_replication_status:can_restore(Source).

%% Returns the step's bytes.
-spec start_step(id(), map(), #restore{}) -> non_neg_integer().
start_step(Id, Queue, #restore{source = Source, config = Config, failed = Failed}) ->
    From = lists:sum([Index || #{Id := #failure{from = Index}} <- [Failed]]),
    Batches = select_step(warren_replication_store:inspect(list_batches, [{Source, Id}, From, ?STEP])),
    Parent = self(),
    Step = fun() ->
                   try warren_replication_delivery:run_step({Source, Id}, Queue, Batches, Config)
                   catch _:Reason -> to_failure(Reason, Queue)
                   end
           end,
    _ = spawn_link(fun() -> Parent ! {ended, Id, Step()} end),
    lists:sum([Bytes || #{bytes := Bytes} <- Batches]).

-spec to_failure(term(), map()) -> #failure{}.
to_failure({blocked, Reason, From, Pause}, Queue) ->
    (to_failure(Reason, Queue))#failure{blocked = now_ms(), from = From, retry = now_ms() + Pause};
to_failure({blocked, Reason}, Queue) -> to_failure({blocked, Reason, 0, ?RETRY_AFTER}, Queue);
to_failure({wait, Pause}, _) ->
    #failure{text = none, blocked = now_ms() + ?PATIENCE, retry = now_ms() + Pause};
to_failure({retry, Reason, Pause}, Queue) -> (to_failure(Reason, Queue))#failure{retry = now_ms() + Pause};
to_failure(Reason, Queue) ->
    Text = ["queue ", warren_replication_catalog:format_name(Queue), ": ",
            warren_replication_reasons:describe(Reason)],
    #failure{text = iolist_to_binary(Text), blocked = now_ms() + ?PATIENCE, retry = now_ms() + ?RETRY_AFTER}.

-spec end_step(id(), ok | #failure{}, #restore{}) -> #restore{}.
end_step(Id, Result, #restore{running = Running, failed = Failed} = Restore) ->
    Restore#restore{running = maps:remove(Id, Running),
                    failed = case {Result, maps:get(Id, Failed, Result)} of
                                 {ok, _} -> maps:remove(Id, Failed);
                                 {#failure{blocked = Time}, #failure{blocked = Earlier}} ->
                                     Failed#{Id => Result#failure{blocked = min(Time, Earlier)}}
                             end}.

%% Returns the first batches, as many as are read at a time. Pure.
-spec select_step([{_, batch()}]) -> [batch()].
select_step(Batches) -> select_step(Batches, 0, 0).

-spec select_step([{_, batch()}], non_neg_integer(), non_neg_integer()) -> [batch()].
select_step([{_, #{size := Size, bytes := More} = Batch} | Rest], Count, Bytes)
  when Count < ?STEP, Bytes < ?STEP_BYTES ->
    [Batch | select_step(Rest, Count + Size, Bytes + More)];
select_step(_, _, _) -> [].
