%% One turn of a voter: renews or grants the lease (warren_agent_lease), and takes part in an election
%% (warren_agent_election). Pure. The caller stores the new ballot; only then does it tell it, or act.
-module(warren_agent_voting).

-export([new_memory/0, is_renewal_due/2, advance/3, build_statement/3, describe/3]).

-export_type([view/0, memory/0, action/0]).

-type ballot() :: warren_agent_ballot:ballot().
%% members: the regions that can be primary. open: whether this one is. now: monotonic milliseconds, read
%% after the ballot and the peers; wall: milliseconds since 1970. peers: the other voters' statements, each
%% with `heard` and `open`. complete_until: of the replica of the primary, by `wall`.
%% synchronous: what the plugin reports of synchronous queues. alarm: whether this standby has one.
%% outdated: whether it lacks something that the stack has declared in the primary.
%% brokers: only when a renewal is due. tokens: by broker (warren_watchdog_state); leased: whether the lease
%% lasts in any of them; limited: whether each closes when its lease ends; stalled, alarm: see
%% warren_agent_ballot:statement(); vouched: see warren_agent_lease:is_enforced/3.
-type view() :: #{region := binary(), members := [binary()], role := {non_neg_integer(), binary()},
                  open := boolean(), now := integer(), wall := integer(), peers := #{binary() => map()},
                  automatic := off | warren_agent_config:automatic(), pause := warren_agent_ballot:pause(),
                  complete_until := none | integer(), synchronous => unknown | off | map(),
                  alarm := boolean(), outdated => boolean(),
                  brokers => #{tokens := term(), leased := boolean(), limited := boolean(),
                               stalled := boolean(), alarm := boolean(), vouched := boolean()}}.
%% What an agent forgets when it restarts. granted_at: since when it has seen the ballot's grant.
%% evidence: see warren_agent_suspicion. condition: this region's `stalled` and `alarm`.
%% asked: by clock, the tokens of its own last requests.
%% arrivals: clock and `wall` of the renewals that the replica has not passed yet, newest first.
%% released: see warren_agent_ballot:statement().
-type memory() :: #{released := non_neg_integer(), atom() => term()}.
-type action() :: {extend, Epoch :: non_neg_integer(), Tokens :: term(), Milliseconds :: integer()}
                | {promote, warren_agent_ballot:elected()}.

%% Milliseconds between two renewals.
-define(RENEW_EVERY, 1000).
-define(MAX_ASKED, 60).
-define(MAX_ARRIVALS, 600).

-spec new_memory() -> memory().
new_memory() -> #{released => 0}.

