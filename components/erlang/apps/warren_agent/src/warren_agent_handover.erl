%% Decides what a region does with its replicas of other regions' queues. Pure.
%%
%% The region that serves another one's traffic restores whatever that one holds, for as long as it does: at
%% the promotion, and later the messages that arrive when a lost region is back.
-module(warren_agent_handover).

-export([select_replicas/2, build_directive/3, has_caught_up/2, begin_restore/3, finish_restore/3,
         is_held_for_restore/3, list_handing_over/3, describe_replica/3]).

-export_type([replicas/0]).

-type promotion() :: warren_agent_journal:promotion().
%% By region, the replicas that a promotion uses; unknown while the plugin does not answer.
-type replicas() :: #{binary() => unknown | map()}.
-type counts() :: #{binary() => non_neg_integer()}.

%% Milliseconds without a sign of life after which a region counts as silent.
-define(SILENT, 2500).

-spec select_replicas(warren_agent_config:config(), #{binary() => map()}) -> replicas().
select_replicas(#{replication := #{sources := Sources}}, Reported) ->
    #{Source => maps:get(Source, Reported, unknown) || Source := _ <- Sources};
select_replicas(_, _) -> #{}.

-spec has_been_complete(unknown | map()) -> boolean().
has_been_complete(#{complete_until := Time}) -> is_integer(Time);
has_been_complete(_) -> false.

%% Returns the plugin's directive (warren_replication_status). A new role counts once the journal has it, so
%% that no restore starts before its promotion. Until then `open` and `promoting` are left out, as unknown.
-spec build_directive(warren_agent_fence:status(), none | warren_agent_journal:journal(), replicas()) ->
          map().
build_directive(#{role := {Epoch, Whose} = Role, region := Region, open := Open, reachable := Reachable,
                  peers := Peers}, #{role := Role, promotions := Promotions}, Replicas) ->
    Running = [Promotion || Promotion <- Promotions, warren_agent_journal:is_running(Promotion)],
    Restoring = #{From => Id || #{method := <<"replica">>, from := From, id := Id} <- Running},
    Waits = lists:any(fun(#{state := State}) -> State =:= <<"waiting">> end, Running),
    Closed = [Source || (Open orelse map_size(Restoring) > 0) andalso not Waits, Source := _ <- Replicas,
                        is_taken_by(Region, Source, Whose), not is_heard_open(Source, Peers)],
    Awaited = [From || #{state := <<"waiting">>, from := From} <- Running, is_map_key(From, Replicas)],
    %% A promotion that waits for a silent region may still turn out to be a failover.
    Switching = [From || is_binary(Whose), #{kind := <<"planned">>, from := From} <- Running,
                         is_map_key(From, Restoring) orelse is_heard(From, Peers)],
    #{epoch => Epoch, restore => lists:usort(maps:keys(Restoring) ++ Closed), adopt => Restoring,
      switching => Switching,
      open => Open orelse Reachable, promoting => lists:usort(maps:keys(Restoring) ++ Awaited),
      follow => if is_binary(Whose), Whose =/= Region, not Reachable -> Whose; true -> none end,
      release => not (Reachable orelse warren_agent_role:is_serving(Region, Role))};
build_directive(_, _, _) -> #{epoch => 0, restore => [], adopt => #{}, follow => none, release => false}.

-spec is_taken_by(binary(), binary(), warren_agent_role:assignment()) -> boolean().
is_taken_by(Region, Source, Taken) when is_map(Taken) -> maps:get(Source, Taken, none) =:= Region;
is_taken_by(Region, _, Primary) -> Region =:= Primary.

-spec is_heard(binary(), #{binary() => warren_agent_role:peer()}) -> boolean().
is_heard(Source, Peers) -> maps:get(heard, maps:get(Source, Peers, #{}), false).

-spec is_heard_open(binary(), #{binary() => warren_agent_role:peer()}) -> boolean().
is_heard_open(Source, Peers) ->
    case Peers of
        #{Source := #{heard := true, open := true}} -> true;
        _ -> false
    end.

%% Says whether a replica has the messages and the acknowledgements of a region from after it closed.
-spec has_caught_up(promotion(), unknown | map()) -> boolean().
has_caught_up(#{noticed := Noticed}, #{acknowledged_until := Until, unreadable := []}) -> Until >= Noticed;
has_caught_up(_, _) -> false.

-spec begin_restore(promotion(), replicas(), integer()) -> promotion().
begin_restore(#{from := From} = Promotion, Replicas, Now) ->
    Replica = maps:get(From, Replicas),
    Incomplete = case has_been_complete(Replica) of
                     true -> [];
                     false -> [<<"the replica of ", From/binary, " has never been complete">>]
                 end,
    Lacking = Incomplete
        ++ [<<"queue ", Queue/binary, " of ", From/binary, " had no leader, or could not be read">>
            || Queue <- maps:get(unreadable, Replica, [])],
    Promotion#{state := <<"replaying">>, method => <<"replica">>, ordered => Now, marks => #{From => #{}},
               lacking => Lacking, restored_before => count_restored(Replicas),
               dropped => count_dropped(Replicas)}.

%% Blocked messages do not hold a promotion up: they may wait for consumers that a closed region keeps out.
-spec finish_restore(promotion(), replicas(), integer()) -> promotion().
finish_restore(#{id := Id, from := From, restored_before := Before, lacking := Lacking} = Promotion, Replicas,
               Now) ->
    case Replicas of
        #{From := #{adopted := Id} = Replica} ->
            case maps:get(messages, Replica, 0) =< maps:get(blocked, Replica, 0) of
                true ->
                    Dropped = count_dropped(Replicas),
                    Drops = describe_drops(maps:get(dropped, Promotion, #{}), Dropped),
                    (add_proof(Promotion, Replica, Drops))
                        #{state := <<"done">>, ended => Now, dropped => Dropped,
                          delivered => max(0, count_restored(Replicas) - Before),
                          lacking := Lacking ++ describe_unrestored(From, Replica) ++ Drops};
                false -> Promotion
            end;
        #{From := _} -> Promotion;
        _ -> Promotion#{state := <<"cancelled">>, ended => Now}
    end.

-spec add_proof(promotion(), map(), Drops :: [binary()]) -> promotion().
add_proof(Promotion, #{inherited := Inherited} = Replica, Drops) ->
    Promotion#{synchronous => Inherited andalso has_been_complete(Replica) andalso Drops =:= []
                   andalso maps:get(messages, Replica, 0) =:= 0};
add_proof(Promotion, _, _) -> Promotion.

-spec describe_unrestored(binary(), map()) -> [binary()].
describe_unrestored(From, #{errors := Errors} = Replica) ->
    Why = [[": ", Text] || #{restore := Text} <- [Errors]],
    Sentences = [[integer_to_binary(Count), " messages of ", From, " wait in the replica", Why]
                 || #{messages := Count} <- [Replica], Count > 0]
        ++ [Text || #{messages := Text} <- [Errors]]
        ++ [["a definition was not created: ", Text] || #{definitions := Text} <- [Errors]],
    %% They become clauses of a summary.
    [re:replace(Sentence, "[.]$", "", [{return, binary}]) || Sentence <- Sentences].

-spec describe_drops(counts(), counts()) -> [binary()].
describe_drops(Before, After) ->
    [<<(integer_to_binary(Count))/binary, " old messages of ", Source/binary,
       " were dropped or dead-lettered at their queues' length limits">>
     || Source := Total <- maps:iterator(After, ordered), Count <- [Total - maps:get(Source, Before, 0)],
        Count > 0].

-spec count_dropped(replicas()) -> counts().
count_dropped(Replicas) -> #{Source => Count || Source := #{dropped := Count} <- Replicas}.

-spec count_restored(replicas()) -> non_neg_integer().
count_restored(Replicas) -> lists:sum([Count || _ := #{restored := Count} <- Replicas]).

%% Says whether a promoted region has to stay closed, since a command asked for old messages before new ones.
-spec is_held_for_restore(non_neg_integer(), none | warren_agent_journal:request(),
                          none | warren_agent_journal:journal()) ->
          boolean().
is_held_for_restore(Epoch, #{epoch := Epoch, order := true},
                    #{role := {Epoch, _}, promotions := Promotions}) ->
    lists:any(fun warren_agent_journal:is_running/1, Promotions);
is_held_for_restore(Epoch, #{epoch := Epoch, order := true}, _) -> true;
is_held_for_restore(_, _, _) -> false.

%% Returns the regions from which a promotion would be a switchover: those that are heard, unless a command or
%% a vote has asked for a failover.
-spec list_handing_over(non_neg_integer(), none | warren_agent_journal:request(),
                        #{binary() => warren_agent_role:peer()}) ->
          [binary()].
list_handing_over(Epoch, #{epoch := Epoch, kind := <<"failover">>}, _) -> [];
list_handing_over(_, _, Peers) -> [Region || Region := #{heard := true} <- Peers].

%% Returns a replica for the page /state. Heard: when its region's last role arrived. How far it is behind
%% does not grow once that region is silent.
-spec describe_replica(map(), none | integer(), integer()) -> map().
describe_replica(Replica, Heard, Now) ->
    Last = lists:max([0 | [Time || Time <- [Heard, maps:get(answered, Replica, none)], is_integer(Time)]]),
    Silent = if Now - Last < ?SILENT -> 0; true -> Now - Last end,
    Behind = fun(Key) ->
                     case maps:get(Key, Replica, none) of
                         Time when is_integer(Time), Last > 0 -> max(0, Now - Silent - Time) / 1000;
                         _ -> null
                     end
             end,
    Defaults = #{messages => 0, orphaned => 0, restored => 0, waiting => null, unreadable => [],
                 errors => #{}, paused => false, blocked => 0, dropped => 0, notices => [],
                 outdated => false},
    (maps:merge(Defaults, maps:with(maps:keys(Defaults), Replica)))
        #{complete_until => case has_been_complete(Replica) of
                                true -> maps:get(complete_until, Replica);
                                false -> null
                            end,
          behind_seconds => Behind(complete_until), repeat_seconds => Behind(acknowledged_until),
          silent_seconds => if Last =:= 0 -> null; true -> Silent / 1000 end}.
