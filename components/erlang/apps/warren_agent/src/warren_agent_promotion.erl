%% Carries out a promotion of this region, whoever raised the epoch: journals it, has the old primary's
%% messages delivered, and journals the result. Other regions' promotions are only journaled.
%%
%% Each step can be repeated, so that another agent can go on from the journal.
-module(warren_agent_promotion).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, promotions/0, journal/0, hold_for_restore/4]).

-import(warren_agent_broker, [unwrap/1]).

-type broker() :: warren_agent_broker:broker().
-type journal() :: warren_agent_journal:journal().
%% The journal as the brokers have it, and since when this agent is the active one.
-type state() :: #{journal => warren_agent_journal:journal(), since => integer()}.
-type promotion() :: warren_agent_journal:promotion().

%% Global parameters.
-define(JOURNAL, warren_promotions).
-define(REQUEST, warren_promotion_request).
-define(UPDATE, warren_update).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, #{broker := Broker, clock := Clock}) ->
    case {warren_agent_node:is_active(), warren_agent_fence:status()} of
        {true, #{role := {_, _}} = Status} ->
            Since = maps:get(since, State, Clock()),
            try
                #{since => Since, journal => update_journal(load_journal(State, Broker), Status,
                                                            #{now => Clock(), since => Since}, Broker)}
            catch
                throw:{failed, Reason} ->
                    warren_agent_log:failure(?MODULE, journal, "the promotion can't go on yet: ~ts",
                                             [warren_agent_reasons:describe(Reason)]),
                    #{since => Since}
            end;
        _ ->
            warren_agent_cache:put(journal, none),
            #{}
    end.

%% The journal's promotions, for the page /state; null unless this agent has read them as the active one.
-spec promotions() -> null | [promotion()].
promotions() ->
    case journal() of
        #{promotions := Promotions} -> Promotions;
        none -> null
    end.

-spec journal() -> none | journal().
journal() -> warren_agent_cache:get(journal, none).

%% Keeps a region that is about to open closed, if it has to restore its replicas first, or lacks the old
%% primary's last definitions, the offsets of its streams, or what the stack declares.
-spec hold_for_restore(broker(), warren_agent_role:verdict(), warren_agent_role:memory(),
                       Peers :: #{binary() => warren_agent_role:peer()}) ->
          warren_agent_broker:answer(warren_agent_role:verdict()).
hold_for_restore(Broker, #{open := true, role := {Epoch, _} = Role} = Verdict,
                 #{opened := none, boot := Boot}, Peers) ->
    Now = os:system_time(millisecond),
    Hold = fun(Why) -> {ok, Verdict#{open := false, why := Why}} end,
    maybe
        {ok, Request} ?= read_replica_request(Broker),
        IsRestoring = warren_agent_handover:is_held_for_restore(Epoch, Request, journal()),
        {ok, AwaitsJob} ?= awaits_topology_job(Broker, Role),
        {ok, Lost} ?= warren_agent_broker_store:read_lost_regions(Broker, Role),
        Regions = #{heard => warren_agent_handover:list_handing_over(Epoch, Request, Peers), lost => Lost,
                    awaited => list_awaited(journal())},
        IsFollowing =
            not IsRestoring andalso warren_agent_replication:awaits_definitions(Epoch, Regions, Now),
        IsPreparing = is_map_key(replication, warren_agent_config:current())
            andalso warren_agent_streams:awaits_streams(Role, {journal(), Boot}, Now),
        if IsRestoring -> Hold(<<"it restores old messages before it opens">>);
           IsFollowing -> Hold(<<"it takes the old primary's last definitions">>);
           IsPreparing -> Hold(<<"it prepares the offsets of its streams">>);
           AwaitsJob -> Hold(<<"it lacks changes of the stack, and waits for `up` to apply them">>);
           true -> {ok, Verdict}
        end
    end;
hold_for_restore(_, Verdict, _, _) -> {ok, Verdict}.

%% Returns the old primary while its restore has not begun, if this region has a replica of it.
-spec list_awaited(none | journal()) -> [binary()].
list_awaited(#{role := {_, <<_/binary>>}, promotions := Promotions}) ->
    Replicas = warren_agent_handover:select_replicas(warren_agent_config:current(), #{}),
    [From || #{state := <<"waiting">>, from := From} <- Promotions, is_map_key(From, Replicas)];
list_awaited(_) -> [].

%% An update may bring the new roles to another region first, which passes them on. A command or a vote has
%% made its own check, which a person may have overruled.
-spec awaits_topology_job(broker(), warren_agent_role:role()) -> warren_agent_broker:answer(boolean()).
awaits_topology_job(Broker, {Epoch, Primary}) ->
    maybe
        true ?= is_binary(Primary) orelse {ok, false},
        {ok, Update} ?= warren_agent_parameter:read(Broker, ?UPDATE),
        AwaitsOwners = awaits_owners(warren_agent_parameter:decode_json(Update), Epoch),
        true ?= AwaitsOwners orelse warren_agent_replication:is_outdated() orelse {ok, false},
        {ok, #{declared := Declared}} ?= warren_agent_broker_store:read_declared(Broker),
        {ok, Text} ?= warren_agent_parameter:read(Broker, ?REQUEST),
        case {Declared, warren_agent_journal:decode_request(Text)} of
            {_, #{epoch := Epoch}} -> {ok, false};
            {{Applied, _}, _} when Applied >= Epoch -> {ok, AwaitsOwners};
            _ -> {ok, true}
        end
    end.

%% The jobs of vhosts and links come after the one that brings the roles (warren_topology_promotion).
-spec awaits_owners(Update :: term(), non_neg_integer()) -> boolean().
awaits_owners(#{<<"applied">> := Epoch}, Epoch) -> false;
awaits_owners(#{<<"pending">> := Epoch, <<"held">> := IsHeld}, Epoch) ->
    IsHeld =:= true orelse warren_agent_replication:lacks_owners();
awaits_owners(_, _) -> false.

%% Returns the last request for a promotion, in a region that has replicas.
-spec read_replica_request(broker()) -> warren_agent_broker:answer(none | warren_agent_journal:request()).
read_replica_request(Broker) ->
    maybe
        true ?= is_map_key(replication, warren_agent_config:current()) orelse {ok, none},
        {ok, Text} ?= warren_agent_parameter:read(Broker, ?REQUEST),
        {ok, warren_agent_journal:decode_request(Text)}
    end.

-spec load_journal(state(), broker()) -> journal().
load_journal(#{journal := Journal}, _) -> Journal;
load_journal(_, Broker) ->
    case warren_agent_journal:decode(read_parameter(Broker, ?JOURNAL)) of
        {ok, Journal} -> Journal;
        {error, Reason} -> throw({failed, {?JOURNAL, {unreadable, Reason}}})
    end.

-spec update_journal(journal(), map(), map(), broker()) -> journal().
update_journal(#{role := Last, promotions := Before} = Journal, #{role := Role, settled := Settled} = Status,
               Times, Broker) ->
    Busy = Role =/= Last orelse not Settled orelse lists:any(fun warren_agent_journal:is_running/1, Before),
    #{promotions := Promotions} = Advanced =
        if Busy -> advance_all(Journal, Status, collect_view(Status, Times, Broker), Broker);
           true -> Journal
        end,
    Voter = warren_agent_voter:last_report(),
    Noted = [record_votes(Promotion, Voter) || Promotion <- Promotions],
    Next = record_streams(Status, Journal, Advanced#{promotions := Noted}),
    _ = Next =:= Journal orelse write_parameter(Broker, ?JOURNAL, warren_agent_journal:encode(Next)),
    publish_journal(Next),
    Next.

-spec record_streams(map(), Before :: journal(), journal()) -> journal().
record_streams(Status, Before, Journal) ->
    case is_map_key(replication, warren_agent_config:current()) of
        true ->
            Report = warren_agent_replication:last_report(),
            warren_agent_streams:record_epoch(Status, Before, Journal, Report);
        false -> Journal
    end.

%% A region that is about to open waits for both workers.
-spec publish_journal(journal()) -> ok.
publish_journal(Journal) ->
    Last = journal(),
    warren_agent_cache:put(journal, Journal),
    case Journal of
        Last -> ok;
        _ -> lists:foreach(fun warren_agent_worker:wake/1, [warren_agent_replication, warren_agent_fence])
    end.

-spec collect_view(map(), map(), broker()) -> warren_agent_takeover:view().
collect_view(#{role := {Epoch, _} = Role, region := Region, boot := Boot}, #{now := Now, since := Since},
             Broker) ->
    Config = warren_agent_config:current(),
    #{replicas := Replicas} = warren_agent_replication:last_report(),
    #{region => Region, boot => Boot, now => Now, since => Since,
      replicas => warren_agent_handover:select_replicas(Config, Replicas),
      found => warren_agent_cache:entries_of_kind(told),
      following => warren_agent_replication:find_wait(Epoch) =:= unlimited,
      lost => unwrap(warren_agent_broker_store:read_lost_regions(Broker, Role)),
      request => warren_agent_journal:decode_request(read_parameter(Broker, ?REQUEST))}.

-spec advance_all(journal(), map(), warren_agent_takeover:view(), broker()) -> journal().
advance_all(Journal, #{role := Role} = Status, View, Broker) ->
    #{promotions := Promotions} = Recorded = warren_agent_journal:record_role(Role, View, Journal),
    vouch_for_boot(Promotions, Status, View, Broker),
    Recorded#{promotions := [warren_agent_takeover:advance(Promotion, View) || Promotion <- Promotions]}.

%% Whoever names the old primary as lost confirms that it serves nobody. So the region opens without a
%% majority, but only in the run of its brokers in which it was promoted.
-spec vouch_for_boot([promotion()], map(), warren_agent_takeover:view(), broker()) -> ok.
vouch_for_boot(Promotions, #{settled := false, role := {Epoch, _}, boot := Boot}, #{lost := Lost}, Broker) ->
    _ = [write_parameter(Broker, warren_promoted, [{<<"boot">>, Boot}, {<<"epoch">>, Epoch}])
         || #{epoch := At, boot := In, from := From} <- Promotions, {At, In} =:= {Epoch, Boot},
            lists:member(From, Lost)],
    ok;
vouch_for_boot(_, _, _, _) -> ok.

%% The other voters learn of an election a moment after its role. Their journals answer if the winner is lost.
-spec record_votes(promotion(), Voter :: none | map()) -> promotion().
record_votes(#{state := <<"observed">>, epoch := Epoch, to := To} = Promotion,
             #{elected := #{epoch := Epoch, to := To} = Elected}) ->
    maps:merge(Promotion, maps:with([votes, lag_ms], Elected));
record_votes(Promotion, _) -> Promotion.

-spec read_parameter(broker(), atom()) -> term().
read_parameter(Broker, Name) -> unwrap(warren_agent_parameter:read(Broker, Name)).

-spec write_parameter(broker(), atom(), term()) -> ok.
write_parameter(Broker, Name, Value) -> unwrap(warren_agent_parameter:write(Broker, Name, Value)).
