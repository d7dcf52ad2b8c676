%% Tells the brokers' plugin what to do with its replicas of other regions' queues, and keeps its report.
-module(warren_agent_replication).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, last_report/0, awaits_definitions/3, find_wait/1, is_outdated/0, lacks_owners/0,
         fence_users/2]).

-export_type([report/0, wait/0]).

%% As warren_replication_status has it, with all times by this agent's clock. failure: why there is none.
-type report() :: #{replicas := #{binary() => map()}, unreleased => map(), failure => binary(),
                    synchronous => off | map(), streams => map()}.

%% How long a region that could open may still wait for the old primary's definitions.
-type wait() :: none | limited | unlimited.

%% Milliseconds for which a report counts when no new one can be had, as during an election.
-define(STALE, 3000).
%% Milliseconds for which a region that could open waits for definitions at most: in a failover, and from a
%% region that the stack declares lost although it is heard. They travel behind the messages, and a sender may
%% pause for 2 s between two exports.
-define(FAILOVER_HOLD, 2000).
-define(LOST_HOLD, 15_000).
-define(TIMES, [complete_until, acknowledged_until, followed_until, answered, counted, time]).

%% The state is the time of the last report.
-spec start(warren_agent_worker:context()) -> integer().
start(_) -> 0.

-spec last_report() -> report().
last_report() -> warren_agent_cache:get({replication, report}, #{replicas => #{}}).

%% Says whether a region that could open at an epoch has yet to apply what the old primary changed before it
%% closed. Later that would undo what applications have declared here. A silent primary is not waited for.
%%
%% heard: the regions from which this one would take over by a switchover. The replica of such a region may be
%% silent for long, while a large message is on its way. lost: those that the stack declares lost. awaited:
%% the old primary, until its restore begins. A plugin that has just started reports nothing of it.
-spec awaits_definitions(non_neg_integer(), #{heard | lost | awaited => [binary()]}, integer()) -> boolean().
awaits_definitions(Epoch, #{heard := Heard, lost := Lost, awaited := Awaited}, Now) ->
    Since = case warren_agent_cache:get({replication, hold}, none) of
                #{epoch := Epoch, since := Earlier} -> Earlier;
                _ -> Now
            end,
    #{replicas := Replicas} = last_report(),
    Followed = #{Source => Until || Source := #{followed_until := Until} <- Replicas, is_integer(Until)},
    Behind = [Source || Source := Until <- Followed, Until < Since],
    Unknown = Awaited -- maps:keys(Followed),
    Answering = [Source || Source := #{answered := Answered} <- maps:with(Behind, Replicas),
                           Now - Answered < ?FAILOVER_HOLD],
    IsHeard = fun(Source) -> lists:member(Source, Heard) end,
    Waited = abs(Now - Since),
    Wait = case {lists:any(IsHeard, lists:usort(Behind ++ Unknown) -- Lost), lists:any(IsHeard, Behind)} of
               {true, _} -> unlimited;
               {_, true} when Waited < ?LOST_HOLD -> limited;
               _ when Waited < ?FAILOVER_HOLD, Answering =/= [] -> limited;
               _ -> none
           end,
    warren_agent_cache:put({replication, hold}, #{epoch => Epoch, since => Since, wait => Wait}),
    Wait =/= none.

%% Returns the last answer for an epoch.
-spec find_wait(non_neg_integer()) -> wait().
find_wait(Epoch) ->
    case warren_agent_cache:get({replication, hold}, none) of
        #{epoch := Epoch, wait := Wait} -> Wait;
        _ -> none
    end.

%% Says whether another region has told of changes of the stack that this one lacks.
-spec is_outdated() -> boolean().
is_outdated() -> [Source || Source := #{outdated := true} <- maps:get(replicas, last_report())] =/= [].

%% Says whether those changes are of a vhost or a link that has a job of its own.
-spec lacks_owners() -> boolean().
lacks_owners() -> [Source || Source := #{lacks_owners := true} <- maps:get(replicas, last_report())] =/= [].

-spec tick(integer(), warren_agent_worker:context()) -> integer().
tick(Last, #{broker := Broker, clock := Clock}) ->
    case {warren_agent_node:is_active(), warren_agent_config:current()} of
        {true, #{replication := #{}} = Config} ->
            #{replicas := Replicas} = last_report(),
            {Status, Journal} = {warren_agent_fence:status(), warren_agent_promotion:journal()},
            Used = warren_agent_handover:select_replicas(Config, Replicas),
            Directive = warren_agent_streams:add_opening(
                          warren_agent_handover:build_directive(Status, Journal, Used), Status, Journal),
            Whole = case warren_agent_voter:last_sync_report() of
                        none -> Directive;
                        Record -> Directive#{sync_record => maps:with([latest, recorded], Record)}
                    end,
            keep_report(warren_agent_broker:call(Broker, warren_replication, direct, [Whole]), Last, Clock());
        _ ->
            warren_agent_cache:delete([replication]),
            0
    end.

-spec keep_report(warren_agent_broker:answer(term()), integer(), integer()) -> integer().
keep_report({ok, #{now := There, replicas := Replicas, unreleased := Unreleased} = Report}, _, Now) ->
    Shifted = #{replicas => #{Source => shift_times(Replica, Now - There) || Source := Replica <- Replicas},
                unreleased => shift_times(Unreleased, Now - There)},
    warren_agent_cache:put({replication, report},
                           add_sync_report(maps:merge(maps:with([synchronous, streams], Report), Shifted),
                                           warren_agent_voter:last_sync_report())),
    warren_agent_streams:record_report(last_report(), Now),
    case warren_agent_cache:get({replication, hold}, none) of
        %% Nobody can publish meanwhile. Most waits are short, and a long one needs the CPU.
        #{wait := Wait, since := Since} when Wait =/= none, abs(Now - Since) < ?FAILOVER_HOLD ->
            lists:foreach(fun warren_agent_worker:wake/1,
                          [warren_agent_fence, warren_agent_promotion, ?MODULE]);
        #{wait := Wait, since := Since} when Wait =/= none, abs(Now - Since) < ?LOST_HOLD ->
            warren_agent_worker:wake(warren_agent_fence);
        _ -> ok
    end,
    Now;
keep_report(_, Last, Now) when Now - Last < ?STALE -> Last;
keep_report({_, Reason}, Last, _) ->
    Text = case Reason of
               {exit, {exception, no_leader}} -> "its store has no leader";
               {error, {exception, undef, _}} -> "the broker does not run the plugin yet";
               _ -> warren_agent_reasons:describe(Reason)
           end,
    warren_agent_log:throttled(?MODULE, "waiting for the replication of queues: ~ts", [Text]),
    warren_agent_cache:put({replication, report},
                           #{replicas => #{}, failure => unicode:characters_to_binary(Text)}),
    Last.

%% A replica's `inherited` says that it had all of its region's synchronous queues at the promotion.
-spec add_sync_report(report(), none | warren_agent_sync_record:report()) -> report().
add_sync_report(#{synchronous := #{}} = Report, none) ->
    add_sync_report(Report, #{latest => none, recorded => false, proven => false, inherited => none});
add_sync_report(#{synchronous := #{} = Plugin, replicas := Replicas} = Report,
                #{latest := Latest, recorded := Recorded, proven := Proven, inherited := From}) ->
    Standby = case Latest of #{standby := Name} when Name =/= <<>> -> Name; _ -> null end,
    State = case Plugin of
                #{state := synchronous, proposal := Own} when Own =/= Latest; not Recorded -> joining;
                #{state := Reported} -> Reported
            end,
    Report#{synchronous := Plugin#{state := State, standby => Standby, proven => Proven},
            replicas := #{Source => Replica#{inherited => Source =:= From} || Source := Replica <- Replicas}};
add_sync_report(Report, _) -> Report.

%% The plugin may run on a node with another clock.
-spec shift_times(map(), integer()) -> map().
shift_times(Fields, Offset) ->
    Times = #{Key => Time + Offset || Key := Time <- maps:with(?TIMES, Fields), is_integer(Time)},
    Notices = #{notices => [shift_times(Notice, Offset) || Notice <- All] || #{notices := All} <- [Fields]},
    maps:merge(Fields, maps:merge(Times, Notices)).

%% Sets the limits of the users that follow from region to region, and returns their names. There are none
%% without the plugin, which a broker gets only at its restart.
-spec fence_users(warren_agent_broker:broker(), open | closed) -> warren_agent_broker:answer([binary()]).
fence_users(Broker, State) ->
    case warren_agent_config:current() of
        #{replication := #{}} ->
            case warren_agent_broker:call(Broker, warren_replication, fence_users, [State]) of
                {ok, Users} when is_list(Users) -> {ok, Users};
                {error, {error, {exception, undef, _}}} -> {ok, []};
                {_, Reason} -> {error, Reason}
            end;
        _ -> {ok, []}
    end.
