%% When a promoted region starts to deliver the old primary's messages, and from where. Pure.
%%
%% If the old primary answers, the delivery waits until it has closed and all its messages are here.
%% Otherwise it delivers what is here, and the rest arrives when that region is back.
-module(warren_agent_takeover).

-export([advance/3, default_id/2, is_heard/2]).

-export_type([view/0, readiness/0]).

%% What the agent knows. since: when it became the active one; found: the cache's entries of heartbeats, roles
%% and streams' beginnings; lost: regions that the stack declares lost at the present role; replicas:
%% those that take the place of a region's copies.
-type view() :: #{region := binary(), now := integer(), since := integer(), boot := binary(),
                  config := warren_agent_config:config(), found := map(), lost := [binary()],
                  request := none | warren_agent_journal:request(),
                  replicas => warren_agent_handover:replicas()}.
-type promotion() :: warren_agent_journal:promotion().
%% Whether this region has all messages that the old primary had when it closed.
-type readiness() :: caught_up | behind | unknown.

%% Milliseconds after which a region counts as silent, as for the fence.
-define(SILENT, 5000).
%% Milliseconds of silence after which a region counts as lost though nobody said so.
-define(LOST_AFTER, 30_000).
%% Milliseconds that a region which answers gets to close and hand over its messages.
-define(HANDOVER, 300_000).

%% The id of a promotion that no command requested. All agents choose the same one.
-spec default_id(non_neg_integer(), binary()) -> binary().
default_id(Epoch, From) -> <<"epoch-", (integer_to_binary(Epoch))/binary, "-", From/binary>>.

%% A waiting promotion, and the orders that it is ready for, by source. Previous: the one before it that
%% changed the primary.
-spec advance(promotion(), none | promotion(), view()) -> {promotion(), Orders :: map()}.
advance(Waiting, Previous, View) ->
    Promotion = record_close(Waiting, View),
    case decide_kind(Promotion, View) of
        wait -> {Promotion, #{}};
        planned -> begin_delivery(Promotion#{kind := <<"planned">>}, Previous, View);
        failover -> begin_delivery(as_failover(Promotion), Previous, View)
    end.

-spec record_close(promotion(), view()) -> promotion().
record_close(#{closed := _} = Promotion, _) -> Promotion;
record_close(#{epoch := Epoch, from := From} = Promotion, #{found := Cached, now := Now}) ->
    case Cached of
        #{{told, From} := #{role := {PeerEpoch, _}, open := false, time := Time}} when PeerEpoch >= Epoch ->
            Promotion#{closed => Time, noticed => Now};
        _ -> Promotion
    end.

-spec decide_kind(promotion(), view()) -> wait | planned | failover.
decide_kind(#{from := From, began := Began} = Promotion, #{now := Now, lost := Lost} = View) ->
    Asked = maps:get(asked, Promotion, none),
    Silence = silence_ms(From, View),
    Gone = lists:member(From, Lost) andalso not is_heard(From, View),
    case assess_source(Promotion, View) of
        unknown -> wait;
        _ when Asked =:= <<"failover">> -> failover;
        caught_up -> planned;
        behind when Gone -> failover;
        %% The command goes on to clear what the old primary holds, so a part of it is not enough.
        behind when Asked =:= <<"planned">> -> wait;
        behind when Silence >= ?LOST_AFTER; Now - Began >= ?HANDOVER -> failover;
        behind -> wait
    end.

%% A planned change that is run again must not take this replay for its own.
-spec as_failover(promotion()) -> promotion().
as_failover(#{asked := <<"planned">>, epoch := Epoch, from := From} = Promotion) ->
    maps:remove(asked, Promotion#{id := default_id(Epoch, From), kind := <<"failover">>});
as_failover(Promotion) -> Promotion#{kind := <<"failover">>}.

-spec assess_source(promotion(), view()) -> readiness().
assess_source(#{from := From} = Promotion, View) ->
    case View of
        #{replicas := #{From := unknown}} -> unknown;
        #{replicas := #{From := Replica}} ->
            case warren_agent_handover:has_caught_up(Promotion, Replica) of
                true -> caught_up;
                false -> behind
            end;
        _ -> warren_agent_copies:assess_source(Promotion, View)
    end.

-spec is_heard(binary(), view()) -> boolean().
is_heard(Source, #{found := Cached} = View) ->
    is_map_key({told, Source}, Cached) andalso silence_ms(Source, View) < ?SILENT.

%% Milliseconds since a region's last role arrived, or for which this agent has listened in vain.
-spec silence_ms(binary(), view()) -> integer().
silence_ms(Source, #{found := Cached, now := Now, since := Since}) ->
    Now - maps:get(arrived, maps:get({told, Source}, Cached, #{}), Since).

-spec begin_delivery(promotion(), none | promotion(), view()) -> {promotion(), Orders :: map()}.
begin_delivery(#{from := From} = Promotion, _, #{now := Now, replicas := Replicas})
  when is_map_key(From, Replicas) ->
    {warren_agent_handover:begin_restore(Promotion, Replicas, Now), #{}};
begin_delivery(Promotion, Previous, View) -> warren_agent_copies:plan_replays(Promotion, Previous, View).
