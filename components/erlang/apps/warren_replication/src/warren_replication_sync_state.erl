%% Which standbys a confirm has to wait for. Pure.
%%
%% The rules are those of Patroni's synchronous_mode with one synchronous standby, and the sync record is its
%% /sync key: only the standby that it names may be elected.
%%
%%   1. A standby is named only after confirms have begun to wait for it, and it has caught up since.
%%   2. Confirms stop waiting for it only after a record without it is recorded (warren_agent_sync_record).
%%   3. With `refuse`, which is synchronous_mode_strict, they always wait for some standby.
%%
%% While it is not known which record counts, they wait for all standbys.
-module(warren_replication_sync_state).

-export([new/1, advance/2, record_audit/3, is_enough/2, needs_audit/1, describe/2]).

-export_type([state/0, sync_record/0, view/0]).

%% standby: empty for nobody. id: tells it from another proposal with the same serial number.
-type sync_record() :: #{epoch := non_neg_integer(), serial := pos_integer(), id := binary(),
                         primary := binary(), standby := binary(), without_standby := binary()}.
%% live: the standbys that answer in time. id: a new one for each call. agent: none unless the region is the
%% open primary; `latest` is the highest record that any region has, and `settled` that no restore is running.
-type view() :: #{live := [binary()], id := binary(), epoch := non_neg_integer(),
                  agent := none | #{latest := none | sync_record(), recorded := boolean(),
                                    settled := boolean()}}.

%% proposal: the last record that it made. trusted: no election can go by a record of another standby.
%% without_standby: confirms wait for nobody.
%% chosen: the standby that confirms wait for; joining since a time, caught up, or named.
-record(state, {config :: warren_replication_config:config(), epoch = 0 :: non_neg_integer(),
                proposal = none :: none | sync_record(), trusted = false :: boolean(),
                without_standby = false :: boolean(), settled = false :: boolean(),
                chosen = none :: none | {binary(), integer() | caught_up | named}}).
-opaque state() :: #state{}.

-spec new(warren_replication_config:config()) -> state().
new(Config) -> #state{config = Config}.

-spec advance(view(), state()) -> state().
advance(#{epoch := Epoch} = View, #state{epoch = Earlier, config = Config}) when Epoch > Earlier ->
    advance(View, #state{config = Config, epoch = Epoch});
advance(#{agent := none} = View, State) -> follow_standbys(View, State#state{settled = false});
advance(#{agent := #{settled := Settled} = Agent} = View, State) ->
    propose_record(View, follow_standbys(View, (follow_record(Agent, State))#state{settled = Settled})).

-spec follow_record(map(), state()) -> state().
follow_record(_, #state{proposal = none} = State) -> State;
follow_record(#{latest := Own, recorded := Recorded}, #state{proposal = Own, trusted = Trusted} = State) ->
    State#state{trusted = Trusted orelse Recorded};
follow_record(#{latest := Latest}, #state{proposal = Own, config = Config, epoch = Epoch} = State) ->
    case rank_record(Latest) < rank_record(Own) of
        true -> State;
        false -> #state{config = Config, epoch = Epoch}
    end.

%% A standby that is not named yet can be given up at once.
-spec follow_standbys(view(), state()) -> state().
follow_standbys(#{live := Live} = View, #state{chosen = {Standby, Stage}} = State) when Stage =/= named ->
    case lists:member(Standby, Live) of
        true -> State;
        false -> follow_standbys(View, State#state{chosen = none})
    end;
follow_standbys(#{live := []}, #state{chosen = none, trusted = true} = State) ->
    State#state{without_standby = can_continue_without_standby(State)};
follow_standbys(_, State) -> State.

-spec propose_record(view(), state()) -> state().
propose_record(View, #state{chosen = {Standby, caught_up}} = State) ->
    State#state{chosen = {Standby, named}, proposal = make_record(Standby, View, State)};
propose_record(#{live := Live} = View, #state{chosen = Chosen, proposal = Proposal} = State) ->
    IsLost = case {Chosen, Proposal} of
                 {{Standby, named}, _} -> not lists:member(Standby, Live);
                 {none, none} -> list_standbys(State) -- Live =/= [];
                 _ -> false
             end,
    case IsLost andalso (Live =/= [] orelse can_continue_without_standby(State)) of
        true -> State#state{chosen = none, trusted = false, proposal = make_record(<<>>, View, State)};
        false -> State
    end.

-spec make_record(binary(), view(), state()) -> sync_record().
make_record(Standby, #{id := Id, agent := #{latest := Latest}},
            #state{config = Config, epoch = Epoch, proposal = Own}) ->
    #{region := Region, synchronous := #{without_standby := Choice}} = Config,
    {_, Serial} = max(rank_record(Latest), rank_record(Own)),
    #{epoch => Epoch, serial => Serial + 1, id => Id, primary => Region, standby => Standby,
      without_standby => Choice}.

-spec rank_record(none | sync_record()) -> {non_neg_integer(), non_neg_integer()}.
rank_record(none) -> {0, 0};
rank_record(#{epoch := Epoch, serial := Serial}) -> {Epoch, Serial}.

%% Says whether it wants to know which standbys have all synchronous queues as they are now.
-spec needs_audit(state()) -> boolean().
needs_audit(#state{chosen = {_, Stage}}) -> is_integer(Stage);
needs_audit(#state{settled = Settled, without_standby = WithoutStandby}) -> Settled orelse WithoutStandby.

%% A standby has them as they were when an audit began. Publishers start to wait only for one that is close.
-spec record_audit(binary(), {Began :: integer(), Now :: integer()}, state()) -> state().
record_audit(Standby, {Began, _}, #state{chosen = {Standby, Since}} = State)
  when is_integer(Since), Began > Since ->
    State#state{chosen = {Standby, caught_up}};
record_audit(Standby, {Began, Now},
             #state{chosen = none, config = #{synchronous := #{timeout := Timeout}}} = State)
  when Now - Began < Timeout div 4 ->
    case State#state.settled of
        true -> State#state{without_standby = false, chosen = {Standby, Now}};
        false -> State#state{without_standby = false}
    end;
record_audit(_, _, State) -> State.

%% Says whether a message that these standbys have may be confirmed.
-spec is_enough([binary()], state()) -> boolean().
is_enough(Having, #state{trusted = false} = State) -> list_standbys(State) -- Having =:= [];
is_enough(Having, #state{chosen = {Standby, _}}) -> lists:member(Standby, Having);
is_enough(Having, #state{without_standby = WithoutStandby}) -> WithoutStandby orelse Having =/= [].

%% joining: confirms wait for a standby, but none is named yet. alone: they wait for no standby. The agent
%% reads these states, and they are labels of a metric.
-spec describe(Live :: [binary()], state()) ->
          #{state := synchronous | joining | alone | refusing, proposal := none | sync_record()}.
describe(Live, #state{proposal = Proposal} = State) ->
    #{proposal => Proposal,
      state => case {is_enough(Live, State), State} of
                   {false, _} -> refusing;
                   {_, #state{without_standby = true}} -> alone;
                   {_, #state{trusted = true, chosen = {_, named}}} -> synchronous;
                   _ -> joining
               end}.

-spec can_continue_without_standby(state()) -> boolean().
can_continue_without_standby(#state{config = #{synchronous := #{without_standby := Choice}}}) ->
    Choice =:= <<"continue">>.

-spec list_standbys(state()) -> [binary()].
list_standbys(#state{config = #{peers := Peers}}) -> maps:keys(Peers).
