%% Has the plugin prepare the offsets of a primary's streams (warren_replication_opening), and keeps the
%% region closed meanwhile. A message that is published before could take an offset that another region's
%% readers have passed, and these would skip it.
%%
%% One rule decides, whoever has raised the epoch: a primary's streams are prepared once for its epoch, unless
%% no other region can have served between its last role and this one. They jump unless the plugin finds proof
%% that no other region is ahead. The journal's `prepared` keeps the last such epoch, so the work outlasts
%% agents and brokers. The rule guesses no predecessor, and has no say in what is restored or who is primary.
%%
%% A region jumps beyond lower roles only. A higher role takes this region's messages when it is back, and a
%% reader that had gone beyond that role's offsets would then skip messages.
-module(warren_agent_streams).

-export([record_epoch/4, awaits_streams/3, add_opening/3, record_report/2]).

-type journal() :: warren_agent_journal:journal().
-type role() :: warren_agent_role:role().
-type report() :: warren_agent_replication:report().

%% Milliseconds for which a region waits at most, after a switchover's definitions. The plugin goes on after
%% that.
-define(HOLD, 15_000).
%% In the cache: the epoch and the boot in which the region could open, since when, and whether it waits.
-define(KEY, opening).

%% Sets `prepared` in a journal that may have a new role, by the journal before and the plugin's report. Pure.
-spec record_epoch(warren_agent_fence:status(), Before :: journal(), journal(), report()) -> journal().
record_epoch(#{region := Region} = Status, Before, #{role := {Epoch, Region} = Role} = Journal, Report) ->
    Prepared = case {Before, Report} of
                   {#{role := none}, _} -> Epoch;
                   {_, #{streams := #{prepared := Epoch}}} -> Epoch;
                   {#{role := Role}, _} -> find_prepared(Before);
                   _ ->
                       case is_prepared({Epoch - 1, Region}, Before) andalso not has_rival(Status, Region) of
                           true -> Epoch;
                           false -> min(find_prepared(Before), Epoch - 1)
                       end
               end,
    Journal#{prepared => Prepared};
record_epoch(_, _, Journal, _) -> maps:remove(prepared, Journal).

%% Says whether a silent region other than the old primary may have been promoted to the same epoch, and would
%% give way to this one: of two such roles, the later name counts (warren_agent_role).
-spec has_rival(warren_agent_fence:status(), From :: binary()) -> boolean().
has_rival(#{region := Region, members := Members, peers := Peers}, From) ->
    Heard = [Name || Name := #{heard := true} <- Peers],
    lists:any(fun(Member) -> Member < Region end, Members -- [From | Heard]).

%% A standby follows the offsets of its role's epoch. A stored journal may lack `prepared`, and have an
%% unfinished promotion.
-spec find_prepared(journal()) -> integer().
find_prepared(#{prepared := Epoch}) -> Epoch;
find_prepared(#{role := {Epoch, _}} = Journal) ->
    case lists:any(fun warren_agent_journal:is_running/1, list_promotions(Journal)) of
        true -> Epoch - 1;
        false -> Epoch
    end.

%% Returns the promotions that have led to the journal's role.
-spec list_promotions(journal()) -> [warren_agent_journal:promotion()].
list_promotions(#{role := Role, promotions := Promotions}) ->
    [Promotion || #{epoch := Epoch, to := To} = Promotion <- Promotions, {Epoch, To} =:= Role].

-spec is_prepared(role(), none | journal()) -> boolean().
is_prepared({Epoch, _} = Role, #{role := Role} = Journal) -> find_prepared(Journal) >= Epoch;
is_prepared(_, _) -> false.

%% Says whether a region that could open has to wait.
-spec awaits_streams(role(), {none | journal(), Boot :: binary()}, integer()) -> boolean().
awaits_streams({Epoch, Primary} = Role, {Journal, Boot}, Now) when is_binary(Primary) ->
    IsFollowing = warren_agent_replication:find_wait(Epoch) =:= unlimited,
    Since = case warren_agent_cache:get(?KEY, none) of
                #{epoch := Epoch, boot := Boot, since := Earlier} when not IsFollowing -> Earlier;
                _ -> Now
            end,
    Waits = not is_prepared(Role, Journal) andalso abs(Now - Since) < ?HOLD
        andalso may_have_streams(warren_agent_replication:last_report()),
    warren_agent_cache:put(?KEY, #{epoch => Epoch, boot => Boot, since => Since, waits => Waits}),
    _ = Since =:= Now andalso warren_agent_worker:wake(warren_agent_replication),
    Waits;
awaits_streams(_, _, _) -> false.

%% An agent that has just taken over has no report yet.
-spec may_have_streams(report()) -> boolean().
may_have_streams(#{streams := Streams}) -> maps:get(count, Streams, unknown) =/= 0;
may_have_streams(_) -> true.

%% Asks the plugin to prepare the streams of a region that could open, or is open. Sooner, the old primary of
%% a switchover would not have closed yet. `from` is the region itself if the journal has no predecessor.
-spec add_opening(map(), warren_agent_fence:status(), none | journal()) -> map().
add_opening(Directive, #{role := {Epoch, Region} = Role, region := Region, peers := Peers} = Status,
            #{role := Role} = Journal) ->
    case not is_prepared(Role, Journal) andalso can_open(Status) of
        true ->
            From = hd([From || #{from := From} <- list_promotions(Journal)] ++ [Region]),
            Opening = #{from => From, closed => is_closed(From, Epoch, Peers),
                        missed => Epoch - 1 - find_prepared(Journal), rival => has_rival(Status, From)},
            Directive#{opening => case warren_agent_replication:find_wait(Epoch) of
                                      none -> Opening;
                                      Wait -> Opening#{following => Wait}
                                  end};
        false -> Directive
    end;
add_opening(Directive, _, _) -> Directive.

-spec can_open(warren_agent_fence:status()) -> boolean().
can_open(#{role := {Epoch, _}, boot := Boot, open := IsOpen}) ->
    case warren_agent_cache:get(?KEY, none) of
        #{epoch := Epoch, boot := Boot} -> true;
        _ -> IsOpen
    end.

%% A region that has closed at a lower epoch may open again.
-spec is_closed(binary(), non_neg_integer(), #{binary() => warren_agent_role:peer()}) -> boolean().
is_closed(Region, Epoch, Peers) ->
    case Peers of
        #{Region := #{heard := true, open := false, role := {Known, _}}} -> Known >= Epoch;
        _ -> false
    end.

%% Has the journal take the plugin's answer at once, and the fence look again while it waits.
-spec record_report(report(), integer()) -> ok.
record_report(Report, Now) ->
    case warren_agent_cache:get(?KEY, none) of
        #{epoch := Epoch, since := Since, waits := true} when abs(Now - Since) < ?HOLD ->
            case Report of
                #{streams := #{prepared := Epoch}} -> warren_agent_worker:wake(warren_agent_promotion);
                _ -> warren_agent_worker:wake(warren_agent_fence)
            end;
        _ -> ok
    end.
