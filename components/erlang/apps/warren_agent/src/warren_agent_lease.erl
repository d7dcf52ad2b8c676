%% The primary's lease, which keeps two regions from being open at once. Pure.
%%
%% It is a leader's lease from a majority, as Spanner has it. A voter grants it to one holder at a time, and
%% stores the grant before it answers. A grant ends when the voter has seen it unchanged for the lease's
%% length, by its own monotonic clock, or when the holder releases it. The holder's brokers count from before
%% it asked, and stop a margin earlier. `model/automatic_failover.pml` checks these rules.
-module(warren_agent_lease).

-export([grant/4, build_renewal/4, find_renewed/3, list_granting/3, usable_ms/1, is_enforced/3,
         is_majority/2, hears_majority/1]).

-type ballot() :: warren_agent_ballot:ballot().
-type grant() :: warren_agent_ballot:grant().
-type view() :: warren_agent_voting:view().

%% Milliseconds of the margin, at least. Half of it is for connections to close, the rest for clocks' drift.
-define(MIN_MARGIN, 1000).

%% Adds a renewal to the ballot, if it may be granted. Waited: milliseconds for which the ballot's grant has
%% been seen unchanged. Released: by region, the epoch below which it has given up its leases.
-spec grant(grant(), ballot(), non_neg_integer(), #{binary() => non_neg_integer()}) -> ballot().
grant(Renewal, Ballot, Waited, Released) ->
    case can_grant(Renewal, maps:get(grant, Ballot, none), Waited, Released) of
        true -> Ballot#{grant => Renewal};
        false -> Ballot
    end.

%% A voter without a grant may have lost one with its disks.
-spec can_grant(grant(), none | grant(), non_neg_integer(), #{binary() => non_neg_integer()}) -> boolean().
can_grant(#{ms := Length}, none, Waited, _) -> Waited >= Length;
can_grant(#{holder := To} = Renewal, #{holder := Holder, epoch := Epoch, ms := Length} = Last, Waited,
          Released) ->
    rank(Renewal) > rank(Last) andalso
        (To =:= Holder orelse Waited >= Length orelse maps:get(Holder, Released, 0) > Epoch).

-spec rank(grant()) -> {non_neg_integer(), binary(), non_neg_integer()}.
rank(#{epoch := Epoch, holder := Holder, clock := Clock}) -> {Epoch, Holder, Clock}.

%% Returns the primary's next request. Elapsed: milliseconds since its last one. The voters' clocks count too,
%% since the primary may have lost its own with its disks.
-spec build_renewal(ballot(), pos_integer(), boolean(), view()) -> grant().
build_renewal(Ballot, Elapsed, Healthy,
              #{region := Region, role := {Epoch, _}, automatic := #{lease_ms := Length}} = View) ->
    #{holder => Region, epoch => Epoch, ms => Length, healthy => Healthy,
      clock => lists:max([0 | maps:values(collect_clocks(Ballot, View))]) + Elapsed}.

%% By voter, the clock of the last renewal that it has granted to the present primary.
-spec collect_clocks(ballot(), view()) -> #{binary() => non_neg_integer()}.
collect_clocks(Ballot, #{region := Region, role := {Epoch, Primary}, peers := Peers}) ->
    #{Voter => Clock || Voter := #{grant := #{holder := Holder, epoch := At, clock := Clock}}
                            <- Peers#{Region => Ballot},
                        {At, Holder} =:= {Epoch, Primary}}.

%% Returns the last of the requests that were asked which a majority has granted, or later ones of them.
-spec find_renewed([non_neg_integer()], ballot(), view()) -> none | non_neg_integer().
find_renewed(Asked, Ballot, View) ->
    Granted = maps:values(list_granting(Asked, Ballot, View)),
    case [Clock || Clock <- Granted, is_majority([Later || Later <- Granted, Later >= Clock], View)] of
        [] -> none;
        Clocks -> lists:max(Clocks)
    end.

%% Returns the voters that have granted one of these requests, each with its clock.
-spec list_granting([non_neg_integer()], ballot(), view()) -> #{binary() => non_neg_integer()}.
list_granting(Asked, Ballot, View) ->
    maps:filter(fun(_, Clock) -> lists:member(Clock, Asked) end, collect_clocks(Ballot, View)).

%% Returns for how many milliseconds after its request the holder stays open.
-spec usable_ms(pos_integer()) -> integer().
usable_ms(Length) -> Length - max(?MIN_MARGIN, Length div 10).

%% Says whether the primary closes without a majority's lease. Vouched: a person has made this epoch, and
%% said that the regions which it lacks are lost. That holds until a majority is back.
-spec is_enforced(ballot(), Vouched :: boolean(), view()) -> boolean().
is_enforced(#{armed := Armed, leased := Leased}, Vouched, #{role := {Epoch, _}, open := Open} = View) ->
    Armed andalso not (Vouched andalso Leased < Epoch andalso (Open orelse not hears_majority(View))).

%% Says whether so many voters are a majority.
-spec is_majority(list(), view()) -> boolean().
is_majority(Some, #{automatic := #{voters := Voters}}) -> 2 * length(Some) > length(Voters).

-spec hears_majority(view()) -> boolean().
hears_majority(#{region := Region, peers := Peers} = View) ->
    is_majority([Region | [Voter || Voter := #{heard := true} <- Peers]], View).
