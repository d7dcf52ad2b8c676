%% The page /metrics, in Prometheus' text format (version 0.0.4). Pure.
%%
%% Users' dashboards and alerts have these names and labels. In them, `warden` is the agent, `orders` its
%% configuration, `mark` a watermark, and the state `alone` means that confirms wait for no standby.
-module(warren_agent_metrics).

-export([render/1]).

-type labels() :: [{atom(), atom() | binary()}].
-type family() :: {binary(), gauge | counter, binary(), [{labels(), number()}]}.

%% Values of the label `part` that do not follow from their modules' names.
-define(PARTS, #{"config" => "orders", "heartbeat_consumer" => "beats_in",
                 "heartbeat_publisher" => "beats_out", "link_bindings" => "feeds",
                 "primary_endpoint" => "entry", "publish_counter" => "intake", "quorum_members" => "members",
                 "role_sync" => "role_beats", "watermark_poller" => "marks"}).

-spec render(warren_agent_report:report()) -> iodata().
render(Report) ->
    Families = dead_letter_families(Report)
        ++ fence_families(Report) ++ measurement_families(Report) ++ replica_families(Report)
        ++ synchronous_families(Report) ++ voter_families(Report) ++ agent_families(Report)
        ++ placement_families(Report) ++ client_queue_families(Report) ++ backlog_families(Report),
    [format_family(Family) || {_, _, _, [_ | _]} = Family <- Families].