-spec is_renewal_due(memory(), view()) -> boolean().
is_renewal_due(Memory, #{region := Region, role := {_, Region} = Role, automatic := #{}, now := Now}) ->
    case Memory of
        #{role := Role, asked_at := Last} when is_integer(Last) -> Now - Last >= ?RENEW_EVERY;
        _ -> true
    end;
is_renewal_due(_, _) -> false.

-spec advance(ballot(), memory(), view()) -> {ballot(), memory(), [action()]}.
%% Another agent of the region has acted in a later epoch.
advance(#{epoch := Later} = Ballot, #{released := Released}, #{role := {Epoch, _}}) when Later > Epoch ->
    {Ballot, #{released => Released}, []};
%% Grants go on, since the regions get a new configuration at different times.
advance(Stored, Memory, #{automatic := off} = View) ->
    {Ballot, Next} = follow_primary(Stored#{armed := false}, observe(Stored, Memory, View), View),
    {warren_agent_sync_record:advance(Ballot, false, View),
     (note_conditions(Next, View))#{suspicion := none, prevote := false, stood_at := none}, []};
advance(Stored, Memory, #{region := Region, role := {Epoch, Primary}} = View) ->
    Observed = observe(Stored, Memory, View),
    Learned = warren_agent_sync_record:advance(learn_from_peers(Stored#{epoch := Epoch}, View),
                                               map_get(stood_at, Observed) =/= none, View),
    {Granted, Noted, Extensions} =
        if Primary =:= Region -> renew_lease(Learned, Observed, View);
           true -> erlang:append_element(follow_primary(Learned, Observed, View), [])
        end,
    Judged = note_conditions(Noted, View),
    {Ballot, Stance} = warren_agent_election:take_part(Granted, find_suspicion(Granted, Judged, View),
                                                       map_get(stood_at, Judged), View),
    Promotions = [{promote, Elected} || #{stood_at := Since} <- [Stance], Since =/= none,
                                        #{vote := #{epoch := Voted}, elected := #{epoch := Won} = Elected}
                                            <- [Ballot], Won =:= Voted],
    {Ballot, maps:merge(Judged, Stance), Extensions ++ Promotions}.

-spec observe(ballot(), memory(), view()) -> memory().
observe(Ballot, #{role := Role} = Memory, #{role := Role} = View) -> note_grant(Ballot, Memory, View);
observe(Ballot, Memory, #{role := Role, now := Now} = View) ->
    note_grant(Ballot, Memory#{role => Role, evidence => warren_agent_suspicion:new(Now), asked => #{},
                               arrivals => [], asked_at => none, renewed => none, suspicion => none,
                               condition => #{stalled => false, alarm => false}, prevote => false,
                               stood_at => none}, View).

-spec note_grant(ballot(), memory(), view()) -> memory().
note_grant(Ballot, #{arrivals := Arrivals, evidence := Evidence} = Memory,
           #{role := {Epoch, Primary}, peers := Peers, now := Now, wall := Wall}) ->
    case {maps:get(grant, Ballot, none), maps:get(grant, Memory, unseen)} of
        {Same, Same} -> Memory;
        {#{holder := Primary, epoch := Epoch, clock := Clock, healthy := Healthy, ms := Length} = Grant, _} ->
            %% A primary that has opened on a person's word has no lease, and is not suspected for that.
            IsOpen = maps:get(open, maps:get(Primary, Peers, #{}), false),
            IsBack = Now - maps:get(granted_at, Memory, Now) >= Length,
            Memory#{grant => Grant, granted_at => Now,
                    evidence := if IsBack -> warren_agent_suspicion:note_return(Now, Evidence);
                                   Healthy; IsOpen -> warren_agent_suspicion:note_healthy(Now, Evidence);
                                   true -> Evidence
                                end,
                    arrivals := lists:sublist([{Clock, Wall} | Arrivals], ?MAX_ARRIVALS)};
        {Grant, _} -> Memory#{grant => Grant, granted_at => Now}
    end.

-spec learn_from_peers(ballot(), view()) -> ballot().
learn_from_peers(#{armed := Armed} = Ballot, #{role := {Epoch, _}, peers := Peers, wall := Wall}) ->
    Known = case Ballot of #{elected := #{epoch := Own}} -> Own; _ -> 0 end,
    Later = [{Won, Elected} || _ := #{elected := #{epoch := Won} = Elected} <- Peers,
                               Won > Known, Won =< Epoch],
    Arming = [Voter || Voter := #{heard := true, armed := true} <- Peers],
    Learned = Ballot#{armed := Armed orelse Arming =/= []},
    case Later of
        [] -> Learned;
        _ -> Learned#{elected => (element(2, lists:max(Later)))#{at := Wall}}
    end.

-spec follow_primary(ballot(), memory(), view()) -> {ballot(), memory()}.
follow_primary(Ballot, Memory, #{role := {Epoch, Primary}, peers := Peers, now := Now} = View) ->
    case maps:get(Primary, Peers, #{}) of
        #{grant := #{holder := Primary, epoch := Epoch} = Renewal} ->
            {Granted, Noted} = grant(Renewal, Ballot, Memory, View),
            note_replica(Granted, Noted, View);
        #{epoch := _} -> {Ballot, Memory};
        %% It takes no part: it has another configuration, or is too busy to store its ballot.
        #{heard := true} ->
            Evidence = warren_agent_suspicion:note_healthy(Now, map_get(evidence, Memory)),
            {Ballot, Memory#{evidence := Evidence}};
        _ -> {Ballot, Memory}
    end.

-spec grant(warren_agent_ballot:grant(), ballot(), memory(), view()) -> {ballot(), memory()}.
grant(Renewal, Ballot, #{granted_at := Since, released := Own} = Memory,
      #{region := Region, peers := Peers, now := Now} = View) ->
    Released = #{Voter => Epoch || Voter := #{released := Epoch} <- Peers},
    Granted = warren_agent_lease:grant(Renewal, Ballot, Now - Since, Released#{Region => Own}),
    {Granted, note_grant(Granted, Memory, View)}.

%% A round of the replication that began after a renewal had arrived has all that was confirmed before it.
-spec note_replica(ballot(), memory(), view()) -> {ballot(), memory()}.
note_replica(Ballot, #{arrivals := Arrivals} = Memory, #{role := {Epoch, _}, complete_until := Until}) ->
    case lists:splitwith(fun({_, Wall}) -> Until =:= none orelse Wall > Until end, Arrivals) of
        {_, []} -> {Ballot, Memory};
        {Later, [{Clock, _} | _]} ->
            {Ballot#{complete => #{epoch => Epoch, clock => Clock}}, Memory#{arrivals := Later}}
    end.

-spec renew_lease(ballot(), memory(), view()) -> {ballot(), memory(), [action()]}.
renew_lease(Ballot, Memory, #{role := {Epoch, _}, automatic := #{lease_ms := Length}} = View) ->
    {Asking, #{asked := Asked, renewed := Last} = Noted} = request_renewal(Ballot, Memory, View),
    Extend = fun(Tokens) -> {extend, Epoch, Tokens, warren_agent_lease:usable_ms(Length)} end,
    Unenforced = [Extend(Tokens) || #{brokers := #{tokens := Tokens, vouched := Vouched}} <- [View],
                                    not warren_agent_lease:is_enforced(Asking, Vouched, View)],
    case warren_agent_lease:find_renewed(maps:keys(Asked), Asking, View) of
        Clock when is_integer(Clock), Last =:= none orelse Clock > Last ->
            {Asking#{leased := Epoch}, Noted#{renewed := Clock},
             [Extend(map_get(Clock, Asked)) | Unenforced]};
        _ -> {Asking, Noted, Unenforced}
    end.

-spec request_renewal(ballot(), memory(), view()) -> {ballot(), memory()}.
request_renewal(Ballot, #{asked := Asked, asked_at := Last} = Memory,
                #{brokers := #{tokens := Tokens, leased := Leased}, now := Now} = View) ->
    %% Busy processors may cost the lease for a moment. A primary that hears its voters gets it back.
    Healthy = Leased orelse is_trusted_by_majority(View),
    Elapsed = if Last =:= none -> ?RENEW_EVERY; true -> max(1, Now - Last) end,
    #{clock := Clock} = Renewal = warren_agent_lease:build_renewal(Ballot, Elapsed, Healthy, View),
    case grant(Renewal, arm_if_ready(Ballot, Memory, View), Memory#{asked_at := Now}, View) of
        {#{grant := Renewal} = Granted, Noted} ->
            Recent = lists:sublist(lists:reverse(lists:sort(maps:keys(Asked))), ?MAX_ASKED),
            {Granted, Noted#{asked := (maps:with(Recent, Asked))#{Clock => Tokens}}};
        Refused -> Refused
    end;
request_renewal(Ballot, Memory, _) -> {Ballot, Memory}.

-spec is_trusted_by_majority(view()) -> boolean().
is_trusted_by_majority(#{region := Region, role := {Epoch, _}, peers := Peers} = View) ->
    Trusting = [Voter || Voter := #{heard := true, suspects := false, epoch := At} <- Peers, At =:= Epoch],
    warren_agent_lease:is_majority([Region | Trusting], View).

%% Only when all voters grant, so that none of them is needed at once.
-spec arm_if_ready(ballot(), memory(), view()) -> ballot().
arm_if_ready(#{armed := Armed} = Ballot, #{asked := Asked},
             #{brokers := #{limited := Limited}, automatic := #{voters := Voters}} = View) ->
    Granting = warren_agent_lease:list_granting(maps:keys(Asked), Ballot, View),
    Ballot#{armed := Armed orelse (Limited andalso map_size(Granting) =:= length(Voters))}.

%% Notes this region's condition, and the primary's.
-spec note_conditions(memory(), view()) -> memory().
note_conditions(#{condition := Last, evidence := Evidence} = Memory,
                #{region := Region, role := {_, Primary}, peers := Peers, now := Now} = View) ->
    Own = case View of
              #{brokers := Brokers} -> maps:with([stalled, alarm], Brokers);
              _ when Primary =:= Region -> Last;
              #{alarm := Alarm} -> #{stalled => false, alarm => Alarm}
          end,
    OfPrimary = maps:get(Primary, Peers#{Region => Own#{open => map_get(open, View)}}, #{}),
    Memory#{condition := Own, evidence := warren_agent_suspicion:note_condition(OfPrimary, Now, Evidence)}.

-spec find_suspicion(ballot(), memory(), view()) -> warren_agent_suspicion:suspicion().
find_suspicion(#{armed := false}, _, _) -> none;
find_suspicion(_, #{evidence := Evidence, condition := #{alarm := Alarm}}, View) ->
    warren_agent_suspicion:judge(Evidence, Alarm, View).

%% Returns what the voter tells the others; none while it has no part.
-spec build_statement(ballot(), memory(), view()) -> none | warren_agent_ballot:statement().
build_statement(Ballot,
                #{suspicion := Suspicion, prevote := Prevote, stood_at := StoodAt, released := Released,
                  condition := #{stalled := Stalled, alarm := Alarm}},
                #{automatic := Automatic, role := {_, Primary}, peers := Peers, pause := Pause} = View) ->
    case Automatic =/= off orelse is_map_key(epoch, maps:get(Primary, Peers, #{})) of
        true -> Ballot#{suspects => Suspicion =/= none, prevote => Prevote, standing => StoodAt =/= none,
                        stalled => Stalled, alarm => Alarm, released => Released, pause => Pause,
                        outdated => maps:get(outdated, View, false)};
        false when is_map_key(sync_epoch, Ballot) -> maps:with([sync, sync_epoch], Ballot);
        false -> none
    end;
build_statement(_, _, _) -> none.

%% Returns the voter for the pages; none without dr.automatic. lag_seconds: by standby.
%% stalled_seconds: for how long the primary has said that it confirms nothing.
-spec describe(ballot(), memory(), view()) -> none | map().
describe(#{armed := Armed} = Ballot, #{suspicion := Suspicion, evidence := Evidence},
         #{automatic := #{voters := Voters}, region := Region, members := Members, role := {_, Primary},
           peers := Peers, pause := Pause, now := Now} = View) ->
    Obstacle = warren_agent_election:find_obstacle(Ballot, Suspicion, View),
    #{armed => Armed, pause => Pause, suspects => Suspicion =/= none, suspicion => Suspicion,
      stalled_seconds => warren_agent_suspicion:stalled_ms(Evidence, Now) / 1000,
      obstacle => if Obstacle =:= none -> null; true -> Obstacle end,
      elected => maps:get(elected, Ballot, null), settings => map_get(automatic, View),
      voters => #{Voter => case maps:get(Voter, Peers, #{}) of
                               #{heard := true, epoch := _} -> true;
                               _ -> Voter =:= Region
                           end || Voter <- Voters},
      lag_seconds => #{Standby => Lag / 1000
                       || Standby <- Members -- [Primary],
                          Lag <- [warren_agent_election:lag_ms(Standby, Ballot, View)], is_integer(Lag)}};
describe(_, _, _) -> none.
