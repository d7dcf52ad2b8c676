%% Makes the region a voter of the automatic failover: reads what warren_agent_voting decides on, stores the
%% ballot, and carries out the result.
%%
%% A ballot replaces the one that was read, or none: two agents that are active at once can't both vote.
-module(warren_agent_voter).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, statement/0, last_report/0, last_sync_report/0]).

-import(warren_agent_broker, [unwrap/1]).

%% stored: the ballot's text as the brokers have it; unknown if it has to be read.
-type state() :: #{memory := warren_agent_voting:memory(), stored := unknown | not_found | binary()}.
-type broker() :: warren_agent_broker:broker().

%% Global parameters.
-define(BALLOT, warren_ballot).
-define(PAUSE, warren_pause).
-define(REQUEST, warren_promotion_request).

%% Returns what the region's role messages say of it.
-spec statement() -> none | warren_agent_ballot:statement().
statement() -> warren_agent_cache:get(statement, none).

%% Returns warren_agent_voting:describe/3 of the last turn.
-spec last_report() -> none | map().
last_report() -> warren_agent_cache:get(voter, none).

%% Returns none unless the last turn has stored the ballot.
-spec last_sync_report() -> none | warren_agent_sync_record:report().
last_sync_report() -> warren_agent_cache:get(sync_record, none).

