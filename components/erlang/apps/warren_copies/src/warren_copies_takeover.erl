%% Decides when a promoted region can replay the old primary's copies, and from where. Pure.
-module(warren_copies_takeover).

-export([assess_source/2, last_watermarks/2, plan_replays/3]).

-type view() :: warren_agent_takeover:view().
-type promotion() :: warren_agent_journal:promotion().
-type orders() :: #{binary() => warren_copies_replay_order:order()}.

%% Milliseconds before each watermark from which a replay starts, unless a command says otherwise.
-define(MARGIN, 1500).
%% Milliseconds by which a clock has to be ahead for a replay to start that much earlier.
-define(SKEW, 1000).
%% Milliseconds for which a new agent looks for the last watermarks in the streams.
-define(SEARCH, 30_000).
%% Milliseconds after the close from which a heartbeat has the watermarks of the last acknowledgements.
-define(MEASURE_DELAY, 1000).

%% Heartbeats travel behind the messages, so one that was sent after the close proves that all have arrived.
-spec assess_source(promotion(), view()) -> warren_agent_takeover:readiness().
assess_source(#{from := From} = Promotion, #{now := Now, since := Since} = View) ->
    Heartbeats = last_heartbeats(From, View),
    case {lists:member(none, Heartbeats), Promotion} of
        {true, _} when Now - Since < ?SEARCH -> unknown;
        {false, #{closed := Closed}} ->
            case lists:all(fun(#{time := Time}) -> Time >= Closed + ?MEASURE_DELAY end, Heartbeats) of
                true -> caught_up;
                false -> behind
            end;
        _ -> behind
    end.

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

-spec plan_replays(promotion(), none | promotion(), view()) -> {promotion(), orders()}.
plan_replays(#{id := Id, from := From} = Promotion, Previous, #{now := Now, found := Cached} = View) ->
    Own = watermarks(From, View),
    {Inherited, Unreachable} = inherit_watermarks(Previous, Promotion, Own, View),
    Wanted = #{Source => Watermarks
               || Source := Watermarks <- Inherited#{From => Own}, map_size(Watermarks) > 0},
    Ahead = maps:get(From, warren_agent_clock_skew:last_skews(Cached), 0),
    Margin = maps:get(margin_ms, Promotion, ?MARGIN + if Ahead > ?SKEW -> Ahead; true -> 0 end),
    Lacking = case map_size(Own) of 0 -> [<<"there are no copies of ", From/binary>>]; _ -> [] end
        ++ list_gaps(maps:keys(Wanted), View) ++ Unreachable,
    {Promotion#{state := <<"replaying">>, ordered => Now, lacking => Lacking,
                marks => #{Source => key_by_name(Watermarks) || Source := Watermarks <- Wanted}},
     #{Source => #{id => Id, again => false, margin => Margin, watermarks => Watermarks}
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
            <- warren_copies_completeness:assess_copies(Config, Cached),
        lists:member(Source, Sources), Reason <- Why].
