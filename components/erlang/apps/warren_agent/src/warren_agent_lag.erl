%% How far links are behind, and which regions this one hears. Pure.
%%
%% Cached: the cache's entries of heartbeats, of queues that are consumed for them, and of watermarks.
-module(warren_agent_lag).

-export([link_lags/3, peer_liveness/3, replica_lags/3, replica_liveness/3]).

%% by: how it was measured. heartbeat: end to end, in the region that the link leads to; backlog: age of the
%% oldest waiting message, in the region that it leads out of. at_least: no heartbeat has arrived yet.
-type lag() :: #{link := binary(), kind := binary(), from := binary(), to := binary(),
                 by := binary(), milliseconds := non_neg_integer(), at_least := boolean()}.

%% Milliseconds between two heartbeats, which do not count as lag.
-define(INTERVAL, 1000).
%% Milliseconds without a heartbeat after which a region counts as silent.
-define(SILENCE, 10_000).

-spec link_lags(warren_agent_config:config(), map(), integer()) -> [lag()].
link_lags(#{region := Region, links := Links} = Config, Cached, Now) ->
    [(maps:with([kind, from, to], Link))#{link => Name, by => By, milliseconds => Lag, at_least => AtLeast}
     || #{name := Name, from := From, backlog := Queues} = Link <- Links,
        {By, Lags}
            <- [{<<"heartbeat">>,
                 [Late || #{link := Of} = Beat <- warren_agent_config:incoming_heartbeats(Config),
                          Of =:= Name, Late <- heartbeat_lag(Beat, Cached, Now)]},
                {<<"backlog">>, [{warren_agent_watermark:age_ms(Watermark, Now), false}
                                 || From =:= Region, Queue <- Queues,
                                    #{{watermark, Queue} := Watermark} <- [Cached]]}],
        Lags =/= [],
        %% A link with several routes is as late as the slowest.
        {Lag, AtLeast} <- [lists:max(Lags)]].

-spec heartbeat_lag(warren_agent_config:heartbeat(), map(), integer()) -> [{non_neg_integer(), boolean()}].
heartbeat_lag(#{source := Source, vhost := Vhost, queue := Queue}, Cached, Now) ->
    case Cached of
        #{{beat, {Vhost, Queue}, Source} := #{time := Time}} -> [{max(0, Now - Time - ?INTERVAL), false}];
        #{{listening, {Vhost, Queue}} := Since} -> [{max(0, Now - Since - ?INTERVAL), true}];
        _ -> []
    end.

%% The regions that send heartbeats here, and whether one arrived lately.
-spec peer_liveness(warren_agent_config:config(), map(), integer()) -> #{binary() => boolean()}.
peer_liveness(Config, Cached, Now) ->
    Heard = [Source || {beat, _, Source} := #{arrived := Arrived} <- Cached, Now - Arrived < ?SILENCE],
    #{Source => lists:member(Source, Heard)
      || #{source := Source} <- warren_agent_config:incoming_heartbeats(Config)}.

%% Returns the lag of the links that replicate queues. A replica that was never complete has none.
-spec replica_lags(warren_agent_config:config(), #{binary() => map()}, integer()) -> [lag()].
replica_lags(#{region := Region} = Config, Replicas, Now) ->
    [#{link => Name, kind => <<"replication">>, from => Source, to => Region, by => <<"heartbeat">>,
       milliseconds => max(0, Now - Until), at_least => false}
     || #{replication := #{sources := Sources}} <- [Config], Source := Name <- Sources,
        #{Source := #{complete_until := Until}} <- [Replicas], is_integer(Until)].

-spec replica_liveness(warren_agent_config:config(), #{binary() => map()}, integer()) ->
          #{binary() => boolean()}.
replica_liveness(Config, Replicas, Now) ->
    #{Source => Now - maps:get(answered, Replica, 0) < ?SILENCE
      || #{replication := _} <- [Config], Source := Replica <- Replicas}.
