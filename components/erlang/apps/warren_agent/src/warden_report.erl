%% All that this agent knows, for its pages. What only the active agent measures is empty in the others.
-module(warden_report).

-export([collect/2, build/4, add_replicas/4, render_state/1, describe_role/1]).

-export_type([report/0]).

-type report() :: #{atom() => term()}.

%% Queues that the page /state names for each standby, of those that a failover would not carry.
-define(MAX_NAMED, 1000).

-spec collect(node(), integer()) -> report().
collect(Name, Now) ->
    %% A page has lines for each queue.
    warden_worker:limit_heap(),
    Cached = lists:foldl(fun(Kind, All) -> maps:merge(All, warden_cache:entries_of_kind(Kind)) end, #{},
                         [mark, beat, told, listening, first]),
    Config = warden_config:current(),
    Built = build(Config, warden_node:status(), Cached, Now),
    (add_replicas(Built, Config, warden_replication:last_report(), Cached))
        #{name => Name,
          %% Every agent reports those of its own broker.
          certificates => warden_cache:get({measured, warden_certificates}, []),
          sizes => warden_worker:last_measurement(warden_copy_sizes, []),
          members => warden_worker:last_measurement(warden_quorum_members, #{}),
          feeds => warden_worker:last_measurement(warden_link_bindings, []),
          drilled => warden_worker:last_measurement(warden_drills, unknown),
          backed_up => warden_worker:last_measurement(warden_backups, unknown),
          fence => warden_fence:status(), fence_failure => warden_fence:last_failure(),
          promotions => warden_promotion:promotions(), automatic => warden_voter:last_report(),
          inventory => warden_inventory:current(), inventories => warden_inventory:received_summaries(),
          intake => warden_publish_counter:published_while_closed(),
          failures => #{Worker => Count || {_, Worker} := Count <- warden_cache:entries_of_kind(failures)},
          turns => #{Worker => Took || {_, Worker} := Took <- warden_cache:entries_of_kind(turn)},
          sent => warden_cache:get({sent, beats}, 0),
          received => warden_cache:get({received, beats}, 0),
          memory => erlang:memory(total),
          processor => element(1, erlang:statistics(runtime))}.

