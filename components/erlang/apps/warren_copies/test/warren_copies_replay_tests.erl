-module(warren_copies_replay_tests).

-include_lib("eunit/include/eunit.hrl").

-define(KEY, {<<"shop">>, <<"orders">>, <<"orders.work">>}).

%% What a job reports.
done(State, Next) ->
    #{vhost => <<"shop">>, exchange => <<"orders">>, queues => [<<"orders.work">>], state => State,
      next => Next,
      read => 1, delivered => 1}.

%% The brokers' parameters: a process that another one asks.
parameters(Kept) ->
    receive
        {From, {get, Name}} -> From ! {answer, maps:get(Name, Kept, not_found)}, parameters(Kept);
        {From, {set, Name, Value}} -> From ! {answer, ok}, parameters(Kept#{Name => Value})
    end.

ask(Parameters, Question) -> Parameters ! {self(), Question}, receive {answer, Answer} -> Answer end.

%% West's agent. Jobs wait where they connect: only what is made of their reports matters here.
%% Test: gets functions to write the order, to read the progress, and to run a turn; or the parameters too.
west(Test) when is_function(Test, 3) -> west(fun(Order, Kept, Tick, _) -> Test(Order, Kept, Tick) end);
west(Test) ->
    warren_agent_fake:isolated(
      fun() ->
              warren_agent_fake:agent(west),
              Parameters = spawn_link(fun() -> parameters(#{}) end),
              Context = warren_agent_fake:context(
                          warren_agent_fake:broker(
                            #{{rabbit_runtime_parameters, value_global} =>
                                  fun([Name]) -> ask(Parameters, {get, Name}) end,
                              {rabbit_runtime_parameters, set_global} =>
                                  fun([Name, Value, <<"warren">>]) -> ask(Parameters, {set, Name, Value}) end,
                              {rabbit_amqqueue, lookup} => fun(_) -> timer:sleep(infinity) end})),
              Order = fun(Value) -> ok = ask(Parameters, {set, warren_replay_east, Value}) end,
              Kept =
                  fun() -> warren_copies_replay_order:decode_progress(ask(Parameters,
                                                                          {get, warren_replayed_east})) end,
              Test(Order, Kept, fun(State) -> warren_copies_replay:tick(State, Context) end, Parameters)
      end).

order(Id) ->
    iolist_to_binary(json:encode((json:decode(warren_agent_fake:document("replay-order")))#{<<"id">> := Id})).

running(#{<<"east">> := #{running := Running}}) -> maps:to_list(Running).

heard(Message, State) -> warren_copies_replay:handle_message(Message, State, none).

order_starts_jobs_and_saves_progress_test_() ->
    west(fun(Order, Kept, Tick) ->
                 ?assertEqual([], running(Tick(#{}))),
                 ?assertEqual({<<>>, #{}}, Kept()),
                 Order(order(<<"one">>)),
                 State = Tick(#{}),
                 [{Pid, ?KEY}] = running(State),
                 ?assertMatch({<<"one">>, #{?KEY := #{state := <<"waiting">>}}}, Kept()),
                 %% It is started once.
                 ?assertEqual([{Pid, ?KEY}], running(Tick(State))),
                 Told = heard({replayed, Pid, (done(<<"done">>, 9))#{'end' => 8}}, State),
                 After = Tick(heard({'DOWN', make_ref(), process, Pid, normal}, Told)),
                 ?assertMatch({<<"one">>, #{?KEY := #{'end' := 8}}}, Kept()),
                 %% Neither this agent starts it again, nor the one that takes over.
                 ?assertEqual([[], [], []], [running(One) || One <- [After, Tick(After), Tick(#{})]])
         end).

another_agent_goes_on_test_() ->
    west(fun(Order, Kept, Tick) ->
                 Order(order(<<"one">>)),
                 State = Tick(#{}),
                 [{Pid, _}] = running(State),
                 _ = Tick(heard({replayed, Pid, done(<<"carrying">>, 9)}, State)),
                 warren_agent_fake:active(false),
                 ?assertEqual(#{}, Tick(State)),
                 ?assertNot(is_process_alive(Pid)),
                 warren_agent_fake:active(true),
                 #{<<"east">> := #{jobs := #{?KEY := Job}}} = Tick(#{}),
                 ?assertMatch(#{from := {offset, 9}, before := #{read := 1}}, Job),
                 ?assertMatch({_, #{?KEY := #{next := 9}}}, Kept())
         end).

a_late_report_of_the_agent_before_does_not_hide_the_end_test_() ->
    west(fun(Order, Kept, Tick, Parameters) ->
                 Order(order(<<"one">>)),
                 State = Tick(#{}),
                 [{Pid, _}] = running(State),
                 Told = heard({replayed, Pid, done(<<"done">>, 9)}, State),
                 Ended = Tick(heard({'DOWN', make_ref(), process, Pid, normal}, Told)),
                 Late =
                     warren_copies_replay_order:encode_progress(<<"one">>,
                                                                #{?KEY => done(<<"carrying">>, 7)}),
                 ok = ask(Parameters, {set, warren_replayed_east, Late}),
                 _ = Tick(Ended),
                 ?assertMatch({_, #{?KEY := #{state := <<"done">>}}}, Kept())
         end).

another_agent_leaves_out_what_an_earlier_replay_delivered_test_() ->
    west(fun(Order, _, Tick, Parameters) ->
                 Earlier = (done(<<"done">>, 9))#{'end' => 8, made => <<"copy_1">>},
                 ok = ask(Parameters, {set, warren_replayed_east,
                                       warren_copies_replay_order:encode_progress(<<"earlier">>,
                                                                                  #{?KEY => Earlier})}),
                 Order(order(<<"one">>)),
                 [?assertMatch(#{<<"east">> := #{jobs := #{?KEY := #{floor := 9, known := <<"copy_1">>}}}},
                               Tick(#{})) || _ <- [first, second]]
         end).

failed_job_resumes_after_a_backoff_test_() ->
    west(fun(Order, Kept, Tick) ->
                 Order(order(<<"one">>)),
                 State = Tick(#{}),
                 [{Pid, _}] = running(State),
                 Told = heard({replayed, Pid, done(<<"carrying">>, 4)}, State),
                 exit(Pid, kill),
                 #{<<"east">> := East} = Failed = Tick(heard({'DOWN', make_ref(), process, Pid,
                                                              {channel, gone}}, Told)),
                 ?assertEqual([], running(Failed)),
                 ?assertMatch(#{jobs := #{?KEY := #{from := {offset, 4}}}}, East),
                 ?assertMatch({_, #{?KEY := #{why := <<"channel: gone">>}}}, Kept()),
                 %% The reason stays in the progress while the job goes on.
                 Going = Failed#{<<"east">> := East#{running := #{self() => ?KEY}}},
                 ?assertMatch(#{<<"east">> := #{told := #{?KEY := #{why := <<"channel: gone">>,
                                                                    next := 5}}}},
                              heard({replayed, self(), done(<<"carrying">>, 5)}, Going))
         end).

new_order_replaces_the_running_one_test_() ->
    west(fun(Order, _, Tick) ->
                 Order(order(<<"one">>)),
                 State = Tick(#{}),
                 [{Pid, ?KEY}] = running(State),
                 Order(<<"{">>),
                 ?assertEqual([{Pid, ?KEY}], running(Tick(State))),
                 Order(order(<<"two">>)),
                 Next = Tick(State),
                 [{Other, ?KEY}] = running(Next),
                 ?assertEqual({false, true}, {is_process_alive(Pid), is_process_alive(Other)}),
                 Order(not_found),
                 ?assertEqual([], running(Tick(Next))),
                 ?assertNot(is_process_alive(Other))
         end).

removed_copy_is_not_replayed_test_() ->
    west(fun(Order, _, Tick) ->
                 Order(order(<<"one">>)),
                 State = Tick(#{}),
                 [{Pid, ?KEY}] = running(State),
                 warren_agent_cache:put(config, (warren_agent_fake:config(west))#{copies := []}),
                 ?assertEqual({#{}, false}, {Tick(State), is_process_alive(Pid)})
         end).
