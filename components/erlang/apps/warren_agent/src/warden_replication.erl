%% Tells the brokers' plugin what to do with its replicas of other regions' queues, and keeps its report.
-module(warden_replication).

-behaviour(warden_worker).

-export([start/1, tick/2, last_report/0, awaits_definitions/2, fence_users/2]).

-export_type([report/0]).

%% As warren_replication_status has it, with all times by this agent's clock. failure: why there is none.
-type report() :: #{replicas := #{binary() => map()}, unreleased => map(), failure => binary()}.

%% Milliseconds for which a report counts when no new one can be had, as during an election.
-define(STALE, 3000).
%% Milliseconds for which a region that could open waits for definitions at most.
-define(HOLD, 2000).
-define(TIMES, [complete_until, acknowledged_until, followed_until, answered, counted, time]).
-define(MAX_ERROR_LENGTH, 200).

%% The state is the time of the last report.
-spec start(warden_worker:context()) -> integer().
start(_) -> 0.

-spec last_report() -> report().
last_report() -> warden_cache:get({replication, report}, #{replicas => #{}}).

%% Says whether a region that could open at an epoch has yet to apply what the old primary changed before it
%% closed. Later that would undo what applications have declared here. A silent primary is not waited for.
-spec awaits_definitions(non_neg_integer(), integer()) -> boolean().
awaits_definitions(Epoch, Now) ->
    Since = case warden_cache:get({replication, hold}, none) of
                {Epoch, Earlier} -> Earlier;
                _ -> Now
            end,
    warden_cache:put({replication, hold}, {Epoch, Since}),
    abs(Now - Since) < ?HOLD andalso
        [Until || _ := #{followed_until := Until, answered := Answered} <- maps:get(replicas, last_report()),
                  is_integer(Until), Until < Since, Now - Answered < ?HOLD] =/= [].

-spec tick(integer(), warden_worker:context()) -> integer().
tick(Last, #{broker := Broker, clock := Clock}) ->
    case {warden_node:is_active(), warden_config:current()} of
        {true, #{replication := #{}} = Config} ->
            #{replicas := Replicas} = last_report(),
            Directive = warden_handover:build_directive(warden_fence:status(), warden_promotion:journal(),
                                                        warden_handover:select_replicas(Config, Replicas)),
            keep_report(warden_broker:call(Broker, warren_replication, direct, [Directive]), Last, Clock());
        _ ->
            warden_cache:delete([replication]),
            0
    end.

-spec keep_report(warden_broker:answer(term()), integer(), integer()) -> integer().
keep_report({ok, #{now := There, replicas := Replicas, unreleased := Unreleased}}, _, Now) ->
    warden_cache:put({replication, report},
                     #{replicas => #{Source => shift_times(Replica, Now - There)
                                     || Source := Replica <- Replicas},
                       unreleased => shift_times(Unreleased, Now - There)}),
    _ = [warden_worker:wake(warden_fence)
         || {_, Since} <- [warden_cache:get({replication, hold}, none)], abs(Now - Since) < ?HOLD],
    Now;
keep_report(_, Last, Now) when Now - Last < ?STALE -> Last;
keep_report({_, Reason}, Last, _) ->
    Text = case Reason of
               {exit, {exception, no_leader}} -> "its store has no leader";
               {error, {exception, undef, _}} -> "the broker does not run the plugin yet";
               _ -> io_lib:format("~0tp", [Reason], [{chars_limit, ?MAX_ERROR_LENGTH}])
           end,
    warden_log:throttled(?MODULE, "the replication of queues does not answer: ~ts", [Text]),
    warden_cache:put({replication, report},
                     #{replicas => #{}, failure => unicode:characters_to_binary(Text)}),
    Last.

%% The plugin may run on a node with another clock.
-spec shift_times(map(), integer()) -> map().
shift_times(Fields, Offset) ->
    Times = #{Key => Time + Offset || Key := Time <- maps:with(?TIMES, Fields), is_integer(Time)},
    Notices = #{notices => [shift_times(Notice, Offset) || Notice <- All] || #{notices := All} <- [Fields]},
    maps:merge(Fields, maps:merge(Times, Notices)).

%% Sets the limits of the users that follow from region to region, and returns their names. There are none
%% without the plugin, which a broker gets only at its restart.
-spec fence_users(warden_broker:broker(), open | closed) -> warden_broker:answer([binary()]).
fence_users(Broker, State) ->
    case warden_config:current() of
        #{replication := #{}} ->
            case warden_broker:call(Broker, warren_replication, fence_users, [State]) of
                {ok, Users} when is_list(Users) -> {ok, Users};
                {error, {error, {exception, undef, _}}} -> {ok, []};
                {_, Reason} -> {error, Reason}
            end;
        _ -> {ok, []}
    end.
