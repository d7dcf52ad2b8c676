%% Keeps the sync record in the regions' ballots: which standby has all that the primary's synchronous queues
%% have confirmed. Pure. warren_replication_sync_state proposes it, and `model/synchronous.pml` checks both.
%%
%% It is Patroni's /sync key, with the voters as the store: a record counts once a majority has it, and only
%% the standby that it names is elected. As an acceptor does in Paxos, a voter takes no record after it has
%% voted, until the candidate has withdrawn. Without voters a record counts once any standby has it, and
%% so a promotion has to ask all of them.
-module(warren_agent_sync_record).

-export([advance/3, is_in_force/2, is_eligible/3, describe/2]).

-export_type([sync_record/0, report/0]).

-type ballot() :: warren_agent_ballot:ballot().
-type view() :: warren_agent_voting:view().
%% standby: empty for nobody. without_standby: `refuse`, `continue`, or `off` once no queue is synchronous.
-type sync_record() :: #{epoch := non_neg_integer(), serial := non_neg_integer(), id := binary(),
                         primary := binary(), standby := binary(), without_standby := binary()}.
%% latest: the highest that any region is known to have. recorded: whether it is this primary's, and counts.
%% proven: whether this standby has all messages, by the word of enough regions. inherited: the former
%% primary of which that was so when this region was promoted.
-type report() :: #{latest := none | sync_record(), recorded := boolean(), proven := boolean(),
                    inherited := none | binary()}.

-define(OFF, <<"off">>).
%% In the place of the candidate of a vote.
-define(WITHDRAWN, <<>>).

