-module(warren_agent_heartbeat_consumer_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_agent_fake, [got/1, heartbeat/1]).

-define(QUEUE, {<<"shop">>, <<"warren.heartbeats">>}).
-define(KEY, {beat, ?QUEUE, <<"east">>}).

listening() ->
    warren_agent_fake:agent(west),
    Context = warren_agent_fake:context(warren_agent_fake:amqp()),
    State = warren_agent_heartbeat_consumer:tick(warren_agent_heartbeat_consumer:start(Context), Context),
    {State, got(consumes), Context}.

%% Through the link's exchange.
delivery(Consume, Tag, Type, Body) ->
    {Deliver, Message} = warren_agent_fake:delivery(Consume, Tag, Type, Body),
    {setelement(5, Deliver, <<"warren.heartbeat">>), Message}.

hear(Delivery, {State, Consume, Context}) ->
    {warren_agent_heartbeat_consumer:handle_message(Delivery, State, Context), Consume, Context}.

tick({State, _, Context}) -> warren_agent_heartbeat_consumer:tick(State, Context).

open(Channels) -> warren_agent_channels:open_purposes(Channels).

a_queue_is_consumed_test() ->
    {_, Consume, _} = listening(),
    ?assertMatch({'basic.consume', 0, <<"warren.heartbeats">>, _, false, false, false, false, []}, Consume),
    ?assertEqual(100_000, warren_agent_cache:get({listening, ?QUEUE}, none)).

a_heartbeat_through_the_default_exchange_does_not_count_test() ->
    {_, Consume, _} = Listening = listening(),
    Type = warren_agent_heartbeat:message_type(),
    _ = hear(warren_agent_fake:delivery(Consume, 1, Type, heartbeat(500)), Listening),
    ?assertEqual({1, none}, {got(acked), warren_agent_cache:get(?KEY, none)}),
    _ = hear(delivery(Consume, 2, Type, heartbeat(500)), Listening),
    ?assertMatch(#{time := 500}, warren_agent_cache:get(?KEY, none)).

the_latest_is_kept_and_all_is_acknowledged_test() ->
    Hear = fun({Tag, Time}, {_, Consume, _} = Before) ->
                   hear(delivery(Consume, Tag, warren_agent_heartbeat:message_type(), heartbeat(Time)),
                        Before)
           end,
    _ = lists:foldl(Hear, listening(), [{1, 500}, {2, 700}, {3, 600}]),
    ?assertMatch(#{time := 700, arrived := 100_000}, warren_agent_cache:get(?KEY, none)),
    ?assertEqual([1, 2, 3], [got(acked), got(acked), got(acked)]).

other_messages_are_acknowledged_and_skipped_test() ->
    {_, Consume, _} = Begun = listening(),
    _ = hear(delivery(Consume, 1, undefined, heartbeat(1)), Begun),
    ?assertEqual({1, none}, {got(acked), warren_agent_cache:get(?KEY, none)}).

a_broken_heartbeat_is_counted_test() ->
    {_, Consume, _} = Begun = listening(),
    _ = hear(delivery(Consume, 1, warren_agent_heartbeat:message_type(), <<"?">>), Begun),
    ?assertEqual({1, 1},
                 {warren_agent_cache:get({failures, warren_agent_heartbeat_consumer}, 0), got(acked)}).

heartbeats_of_removed_links_are_forgotten_test() ->
    {_, Consume, _} = Begun = listening(),
    Heard = hear(delivery(Consume, 1, warren_agent_heartbeat:message_type(), heartbeat(1)), Begun),
    warren_agent_cache:put(config, (warren_agent_fake:config(west))#{beats := []}),
    ?assertEqual([], open(tick(Heard))),
    ?assertEqual(none, warren_agent_cache:get(?KEY, none)).

another_agent_takes_over_test() ->
    {_, _, Context} = Begun = listening(),
    warren_agent_fake:active(false),
    ?assertEqual(warren_agent_heartbeat_consumer:start(Context), tick(Begun)),
    ?assertEqual(none, warren_agent_cache:get({listening, ?QUEUE}, none)).

%% As if somebody deletes the queue, and `up` creates it again: its name is the same, its consumers are gone.
recreated_queue_is_consumed_after_a_backoff_test() ->
    {_, Consume, Context} = Begun = listening(),
    {Ended, _, _} = hear({'basic.cancel', element(4, Consume), true}, Begun),
    ?assertEqual({[], []}, {open(Ended), open(tick({Ended, Consume, Context}))}),
    Rested = Ended#{resting := #{}},
    ?assertMatch([_], open(tick({Rested, Consume, Context}))),
    ?assertEqual(Consume, got(consumes)).
