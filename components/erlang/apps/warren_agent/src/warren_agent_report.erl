%% All that this agent knows, for its pages. What only the active agent measures is empty in the others.
-module(warren_agent_report).

-export([collect/2, build/4, add_replicas/4, render_state/1, describe_role/1]).

-export_type([report/0]).

-type report() :: #{atom() => term()}.

%% Queues that the page /state names for each standby, of those that a failover would not carry.
-define(MAX_NAMED, 1000).

-spec collect(node(), integer()) -> report().
collect(Name, Now) ->
    %% A page has lines for each queue.
    warren_agent_worker:limit_heap(),
    Cached = warren_agent_cache:entries_of_kinds([watermark, beat, told, listening]),
    Config = warren_agent_config:current(),
    Built = build(Config, warren_agent_node:status(), Cached, Now),
    Inventories = warren_agent_inventory:received_summaries(),
    (add_replicas(Built#{inventories => Inventories}, Config, warren_agent_replication:last_report(), Cached))
        #{name => Name,
          placement => #{machine => read_variable("WARDEN_MACHINE"), zone => read_variable("WARDEN_ZONE")},
          %% Every agent reports those of its own broker.
          certificates => warren_agent_cache:get({measured, warren_agent_certificates}, []),
          members => warren_agent_worker:last_measurement(warren_agent_quorum_members, #{}),
          dead_letters => warren_agent_worker:last_measurement(warren_agent_dead_letters, []),
          client_queues => warren_agent_worker:last_measurement(warren_agent_client_queues, #{}),
          invalid_names => warren_agent_worker:last_measurement(warren_agent_invalid_names, []),
          feeds => warren_agent_worker:last_measurement(warren_agent_link_bindings, []),
          backlogs => warren_agent_worker:last_measurement(warren_agent_backlogs, []),
          drilled => warren_agent_worker:last_measurement(warren_agent_drills, unknown),
          backed_up => warren_agent_worker:last_measurement(warren_agent_backups, unknown),
          revision => warren_agent_worker:last_measurement(warren_agent_revision, null),
          fence => warren_agent_fence:status(), fence_failure => warren_agent_fence:last_failure(),
          promotions => warren_agent_promotion:promotions(), automatic => warren_agent_voter:last_report(),
          inventory => warren_agent_inventory:current(),
          intake => warren_agent_publish_counter:published_while_closed(),
          failures => #{Worker => Count
                        || {_, Worker} := Count <- warren_agent_cache:entries_of_kind(failures)},
          turns => #{Worker => Took || {_, Worker} := Took <- warren_agent_cache:entries_of_kind(turn)},
          sent => warren_agent_cache:get({sent, beats}, 0),
          received => warren_agent_cache:get({received, beats}, 0),
          memory => erlang:memory(total),
          processor => element(1, erlang:statistics(runtime))}.

-spec read_variable(string()) -> binary().
read_variable(Name) -> list_to_binary(os:getenv(Name, "")).

%% Cached: the cache's entries. Pure.
-spec build(warren_agent_config:config(), warren_agent_node:status(), map(), integer()) -> report().
build(#{region := Region}, #{active := false} = Node, _, Now) ->
    #{region => Region, now => Now, node => Node, links => [], queues => [],
      peers => #{}, clocks => #{}, last_clocks => #{}, told => #{}};
build(#{region := Region} = Config, Node, Cached, Now) ->
    #{region => Region, now => Now, node => Node,
      links => warren_agent_lag:link_lags(Config, Cached, Now),
      queues => queue_rows(Cached, Now),
      peers => warren_agent_lag:peer_liveness(Config, Cached, Now),
      clocks => warren_agent_clock_skew:recent_skews(Cached, Now),
      last_clocks => warren_agent_clock_skew:last_skews(Cached),
      %% When each region sent its last role, by its own clock.
      told => #{Source => Time || {told, Source} := #{time := Time} <- Cached}}.

%% Adds what the plugin reports, in a region that replicates queues. Pure.
-spec add_replicas(report(), warren_agent_config:config(), warren_agent_replication:report(), map()) ->
          report().
add_replicas(#{node := #{active := true}, links := Links, peers := Peers, now := Now} = Report,
             #{replication := _} = Config, #{replicas := Replicas} = Replication, Cached) ->
    Described = #{Source => describe_replica(Source, Replication, Cached, Report) || Source := _ <- Replicas},
    Report#{links := Links ++ warren_agent_lag:replica_lags(Config, Replicas, Now),
            peers := maps:merge_with(fun(_, One, Other) -> One orelse Other end, Peers,
                                     warren_agent_lag:replica_liveness(Config, Replicas, Now)),
            replication => Replication#{replicas := Described}};
add_replicas(Report, _, _, _) -> Report.

-spec describe_replica(binary(), warren_agent_replication:report(), Cached :: map(), report()) -> map().
describe_replica(Source, #{replicas := Replicas} = Replication, Cached,
                 #{region := Region, now := Now} = Report) ->
    Message = maps:get({told, Source}, Cached, #{}),
    Heard = maps:get(arrived, Message, none),
    Replica = warren_agent_handover:describe_replica(maps:get(Source, Replicas), Heard, Now),
    Facts = #{region => Region, message => Message, unreleased => maps:get(unreleased, Replication, #{}),
              inventory => maps:get(Source, maps:get(inventories, Report, #{}), none)},
    Replica#{obstacles => warren_agent_readiness:list_obstacles(Source, Replica, Facts)}.

%% This region's queues.
-spec queue_rows(map(), integer()) -> [map()].
queue_rows(Cached, Now) ->
    [#{vhost => Vhost, queue => Queue, age => warren_agent_watermark:age_ms(Watermark, Now),
       mark => Time, empty => Empty, measured => At}
     || {watermark, {Vhost, Queue}} := #{time := Time, at := At, empty := Empty} = Watermark
            <- maps:iterator(Cached, ordered),
        is_integer(Time)].

%% The page /state: JSON. Durations are in seconds, times in milliseconds since 1970. `warren status` ignores
%% `warden` (the agent's name), `connected` and `feeds`, which are for people. The key `mark` holds a
%% watermark.
-spec render_state(report()) -> iodata().
render_state(#{node := Node, name := Name, links := Links, queues := Queues, last_clocks := Clocks,
               fence := Fence, fence_failure := Failure, inventory := Inventory} = Report) ->
    #{active := Active, active_node := Measuring, connected := Connected} = Node,
    Keys = [region, now, peers, feeds, told, promotions, replication, inventories, revision,
            invalid_names | [automatic || #{automatic := #{}} <- [Report]]],
    warren_agent_text:encode_json(
      (maps:with(Keys, Report))
          #{schema => <<"warren.warden/1">>, warden => Name, active => Active, measuring => Measuring,
            connected => Connected, brokers => maps:with([running, absent], Node),
            links => [(maps:remove(milliseconds, Link))#{lag_seconds => Lag / 1000}
                      || #{milliseconds := Lag} = Link <- Links],
            queues => [convert_age(Queue) || Queue <- Queues],
            clocks => #{Peer => Ahead / 1000 || Peer := Ahead <- Clocks},
            inventory => #{Standby => warren_agent_inventory_summary:summarize(CountedAt, Rows, ?MAX_NAMED)
                           || Standby := #{at := CountedAt, rows := Rows} <- Inventory},
            role => describe_role(Fence),
            fence_failure => if Failure =:= none -> null; true -> Failure end}).

%% The role as on the pages; `null` without fencing, or if it is unknown. `why` is for people only.
%% declared_epoch: as of the stack's last `up`.
-spec describe_role(warren_agent_fence:status()) -> null | map().
describe_role(#{role := {_, _} = Role, peers := Peers} = Status) ->
    maps:merge((maps:with([region, open, reachable, why, boot, settled, connections, at], Status))
                   #{declared_epoch => case Status of #{declared := {Epoch, _}} -> Epoch; _ -> null end,
                     peers => #{Peer => (warren_agent_role:to_fields(PeerRole))#{open => Open, heard => Heard}
                                || Peer := #{role := PeerRole, open := Open, heard := Heard} <- Peers}},
               warren_agent_role:to_fields(Role));
describe_role(_) -> null.

-spec convert_age(map()) -> map().
convert_age(#{age := Age} = Item) -> (maps:remove(age, Item))#{age_seconds => Age / 1000}.
