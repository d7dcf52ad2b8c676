%% When a promoted region starts to deliver the old primary's messages, and from where. Pure.
%%
%% If the old primary answers, the replay waits until it has closed and its copies have all its messages.
%% Otherwise it delivers what the copies have, and the rest arrives when that region is back.
-module(warren_agent_takeover).

-export([advance/3, default_id/2, is_heard/2, last_watermarks/2]).

-export_type([view/0]).

%% What the agent knows. since: when it became the active one; found: the cache's entries of heartbeats, roles
%% and streams' beginnings; lost: regions that the stack declares lost at the present role; replicas:
%% those that take the place of a region's copies.
-type view() :: #{region := binary(), now := integer(), since := integer(), boot := binary(),
                  config := warren_agent_config:config(), found := map(), lost := [binary()],
                  request := none | warren_agent_journal:request(),
                  replicas => warren_agent_handover:replicas()}.
-type promotion() :: warren_agent_journal:promotion().
-type orders() :: #{binary() => warren_agent_replay_order:order()}.

%% Milliseconds before each watermark from which a replay starts, unless a command says otherwise.
-define(MARGIN, 1500).
%% Milliseconds by which a clock has to be ahead for a replay to start that much earlier.
-define(SKEW, 1000).
%% Milliseconds after which a region counts as silent, as for the fence.
-define(SILENT, 5000).
%% Milliseconds of silence after which a region counts as lost though nobody said so; and for which a new
%% agent looks for the last watermarks in the streams.
-define(LOST_AFTER, 30_000).
%% Milliseconds that a region which answers gets to close and hand over its messages.
-define(HANDOVER, 300_000).
%% Milliseconds after the close from which a heartbeat has the watermarks of the last acknowledgements.
-define(MEASURE_DELAY, 1000).

%% The id of a promotion that no command requested. All agents choose the same one.
-spec default_id(non_neg_integer(), binary()) -> binary().
default_id(Epoch, From) -> <<"epoch-", (integer_to_binary(Epoch))/binary, "-", From/binary>>.

