-module(warren_topology_vhosts_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_broker, [start/1, run/2, fill/4, names/2, find/3]).

-define(SHOP, <<"shop">>).

%% East's document without its vhost, and without these users.
without(Users) ->
    Document = maps:with([<<"users">>, <<"global_parameters">>], warren_topology_fake:definitions()),
    Document#{<<"users">> := [User || #{<<"name">> := Name} = User <- maps:get(<<"users">>, Document),
                                      not lists:member(Name, Users)]}.

%% Heartbeats are in all queues of links.
broker(Messages) ->
    Broker = start(warren_topology_fake:definitions()),
    [fill(Broker, ?SHOP, list_to_binary("warren." ++ Name), 3)
     || "shop/warren." ++ Name <- names(Broker, queues)],
    fill(Broker, ?SHOP, <<"orders.work">>, Messages),
    Broker.

an_empty_vhost_goes_in_one_run_test() ->
    Broker = broker(0),
    ok = run(Broker, without([])),
    ?assertEqual({[], ["warren_declared", "warren_fence", "warren_replication"]},
                 {names(Broker, vhosts), names(Broker, 'global-parameters')}),
    #{<<"value">> := Remembered} = find(Broker, 'global-parameters', [<<"warren_declared">>]),
    ?assertEqual([<<"global_parameters">>, <<"users">>], maps:keys(Remembered)).

a_vhost_with_messages_keeps_its_users_and_limits_and_no_link_test() ->
    Broker = broker(50),
    ok = run(Broker, without([<<"reader">>])),
    ?assertEqual(["shop/admin", "shop/monitoring", "shop/packer", "shop/till"], names(Broker, permissions)),
    ?assertEqual(["vhost-limits/shop/limits"], names(Broker, parameters)),
    ?assertEqual(["shop/warren-default", "shop/warren.queue.orders.work", "shop/warren.unfetched"],
                 names(Broker, policies)),
    ?assertEqual({["shop/orders.work"], [], []},
                 {names(Broker, queues), names(Broker, exchanges), names(Broker, bindings)}).

a_user_without_a_password_is_kept_unless_it_is_a_links_test() ->
    Names = [<<"pump">>, <<"link:east.west:1">>, <<"link-shovels">>],
    Document = #{<<"users">> => [#{<<"name">> => Name, <<"password_hash">> => <<>>} || Name <- Names]},
    Stale = [{<<"permissions">>, warren_topology_document:api_path(["permissions", ?SHOP, Name])}
             || Name <- Names],
    ?assertEqual([hd(Stale)], warren_topology_vhosts:list_dependencies(?SHOP, Stale, Document)).

a_later_run_removes_a_user_and_then_the_emptied_vhost_test() ->
    Broker = broker(50),
    ok = run(Broker, without([])),
    ok = run(Broker, without([<<"reader">>, <<"till">>])),
    ?assertEqual(["shop/admin", "shop/monitoring", "shop/packer"], names(Broker, permissions)),
    fill(Broker, ?SHOP, <<"orders.work">>, 0),
    ok = run(Broker, without([])),
    ?assertEqual([], names(Broker, vhosts)).

queues_of_applications_keep_the_vhost_only_with_messages_test_() ->
    [fun() ->
             Broker = broker(0),
             warren_topology_fake_broker:add(Broker, <<"queues">>,
                                             #{<<"vhost">> => ?SHOP, <<"name">> => <<"own">>,
                                               <<"messages">> => Messages}),
             ok = run(Broker, without([])),
             ?assertEqual(Left, names(Broker, vhosts))
     end || {Messages, Left} <- [{0, []}, {1, ["shop"]}]].

standby_copies_keep_their_vhost_while_they_hold_messages_and_lose_their_limits_test() ->
    {ok, Stored} = file:read_file("documents/definitions-with-copies.json"),
    Broker = start(json:decode(Stored)),
    Names = [<<"warren.copy.west.orders">>, <<"warren.tee.west.orders">>],
    [fill(Broker, ?SHOP, Name, 3) || Name <- Names],
    [begin
         ok = run(Broker, without([])),
         ?assertEqual(["shop/warren.copy.west.orders", "shop/warren.holes.west.orders",
                       "shop/warren.tee.west.orders"], names(Broker, queues)),
         ?assertEqual([[<<"stream-max-segment-size-bytes">>], [<<"overflow">>]],
                      [maps:keys(map_get(<<"definition">>,
                                         find(Broker, policies, [?SHOP, <<"warren.queue.", Name/binary>>])))
                       || Name <- Names])
     end || _ <- [first, second]],
    [fill(Broker, ?SHOP, Name, 0) || Name <- Names],
    ok = run(Broker, without([])),
    ?assertEqual([], names(Broker, vhosts)).

the_job_recovers_from_a_deleted_permission_of_its_own_test_() ->
    [fun() ->
             Broker = broker(50),
             warren_topology_fake_broker:delete(Broker, [<<"permissions">>, ?SHOP, <<"admin">>]),
             ?assertEqual(ok, run(Broker, Document)),
             ?assertMatch(#{<<"read">> := <<".*">>}, find(Broker, permissions, [?SHOP, <<"admin">>]))
     end || Document <- [without([]), warren_topology_fake:definitions()]].

a_vhost_that_was_deleted_by_hand_is_forgotten_test() ->
    Broker = broker(50),
    warren_topology_fake_broker:delete(Broker, [<<"vhosts">>, ?SHOP]),
    ok = run(Broker, without([])),
    ?assertEqual({[], []}, {names(Broker, vhosts), names(Broker, permissions)}).

a_protected_vhost_does_not_fail_the_job_test() ->
    {Client, _} = warren_topology_fake:client(#{{delete, "/api/vhosts/a%2Fb"} => {412, <<>>}}),
    ?assertEqual(kept, warren_topology_vhosts:remove(Client, <<"a/b">>)).
