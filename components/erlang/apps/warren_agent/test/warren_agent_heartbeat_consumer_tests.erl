-module(warren_agent_heartbeat_consumer_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_agent_fake, [got/1, delivery/4, heartbeat/2]).

%% East's copy in west.
-define(QUEUE, {<<"shop">>, <<"warren.copy.east.orders">>}).
-define(KEY, {beat, ?QUEUE, <<"east">>}).

listening() -> listening(warren_agent_config:incoming_heartbeats(warren_agent_fake:config(west))).

listening(Beats) ->
    warren_agent_fake:agent(west, #{beats => Beats}),
    Context = warren_agent_fake:context(warren_agent_fake:amqp()),
    State = warren_agent_heartbeat_consumer:tick(warren_agent_heartbeat_consumer:start(Context), Context),
    {State, got(consumes), Context}.

hear(Delivery, {State, Consume, Context}) ->
    {warren_agent_heartbeat_consumer:handle_message(Delivery, State, Context), Consume, Context}.

tick({State, _, Context}) -> warren_agent_heartbeat_consumer:tick(State, Context).

open(#{channels := Channels}) -> warren_agent_channels:open_purposes(Channels).

a_stream_is_read_from_its_end_and_by_the_filter_test() ->
    {_, Consume, _} = listening(),
    ?assertMatch({'basic.consume', 0, <<"warren.copy.east.orders">>, _, false, false, false, false,
                  [{<<"x-stream-offset">>, timestamp, 95},
                   {<<"x-stream-filter">>, longstr, <<"warren.heartbeat">>}]}, Consume),
    ?assertEqual(100_000, warren_agent_cache:get({listening, ?QUEUE}, none)).

a_queue_is_consumed_test() ->
    [Beat] = warren_agent_config:incoming_heartbeats(warren_agent_fake:config(west)),
    {_, Consume, _} = listening([Beat#{stream := false}]),
    ?assertEqual([], element(9, Consume)).

a_heartbeat_through_the_default_exchange_does_not_count_test() ->
    [Beat] = warren_agent_config:incoming_heartbeats(warren_agent_fake:config(west)),
    {_, Consume, _} = Listening = listening([Beat#{stream := false}]),
    {Direct, Message} = delivery(Consume, 1, warren_agent_heartbeat:message_type(), heartbeat(500, #{})),
    _ = hear({Direct, Message}, Listening),
    ?assertEqual({1, none}, {got(acked), warren_agent_cache:get(?KEY, none)}),
    _ = hear({setelement(5, Direct, <<"warren.heartbeat">>), Message}, Listening),
    ?assertMatch(#{time := 500}, warren_agent_cache:get(?KEY, none)).

the_latest_is_kept_and_all_is_acknowledged_test() ->
    Hear = fun({Tag, Time, Watermarks}, {_, Consume, _} = Before) ->
                   hear(delivery(Consume, Tag, warren_agent_heartbeat:message_type(),
                                 heartbeat(Time, Watermarks)),
                        Before)
           end,
    _ = lists:foldl(Hear, listening(), [{1, 500, #{<<"a">> => 1, <<"b">> => 1}}, {2, 700, #{<<"a">> => 2}},
                                        {3, 600, #{<<"a">> => 9}}]),
    ?assertMatch(#{time := 700, marks := #{<<"a">> := 2, <<"b">> := 1},
                   sent_at := #{<<"a">> := 700, <<"b">> := 500}, arrived := 100_000},
                 warren_agent_cache:get(?KEY, none)),
    ?assertEqual([1, 2, 3], [got(acked), got(acked), got(acked)]).

%% A stream delivers whole chunks: applications' messages are acknowledged and ignored.
other_messages_are_skipped_test() ->
    {_, Consume, _} = Begun = listening(),
    _ = lists:foldl(fun(Tag, Before) -> hear(delivery(Consume, Tag, undefined, heartbeat(1, #{})),
                                             Before) end,
                    Begun, lists:seq(1, 13)),
    ?assertEqual([5, 10, none], [got(acked), got(acked), got(acked)]),
    ?assertEqual(none, warren_agent_cache:get(?KEY, none)).

a_broken_heartbeat_is_counted_test() ->
    {_, Consume, _} = Begun = listening(),
    _ = hear(delivery(Consume, 1, warren_agent_heartbeat:message_type(), <<"?">>), Begun),
    ?assertEqual({1, 1},
                 {warren_agent_cache:get({failures, warren_agent_heartbeat_consumer}, 0), got(acked)}).

heartbeats_of_removed_links_are_forgotten_test() ->
    {_, Consume, _} = Begun = listening(),
    Heard = hear(delivery(Consume, 1, warren_agent_heartbeat:message_type(), heartbeat(1, #{})), Begun),
    warren_agent_cache:put(config, (warren_agent_fake:config(west))#{beats := []}),
    ?assertEqual([], open(tick(Heard))),
    ?assertEqual(none, warren_agent_cache:get(?KEY, none)).

another_agent_takes_over_test() ->
    {_, _, Context} = Begun = listening(),
    warren_agent_fake:active(false),
    ?assertEqual(warren_agent_heartbeat_consumer:start(Context), tick(Begun)),
    ?assertEqual(none, warren_agent_cache:get({listening, ?QUEUE}, none)).

%% As if somebody deletes a copy, and `up` creates it again: its name is the same, its consumers are gone.
recreated_stream_is_consumed_after_a_backoff_test() ->
    {_, Consume, Context} = Begun = listening(),
    {#{channels := Left} = Ended, _, _} = hear({'basic.cancel', element(4, Consume), true}, Begun),
    ?assertEqual({[], []}, {open(Ended), open(tick({Ended, Consume, Context}))}),
    Rested = Ended#{channels := Left#{resting := #{}}},
    ?assertMatch([_], open(tick({Rested, Consume, Context}))),
    ?assertEqual(Consume, got(consumes)).

%% The offsets from which a stream is read in 40 s. Hear: what happens at each second.
begun_at(Hear) ->
    warren_agent_fake:agent(west),
    Context = warren_agent_fake:context(warren_agent_fake:amqp()),
    Turn = fun(Time, {State, Begun}) ->
                   Next = warren_agent_heartbeat_consumer:tick(State, Context#{clock := fun() -> Time end}),
                   From = [element(3, hd(element(9, Consume))) || Consume <- [got(consumes)],
                           Consume =/= none],
                   Hear(Time),
                   {Next, Begun ++ From}
           end,
    element(2, lists:foldl(Turn, {warren_agent_heartbeat_consumer:start(Context), []},
                           lists:seq(200_000_000, 200_040_000, 1000))).

%% So an agent that starts after a region was lost finds that region's last watermarks.
stream_of_a_lost_region_is_rewound_stepwise_test() ->
    ?assertEqual([199_995, 199_884, 196_408, 113_612, <<"first">>], begun_at(fun(_) -> ok end)).

stream_of_a_live_region_is_not_rewound_test() ->
    ?assertEqual([199_995], begun_at(fun(Time) -> warren_agent_cache:put(?KEY, #{time => Time}) end)).
