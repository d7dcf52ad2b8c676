%% Makes the region a voter of the automatic failover: reads what warden_voting decides on, stores the ballot,
%% and carries out the result.
%%
%% A ballot replaces the one that was read, or none: two agents that are active at once can't both vote.
-module(warden_voter).

-behaviour(warden_worker).

-export([start/1, tick/2, statement/0, last_report/0]).

%% stored: the ballot's text as the brokers have it; unknown if it has to be read.
-type state() :: #{memory := warden_voting:memory(), stored := unknown | not_found | binary()}.
-type broker() :: warden_broker:broker().

%% Global parameters.
-define(BALLOT, warren_ballot).
-define(PAUSE, warren_pause).
-define(REQUEST, warren_promotion_request).

%% Returns what the region's role messages say of it.
-spec statement() -> none | warden_ballot:statement().
statement() -> warden_cache:get(statement, none).

%% Returns warden_voting:describe/3 of the last turn.
-spec last_report() -> none | map().
last_report() -> warden_cache:get(voter, none).

-spec start(warden_worker:context()) -> state().
start(_) ->
    publish(none, none),
    #{memory => warden_voting:new_memory(), stored => unknown}.

-spec tick(state(), warden_worker:context()) -> state().
tick(State, Context) ->
    case {warden_node:is_active(), warden_config:fence_config(), warden_fence:status()} of
        {true, #{} = Fence, #{role := {_, Primary}} = Status} when is_binary(Primary) ->
            try
                take_turn(State, Fence, Status, Context)
            catch
                throw:{failed, Reason} ->
                    warden_log:failure(?MODULE, ballot, "the region can't vote at the moment: ~tp", [Reason]),
                    publish(none, none),
                    State#{stored := unknown}
            end;
        _ -> start(Context)
    end.

-spec take_turn(state(), warden_config:fence(), map(), warden_worker:context()) -> state().
take_turn(#{memory := Memory, stored := Known}, Fence, Status, #{broker := Broker} = Context) ->
    Text = if Known =:= unknown -> unwrap(warden_parameter:read_latest(Broker, ?BALLOT)); true -> Known end,
    Stored = case warden_ballot:decode(Text) of
                 {ok, Decoded} -> Decoded;
                 error -> throw({failed, {?BALLOT, "is of another version"}})
             end,
    View = add_brokers(Memory, collect_view(Fence, Status, Context), Broker),
    {Ballot, Next, Actions} = warden_voting:advance(Stored, Memory, View),
    Written = if Ballot =:= Stored -> Text; true -> warden_ballot:encode(Ballot) end,
    _ = Written =:= Text orelse unwrap(warden_parameter:swap(Broker, ?BALLOT, Text, Written)),
    lists:foreach(fun(Action) -> carry_out(Action, View, Broker) end, Actions),
    Released = release_lease(Ballot, Next, View, Broker),
    publish(warden_voting:build_statement(Ballot, Released, View),
            warden_voting:describe(Ballot, Released, View)),
    #{memory => Released, stored => Written}.

-spec collect_view(warden_config:fence(), map(), warden_worker:context()) -> warden_voting:view().
collect_view(#{region := Region, members := Members} = Fence, #{role := {_, Primary} = Role, open := Open},
             #{broker := Broker, clock := Clock}) ->
    Automatic = maps:get(automatic, Fence, off),
    Peers = warden_role_sync:statements(Fence, Clock()),
    Replica = maps:get(Primary, map_get(replicas, warden_replication:last_report()), #{}),
    #{region => Region, members => Members, role => Role, open => Open, automatic => Automatic,
      peers => Peers,
      pause => if Automatic =:= off -> warden_ballot:decode_pause(not_found);
                  true -> synchronize_pause(Peers, Broker)
               end,
      complete_until => maps:get(complete_until, Replica, none), wall => Clock(),
      now => erlang:monotonic_time(millisecond)}.

%% A region that a command did not reach learns of it from the others.
-spec synchronize_pause(#{binary() => map()}, broker()) -> warden_ballot:pause().
synchronize_pause(Peers, Broker) ->
    Own = warden_ballot:decode_pause(unwrap(warden_parameter:read(Broker, ?PAUSE))),
    {_, _, Last} = lists:max([{Serial, Paused, Pause}
                              || #{serial := Serial, paused := Paused} = Pause
                                     <- [Own | [Told || _ := #{pause := Told} <- Peers]]]),
    _ = Last =:= Own orelse write_json(Broker, ?PAUSE, Last),
    Last.

%% The tokens are taken before the request is stored, and so before any voter can grant it.
-spec add_brokers(warden_voting:memory(), warden_voting:view(), broker()) -> warden_voting:view().
add_brokers(Memory, View, Broker) ->
    case warden_voting:is_renewal_due(Memory, View) of
        false -> View;
        true ->
            Watchdogs = warden_watchdog:describe(Broker, map_get(running, warden_node:status())),
            Members = unwrap(warden_broker:call(Broker, rabbit_nodes, list_members, [])),
            Brokers = (warden_watchdog:summarize(Watchdogs, Members, warden_probe:last_result()))
                          #{vouched => is_vouched_for(View, Broker)},
            View#{brokers => Brokers, now := erlang:monotonic_time(millisecond)}
    end.

%% Whether a person made this epoch by `warren failover`, or with so many voters in dr.lost that no majority
%% is left.
-spec is_vouched_for(warden_voting:view(), broker()) -> boolean().
is_vouched_for(#{role := {Epoch, _} = Role, automatic := #{voters := Voters}} = View, Broker) ->
    case warden_journal:decode_request(unwrap(warden_parameter:read(Broker, ?REQUEST))) of
        #{epoch := Epoch, kind := <<"failover">>} = Request when not is_map_key(votes, Request) -> true;
        _ ->
            Lost = unwrap(warden_broker_store:read_lost_regions(Broker, Role)),
            not warden_lease:is_majority(Voters -- Lost, View)
    end.

-spec carry_out(warden_voting:action(), warden_voting:view(), broker()) -> ok.
carry_out({extend, Epoch, Tokens, Milliseconds}, #{open := Open}, Broker) ->
    warden_watchdog:extend(Broker, Epoch, Tokens, Milliseconds),
    _ = Open orelse warden_worker:wake(warden_fence),
    ok;
%% From here on it is a failover like one that a command has requested.
carry_out({promote, #{epoch := Epoch, from := From, to := To, votes := Votes, lag_ms := Lag}}, _, Broker) ->
    case unwrap(warden_broker_store:read_role(Broker)) of
        {Before, From} = Role when Before < Epoch ->
            warden_log:info("elected to replace ~ts at epoch ~b by ~ts",
                            [From, Epoch, lists:join(", ", Votes)]),
            write_json(Broker, ?REQUEST,
                       #{v => 1, id => warden_takeover:default_id(Epoch, From), epoch => Epoch,
                         from => From, kind => failover, margin_ms => 0, votes => Votes, lag_ms => Lag}),
            unwrap(warden_broker_store:raise_role(Broker, Role, {Epoch, To})),
            warden_worker:wake(warden_fence);
        _ -> ok
    end.

%% A former primary tells the voters that they need not wait for its lease to end.
-spec release_lease(warden_ballot:ballot(), warden_voting:memory(), warden_voting:view(), broker()) ->
          warden_voting:memory().
release_lease(#{epoch := Epoch, grant := #{holder := Region}}, #{released := Released} = Memory,
              #{region := Region, role := {Epoch, Primary}}, Broker)
  when Primary =/= Region, Released < Epoch ->
    Members = unwrap(warden_broker:call(Broker, rabbit_nodes, list_members, [])),
    case warden_watchdog:revoke(Broker, Members, Epoch) of
        ok -> Memory#{released := Epoch};
        {error, _} -> Memory
    end;
release_lease(_, Memory, _, _) -> Memory.

-spec publish(none | warden_ballot:statement(), none | map()) -> ok.
publish(Statement, Report) ->
    Last = statement(),
    warden_cache:put(statement, Statement),
    warden_cache:put(voter, Report),
    _ = Statement =:= Last orelse warden_worker:wake(warden_role_sync),
    ok.

-spec write_json(broker(), atom(), map()) -> ok.
write_json(Broker, Name, Value) ->
    unwrap(warden_parameter:write(Broker, Name, iolist_to_binary(json:encode(Value)))).

-spec unwrap(ok | warden_broker:answer(Value)) -> ok | Value.
unwrap(ok) -> ok;
unwrap({ok, Value}) -> Value;
unwrap({error, Reason}) -> throw({failed, Reason}).