-spec advance(ballot(), IsStanding :: boolean(), view()) -> ballot().
advance(#{sync_epoch := Later} = Ballot, _, #{role := {Epoch, _}}) when Later > Epoch -> Ballot;
advance(Ballot, IsStanding, #{role := {Epoch, _}} = View) ->
    case find_latest(Ballot, View) =/= none orelse is_map(maps:get(synchronous, View, off)) of
        false -> Ballot;
        true ->
            Current = note_inheritance(Ballot#{sync_epoch => Epoch}, View),
            accept_record(withdraw_vote(Current, IsStanding, View), View)
    end.

%% The regions that know of the promotion take no more records of the former primary.
-spec note_inheritance(ballot(), view()) -> ballot().
note_inheritance(Ballot, #{region := Region, role := {Epoch, Region}, peers := Peers} = View) ->
    Voters = case Ballot of #{elected := #{epoch := Epoch, to := Region, votes := All}} -> All; _ -> [] end,
    Final = lists:usort([Region | Voters] ++ [Peer || Peer := #{sync_epoch := At} <- Peers, At >= Epoch]),
    maybe
        #{epoch := Earlier, primary := From, standby := Region} = Latest ?= find_latest(Ballot, View),
        true ?= Earlier < Epoch andalso is_conclusive(Final, Latest, Ballot, View),
        Ballot#{inherited => #{epoch => Epoch, from => From}}
    else
        _ -> Ballot
    end;
note_inheritance(Ballot, _) -> Ballot.

%% Says whether one of these regions would have a later record, if one counted.
-spec is_conclusive([binary()], sync_record(), ballot(), view()) -> boolean().
is_conclusive(Regions, #{primary := Primary, without_standby := Choice}, #{armed := Armed},
              #{members := Members} = View) ->
    lists:member(Primary, Regions) orelse
        case Armed andalso is_map(maps:get(automatic, View)) of
            true -> warren_agent_lease:is_majority(Regions, View);
            false -> Choice =:= <<"refuse">> andalso Members -- [Primary | Regions] =:= []
        end.

%% A candidate that has not won never counts a vote that it has withdrawn.
-spec withdraw_vote(ballot(), IsStanding :: boolean(), view()) -> ballot().
withdraw_vote(#{elected := #{epoch := Won}} = Ballot, _, #{role := {Epoch, _}}) when Won > Epoch -> Ballot;
withdraw_vote(#{vote := #{epoch := Voted, for := Candidate} = Vote} = Ballot, IsStanding,
              #{region := Region, role := {Epoch, _}, peers := Peers}) when Voted > Epoch ->
    IsVoid = case Peers of
                 _ when Candidate =:= Region -> not IsStanding;
                 #{Candidate := #{epoch := Epoch, vote := #{epoch := At, for := ?WITHDRAWN}}} -> At >= Voted;
                 _ -> false
             end,
    case IsVoid of
        true -> Ballot#{vote := Vote#{for := ?WITHDRAWN}};
        false -> Ballot
    end;
withdraw_vote(Ballot, _, _) -> Ballot.

-spec accept_record(ballot(), view()) -> ballot().
accept_record(Ballot, #{role := {Epoch, Primary}} = View) ->
    maybe
        none ?= find_candidate(Ballot, View),
        #{epoch := Epoch, primary := Primary} = Offer ?= find_offer(Ballot, View),
        true ?= rank_record(Offer) > rank_record(maps:get(sync, Ballot, none)),
        Ballot#{sync => Offer}
    else
        _ -> Ballot
    end.

-spec find_offer(ballot(), view()) -> none | sync_record().
find_offer(Ballot, #{region := Region, role := {Epoch, Region}} = View) ->
    case {View, find_latest(Ballot, View)} of
        {#{synchronous := #{proposal := Proposal}}, _} -> Proposal;
        {#{synchronous := off}, #{serial := Serial, without_standby := Choice}} when Choice =/= ?OFF ->
            #{epoch => Epoch, serial => Serial + 1, id => <<>>, primary => Region, standby => <<>>,
              without_standby => ?OFF};
        _ -> none
    end;
find_offer(_, #{role := {_, Primary}, peers := Peers}) -> maps:get(sync, maps:get(Primary, Peers, #{}), none).

%% Returns the candidate that may still win with this region's vote.
-spec find_candidate(ballot(), view()) -> none | binary().
find_candidate(#{armed := true, vote := #{epoch := Voted, for := Candidate}}, #{role := {Epoch, _}})
  when Voted > Epoch, Candidate =/= ?WITHDRAWN ->
    Candidate;
find_candidate(_, _) -> none.

-spec find_latest(ballot(), view()) -> none | sync_record().
find_latest(Ballot, #{peers := Peers}) ->
    Records = [none | [Record || #{sync := Record} <- [Ballot | maps:values(Peers)]]],
    element(2, lists:max([{rank_record(Record), Record} || Record <- Records])).

-spec rank_record(none | sync_record()) -> {non_neg_integer(), non_neg_integer()}.
rank_record(none) -> {0, 0};
rank_record(#{epoch := Epoch, serial := Serial}) -> {Epoch, Serial}.

-spec is_in_force(ballot(), view()) -> boolean().
is_in_force(Ballot, View) ->
    case find_latest(Ballot, View) of
        #{without_standby := Choice} -> Choice =/= ?OFF;
        none -> false
    end.

%% Says whether this region may vote for a standby, which may be itself.
-spec is_eligible(binary(), ballot(), view()) -> boolean().
is_eligible(Standby, Ballot, View) ->
    not is_in_force(Ballot, View)
        orelse is_named(Standby, Ballot, View)
        andalso lists:member(find_candidate(Ballot, View), [none, Standby]).

%% A standby may have lost its replica since it was named.
-spec is_named(binary(), ballot(), view()) -> boolean().
is_named(Region, _, #{region := Region, complete_until := none}) -> false;
is_named(Standby, Ballot, #{role := {Epoch, _}} = View) ->
    case find_latest(Ballot, View) of
        #{epoch := Epoch, standby := Standby} -> true;
        _ -> false
    end.

-spec describe(ballot(), view()) -> report().
describe(Ballot, #{region := Region, role := {Epoch, _}, peers := Peers} = View) ->
    Latest = find_latest(Ballot, View),
    Heard = [Region | [Peer || Peer := #{heard := true, sync_epoch := At} <- Peers, At =:= Epoch]],
    #{latest => Latest, recorded => is_recorded(Latest, Ballot, View),
      proven => is_named(Region, Ballot, View) andalso is_conclusive(Heard, Latest, Ballot, View),
      inherited => case Ballot of #{inherited := #{epoch := Epoch, from := From}} -> From; _ -> none end}.

%% A primary that is open without ever having had the lease is so on a person's word: the voters are lost.
-spec is_recorded(none | sync_record(), ballot(), view()) -> boolean().
is_recorded(#{epoch := Epoch, without_standby := Choice} = Record,
            #{sync := Record, armed := Armed, leased := Leased},
            #{region := Region, role := {Epoch, Region}, open := true, peers := Peers} = View) ->
    Holders = [Peer || Peer := #{sync := Held} <- Peers, Held =:= Record],
    case Armed andalso Leased >= Epoch andalso is_map(maps:get(automatic, View)) of
        true -> warren_agent_lease:is_majority([Region | Holders], View);
        false -> Choice =:= <<"continue">> orelse Holders -- maps:get(members, View) =/= Holders
    end;
is_recorded(_, _, _) -> false.
