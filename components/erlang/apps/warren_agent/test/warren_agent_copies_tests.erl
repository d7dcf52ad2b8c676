-module(warren_agent_copies_tests).

-include_lib("eunit/include/eunit.hrl").

%% Runs a test with west's view, in an agent that lacks the application warren_copies.
without_the_application(Changed, Test) ->
    warren_agent_fake:agent(west, Changed),
    _ = code:purge(warren_copies),
    _ = code:delete(warren_copies),
    try
        Test(#{now => 1_000_000, since => 0, lost => [], found => #{},
               config => warren_agent_config:current()})
    after
        code:purge(warren_copies),
        warren_agent_copies:load_workers()
    end.

advance(Changed, View) ->
    Waiting = #{id => <<"id">>, epoch => 2, from => <<"east">>, to => <<"west">>, kind => <<"planned">>,
                state => <<"waiting">>, began => 0},
    {Promotion, Orders} = warren_agent_takeover:advance(maps:merge(Waiting, Changed), none, View),
    ?assertEqual(#{}, Orders),
    Promotion.

a_promotion_with_nothing_to_deliver_ends_test_() ->
    [?_assertMatch(#{state := <<"done">>, kind := Kind, delivered := 0, lacking := [_]},
                   without_the_application(
                     #{copies => []},
                     fun(View) -> warren_agent_copies:finish_replay(advance(Changed, View), 1, none) end))
     || {Kind, Changed} <- [{<<"failover">>, #{}}, {<<"planned">>, #{closed => 1}}]].

a_promotion_waits_for_the_code_of_its_copies_test() ->
    ?assertMatch(#{state := <<"waiting">>},
                 without_the_application(#{}, fun(View) -> advance(#{asked => <<"failover">>}, View) end)).

a_replay_that_was_cut_off_is_not_done_test() ->
    Replaying = #{state => <<"replaying">>, marks => #{<<"east">> => #{}}},
    Finish = fun(_) -> warren_agent_copies:finish_replay(Replaying, 1, none) end,
    ?assertEqual(Replaying, without_the_application(#{copies => []}, Finish)).

the_pages_keep_their_fields_test() ->
    Report = without_the_application(#{}, fun(_) -> warren_agent_report:collect(n, 1) end),
    ?assertMatch(#{<<"copies">> := [], <<"marks">> := [], <<"sizes">> := []},
                 json:decode(iolist_to_binary(warren_agent_report:render_state(Report)))),
    ?assertNotEqual(nomatch, string:find(warren_agent_metrics:render(Report), "warren_warden_active 1")).
