-module(warren_agent_role_sync_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_agent_fake, [got/1]).

told(Changed) ->
    maps:merge(#{source => <<"west">>, time => 99_000, role => {2, <<"west">>}, open => false,
                 boot => <<"theirs">>, heard => #{<<"east">> => <<"mine">>}}, Changed).

%% East's agent, after its first turn.
begun() -> begun(warren_agent_fake:amqp()).

begun(Broker) ->
    warren_agent_fake:agent(east),
    Context = warren_agent_fake:context(Broker),
    {warren_agent_role_sync:tick(warren_agent_role_sync:start(Context), Context), Context}.

hear(Told, Consume, {Channels, Context}) ->
    Body = warren_agent_role_message:encode(told(Told)),
    warren_agent_role_sync:handle_message(warren_agent_fake:delivery(Consume, 7, none, Body), Channels,
                                          Context).

sends_and_receives_roles_test() ->
    {_, Context} = Begun = begun(),
    Consume = got(consumes),
    ?assertMatch({<<"warren.role.from.west">>, none}, {element(3, Consume), got(published)}),
    Open = hear(#{}, Consume, Begun),
    ?assertEqual(7, got(acked)),
    ?assertMatch(#{<<"west">> := #{arrived := 100_000}}, warren_agent_role_sync:last_messages()),
    warren_agent_cache:put(fence, #{region => <<"east">>, role => {1, <<"east">>}, reachable => true,
                                    boot => <<"mine">>}),
    Again = warren_agent_role_sync:tick(Open, Context),
    {{_, _, <<>>, <<"warren.role.to.west">>, _, _}, {_, _, Body}} = got(published),
    ?assertMatch({ok, #{source := <<"east">>, time := 100_000, role := {1, <<"east">>}, open := true,
                        boot := <<"mine">>, heard := #{<<"west">> := <<"theirs">>}, sequence := _}},
                 warren_agent_role_message:decode(Body)),
    ?assertEqual(none, got(consumes)),
    %% Another agent goes on from here; and without a fence nothing is told.
    warren_agent_fake:active(false),
    ?assertEqual(warren_agent_role_sync:start(Context), warren_agent_role_sync:tick(Again, Context)),
    ?assertEqual(#{}, warren_agent_role_sync:last_messages()),
    warren_agent_fake:agent(east, #{fence => off}),
    ?assertEqual(warren_agent_role_sync:start(Context), warren_agent_role_sync:tick(Again, Context)).

a_region_can_not_speak_for_another_one_test() ->
    Begun = begun(),
    _ = hear(#{source => <<"north">>}, got(consumes), Begun),
    ?assertEqual({7, #{}}, {got(acked), warren_agent_role_sync:last_messages()}).

an_observer_stores_the_highest_role_and_answers_with_it_test() ->
    Broker = warren_agent_fake:amqp(
               #{parameters => fun(Name) -> case get(Name) of undefined -> none; Record -> Record end end,
                 {khepri, create} => fun([_, Name, Record]) -> put(Name, Record), ok end}),
    erase(warren_role),
    Queues = [{out, <<"/">>, <<"warren.role.to.west">>}, {in, <<"/">>, <<"warren.role.from.west">>}],
    warren_agent_fake:agent(east, #{region => <<"asia">>, fence => off, observed => Queues}),
    Context = warren_agent_fake:context(Broker),
    Channels = warren_agent_role_sync:tick(warren_agent_role_sync:start(Context), Context),
    Consume = got(consumes),
    ?assertEqual(none, got(published)),
    Answer = fun(Told, Before) ->
                     After = warren_agent_role_sync:tick(hear(Told, Consume, {Before, Context}), Context),
                     {_, {_, _, Body}} = got(published),
                     {element(2, warren_agent_role_message:decode(Body)), After}
             end,
    {First, Open} = Answer(#{}, Channels),
    ?assertMatch(#{source := <<"asia">>, role := {2, <<"west">>}, open := false,
                   heard := #{<<"west">> := <<"theirs">>}}, First),
    ?assertMatch({#{role := {2, <<"west">>}}, _}, Answer(#{role => {1, <<"east">>}}, Open)).

numbered(Sender, Number, Time, Epoch) ->
    #{sequence => #{sender => Sender, number => Number}, time => Time, role => {Epoch, <<"west">>}}.

step_of_the_own_clock_does_not_age_a_message_test() ->
    #{fence := Fence} = warren_agent_fake:config(east),
    warren_agent_fake:reset(),
    Before = erlang:time_offset(millisecond) - 9000,
    warren_agent_cache:put({told, <<"west">>}, (told(#{}))#{arrived => 1000, offset => Before}),
    ?assertMatch(#{<<"west">> := #{heard := true}}, warren_agent_role_sync:statements(Fence, 10_500)).

messages_are_ordered_by_their_numbers_whatever_the_clock_says_test() ->
    {Channels, Context} = Begun = begun(),
    Consume = got(consumes),
    [begin
         _ = hear(Told, Consume, Begun),
         ?assertMatch(#{<<"west">> := #{role := {Epoch, _}}}, warren_agent_role_sync:last_messages())
     end || {Epoch, Told} <- [{2, numbered(<<"a">>, 7, 99_000, 2)}, {2, numbered(<<"a">>, 6, 99_500, 1)},
                              %% The clock is set back; another agent takes over; a message has no sequence.
                              {3, numbered(<<"a">>, 8, 90_000, 3)}, {4, numbered(<<"b">>, 1, 80_000, 4)},
                              {5, #{time => 70_000, role => {5, <<"west">>}}}]],
    _ = warren_agent_role_sync:handle_message(warren_agent_fake:delivery(Consume, 8, none, <<"what">>),
                                              Channels, Context),
    ?assertEqual(1, warren_agent_cache:get({failures, warren_agent_role_sync}, 0)).

%% A message that says the same again wakes nobody.
changed_role_wakes_the_fence_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              Begun = begun(),
              Consume = got(consumes),
              true = register(warden_fence, self()),
              Wakes = fun(Told) ->
                              _ = hear(Told, Consume, Begun),
                              receive {'$gen_cast', soon} -> true after 0 -> false end end,
              ?assertEqual([true, false, true, true],
                           [Wakes(Told) || Told <- [#{}, #{time => 99_500}, #{time => 99_600, open => true},
                                                    #{time => 99_700, open => true,
                                                      role => {3, <<"west">>}}]])
      end).

peers_test() ->
    #{fence := Fence} = warren_agent_fake:config(east),
    warren_agent_fake:reset(),
    warren_agent_cache:put({told, <<"west">>}, (told(#{}))#{arrived => 1000}),
    %% A region that can't become primary is ignored.
    warren_agent_cache:put({told, <<"else">>}, (told(#{source => <<"else">>}))#{arrived => 1000}),
    West = #{role => {2, <<"west">>}, open => false, heard => true, answered => true},
    [?assertEqual(#{<<"west">> => Expected}, warren_agent_role_sync:peers(Fence, Boot, Now))
     || {Expected, Boot, Now} <- [{West, <<"mine">>, 5999}, {West#{heard := false}, <<"mine">>, 6000},
                                  {West#{answered := false}, <<"next">>, 5999}]].

%% It may be there a moment later, and the region waits for it.
a_queue_that_is_missing_is_counted_and_tried_again_at_once_test() ->
    Missing = #{{amqp_channel, subscribe} => fun(_) -> error(not_found) end},
    {Channels, Context} = begun(warren_agent_fake:amqp(Missing)),
    ?assertEqual({1, []}, {warren_agent_cache:get({failures, warren_agent_role_sync}, 0),
                           warren_agent_channels:open_purposes(Channels)}),
    Created = Context#{broker := warren_agent_fake:amqp()},
    ?assertMatch([_], warren_agent_channels:open_purposes(warren_agent_role_sync:tick(Channels, Created))).

an_applications_vhost_is_not_read_once_the_own_one_has_delivered_test() ->
    [_ | Staying] = Ways = [{in, <<"shop">>, <<"warren.role.from.west">>},
                            {in, <<"warren.replication">>, <<"warren.role.from.west">>},
                            {out, <<"shop">>, <<"warren.role.to.west">>}],
    #{fence := Fence} = warren_agent_fake:config(east),
    warren_agent_fake:agent(east, #{fence => Fence#{ways := Ways}}),
    Context = warren_agent_fake:context(warren_agent_fake:amqp()),
    Both = warren_agent_role_sync:tick(warren_agent_role_sync:start(Context), Context),
    Former = got(consumes),
    Own = got(consumes),
    _ = hear(#{}, Former, {Both, Context}),
    ?assertEqual(Ways, warren_agent_role_sync:drop_replaced(Ways)),
    Moved = warren_agent_role_sync:tick(hear(#{}, Own, {Both, Context}), Context),
    ?assertEqual(Staying, warren_agent_role_sync:drop_replaced(Ways)),
    _ = hear(#{role => {9, <<"west">>}}, Former, {Moved, Context}),
    ?assertMatch(#{<<"west">> := #{role := {2, _}}}, warren_agent_role_sync:last_messages()).
