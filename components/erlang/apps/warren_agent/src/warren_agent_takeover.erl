%% When a promoted region starts to deliver the old primary's messages, and when it is done. Pure.
%%
%% If the old primary answers, the delivery waits until it has closed and all its messages are here.
%% Otherwise it delivers what is here, and the rest arrives when that region is back.
-module(warren_agent_takeover).

-export([advance/2, default_id/2, is_heard/2]).

-export_type([view/0]).

%% What the agent knows. since: when it became the active one; found: the cache's entries of roles;
%% lost: regions that the stack declares lost at the present role; following: whether the region is closed
%% until it has the old primary's last definitions.
-type view() :: #{region := binary(), now := integer(), since := integer(), boot := binary(),
                  found := map(), lost := [binary()], request := none | warren_agent_journal:request(),
                  replicas := warren_agent_handover:replicas(), following => boolean()}.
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

%% Returns a promotion after its next step, if it can take one.
-spec advance(promotion(), view()) -> promotion().
advance(#{state := <<"waiting">>} = Waiting, View) ->
    Promotion = record_close(Waiting, View),
    case decide_kind(Promotion, View) of
        wait -> Promotion;
        planned -> begin_delivery(Promotion#{kind := <<"planned">>}, View);
        failover -> begin_delivery(as_failover(Promotion), View)
    end;
advance(#{state := <<"replaying">>, method := <<"replica">>} = Promotion,
        #{now := Now, replicas := Replicas}) ->
    warren_agent_handover:finish_restore(Promotion, Replicas, Now);
%% A stored replay of standby copies has marks, and never counts as done.
advance(#{state := <<"replaying">>, marks := Marks} = Promotion, #{now := Now}) when map_size(Marks) =:= 0 ->
    Promotion#{state := <<"done">>, delivered => 0, ended => Now};
advance(Promotion, _) -> Promotion.

-spec record_close(promotion(), view()) -> promotion().
record_close(#{closed := _} = Promotion, _) -> Promotion;
record_close(#{epoch := Epoch, from := From} = Promotion, #{found := Cached, now := Now}) ->
    case Cached of
        #{{told, From} := #{role := {PeerEpoch, _}, open := false, time := Time}} when PeerEpoch >= Epoch ->
            Promotion#{closed => Time, noticed => Now};
        _ -> Promotion
    end.

-spec decide_kind(promotion(), view()) -> wait | planned | failover.
decide_kind(#{epoch := Epoch, from := From, began := Began} = Promotion,
            #{now := Now, lost := Lost} = View) ->
    %% `warren failover` ends a switchover that gets no further.
    Asked = case View of
                #{request := #{epoch := Epoch, kind := <<"failover">>}} -> <<"failover">>;
                _ -> maps:get(asked, Promotion, none)
            end,
    Silence = silence_ms(From, View),
    Gone = lists:member(From, Lost) andalso not is_heard(From, View),
    case assess_source(Promotion, View) of
        unknown -> wait;
        _ when Asked =:= <<"failover">> -> failover;
        caught_up -> planned;
        behind when Gone -> failover;
        %% The command goes on to clear what the old primary holds, so a part of it is not enough.
        behind when Asked =:= <<"planned">> -> wait;
        %% A failover would take the definitions as they are, and the rest never.
        behind when map_get(following, View) -> wait;
        behind when Silence >= ?LOST_AFTER; Now - Began >= ?HANDOVER -> failover;
        behind -> wait
    end.

%% A planned change that is run again must not take this failover for its own.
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
        _ when is_map_key(closed, Promotion) -> caught_up;
        _ -> behind
    end.

-spec is_heard(binary(), view()) -> boolean().
is_heard(Source, #{found := Cached} = View) ->
    is_map_key({told, Source}, Cached) andalso silence_ms(Source, View) < ?SILENT.

%% Milliseconds since a region's last role arrived, or for which this agent has listened in vain.
-spec silence_ms(binary(), view()) -> integer().
silence_ms(Source, #{found := Cached, now := Now, since := Since}) ->
    Now - maps:get(arrived, maps:get({told, Source}, Cached, #{}), Since).

-spec begin_delivery(promotion(), view()) -> promotion().
begin_delivery(#{from := From} = Promotion, #{now := Now, replicas := Replicas})
  when is_map_key(From, Replicas) ->
    warren_agent_handover:begin_restore(Promotion, Replicas, Now);
begin_delivery(#{from := From} = Promotion, #{now := Now}) ->
    Promotion#{state := <<"replaying">>, ordered => Now, marks => #{},
               lacking => [<<"no messages of ", From/binary, " are replicated to this region">>]}.
