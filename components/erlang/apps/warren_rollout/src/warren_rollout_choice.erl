%% Chooses which brokers may get the new template now.
-module(warren_rollout_choice).

-export([choose_step/2, can_end_without/3, are_joining/3, list_alarmed_upgrades/3]).

-export_type([survey/0]).

-type broker() :: warren_rollout_pods:broker().

%% Asks these brokers how many members of their cluster they can't reach. A pod stays ready while its broker
%% is frozen or cut off, and for most of a minute after its machine has vanished.
-type survey() :: fun(([broker()]) -> [non_neg_integer() | silent]).

%% A stopped broker is repaired at once: that takes nothing from the region, and the template may be what
%% it lacks. Any other is restarted only while no second one is away.
-spec choose_step([broker()], survey()) -> done | {repair | wait, [broker()]} | {restart, broker()}.
choose_step(Brokers, Survey) ->
    Outdated = [Broker || #{outdated := true} = Broker <- Brokers],
    case {[Broker || #{process := stopped} = Broker <- Outdated], Outdated, list_unready(Brokers)} of
        {[_ | _] = Stopped, _, _} -> {repair, Stopped};
        {[], [], []} -> done;
        {[], [], Unready} -> {wait, Unready};
        {[], Brokers, _} when length(Brokers) =:= 1 -> choose_away(Brokers, []);
        {[], _, _} -> choose_running(Brokers, Outdated, Survey)
    end.

-spec choose_running([broker()], [broker()], survey()) -> {wait, [broker()]} | {restart, broker()}.
choose_running(Brokers, Outdated, Survey) ->
    case lists:partition(fun is_present/1, Brokers) of
        {Present, []} -> choose_surveyed(Present, [], Outdated, Survey);
        {Present, [#{outdated := true}] = Away} -> choose_surveyed(Present, Away, Outdated, Survey);
        {_, Away} -> {wait, Away}
    end.

%% An old pod whose agent is not ready counts, or no update could repair the agents of two brokers. A new one
%% does not: a rollout stops at the first broker that it leaves closed.
-spec is_present(broker()) -> boolean().
is_present(#{phase := ready}) -> true;
is_present(#{outdated := Outdated, process := Process}) -> Outdated andalso Process =:= serving.

-spec choose_surveyed([broker()], [broker()], [broker()], survey()) ->
          {wait, [broker()]} | {restart, broker()}.
choose_surveyed(Present, Away, Outdated, Survey) ->
    Answers = lists:zip(Present, Survey(Present)),
    Silent = [mark_stuck(Broker, <<"its metrics port does not answer">>) || {Broker, silent} <- Answers],
    Known = length(Away) + length(Silent),
    Apart = [mark_stuck(Broker, <<"it can't reach ", (integer_to_binary(Count))/binary,
                                  " of its cluster's members">>)
             || {Broker, Count} <- Answers, is_integer(Count), Count > Known],
    case Away ++ Silent ++ Apart of
        [] -> {restart, hd(list_unready(Outdated) ++ Outdated)};
        _ -> choose_away(Away ++ Silent, Apart)
    end.

%% The only broker that is away goes first. A pod on a silent node would never end.
-spec choose_away([broker()], [broker()]) -> {wait, [broker()]} | {restart, broker()}.
choose_away([#{outdated := true, process := Process} = Broker], []) when Process =/= unknown ->
    {restart, Broker};
choose_away(Away, Apart) ->
    {wait, Away ++ Apart}.

%% Returns whether the update is complete although these brokers stay away: no restart is due, a majority is
%% ready, and the others have been members. Queues that are declared before a broker has joined would lack it.
-spec can_end_without([broker()], [broker()], survey()) -> boolean().
can_end_without(Away, Brokers, Survey) ->
    Ready = Brokers -- list_unready(Brokers),
    Stopped = length([Broker || #{process := stopped} = Broker <- Away]),
    not lists:any(fun(#{outdated := Outdated}) -> Outdated end, Brokers)
        andalso 2 * length(Ready) > length(Brokers)
        andalso lists:all(fun(Count) -> is_integer(Count) andalso Count >= Stopped end, Survey(Ready)).

%% Returns whether these brokers are new: they are stopped, and no other misses a member.
-spec are_joining([broker()], [broker()], survey()) -> boolean().
are_joining(Away, Brokers, Survey) ->
    lists:all(fun(#{process := Process}) -> Process =:= stopped end, Away)
        andalso lists:usort(Survey(Brokers -- list_unready(Brokers))) =:= [0].

%% Returns the brokers with an alarm that already run the image which the next would get: it may be the cause.
-spec list_alarmed_upgrades(broker(), [broker()], fun((broker()) -> boolean())) -> [broker()].
list_alarmed_upgrades(Next, Brokers, HasAlarm) ->
    [mark_stuck(Broker, <<"it has an alarm with the new image">>)
     || #{outdated := false} = Broker <- Brokers, list_images(Broker) =/= list_images(Next),
        HasAlarm(Broker)].

-spec list_images(broker()) -> [binary()].
list_images(#{pod := #{<<"spec">> := #{<<"containers">> := Containers}}}) ->
    [Image || #{<<"name">> := <<"rabbitmq">>, <<"image">> := Image} <- Containers];
list_images(_) -> [].

-spec list_unready([broker()]) -> [broker()].
list_unready(Brokers) -> [Broker || #{phase := Phase} = Broker <- Brokers, Phase =/= ready].

-spec mark_stuck(broker(), binary()) -> broker().
mark_stuck(Broker, Why) -> Broker#{phase := stuck, why := Why}.
