%% Elects a standby when the primary is lost or stalled (warren_agent_suspicion). Pure.
%%
%% It is Raft's election with its pre-vote, and an epoch is a term: one vote for each, stored before it is
%% told, for a candidate that is as complete as the voter. The winner only gets the role; it opens when it has
%% the lease (warren_agent_lease).
-module(warren_agent_election).

-export([take_part/4, find_obstacle/3, lag_ms/3]).

-export_type([stance/0, obstacle/0]).

-type ballot() :: warren_agent_ballot:ballot().
-type view() :: warren_agent_voting:view().
-type suspicion() :: warren_agent_suspicion:suspicion().
%% stood_at: when this region last asked for votes at a new epoch; none unless it is standing.
-type stance() :: #{suspicion := suspicion(), prevote := boolean(), stood_at := none | integer()}.
-type obstacle() :: paused | hold_down | alarm | no_majority | lag | unsynchronized | outdated | undecided.

%% Milliseconds before a candidate whose votes were split stands again.
-define(ELECTION_TIMEOUT, 3000).

%% Returns the ballot with this region's vote, and with `elected` if it has won; and its stance.
-spec take_part(ballot(), suspicion(), StoodAt :: none | integer(), view()) -> {ballot(), stance()}.
take_part(Ballot, Suspicion, StoodAt, #{region := Region} = View) ->
    Prevote = Suspicion =/= none andalso find_own_obstacle(Ballot, Suspicion, View) =:= none,
    Stance = #{suspicion => Suspicion, prevote => Prevote, stood_at => none},
    case Prevote andalso list_candidates(Ballot, View) of
        false -> {Ballot, Stance};
        Candidates ->
            Supported = warren_agent_lease:is_majority([Region | list_voters(prevote, View)], View),
            %% While a failing primary still runs, its standbys take turns at being the most complete.
            Stands = Supported andalso lists:member(Region, Candidates)
                andalso (StoodAt =/= none orelse hd(Candidates) =:= Region),
            case {vote_for_other(Ballot, Candidates, View), Stands} of
                {Ballot, true} ->
                    {Standing, Since} = stand(Ballot, StoodAt, View),
                    {count_votes(Standing, View), Stance#{stood_at := Since}};
                {Voted, _} -> {Voted, Stance}
            end
    end.

%% A lost primary has closed, so holding its successor down would leave no region open.
-spec find_own_obstacle(ballot(), suspicion(), view()) -> none | paused | alarm | hold_down.
find_own_obstacle(_, _, #{pause := #{paused := true}}) -> paused;
find_own_obstacle(_, alarm, _) -> alarm;
find_own_obstacle(#{elected := #{epoch := Won, at := At}}, stalled,
                  #{role := {Epoch, _}, wall := Wall, automatic := #{hold_down_ms := HoldDown}})
  when Won =< Epoch, abs(Wall - At) < HoldDown ->
    hold_down;
find_own_obstacle(_, _, _) -> none.

%% The other voters that say so of the present epoch.
-spec list_voters(suspects | prevote | alarm, view()) -> [binary()].
list_voters(Key, View) -> [Voter || Voter := #{Key := true} <- select_current_peers(View)].

-spec select_current_peers(view()) -> #{binary() => map()}.
select_current_peers(#{role := {Epoch, _}, peers := Peers}) ->
    #{Voter => Peer || Voter := #{heard := true, epoch := At} = Peer <- Peers, At =:= Epoch}.

%% The standbys that would vote and may be promoted, this one included: the most complete first.
-spec list_candidates(ballot(), view()) -> [binary()].
list_candidates(Ballot, #{region := Region, role := {_, Primary}, members := Members,
                          automatic := #{max_lag_ms := MaxLag}} = View) ->
    Lags = [{lag_ms(Name, Ballot, View), Name}
            || Name <- [Region | list_voters(prevote, View)], Name =/= Primary, lists:member(Name, Members),
               warren_agent_sync_record:is_eligible(Name, Ballot, View), not is_outdated(Name, View)],
    [Name || {Lag, Name} <- lists:sort(Lags), is_integer(Lag), Lag =< MaxLag].

-spec is_outdated(binary(), view()) -> boolean().
is_outdated(Region, #{region := Region} = View) -> maps:get(outdated, View, false);
is_outdated(Standby, #{peers := Peers}) -> maps:get(outdated, maps:get(Standby, Peers), false).

%% Returns how far a standby's replica is behind the last renewal that any voter has granted, by the
%% primary's clock; unknown if it has not been complete at this epoch.
-spec lag_ms(binary(), ballot(), view()) -> non_neg_integer() | unknown.
lag_ms(Standby, Ballot, #{region := Region, role := {Epoch, _}, peers := Peers}) ->
    All = Peers#{Region => Ballot},
    case All of
        #{Standby := #{complete := #{epoch := Epoch, clock := Complete}}} ->
            lists:max([Complete | [Clock || _ := #{grant := #{epoch := At, clock := Clock}} <- All,
                                            At =:= Epoch]]) - Complete;
        _ -> unknown
    end.

-spec vote_for_other(ballot(), [binary()], view()) -> ballot().
vote_for_other(Ballot, Candidates, #{region := Region, role := {Epoch, _}, peers := Peers} = View) ->
    Voted = max(Epoch, voted_epoch(Ballot)),
    %% A number is less than an atom. The synchronous standby need not be the most complete one, and no
    %% candidate need be as complete as a standby that can't stand.
    Own = case warren_agent_sync_record:is_in_force(Ballot, View) orelse is_outdated(Region, View) of
              true -> unknown;
              false -> lag_ms(Region, Ballot, View)
          end,
    case [Vote || Name <- Candidates,
                  #{Name := #{standing := true, vote := #{epoch := At, for := For} = Vote}} <- [Peers],
                  For =:= Name, At > Voted, lag_ms(Name, Ballot, View) =< Own] of
        [Best | _] -> Ballot#{vote => Best};
        [] -> Ballot
    end.

-spec voted_epoch(map()) -> non_neg_integer().
voted_epoch(#{vote := #{epoch := Epoch}}) -> Epoch;
voted_epoch(_) -> 0.

%% A candidate keeps its epoch until the votes are split, so that failed elections use up few.
-spec stand(ballot(), none | integer(), view()) -> {ballot(), integer()}.
stand(Ballot, StoodAt, #{region := Region, role := {Epoch, _}, peers := Peers, now := Now}) ->
    Voted = voted_epoch(Ballot),
    Own = Voted > Epoch andalso map_get(for, map_get(vote, Ballot)) =:= Region,
    Split = [] =/= [At || _ := #{vote := #{epoch := At, for := For}} <- Peers, At >= Voted, For =/= Region],
    if Own, is_integer(StoodAt), not Split orelse Now - StoodAt < ?ELECTION_TIMEOUT -> {Ballot, StoodAt};
       Own, not Split -> {Ballot, Now};
       true ->
            Next = lists:max([Epoch, Voted | lists:map(fun voted_epoch/1, maps:values(Peers))]) + 1,
            {Ballot#{vote => #{epoch => Next, for => Region}}, Now}
    end.

-spec count_votes(ballot(), view()) -> ballot().
count_votes(#{vote := #{epoch := Epoch} = Own} = Ballot,
            #{region := Region, role := {_, Primary}, peers := Peers, wall := Wall} = View) ->
    Votes = lists:sort([Region | [Voter || Voter := #{vote := Vote} <- Peers, Vote =:= Own]]),
    case warren_agent_lease:is_majority(Votes, View) of
        true -> Ballot#{elected => #{epoch => Epoch, from => Primary, to => Region, votes => Votes,
                                     lag_ms => lag_ms(Region, Ballot, View), at => Wall}};
        false -> Ballot
    end.

%% Says why a voter that suspects the primary sees no promotion; none if another voter has no suspicion, so
%% that only a link may be broken.
-spec find_obstacle(ballot(), suspicion(), view()) -> none | obstacle().
find_obstacle(_, none, _) -> none;
find_obstacle(Ballot, Suspicion, #{region := Region, role := {_, Primary}, members := Members} = View) ->
    Suspecting = [Region | list_voters(suspects, View)],
    Willing = [Region | list_voters(prevote, View)],
    case {warren_agent_lease:hears_majority(View), warren_agent_lease:is_majority(Suspecting, View),
          find_own_obstacle(Ballot, Suspicion, View)} of
        {false, _, _} -> no_majority;
        {_, false, _} -> none;
        {_, _, none} ->
            Refusing = [Name || Name <- Suspecting -- [Primary | Willing], lists:member(Name, Members)],
            case {warren_agent_lease:is_majority(Willing, View), list_candidates(Ballot, View)} of
                {false, _} -> explain_refusal(View);
                {_, []} when Refusing =/= [] -> explain_refusal(View);
                {_, []} -> explain_no_candidate(Willing, Ballot, View);
                _ -> undecided
            end;
        {_, _, Own} -> Own
    end.

%% Says why other voters suspect the primary and would not vote. A pause reaches all that hear each other.
-spec explain_refusal(view()) -> alarm | hold_down.
explain_refusal(View) ->
    case list_voters(alarm, View) of
        [] -> hold_down;
        _ -> alarm
    end.

-spec explain_no_candidate([binary()], ballot(), view()) -> lag | unsynchronized | outdated.
explain_no_candidate(Willing, Ballot, View) ->
    Eligible = [Name || Name <- Willing, warren_agent_sync_record:is_eligible(Name, Ballot, View)],
    case lists:any(fun(Name) -> is_outdated(Name, View) end, Eligible) of
        true -> outdated;
        false when Eligible =:= [] -> unsynchronized;
        false -> lag
    end.