%% A waiting promotion, and the orders that it is ready for, by source. Previous: the one before it that
%% changed the primary.
-spec advance(promotion(), none | promotion(), view()) -> {promotion(), orders()}.
advance(Waiting, Previous, View) ->
    Promotion = record_close(Waiting, View),
    case decide_kind(Promotion, View) of
        wait -> {Promotion, #{}};
        planned -> order_replays(Promotion#{kind := <<"planned">>}, Previous, View);
        failover -> order_replays(as_failover(Promotion), Previous, View)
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
decide_kind(#{from := From, began := Began} = Promotion,
            #{now := Now, since := Since, lost := Lost} = View) ->
    Asked = maps:get(asked, Promotion, none),
    Silence = silence_ms(From, View),
    Ready = case View of
                #{replicas := #{From := Replica}} -> Replica =/= unknown;
                _ -> not lists:member(none, last_heartbeats(From, View)) orelse Now - Since >= ?LOST_AFTER
            end,
    Gone = lists:member(From, Lost) andalso not is_heard(From, View),
    case Asked =/= <<"failover">> andalso has_caught_up(Promotion, View) of
        true -> planned;
        false when not Ready -> wait;
        false when Asked =:= <<"failover">>; Gone -> failover;
        %% The command goes on to quarantine what the old primary holds, so a part of it is not enough.
        false when Asked =:= <<"planned">> -> wait;
        false when Silence >= ?LOST_AFTER; Now - Began >= ?HANDOVER -> failover;
        false -> wait
    end.

%% A planned change that is run again must not take this replay for its own.
-spec as_failover(promotion()) -> promotion().
as_failover(#{asked := <<"planned">>, epoch := Epoch, from := From} = Promotion) ->
    maps:remove(asked, Promotion#{id := default_id(Epoch, From), kind := <<"failover">>});
as_failover(Promotion) -> Promotion#{kind := <<"failover">>}.

%% Heartbeats travel behind the messages, so one that was sent after the close proves that all have arrived.
-spec has_caught_up(promotion(), view()) -> boolean().
has_caught_up(#{from := From} = Promotion, #{replicas := Replicas}) when is_map_key(From, Replicas) ->
    warren_agent_handover:has_caught_up(Promotion, map_get(From, Replicas));
has_caught_up(#{closed := Closed, from := From}, View) ->
    lists:all(fun(#{time := Time}) -> Time >= Closed + ?MEASURE_DELAY; (none) -> false end,
              last_heartbeats(From, View));
has_caught_up(_, _) -> false.

-spec is_heard(binary(), view()) -> boolean().
is_heard(Source, #{found := Cached} = View) ->
    is_map_key({told, Source}, Cached) andalso silence_ms(Source, View) < ?SILENT.

%% Milliseconds since a region's last role arrived, or for which this agent has listened in vain.
-spec silence_ms(binary(), view()) -> integer().
silence_ms(Source, #{found := Cached, now := Now, since := Since}) ->
    Now - maps:get(arrived, maps:get({told, Source}, Cached, #{}), Since).

-spec copies_of(binary(), view()) -> [warren_agent_config:copy()].
copies_of(Source, #{config := Config}) ->
    [Copy || #{source := Of} = Copy <- warren_agent_config:local_copies(Config), Of =:= Source].

%% The last heartbeat of each copy of a region.
-spec last_heartbeats(binary(), view()) -> [none | map()].
last_heartbeats(Source, #{found := Cached} = View) ->
    [maps:get({beat, {Vhost, Stream}, Source}, Cached, none)
     || #{vhost := Vhost, stream := Stream} <- copies_of(Source, View)].

%% The watermark of each queue that a region's copies are for. Of several, the earliest is the safe one.
-spec watermarks(binary(), view()) -> #{warren_agent_config:queue() => integer() | none}.
watermarks(Source, View) ->
    Reported = [{{Vhost, Queue}, case Beat of #{marks := #{Queue := Watermark}} -> Watermark; _ -> none end}
                || {#{vhost := Vhost, queues := Queues}, Beat}
                       <- lists:zip(copies_of(Source, View), last_heartbeats(Source, View)),
                   Queue <- Queues],
    %% A number is less than an atom.
    #{Queue => lists:min(Watermarks)
      || Queue := Watermarks
          <- maps:groups_from_list(fun({Key, _}) -> Key end, fun({_, One}) -> One end, Reported)}.

%% Returns the watermarks that are known, in the journal's form.
-spec last_watermarks(binary(), view()) -> warren_agent_journal:watermarks().
last_watermarks(Source, View) -> key_by_name(watermarks(Source, View)).

-spec key_by_name(#{warren_agent_config:queue() => integer() | none}) -> warren_agent_journal:watermarks().
key_by_name(Watermarks) ->
    #{queue_name(Queue) => Watermark || Queue := Watermark <- Watermarks, Watermark =/= none}.

-spec queue_name(warren_agent_config:queue()) -> binary().
queue_name({Vhost, Queue}) -> <<Vhost/binary, "/", Queue/binary>>.

-spec order_replays(promotion(), none | promotion(), view()) -> {promotion(), orders()}.
order_replays(#{from := From} = Promotion, _, #{now := Now, replicas := Replicas})
  when is_map_key(From, Replicas) ->
    {warren_agent_handover:begin_restore(Promotion, Replicas, Now), #{}};
order_replays(#{id := Id, from := From} = Promotion, Previous, #{now := Now, found := Cached} = View) ->
    Own = watermarks(From, View),
    {Inherited, Unreachable} = inherit_watermarks(Previous, Promotion, Own, View),
    Wanted = #{Source => Watermarks
               || Source := Watermarks <- Inherited#{From => Own}, map_size(Watermarks) > 0},
    Ahead = maps:get(From, warren_agent_clock_skew:last_skews(Cached), 0),
    Margin = maps:get(margin_ms, Promotion, ?MARGIN + if Ahead > ?SKEW -> Ahead; true -> 0 end),
    Lacking = [<<"there are no copies of ", From/binary>> || map_size(Own) =:= 0]
        ++ list_gaps(maps:keys(Wanted), View) ++ Unreachable,
    {Promotion#{state := <<"replaying">>, ordered => Now, lacking => Lacking,
                marks => #{Source => key_by_name(Watermarks) || Source := Watermarks <- Wanted}},
     #{Source => #{id => Id, again => false, margin => Margin, marks => Watermarks}
       || Source := Watermarks <- Wanted}}.

%% What the old primary had received by its own promotion, and may not have acknowledged, is not in its
%% copies. It is in those of the region before it; or, if that is this one, in its queues or their quarantine.
-spec inherit_watermarks(none | promotion(), promotion(), #{warren_agent_config:queue() => integer() | none},
                         view()) ->
          {#{binary() => #{warren_agent_config:queue() => integer() | none}}, [binary()]}.
inherit_watermarks(#{to := From, from := Source} = Previous, #{from := From, to := To}, Own, View) ->
    Open = [Queue || Queue := Watermark <- maps:iterator(Own, ordered), not is_settled(Watermark, Previous)],
    Then = maps:get(Source, maps:get(marks, Previous, #{}), #{}),
    case Source of
        To -> {#{}, [<<From/binary, " had not acknowledged all that it was given for ",
                       (queue_name(Queue))/binary, "; if that was quarantined in ", To/binary,
                       ", bring it back">> || Queue <- Open]};
        _ -> {#{Source => #{Queue => maps:get(queue_name(Queue), Then, Watermark)
                            || Queue := Watermark <- maps:with(Open, watermarks(Source, View))}}, []}
    end;
inherit_watermarks(_, _, _, _) -> {#{}, []}.

-spec is_settled(integer() | none, promotion()) -> boolean().
is_settled(Watermark, #{clock := Clock}) when is_integer(Watermark) -> Watermark >= Clock;
is_settled(_, _) -> false.

-spec list_gaps([binary()], view()) -> [binary()].
list_gaps(Sources, #{config := Config, found := Cached}) ->
    [<<"the copy of ", Exchange/binary, " in vhost ", Vhost/binary, ": ", Reason/binary>>
     || #{source := Source, vhost := Vhost, exchange := Exchange, complete := false, why := Why}
            <- warren_agent_copies:assess_copies(Config, Cached),
        lists:member(Source, Sources), Reason <- Why].