-spec start(warren_agent_worker:context()) -> state().
start(_) ->
    publish(none, none, none),
    #{memory => warren_agent_voting:new_memory(), stored => unknown}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, Context) ->
    case {warren_agent_node:is_active(), warren_agent_config:fence_config(), warren_agent_fence:status()} of
        {true, #{} = Fence, #{role := {_, Primary}} = Status} when is_binary(Primary) ->
            try
                take_turn(State, Fence, Status, Context)
            catch
                throw:{failed, Reason} ->
                    warren_agent_log:failure(?MODULE, ballot, "the region can't vote at the moment: ~ts",
                                             [warren_agent_reasons:describe(Reason)]),
                    publish(none, none, none),
                    State#{stored := unknown}
            end;
        _ -> start(Context)
    end.

-spec take_turn(state(), warren_agent_config:fence(), map(), warren_agent_worker:context()) -> state().
take_turn(#{memory := Memory, stored := Known}, Fence, Status, #{broker := Broker} = Context) ->
    Text = case Known of
               unknown -> unwrap(warren_agent_parameter:read_latest(Broker, ?BALLOT));
               _ -> Known
           end,
    Stored = case warren_agent_ballot:decode(Text) of
                 {ok, Decoded} -> Decoded;
                 error -> throw({failed, {?BALLOT, "is of another version"}})
             end,
    View = add_brokers(Memory, collect_view(Fence, Status, Context), Broker),
    {Ballot, Next, Actions} = warren_agent_voting:advance(Stored, Memory, View),
    Written = if Ballot =:= Stored -> Text; true -> warren_agent_ballot:encode(Ballot) end,
    _ = Written =:= Text orelse unwrap(warren_agent_parameter:swap(Broker, ?BALLOT, Text, Written)),
    lists:foreach(fun(Action) -> carry_out(Action, View, Broker) end, Actions),
    Released = release_lease(Ballot, Next, View, Broker),
    publish(warren_agent_voting:build_statement(Ballot, Released, View),
            warren_agent_voting:describe(Ballot, Released, View),
            warren_agent_sync_record:describe(Ballot, View)),
    #{memory => Released, stored => Written}.

-spec collect_view(warren_agent_config:fence(), map(), warren_agent_worker:context()) ->
          warren_agent_voting:view().
collect_view(#{region := Region, members := Members} = Fence, #{role := {_, Primary} = Role, open := Open},
             #{broker := Broker, clock := Clock}) ->
    Automatic = maps:get(automatic, Fence, off),
    Peers = warren_agent_role_sync:statements(Fence, Clock()),
    #{replicas := Replicas} = Replication = warren_agent_replication:last_report(),
    Replica = maps:get(Primary, Replicas, #{}),
    #{region => Region, members => Members, role => Role, open => Open, automatic => Automatic,
      peers => Peers, synchronous => maps:get(synchronous, Replication, unknown),
      pause => if Automatic =:= off -> warren_agent_ballot:decode_pause(not_found);
                  true -> synchronize_pause(Peers, Broker)
               end,
      %% A replica pauses during an alarm in its region.
      alarm => maps:get(paused, Replica, false), outdated => maps:get(outdated, Replica, false),
      complete_until => maps:get(complete_until, Replica, none), wall => Clock(),
      now => erlang:monotonic_time(millisecond)}.

%% A region that a command did not reach learns of it from the others.
-spec synchronize_pause(#{binary() => map()}, broker()) -> warren_agent_ballot:pause().
synchronize_pause(Peers, Broker) ->
    Own = warren_agent_ballot:decode_pause(unwrap(warren_agent_parameter:read(Broker, ?PAUSE))),
    {_, _, Last} = lists:max([{Serial, Paused, Pause}
                              || #{serial := Serial, paused := Paused} = Pause
                                     <- [Own | [Told || _ := #{pause := Told} <- Peers]]]),
    _ = Last =:= Own orelse write_json(Broker, ?PAUSE, Last),
    Last.

%% The tokens are taken before the request is stored, and so before any voter can grant it.
-spec add_brokers(warren_agent_voting:memory(), warren_agent_voting:view(), broker()) ->
          warren_agent_voting:view().
add_brokers(Memory, #{open := Open, wall := Wall} = View, Broker) ->
    case warren_agent_voting:is_renewal_due(Memory, View) of
        false -> View;
        true ->
            Watchdogs = warren_agent_watchdog:describe(Broker, map_get(running, warren_agent_node:status())),
            Members = unwrap(warren_agent_broker:call(Broker, rabbit_nodes, list_members, [])),
            %% A primary that stays closed on purpose, as during a restore, is not probed.
            Overdue = Open andalso not warren_agent_probe:is_recent(warren_agent_probe:last_result(), Wall),
            Brokers = (warren_agent_watchdog:summarize(Watchdogs, Members, Overdue))
                          #{vouched => is_vouched_for(View, Broker)},
            View#{brokers => Brokers, now := erlang:monotonic_time(millisecond)}
    end.

%% Whether a person made this epoch by `warren failover`, or with so many voters in dr.lost that no majority
%% is left.
-spec is_vouched_for(warren_agent_voting:view(), broker()) -> boolean().
is_vouched_for(#{role := {Epoch, _} = Role, automatic := #{voters := Voters}} = View, Broker) ->
    case warren_agent_journal:decode_request(unwrap(warren_agent_parameter:read(Broker, ?REQUEST))) of
        #{epoch := Epoch, kind := <<"failover">>} = Request when not is_map_key(votes, Request) -> true;
        _ ->
            Lost = unwrap(warren_agent_broker_store:read_lost_regions(Broker, Role)),
            not warren_agent_lease:is_majority(Voters -- Lost, View)
    end.

-spec carry_out(warren_agent_voting:action(), warren_agent_voting:view(), broker()) -> ok.
carry_out({extend, Epoch, Tokens, Milliseconds}, #{open := Open}, Broker) ->
    warren_agent_watchdog:extend(Broker, Epoch, Tokens, Milliseconds),
    _ = Open orelse warren_agent_worker:wake(warren_agent_fence),
    ok;
%% From here on it is a failover like one that a command has requested.
carry_out({promote, #{epoch := Epoch, from := From, to := To, votes := Votes, lag_ms := Lag}}, _, Broker) ->
    case unwrap(warren_agent_broker_store:read_role(Broker)) of
        {Before, From} = Role when Before < Epoch ->
            warren_agent_log:info("elected to replace ~ts at epoch ~b by ~ts",
                                  [From, Epoch, lists:join(", ", Votes)]),
            %% An agent of warren 0.11.0, which may take over, ignores a request without margin_ms.
            write_json(Broker, ?REQUEST,
                       #{v => 1, id => warren_agent_takeover:default_id(Epoch, From), epoch => Epoch,
                         from => From, kind => failover, margin_ms => 0, votes => Votes, lag_ms => Lag}),
            unwrap(warren_agent_broker_store:raise_role(Broker, Role, {Epoch, To})),
            warren_agent_worker:wake(warren_agent_fence);
        _ -> ok
    end.

%% A former primary tells the voters that they need not wait for its lease to end.
-spec release_lease(warren_agent_ballot:ballot(), warren_agent_voting:memory(), warren_agent_voting:view(),
                    broker()) ->
          warren_agent_voting:memory().
release_lease(#{epoch := Epoch, grant := #{holder := Region}}, #{released := Released} = Memory,
              #{region := Region, role := {Epoch, Primary}}, Broker)
  when Primary =/= Region, Released < Epoch ->
    Members = unwrap(warren_agent_broker:call(Broker, rabbit_nodes, list_members, [])),
    case warren_agent_watchdog:revoke(Broker, Members, Epoch) of
        ok -> Memory#{released := Epoch};
        {error, _} -> Memory
    end;
release_lease(_, Memory, _, _) -> Memory.

-spec publish(none | warren_agent_ballot:statement(), none | map(), none | map()) -> ok.
publish(Statement, Report, SyncReport) ->
    Last = statement(),
    warren_agent_cache:put(statement, Statement),
    warren_agent_cache:put(voter, Report),
    warren_agent_cache:put(sync_record, SyncReport),
    _ = Statement =:= Last orelse warren_agent_worker:wake(warren_agent_role_sync),
    ok.

-spec write_json(broker(), atom(), map()) -> ok.
write_json(Broker, Name, Value) ->
    unwrap(warren_agent_parameter:write(Broker, Name, iolist_to_binary(json:encode(Value)))).
