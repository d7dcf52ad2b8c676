-module(warren_copies_replay_route_tests).

-include_lib("eunit/include/eunit.hrl").

route() ->
    #{queues => [<<"work">>], entry => <<"twin">>,
      exchanges => [#{name => <<"inner">>, type => <<"headers">>, arguments => #{<<"a">> => 1}},
                    #{name => <<"twin">>, type => <<"topic">>, arguments => #{}}],
      bindings => [#{source => <<"twin">>, destination => <<"inner">>, destination_type => <<"exchange">>,
                     routing_key => <<"a.#">>, arguments => #{}},
                   #{source => <<"inner">>, destination => <<"work">>, destination_type => <<"queue">>,
                     routing_key => <<>>, arguments => #{<<"x-match">> => <<"all">>}}]}.

broker(Answer) ->
    Test = self(),
    Call = fun([_, Method]) -> Test ! {asked, Method}, Answer(element(1, Method)) end,
    warren_agent_fake:broker(#{{rabbit_misc, to_amqp_table} => fun([Map]) -> maps:to_list(Map) end,
                               {amqp_channel, call} => Call}).

asked() -> receive {asked, Method} -> [Method | asked()] after 0 -> [] end.

ok('exchange.declare') -> {'exchange.declare_ok'};
ok('exchange.bind') -> {'exchange.bind_ok'};
ok('queue.bind') -> {'queue.bind_ok'}.

exchanges_are_declared_before_bindings_test() ->
    ok = warren_copies_replay_route:declare(broker(fun ok/1), self(), route()),
    ?assertEqual(
       [{'exchange.declare', 0, <<"inner">>, <<"headers">>, false, true, false, false, false,
         [{<<"a">>, 1}]},
        {'exchange.declare', 0, <<"twin">>, <<"topic">>, false, true, false, false, false, []},
        {'exchange.bind', 0, <<"inner">>, <<"twin">>, <<"a.#">>, false, []},
        {'queue.bind', 0, <<"work">>, <<"inner">>, <<>>, false, [{<<"x-match">>, <<"all">>}]}],
       asked()).

refused_declaration_ends_the_job_test() ->
    ?assertExit({route, closing}, warren_copies_replay_route:declare(broker(fun(_) -> closing end), self(),
                                                                     route())),
    _ = asked().

exchanges_are_removed_test() ->
    ok = warren_copies_replay_route:remove(broker(fun(_) -> closing end), self(), route()),
    ?assertEqual([{'exchange.delete', 0, Name, false, false} || Name <- [<<"inner">>, <<"twin">>]], asked()).
