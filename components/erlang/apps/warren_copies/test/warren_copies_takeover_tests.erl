-module(warren_copies_takeover_tests).

-include_lib("eunit/include/eunit.hrl").

-export([view/1]).

-define(E, <<"east">>).
-define(W, <<"west">>).
-define(N, <<"north">>).
-define(WORK, {<<"shop">>, <<"orders.work">>}).
-define(STREAM, {<<"shop">>, <<"warren.copy.east.orders">>}).

%% West at 1000 s, with copies of east and north. Found: what it has heard.
view(Found) ->
    #{copies := Copies} = Config = warren_agent_fake:config(west),
    North = [Copy#{source := ?N, stream := <<"north">>} || #{source := ?E} = Copy <- Copies],
    #{region => ?W, now => 1_000_000, since => 0, boot => <<"b">>, lost => [], request => none,
      config => Config#{copies := Copies ++ North}, found => maps:from_list(Found)}.

role(Epoch, Open, Time) -> {{told, ?E}, #{role => {Epoch, ?W}, open => Open, time => Time, arrived => Time}}.

beat(Time) -> beat(Time, #{<<"orders.work">> => 900_000}).

beat(Time, Watermarks) ->
    {{beat, ?STREAM, ?E}, #{time => Time, arrived => Time, marks => Watermarks, holes => []}}.

waiting(Changed) ->
    maps:merge(#{id => <<"id">>, epoch => 2, from => ?E, to => ?W, kind => <<"planned">>,
                 state => <<"waiting">>, began => 990_000}, Changed).

decide(Changed, View) ->
    case warren_agent_takeover:advance(waiting(Changed), none, View) of
        {#{state := <<"waiting">>}, Orders} when map_size(Orders) =:= 0 -> wait;
        {#{state := <<"replaying">>, kind := Kind}, #{?E := _}} -> binary_to_atom(Kind)
    end.

a_planned_change_waits_for_a_heartbeat_from_after_the_close_test_() ->
    Closed = role(2, false, 998_000),
    [?_assertEqual(wait, decide(#{}, view([role(2, true, 998_000), beat(999_900)]))),
     ?_assertEqual(wait, decide(#{}, view([role(1, false, 998_000), beat(999_900)]))),
     ?_assertEqual(wait, decide(#{}, view([Closed, beat(998_900)]))),
     ?_assertEqual(wait, decide(#{}, view([Closed]))),
     ?_assertEqual(planned, decide(#{}, view([Closed, beat(999_000)]))),
     ?_assertEqual(planned, decide(#{closed => 990_000}, view([role(2, false, 999_000), beat(991_000)]))),
     ?_assertEqual(planned, decide(#{}, (view([Closed, beat(999_000)]))#{lost := [?E]}))].

a_silent_primary_is_lost_at_once_only_if_somebody_says_so_test_() ->
    Silent = view([role(1, true, 994_000), beat(994_000)]),
    [?_assertEqual(wait, decide(#{}, Silent)),
     ?_assertEqual(failover, decide(#{}, Silent#{lost := [?E]})),
     ?_assertEqual(failover, decide(#{asked => <<"failover">>}, Silent)),
     ?_assertEqual(failover, decide(#{}, Silent#{now := 1_024_000})),
     ?_assertEqual(wait, decide(#{}, (view([role(1, true, 999_000), beat(999_000)]))#{lost := [?E]}))].

copies_that_never_catch_up_are_replayed_as_in_a_failover_test() ->
    ?assertEqual(failover, decide(#{began => 700_000}, view([role(2, false, 999_000), beat(600_000)]))).

a_requested_planned_change_gets_no_partial_replay_under_its_id_test() ->
    Asked = #{asked => <<"planned">>, began => 0},
    Silent = view([role(1, true, 1000), beat(1000)]),
    ?assertEqual(wait, decide(Asked, Silent)),
    ?assertMatch({#{kind := <<"failover">>}, #{?E := #{id := <<"epoch-2-east">>}}},
                 warren_agent_takeover:advance(waiting(Asked), none, Silent#{lost := [?E]})).

a_new_agent_looks_for_watermarks_before_it_replays_everything_test() ->
    Lost = (view([]))#{lost := [?E]},
    ?assertEqual(wait, decide(#{}, Lost#{since := 999_000})),
    ?assertMatch({_, #{?E := #{watermarks := #{?WORK := none}}}},
                 warren_agent_takeover:advance(waiting(#{}), none, Lost)).

a_clock_that_is_ahead_widens_the_margin_test() ->
    {Key, Beat} = beat(900_000),
    ?assertMatch({_, #{?E := #{margin := 6500}}},
                 warren_agent_takeover:advance(waiting(#{}), none, view([{Key, Beat#{arrived := 895_000}}]))).

an_incomplete_copy_is_journaled_test() ->
    ?assertMatch({#{lacking := [<<"the copy of orders in vhost shop: it begins 50.0 s", _/binary>>]}, _},
                 warren_agent_takeover:advance(waiting(#{}), none,
                                               view([beat(960_000),
                                                     {{first, ?STREAM}, #{time => 950_000}}]))).

advance_after(Previous) ->
    warren_agent_takeover:advance(waiting(#{}), Previous#{to => ?E}, view([beat(960_000)])).

inherited_messages_are_replayed_unless_acknowledged_test_() ->
    Previous = #{from => ?N, marks => #{?N => #{<<"shop/orders.work">> => 5}}},
    Sources = fun(More) -> maps:keys(element(2, advance_after(maps:merge(Previous, More)))) end,
    [?_assertMatch({_, #{?N := #{id := <<"id">>, watermarks := #{?WORK := 5}}}}, advance_after(Previous)),
     ?_assertEqual([?E, ?N], Sources(#{clock => 900_001})),
     ?_assertEqual([?E], Sources(#{clock => 900_000}))].

messages_inherited_from_this_region_are_reported_test() ->
    ?assertMatch({#{lacking := [<<"east had not acknowledged all", _/binary>>]}, _},
                 advance_after(#{from => ?W, clock => 900_001})),
    ?assertMatch({#{lacking := []}, _}, advance_after(#{from => ?W, clock => 900_000})).