%% Cached: the cache's entries. Pure.
-spec build(warden_config:config(), warden_node:status(), map(), integer()) -> report().
build(#{region := Region}, #{active := false} = Node, _, Now) ->
    #{region => Region, now => Now, node => Node, links => [], queues => [], marks => [], copies => [],
      peers => #{}, clocks => #{}, last_clocks => #{}, told => #{}};
build(#{region := Region} = Config, Node, Cached, Now) ->
    #{region => Region, now => Now, node => Node,
      links => warden_lag:link_lags(Config, Cached, Now),
      queues => queue_rows(Cached, Now),
      marks => watermark_rows(Config, Cached, Now),
      copies => warden_copies:assess_copies(Config, Cached),
      peers => warden_lag:peer_liveness(Config, Cached, Now),
      clocks => warden_clock_skew:recent_skews(Cached, Now),
      last_clocks => warden_clock_skew:last_skews(Cached),
      %% When each region sent its last role, by its own clock: compared with the last heartbeat that came
      %% through a copy, it says how far the copy was behind.
      told => #{Source => Time || {told, Source} := #{time := Time} <- Cached}}.

%% Adds what the plugin reports, in a region that replicates queues. Pure.
-spec add_replicas(report(), warden_config:config(), warden_replication:report(), map()) -> report().
add_replicas(#{node := #{active := true}, links := Links, peers := Peers, now := Now} = Report,
             #{replication := _} = Config, #{replicas := Replicas} = Replication, Cached) ->
    Heard = fun(Source) -> maps:get(arrived, maps:get({told, Source}, Cached, #{}), none) end,
    Described = #{Source => warden_handover:describe_replica(One, Heard(Source), Now)
                  || Source := One <- Replicas},
    Report#{links := Links ++ warden_lag:replica_lags(Config, Replicas, Now),
            peers := maps:merge_with(fun(_, One, Other) -> One orelse Other end, Peers,
                                     warden_lag:replica_liveness(Config, Replicas, Now)),
            replication => Replication#{replicas := Described}};
add_replicas(Report, _, _, _) -> Report.

%% This region's queues.
-spec queue_rows(map(), integer()) -> [map()].
queue_rows(Cached, Now) ->
    [#{vhost => Vhost, queue => Queue, age => warden_watermark:age_ms(Watermark, Now),
       mark => Time, empty => Empty, measured => At}
     || {mark, {Vhost, Queue}} := #{time := Time, at := At, empty := Empty} = Watermark
            <- maps:iterator(Cached, ordered),
        is_integer(Time)].

%% The watermarks of other regions' queues, as heartbeats brought them.
-spec watermark_rows(warden_config:config(), map(), integer()) -> [map()].
watermark_rows(Config, Cached, Now) ->
    lists:usort([#{source => Source, vhost => Vhost, queue => Queue, mark => Watermark,
                   age => max(0, Now - maps:get(Queue, SentAt))}
                 || #{source := Source, vhost := Vhost, stream := Stream, queues := Queues}
                        <- warden_config:local_copies(Config),
                    #{{beat, {Vhost, Stream}, Source} := #{marks := Watermarks, marked := SentAt}}
                        <- [Cached],
                    Queue <- Queues, #{Queue := Watermark} <- [Watermarks]]).

%% The page /state: JSON. Durations are in seconds, times in milliseconds since 1970. `warren status` ignores
%% `warden`, `connected`, `sizes` and `feeds`, which are for people.
-spec render_state(report()) -> iodata().
render_state(#{node := Node, name := Name, links := Links, queues := Queues, marks := Watermarks,
               copies := Copies, last_clocks := Clocks, fence := Fence, fence_failure := Failure,
               inventory := Inventory} = Report) ->
    #{active := Active, active_node := Measuring, connected := Connected} = Node,
    Keys = [region, now, peers, sizes, feeds, told, promotions, replication, inventories
            | [automatic || #{automatic := #{}} <- [Report]]],
    json:encode(
      (maps:with(Keys, Report))
          #{schema => <<"warren.warden/1">>, warden => Name, active => Active, measuring => Measuring,
            connected => Connected, brokers => maps:with([running, absent], Node),
            links => [(maps:remove(milliseconds, Link))#{lag_seconds => Lag / 1000}
                      || #{milliseconds := Lag} = Link <- Links],
            queues => [convert_age(Queue) || Queue <- Queues],
            marks => [convert_age(Watermark) || Watermark <- Watermarks],
            copies => [Copy#{complete := null_if(unknown, Complete)}
                       || #{complete := Complete} = Copy <- Copies],
            clocks => #{Peer => Ahead / 1000 || Peer := Ahead <- Clocks},
            inventory => #{Standby => (warden_inventory_summary:summarize(At, Rows, ?MAX_NAMED))
                                          #{carried => [[Vhost, Queue] || {Vhost, Queue} <- Carried]}
                           || Standby := #{at := At, rows := Rows, carried := Carried} <- Inventory},
            role => describe_role(Fence), fence_failure => null_if(none, Failure)}).

-spec null_if(atom(), Value) -> null | Value.
null_if(Unknown, Unknown) -> null;
null_if(_, Value) -> Value.

%% The role as on the pages; `null` without fencing, or if it is unknown.
-spec describe_role(warden_fence:status()) -> null | map().
describe_role(#{role := {_, _} = Role, peers := Peers} = Status) ->
    maps:merge((maps:with([region, open, reachable, why, boot, settled, connections, at], Status))
                   #{peers => #{Peer => (warden_role:to_fields(PeerRole))#{open => Open, heard => Heard}
                                || Peer := #{role := PeerRole, open := Open, heard := Heard} <- Peers}},
               warden_role:to_fields(Role));
describe_role(_) -> null.

-spec convert_age(map()) -> map().
convert_age(#{age := Age} = Item) -> (maps:remove(age, Item))#{age_seconds => Age / 1000}.
