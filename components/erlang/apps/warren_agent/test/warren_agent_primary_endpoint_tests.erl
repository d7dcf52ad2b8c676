-module(warren_agent_primary_endpoint_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PORT, 25_682).

only_the_primary_page_is_served_test() ->
    warren_agent_fake:agent(east),
    Answer =
        fun(Method, Path) ->
                {Code, _, Text} = warren_agent_primary_endpoint:render_page(Method, Path,
                                                                            warren_agent_fake:context(none)),
                {Code, iolist_to_binary(Text)}
        end,
    warren_agent_cache:put(fence, #{open => true, why => <<"primary at epoch 2">>}),
    warren_agent_cache:put(probe, #{result => ok, confirmed => 99_999}),
    ?assertEqual({200, <<"primary at epoch 2\n">>}, Answer('GET', <<"/primary?from=checker">>)),
    warren_agent_cache:put(fence, #{open => false, why => <<"west is primary at epoch 3">>}),
    ?assertEqual({503, <<"closed: west is primary at epoch 3\n">>}, Answer('GET', <<"/primary">>)),
    ?assertMatch({405, _}, Answer('POST', <<"/primary">>)),
    [?assertMatch({404, _}, Answer('GET', Path))
     || Path <- [<<"/">>, <<"/metrics">>, <<"/state">>, <<"/role">>, <<"/healthz">>, <<"/primary/x">>]].

asked() -> warren_agent_https_tests:get_page(?PORT, <<"GET /primary HTTP/1.1\r\nHost: x\r\n\r\n">>).

port_is_open_while_fencing_is_on_test_() ->
    {timeout, 120,
     warren_agent_fake:isolated(
       fun() ->
               Context = warren_agent_https_tests:context(),
               None = warren_agent_primary_endpoint:start(Context),
               Tick =
                   fun(Listening, Fence) ->
                           warren_agent_cache:put(config, (warren_agent_fake:config(east))#{fence := Fence}),
                           warren_agent_primary_endpoint:tick(Listening, Context)
                   end,
               ?assertEqual(None, Tick(None, unknown)),
               Fence = #{port => ?PORT},
               {?PORT, Process} = Listening = Tick(None, Fence),
               ?assertMatch(<<"HTTP/1.1 503", _/binary>>, asked()),
               ?assertEqual(Listening, Tick(Listening, Fence)),
               %% A listener that ends is started again.
               true = exit(Process, kill),
               receive {'EXIT', Process, _} = Ended -> ok end,
               ?assertEqual(None, warren_agent_primary_endpoint:handle_message(Ended, Listening, Context)),
               %% The socket closes a moment after its owner has ended. A worker would try again next turn.
               ok = warren_agent_https_tests:await_closed_port(?PORT),
               Again = Tick(None, Fence),
               ?assertEqual(Again, warren_agent_primary_endpoint:handle_message(Ended, Again, Context)),
               ?assertMatch(<<"HTTP/1.1 503", _/binary>>, asked()),
               ?assertEqual(None, Tick(Again, off)),
               ok = warren_agent_https_tests:await_closed_port(?PORT)
       end)}.