-spec measurement_families(warren_agent_report:report()) -> [family()].
measurement_families(#{links := Links, queues := Queues, peers := Peers, clocks := Clocks,
                       members := Members, feeds := Feeds} = Report) ->
    [{<<"warren_link_lag_seconds">>, gauge,
      <<"How far a link is behind: by heartbeat end to end, by backlog the age of the oldest message "
        "that waits for it.">>,
      [{pick_labels([link, kind, from, to, by], Link), Lag / 1000}
       || #{milliseconds := Lag} = Link <- Links]},
     {<<"warren_link_fed">>, gauge,
      <<"Whether what is published to an exchange gets to what a link fetches from.">>,
      [{pick_labels([link, kind, from, to, vhost, exchange], Feed), to_number(Fed)}
       || #{fed := Fed} = Feed <- Feeds]},
     {<<"warren_queue_oldest_message_age_seconds">>, gauge,
      <<"Age of a quorum queue's oldest message that nobody has settled; 0 when there is none.">>,
      [{pick_labels([vhost, queue], Queue), Age / 1000} || #{age := Age} = Queue <- Queues]},
     {<<"warren_queue_members_running">>, gauge,
      <<"Members of a quorum queue whose processes run.">>,
      [{[{vhost, V}, {queue, Q}], Count} || {V, Q} := Count <- maps:iterator(Members, ordered)]},
     {<<"warren_unprotected_messages">>, gauge,
      <<"Messages of this region that a failover to a standby would not carry, by reason.">>,
      [{[{standby, Standby}, {reason, Reason}], Count}
       || Standby := #{rows := Rows} <- maps:iterator(map_get(inventory, Report), ordered),
          Reason := Count <- maps:iterator(warren_agent_inventory_summary:totals_by_reason(Rows), ordered)]},
     {<<"warren_backup_timestamp_seconds">>, gauge,
      <<"When the region was last backed up, since the epoch; 0 before its first backup.">>,
      [{[], Time} || #{backed_up := #{time := Time}} <- [Report]]},
     {<<"warren_backup_gap_timestamp_seconds">>, gauge,
      <<"When a backup last found that messages are missing, since the epoch; 0 if none has.">>,
      [{[], Time} || #{backed_up := #{gap := Time}} <- [Report], is_integer(Time)]},
     {<<"warren_peer_reachable">>, gauge,
      <<"Whether a heartbeat of a region came within 10 seconds.">>,
      [{[{peer, Peer}], to_number(Heard)} || Peer := Heard <- maps:iterator(Peers, ordered)]},
     {<<"warren_peer_clock_ahead_seconds">>, gauge,
      <<"How far a region's clock is ahead of this one's, at least; less than 0 says nothing.">>,
      [{[{peer, Peer}], Ahead / 1000} || Peer := Ahead <- maps:iterator(Clocks, ordered)]}].

-spec replica_families(warren_agent_report:report()) -> [family()].
replica_families(#{replication := #{replicas := Replicas}, now := Now}) ->
    Sorted = lists:sort(maps:to_list(Replicas)),
    [{<<"warren_replica_messages">>, gauge, <<"Messages in the replica of another region's queues.">>,
      [{[{source, Source}], Count} || {Source, #{messages := Count}} <- Sorted]},
     {<<"warren_replica_failing">>, gauge,
      <<"Whether a replica lacks a queue or a definition, can't be restored, or has orphaned messages.">>,
      [{[{source, Source}],
        to_number(Unreadable =/= [] orelse Orphaned > 0 orelse map_size(maps:remove(receiver, Errors)) > 0)}
       || {Source, #{unreadable := Unreadable, orphaned := Orphaned, errors := Errors}} <- Sorted]},
     {<<"warren_replica_notice_age_seconds">>, gauge,
      <<"Time since a replica's region went back in time, or its messages were dropped or forwarded.">>,
      [{[{source, Source}, {kind, Kind}], max(0, Now - Time) / 1000}
       || {Source, #{notices := Notices}} <- Sorted, #{kind := Kind, time := Time} <- Notices]}];
replica_families(_) -> [].

-spec synchronous_families(warren_agent_report:report()) -> [family()].
synchronous_families(#{replication := #{synchronous := #{state := State, wait_ms := Wait} = Report},
                       fence := #{open := true}}) ->
    [{<<"warren_synchronous_state">>, gauge, <<"Whom the confirms of synchronous queues wait for.">>,
      [{[{state, One}], to_number(One =:= State)} || One <- [synchronous, joining, alone, refusing]]},
     {<<"warren_synchronous_wait_seconds">>, gauge,
      <<"The longest that a confirm of the last 30 seconds has waited for a standby.">>, [{[], Wait / 1000}]},
     {<<"warren_synchronous_uncovered_queues">>, gauge,
      <<"Queues in dr.synchronous that can't be synchronous, up to 20.">>,
      [{[], length(maps:get(uncovered, Report))}]}];
synchronous_families(_) -> [].

%% Only the active agent reports these: the others know less about the fence.
-spec fence_families(warren_agent_report:report()) -> [family()].
fence_families(#{node := #{active := true}, intake := Intake, drilled := Drilled,
                 fence := #{region := Region, open := Open, role := {Epoch, _} = Role,
                            connections := Connections, peers := Peers}}) ->
    [{<<"warren_region_open">>, gauge,
      <<"Whether the region is open to applications, as the primary at the highest epoch that it knows.">>,
      [{[], to_number(Open)}]},
     {<<"warren_region_primary">>, gauge,
      <<"Whether the region is primary at the highest epoch that it knows.">>,
      [{[], to_number(warren_agent_role:is_serving(Region, Role))}]},
     {<<"warren_region_epoch">>, gauge, <<"The highest epoch that the region knows.">>,
      [{[], Epoch}]},
     {<<"warren_region_application_connections">>, gauge,
      <<"Connections of users that a closed region keeps out: other than 0 there means that it is not "
        "closed yet.">>,
      [{[], Connections}]},
     {<<"warren_region_published_while_closed_total">>, counter,
      <<"Messages that exchanges of applications took while the region was closed to them.">>,
      [{[], Intake}]},
     {<<"warren_drill_timestamp_seconds">>, gauge,
      <<"When a drill was last passed, since the epoch; 0 before there was one.">>,
      case Drilled of unknown -> []; _ -> [{[], Drilled}] end},
     {<<"warren_peer_epoch">>, gauge,
      <<"The epoch that another region told of late: the same as this one's, unless one does not hear the "
        "other.">>,
      [{[{peer, Peer}], PeerEpoch}
       || Peer := #{role := {PeerEpoch, _}, heard := true} <- maps:iterator(Peers, ordered)]}];
fence_families(_) -> [].

-spec voter_families(warren_agent_report:report()) -> [family()].
voter_families(#{automatic := #{armed := Armed, pause := #{paused := Paused}, voters := Voters,
                                obstacle := Obstacle, elected := Elected, stalled_seconds := Stalled},
                 fence := #{region := Region, role := Role} = Fence}) ->
    %% An atom is less than any role.
    Undeclared = maps:get(declared, Fence, Role) < Role,
    [{<<"warren_automatic_armed">>, gauge,
      <<"Whether a lost primary would be replaced: not before all voters have answered once.">>,
      [{[], to_number(Armed)}]},
     {<<"warren_automatic_paused">>, gauge, <<"Whether somebody has paused the automatic failover.">>,
      [{[], to_number(Paused)}]},
     {<<"warren_voter_heard">>, gauge, <<"Whether another voter takes part, and is heard.">>,
      [{[{peer, Voter}], to_number(Heard)}
       || Voter := Heard <- maps:iterator(Voters, ordered), Voter =/= Region]},
     {<<"warren_primary_stalled">>, gauge,
      <<"Whether this primary confirms nothing: it has an alarm or no lease, or its probe is overdue.">>,
      [{[], to_number(Stalled > 0 andalso warren_agent_role:is_serving(Region, Role))}]},
     {<<"warren_election_blocked">>, gauge, <<"Why no standby replaces a primary that is lost or stalled.">>,
      case Obstacle of null -> []; _ -> [{[{reason, Obstacle}], 1}] end},
     {<<"warren_automatic_promotion_lag_seconds">>, gauge,
      <<"How far this region was behind when it was elected; only until the stack declares its role.">>,
      [{[{from, From}, {epoch, integer_to_binary(Epoch)}, {votes, iolist_to_binary(lists:join(", ", Votes))}],
        Lag / 1000}
       || #{epoch := Epoch, from := From, to := To, votes := Votes, lag_ms := Lag} <- [Elected],
          To =:= Region, {Epoch, To} =:= Role, Undeclared]}];
voter_families(_) -> [].

-spec agent_families(warren_agent_report:report()) -> [family()].
agent_families(#{node := #{active := Active, connected := Connected}, certificates := Certificates,
                 sent := Sent, received := Received, failures := Failures, turns := Turns,
                 memory := Memory, processor := Processor}) ->
    [{<<"warren_warden_active">>, gauge,
      <<"Whether this agent is the one of its region that measures.">>,
      [{[], to_number(Active)}]},
     {<<"warren_warden_connected">>, gauge,
      <<"Whether this agent reaches the broker beside it.">>, [{[], to_number(Connected)}]},
     {<<"warren_certificate_expiry_timestamp_seconds">>, gauge,
      <<"When a certificate of the broker beside this agent ends, since the epoch.">>,
      [{[{certificate, Name}], End} || {Name, End} <- Certificates]},
     {<<"warren_warden_heartbeats_sent_total">>, counter, <<"Heartbeats sent.">>, [{[], Sent}]},
     {<<"warren_warden_heartbeats_received_total">>, counter, <<"Heartbeats received.">>,
      [{[], Received}]},
     {<<"warren_warden_failures_total">>, counter, <<"What a part could not do.">>,
      samples_by_worker(Failures)},
     {<<"warren_warden_turn_duration_seconds">>, gauge, <<"How long a part's last turn took.">>,
      samples_by_worker(#{Worker => Took / 1000 || Worker := Took <- Turns})},
     {<<"warren_warden_memory_bytes">>, gauge, <<"Memory that the agent's Erlang uses.">>,
      [{[], Memory}]},
     {<<"warren_warden_cpu_seconds_total">>, counter, <<"Processor time that it has used.">>,
      [{[], Processor / 1000}]}].

-spec dead_letter_families(warren_agent_report:report()) -> [family()].
dead_letter_families(Report) ->
    [{<<"warren_queue_dead_letters_waiting">>, gauge,
      <<"Dead letters that a quorum queue holds until another queue takes them.">>,
      [{pick_labels([vhost, queue], Row), Count}
       || #{count := Count} = Row <- maps:get(dead_letters, Report, [])]}].

-spec client_queue_families(warren_agent_report:report()) -> [family()].
client_queue_families(#{client_queues := #{rows := Rows, is_capped := IsCapped}}) ->
    Samples = fun(Key) ->
                  [{pick_labels([vhost, queue], Row), Value}
                   || #{Key := Value} = Row <- Rows, is_number(Value)]
              end,
    [{<<"warren_client_queue_messages_ready">>, gauge,
      <<"Ready messages of a queue that a client has declared.">>, Samples(ready)},
     {<<"warren_client_queue_messages_unacknowledged">>, gauge, <<"Its unacknowledged messages.">>,
      Samples(unacknowledged)},
     {<<"warren_client_queue_consumers">>, gauge, <<"Its consumers.">>, Samples(consumers)},
     {<<"warren_client_queue_oldest_message_age_seconds">>, gauge,
      <<"Age of its oldest message, if it is a quorum queue.">>, Samples(age_seconds)},
     {<<"warren_client_queues_capped">>, gauge, <<"Whether there are more such queues than are measured.">>,
      [{[], to_number(IsCapped)}]}];
client_queue_families(_) -> [].

-spec backlog_families(warren_agent_report:report()) -> [family()].
backlog_families(#{backlogs := Backlogs}) ->
    [{<<"warren_link_backlog_bytes">>, gauge, <<"Size of the messages in a link's outbound queue.">>,
      [{pick_labels([vhost, queue], Backlog), Bytes} || #{bytes := Bytes} = Backlog <- Backlogs]},
     {<<"warren_link_backlog_limit_bytes">>, gauge,
      <<"The limit in effect on that queue; a removed link's queue has none.">>,
      [{pick_labels([vhost, queue], Backlog), Limit} || #{limit := Limit} = Backlog <- Backlogs]},
     {<<"warren_link_backlog_abandoned">>, gauge, <<"1 for the queue of a removed link.">>,
      [{pick_labels([vhost, queue], Backlog), 1} || #{abandoned := true} = Backlog <- Backlogs]}];
backlog_families(_) -> [].

%% The value is a time, so that an alert can choose the last of the places that a broker has had.
-spec placement_families(warren_agent_report:report()) -> [family()].
placement_families(#{placement := #{machine := Machine, zone := Zone}, now := Now}) when Machine =/= <<>> ->
    [{<<"warren_broker_placement_timestamp_seconds">>, gauge,
      <<"When the broker beside this agent was on this node and in this zone, since the epoch.">>,
      [{[{node, Machine}, {zone, Zone}], Now div 1000}]}];
placement_families(_) -> [].

-spec samples_by_worker(#{module() => number()}) -> [{labels(), number()}].
samples_by_worker(Values) -> lists:sort([{[{part, name_part(Worker)}], Value} || Worker := Value <- Values]).

-spec name_part(module()) -> binary().
name_part(Worker) ->
    Name = re:replace(atom_to_list(Worker), "^warren_[a-z]+_", "", [{return, list}]),
    list_to_binary(["warden_", maps:get(Name, ?PARTS, Name)]).

-spec to_number(boolean()) -> 0 | 1.
to_number(true) -> 1;
to_number(false) -> 0.

-spec pick_labels([atom()], map()) -> labels().
pick_labels(Names, Item) -> [{Name, maps:get(Name, Item)} || Name <- Names].

-spec format_family(family()) -> iodata().
format_family({Name, Type, Help, Samples}) ->
    [<<"# HELP ">>, Name, $\s, Help, $\n, <<"# TYPE ">>, Name, $\s, atom_to_binary(Type), $\n,
     [[Name, format_labels(Labels), $\s, format_number(Value), $\n] || {Labels, Value} <- Samples]].

-spec format_labels(labels()) -> iodata().
format_labels([]) -> [];
format_labels(Labels) ->
    [${, lists:join($,, [[atom_to_binary(Name), "=\"", escape_label(Value), $"] || {Name, Value} <- Labels]),
     $}].

-spec escape_label(atom() | binary()) -> iodata().
escape_label(Value) when is_atom(Value) -> atom_to_binary(Value);
escape_label(Value) ->
    << <<(case Byte of $\\ -> <<"\\\\">>; $" -> <<"\\\"">>; $\n -> <<"\\n">>; _ -> <<Byte>> end)/binary>>
       || <<Byte>> <= warren_agent_text:escape_invalid(Value) >>.

-spec format_number(number()) -> iodata().
format_number(Value) when is_integer(Value) -> integer_to_binary(Value);
format_number(Value) -> float_to_binary(Value, [{decimals, 3}, compact]).
