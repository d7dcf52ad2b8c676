-module(warden_role_sync_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warden_fake, [got/1]).

told(Changed) ->
    maps:merge(#{source => <<"west">>, time => 99_000, role => {2, <<"west">>}, open => false,
                 boot => <<"theirs">>, heard => #{<<"east">> => <<"mine">>}}, Changed).

%% East's agent, after its first turn.
begun() -> begun(warden_fake:amqp()).

begun(Broker) ->
    warden_fake:agent(east),
    Context = warden_fake:context(Broker),
    {warden_role_sync:tick(warden_role_sync:start(Context), Context), Context}.

hear(Told, Consume, {Channels, Context}) ->
    Body = warden_role_message:encode(told(Told)),
    warden_role_sync:handle_message(warden_fake:delivery(Consume, 7, none, Body), Channels, Context).

sends_and_receives_roles_test() ->
    {_, Context} = Begun = begun(),
    Consume = got(consumes),
    ?assertMatch({<<"warren.role.from.west">>, none}, {element(3, Consume), got(published)}),
    Open = hear(#{}, Consume, Begun),
    ?assertEqual(7, got(acked)),
    ?assertMatch(#{<<"west">> := #{arrived := 100_000}}, warden_role_sync:last_messages()),
    warden_cache:put(fence, #{region => <<"east">>, role => {1, <<"east">>}, reachable => true,
                              boot => <<"mine">>}),
    Again = warden_role_sync:tick(Open, Context),
    {{_, _, <<>>, <<"warren.role.to.west">>, _, _}, {_, _, Body}} = got(published),
    ?assertMatch({ok, #{source := <<"east">>, time := 100_000, role := {1, <<"east">>}, open := true,
                        boot := <<"mine">>, heard := #{<<"west">> := <<"theirs">>}, sequence := _}},
                 warden_role_message:decode(Body)),
    ?assertEqual(none, got(consumes)),
    %% Another agent goes on from here; and without a fence nothing is told.
    warden_fake:active(false),
    ?assertEqual(warden_role_sync:start(Context), warden_role_sync:tick(Again, Context)),
    ?assertEqual(#{}, warden_role_sync:last_messages()),
    warden_fake:agent(east, #{fence => off}),
    ?assertEqual(warden_role_sync:start(Context), warden_role_sync:tick(Again, Context)).

numbered(Sender, Number, Time, Epoch) ->
    #{sequence => #{sender => Sender, number => Number}, time => Time, role => {Epoch, <<"west">>}}.

step_of_the_own_clock_does_not_age_a_message_test() ->
    #{fence := Fence} = warden_fake:config(east),
    warden_fake:reset(),
    Before = erlang:time_offset(millisecond) - 9000,
    warden_cache:put({told, <<"west">>}, (told(#{}))#{arrived => 1000, offset => Before}),
    ?assertMatch(#{<<"west">> := #{heard := true}}, warden_role_sync:statements(Fence, 10_500)).

messages_are_ordered_by_their_numbers_whatever_the_clock_says_test() ->
    {Channels, Context} = Begun = begun(),
    Consume = got(consumes),
    [begin
         _ = hear(Told, Consume, Begun),
         ?assertMatch(#{<<"west">> := #{role := {Epoch, _}}}, warden_role_sync:last_messages())
     end || {Epoch, Told} <- [{2, numbered(<<"a">>, 7, 99_000, 2)}, {2, numbered(<<"a">>, 6, 99_500, 1)},
                              %% The clock is set back; another agent takes over; one of an earlier release does.
                              {3, numbered(<<"a">>, 8, 90_000, 3)}, {4, numbered(<<"b">>, 1, 80_000, 4)},
                              {5, #{time => 70_000, role => {5, <<"west">>}}}]],
    _ = warden_role_sync:handle_message(warden_fake:delivery(Consume, 8, none, <<"what">>), Channels,
                                        Context),
    ?assertEqual(1, warden_cache:get({failures, warden_role_sync}, 0)).

%% A message that says the same again wakes nobody.
changed_role_wakes_the_fence_test_() ->
    warden_fake:isolated(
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
    #{fence := Fence} = warden_fake:config(east),
    warden_fake:reset(),
    warden_cache:put({told, <<"west">>}, (told(#{}))#{arrived => 1000}),
    %% A region that can't become primary is ignored.
    warden_cache:put({told, <<"else">>}, (told(#{source => <<"else">>}))#{arrived => 1000}),
    West = #{role => {2, <<"west">>}, open => false, heard => true, answered => true},
    [?assertEqual(#{<<"west">> => Expected}, warden_role_sync:peers(Fence, Boot, Now))
     || {Expected, Boot, Now} <- [{West, <<"mine">>, 5999}, {West#{heard := false}, <<"mine">>, 6000},
                                  {West#{answered := false}, <<"next">>, 5999}]].

%% It may be there a moment later, and the region waits for it.
a_queue_that_is_missing_is_counted_and_tried_again_at_once_test() ->
    Missing = #{{amqp_channel, subscribe} => fun(_) -> error(not_found) end},
    {Channels, Context} = begun(warden_fake:amqp(Missing)),
    ?assertEqual({1, []}, {warden_cache:get({failures, warden_role_sync}, 0),
                           warden_channels:open_purposes(Channels)}),
    Created = Context#{broker := warden_fake:amqp()},
    ?assertMatch([_], warden_channels:open_purposes(warden_role_sync:tick(Channels, Created))).
