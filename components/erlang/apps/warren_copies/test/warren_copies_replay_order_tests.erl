-module(warren_copies_replay_order_tests).

-include_lib("eunit/include/eunit.hrl").

-define(KEY, {<<"shop">>, <<"orders">>, <<"orders.work">>}).
-define(WATERMARK, 1_795_578_919_137).

%% The order as Python writes it, changed.
decode(Changed) ->
    Order = maps:merge(json:decode(warren_agent_fake:document("replay-order")), Changed),
    warren_copies_replay_order:decode_order(iolist_to_binary(json:encode(Order))).

%% The jobs in west. Groups: queues that share a route.
jobs(Source, Changed, Groups, Told) ->
    {ok, Order} = decode(Changed),
    #{copies := Copies} = Config = warren_agent_fake:config(west),
    Routes = [#{queues => Queues, entry => <<"e">>, exchanges => [], bindings => []} || Queues <- Groups],
    warren_copies_replay_order:plan_jobs(Source, Order,
                                         Config#{copies := [Copy#{routes := Routes} || Copy <- Copies]},
                                         Told).

%% The only job, after an order with this progress.
job(Changed, Last, Done) ->
    [{?KEY, Job}] = jobs(<<"east">>, Changed, [[<<"orders.work">>]], {Last, #{?KEY => Done}}),
    Job.

parameters_are_told_apart_by_region_test() ->
    ?assertEqual({warren_replay_east, warren_replayed_east},
                 {warren_copies_replay_order:order_parameter(<<"east">>),
                  warren_copies_replay_order:progress_parameter(<<"east">>)}).

invalid_order_is_rejected_test_() ->
    [?_assertEqual(none, warren_copies_replay_order:decode_order(not_found)),
     ?_assertEqual(error, warren_copies_replay_order:decode_order(<<"{">>)),
     ?_assertEqual(error, warren_copies_replay_order:decode_order([{<<"v">>, 1}]))]
        ++ [?_assertEqual(error, decode(Changed))
            || Changed <- [#{<<"v">> => 2}, #{<<"margin_ms">> => -1}, #{<<"queues">> => [#{vhost => 1}]}]].

job_start_position_test_() ->
    Going = #{state => <<"carrying">>, next => 77, read => 3},
    Ended = #{state => <<"done">>, next => 91, 'end' => 90, made => <<"s">>},
    Watermark = {time, ?WATERMARK - 2000},
    [?_assertMatch(#{from := From, floor := Floor, before := Before}, job(Changed, Last, Done))
     || {From, Floor, Before, Changed, Last, Done} <-
            [{Watermark, 0, #{}, #{}, <<>>, #{}},
             %% It goes on; the progress of an earlier order only says what was delivered.
             {{offset, 77}, 0, Going, #{}, <<"one">>, Going}, {Watermark, 0, #{}, #{}, <<"earlier">>, Going},
             {Watermark, 91, #{}, #{}, <<"earlier">>, Ended},
             {Watermark, 0, #{}, #{<<"again">> => true}, <<"earlier">>, Ended}]].

only_named_and_unfinished_queues_get_jobs_test_() ->
    Keys = fun(Source, Groups, Told) -> [Key || {Key, _} <- jobs(Source, #{}, Groups, Told)] end,
    [?_assertEqual([?KEY], Keys(<<"east">>, [[<<"orders.work">>], [<<"other">>]], {<<>>, #{}})),
     ?_assertEqual([], Keys(<<"north">>, [[<<"orders.work">>]], {<<>>, #{}})),
     ?_assertEqual([], Keys(<<"east">>, [[<<"orders.work">>]],
                            {<<"one">>, #{?KEY => #{state => <<"done">>}}}))].

%% Of queues that share a route, the earliest watermark counts; without one, the stream's beginning.
earliest_watermark_of_a_route_counts_test_() ->
    Begins = fun(Watermark) ->
                     Queues = [#{vhost => <<"shop">>, queue => Queue, mark => One}
                               || {Queue, One} <- [{<<"orders.work">>, 5000}, {<<"more">>, Watermark}]],
                     [{_, #{from := From}}] = jobs(<<"east">>, #{<<"queues">> => Queues},
                                                   [[<<"orders.work">>, <<"more">>, <<"other">>]],
                                                   {<<>>, #{}}),
                     From
             end,
    [?_assertEqual({time, 1000}, Begins(3000)), ?_assertEqual(first, Begins(null))].

%% Python and other agents read the same file.
progress_matches_the_shared_document_test_() ->
    Text = warren_agent_fake:document("replay-progress"),
    {Id, #{?KEY := #{next := 17, made := <<"copy_1">>, why := _}} = Jobs} =
        warren_copies_replay_order:decode_progress(Text),
    [?_assertEqual(json:decode(Text), json:decode(warren_copies_replay_order:encode_progress(Id, Jobs)))]
        ++ [?_assertEqual({<<>>, #{}}, warren_copies_replay_order:decode_progress(Told))
            || Told <- [not_found, <<"{">>, <<"{\"v\":2}">>]].
