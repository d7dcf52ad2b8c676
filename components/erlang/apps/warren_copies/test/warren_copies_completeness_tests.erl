-module(warren_copies_completeness_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_agent_fake, [got/1, delivery/4, heartbeat/2]).

%% East's copy in west.
-define(STREAM, {<<"shop">>, <<"warren.copy.east.orders">>}).

judged(Heartbeat, First) ->
    Found = maps:filter(fun(_, Value) -> Value =/= none end,
                        #{{beat, ?STREAM, <<"east">>} => Heartbeat, {first, ?STREAM} => First}),
    [#{complete := Complete, why := Why}] =
        warren_copies_completeness:assess_copies(warren_agent_fake:config(west), Found),
    {Complete, Why}.

copy_completeness_is_assessed_test_() ->
    Told = fun(Watermark, Holes) -> #{marks => #{<<"orders.work">> => Watermark}, holes => Holes} end,
    [?_assertEqual({true, []}, judged(Told(500, []), #{time => 400})),
     %% A hole of another exchange's copy.
     ?_assertEqual({true, []}, judged(Told(500, [<<"other">>]), #{time => 400})),
     ?_assertMatch({false, [<<"a hole", _/binary>>]}, judged(Told(500, [<<"orders">>]), #{time => 400})),
     ?_assertEqual({false, [<<"it begins 0.5 s after the mark of queue orders.work">>]},
                   judged(Told(399, []), #{time => 899})),
     ?_assertEqual({false, [<<"no mark of queue orders.work">>]},
                   judged(#{marks => #{}, holes => []}, #{time => 400}))]
        ++ [?_assertMatch({unknown, [_]}, judged(Heartbeat, First))
            || {Heartbeat, First} <- [{none, #{time => 1}}, {Told(5, []), none}]].

each_gap_has_a_code_test() ->
    Found = #{{beat, ?STREAM, <<"east">>} => #{marks => #{}, holes => [<<"orders">>]},
              {first, ?STREAM} => #{time => 400}},
    ?assertMatch([[#{codes := [hole, no_watermark]}], [#{codes := [no_heartbeat]}]],
                 [warren_copies_completeness:assess_copies(warren_agent_fake:config(west), Cached)
                  || Cached <- [Found, #{}]]).

%% A name with letters of any kind is told as it is.
queue_names_may_have_any_characters_test() ->
    Name = <<"Gr\x{f6}\x{df}e \x{65e5}"/utf8>>,
    #{copies := Copies} = Config = warren_agent_fake:config(west),
    Found = #{{beat, ?STREAM, <<"east">>} => #{marks => #{Name => 399}, holes => []},
              {first, ?STREAM} => #{time => 899}},
    [#{why := [Why]}] =
        warren_copies_completeness:assess_copies(Config#{copies := [Copy#{queues := [Name]}
                                                                    || Copy <- Copies]},
                                                 Found),
    ?assertEqual(<<"it begins 0.5 s after the mark of queue ", Name/binary>>, Why).

first_heartbeat_is_reread_periodically_test() ->
    warren_agent_fake:agent(west),
    Context = warren_agent_fake:context(warren_agent_fake:amqp()),
    Open = warren_copies_completeness:tick(warren_copies_completeness:start(Context), Context),
    Consume = got(consumes),
    ?assertEqual({<<"x-stream-offset">>, longstr, <<"first">>}, hd(element(9, Consume))),
    Skipped =
        warren_copies_completeness:handle_message(delivery(Consume, 1, undefined, <<"an order">>), Open,
                                                  Context),
    ?assertEqual({1, none}, {got(acked), warren_agent_cache:get({first, ?STREAM}, none)}),
    Beat = delivery(Consume, 2, warren_agent_heartbeat:message_type(), heartbeat(77, #{})),
    Read = warren_copies_completeness:handle_message(Beat, Skipped, Context),
    ?assertEqual(channel, got(closed)),
    ?assertMatch(#{time := 77}, warren_agent_cache:get({first, ?STREAM}, none)),
    ?assertEqual(Read, warren_copies_completeness:tick(Read, Context)),
    warren_agent_fake:active(false),
    _ = warren_copies_completeness:tick(Read, Context),
    ?assertEqual(none, warren_agent_cache:get({first, ?STREAM}, none)).
