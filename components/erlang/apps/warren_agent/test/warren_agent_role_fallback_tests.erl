-module(warren_agent_role_fallback_tests).

-include_lib("eunit/include/eunit.hrl").

attempts_begin_when_a_message_is_overdue_and_slow_down_for_a_lost_region_test_() ->
    [?_assertEqual(When, warren_agent_role_fallback:plan_attempt(Silence, Waited))
     || {When, Silence, Waited} <- [{not_needed, 1999, 60_000}, {now, 2000, 1000}, {later, 2000, 999},
                                    {later, 30_000, 9999}, {now, 30_000, 10_000}]].

hear_west(Arrived, Via) -> warren_agent_cache:put({told, <<"west">>}, #{arrived => Arrived, via => Via}).

%% Each attempt to connect waits until the test lets it succeed.
make_context() ->
    Test = self(),
    Shovel = [{<<"src-uri">>, <<"amqps://west">>}, {<<"src-queue">>, <<"warren.role.to.east">>}],
    warren_agent_fake:agent(east),
    warren_agent_fake:context(warren_agent_fake:amqp(
      #{{rabbit_runtime_parameters, value} =>
            fun([_, <<"shovel">>, <<"warren.role.from.west">>]) -> Shovel end,
        {amqp_uri, parse} => fun(["amqps://west"]) -> {ok, parameters} end,
        {amqp_connection, start} => fun(_) ->
                                            Test ! {connecting, self()},
                                            receive succeed -> {ok, warren_agent_fake:process()} end
                                    end})).

await_attempt(State, Context) ->
    Next = warren_agent_role_fallback:tick(State, Context),
    receive {connecting, Fetcher} -> {Fetcher, Next} after 50 -> await_attempt(Next, Context) end.

dead_address_keeps_no_message_waiting_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              true = register(warren_agent_role_sync, self()),
              Context = make_context(),
              hear_west(97_000, shovel),
              {Hanging, First} = await_attempt(warren_agent_role_fallback:start(Context), Context),
              {Fetcher, Second} = await_attempt(First, Context),
              Fetcher ! warren_agent_fake:delivery({'basic.consume', 0, <<>>, <<>>}, 1, none, <<"role">>),
              Fetcher ! succeed,
              receive {fetched, Fetcher, Body} -> ?assertEqual(<<"role">>, Body) end,
              ?assertEqual(<<"warren.role.to.east">>, element(3, warren_agent_fake:got(consumes))),
              %% The shovel works again. No connection stays, not even one that comes late.
              hear_west(100_000, shovel),
              _ = warren_agent_role_fallback:tick(Second, Context),
              ?assertEqual({messages, [stop]}, process_info(Hanging, messages)),
              Hanging ! succeed,
              [receive {closed, connection} -> ok end || _ <- [Hanging, Fetcher]]
      end).
