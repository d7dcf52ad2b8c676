-module(warren_topology_upstreams_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PATH, "/api/parameters/federation-upstream/shop/west").

%% The upstream that is declared.
upstream(#{<<"parameters">> := Parameters}) ->
    [One] = [One || #{<<"component">> := <<"federation-upstream">>} = One <- Parameters],
    One.

%% The expiry that is imported if the broker has this upstream, and whether the upstream is new.
as_before(Live) ->
    {Client, _} = warren_topology_fake:client(#{{get, ?PATH} => Live}),
    Declared = warren_topology_fake:definitions(),
    #{<<"value">> := Value} = upstream(warren_topology_upstreams:preserve_expiries(Client, Declared)),
    {maps:get(<<"message-ttl">>, Value, none), warren_topology_upstreams:list_new(Client, Declared) =/= []}.

an_upstream_keeps_its_expiry_test_() ->
    [?_assertEqual({5000, false}, as_before({200, <<"{\"value\":{\"message-ttl\":5000,\"max-hops\":3}}">>})),
     ?_assertEqual({none, false}, as_before({200, <<"{\"value\":{\"max-hops\":3}}">>})),
     ?_assertEqual({none, true}, as_before({404, <<>>}))].

%% As rabbit_federation_mgmt prints it.
refusal() ->
    iolist_to_binary(
      io_lib:format("~tp", [{shutdown, {server_initiated_close, 406,
                     <<"PRECONDITION_FAILED - inequivalent arg 'x-message-ttl' for queue 'federation: orders "
                       "-> warren-dev-west' in vhost 'v': received none but current is the value "
                       "'86400000' of type 'long'">>}}])).

the_expiry_is_read_from_the_refusal_test_() ->
    [?_assertEqual({age, 86400000}, warren_topology_upstreams:parse_queue_expiry(refusal())),
     ?_assertEqual(none, warren_topology_upstreams:parse_queue_expiry(<<"{shutdown,econnrefused}">>))].

%% The expiries that the upstream gets while its links report this, and the number of looks.
adapted(Looks) ->
    Report = #{<<"vhost">> => <<"shop">>, <<"upstream">> => <<"west">>},
    Answers = [{200, iolist_to_binary(json:encode([maps:merge(Report, One)]))} || One <- Looks],
    {Client, Log} = warren_topology_fake:client(#{{get, "/api/federation-links"} => Answers,
                                                  {put, ?PATH} => {204, <<>>}}),
    ok = warren_topology_upstreams:adopt_queue_expiries(Client,
                                                        [upstream(warren_topology_fake:definitions())], 0, 0),
    {[Expiry || {_, put, ?PATH, Body} <- ets:tab2list(Log),
                #{<<"value">> := #{<<"message-ttl">> := Expiry}} <- [json:decode(Body)]],
     length([1 || {get, _} <- warren_topology_fake:asked(Log)])}.

a_new_link_beside_an_old_queue_gets_its_expiry_test_() ->
    Starting = #{<<"status">> => <<"starting">>},
    Refused = #{<<"status">> => <<"shutdown">>, <<"error">> => refusal()},
    [?_assertEqual({[86400000], 2}, adapted([Starting, Refused])),
     ?_assertEqual({[], 1}, adapted([#{<<"status">> => <<"running">>}])),
     ?_assertEqual({[], 15}, adapted([Starting]))].

only_a_broker_outside_ends_the_wait_by_refusing_the_login_test() ->
    CountLooks = fun(Name) ->
        Report = #{vhost => shop, upstream => Name, status => error, error => <<"{auth_failure,[]}">>},
        Answer = {200, iolist_to_binary(json:encode([Report]))},
        {Client, Log} = warren_topology_fake:client(#{{get, "/api/federation-links"} => Answer}),
        Upstream = #{<<"vhost">> => <<"shop">>, <<"name">> => Name, <<"value">> => #{}},
        ok = warren_topology_upstreams:adopt_queue_expiries(Client, [Upstream], 0, 0),
        length(warren_topology_fake:asked(Log))
    end,
    ?assertEqual([1, 15], lists:map(CountLooks, [<<"warren.external.in">>, <<"west">>])).
