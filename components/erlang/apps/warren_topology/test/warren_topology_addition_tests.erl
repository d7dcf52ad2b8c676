-module(warren_topology_addition_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_broker, [run/2, names/2, find/3, fill/4, changes/1]).

vhost(Name, Queues, User) ->
    #{vhosts => [#{name => Name}], users => [#{name => User, password_hash => x, tags => [], limits => #{}}],
      permissions => [#{vhost => Name, user => Who} || Who <- lists:usort([admin, User])],
      queues => [#{vhost => Name, name => Queue, arguments => #{}} || Queue <- Queues]}.

platform() -> vhost(shop, [orders], admin).

team(Queues) -> (vhost(billing, Queues, clerk))#{owner => #{id => team, operators => [admin]}}.

removal(Id) -> #{owner => #{id => Id, operators => [admin]}}.

start() ->
    Broker = warren_topology_fake_broker:start(platform()),
    ok = run(Broker, team([invoices, drafts])),
    Broker.

the_cluster_leaves_the_objects_of_an_owner_alone_test() ->
    Broker = start(),
    ok = run(Broker, vhost(shop, [], admin)),
    ?assertEqual(["billing/drafts", "billing/invoices"], names(Broker, queues)),
    ?assertEqual(["admin", "clerk"], names(Broker, users)).

an_owner_deletes_only_what_it_declared_test() ->
    Broker = start(),
    ok = run(Broker, team([invoices])),
    ?assertEqual(["billing/invoices", "shop/orders"], names(Broker, queues)),
    ok = run(Broker, removal(team)),
    ?assertEqual({["shop"], ["admin"], ["warren_declared"]},
                 {names(Broker, vhosts), names(Broker, users), names(Broker, 'global-parameters')}).

a_removal_keeps_a_queue_with_messages_test() ->
    Broker = start(),
    fill(Broker, <<"billing">>, <<"invoices">>, 3),
    ok = run(Broker, removal(team)),
    ?assertEqual({["billing/invoices", "shop/orders"], ["billing/admin", "shop/admin"], ["admin"]},
                 {names(Broker, queues), names(Broker, permissions), names(Broker, users)}),
    fill(Broker, <<"billing">>, <<"invoices">>, 0),
    ok = run(Broker, removal(team)),
    ?assertEqual(["shop"], names(Broker, vhosts)).

force_destroy_deletes_the_owners_vhost_and_no_other_test() ->
    Broker = start(),
    fill(Broker, <<"billing">>, <<"invoices">>, 3),
    ok = run(Broker, #{owner => #{id => team, force_destroy => [billing, shop]}}),
    ?assertEqual(["shop/orders"], names(Broker, queues)).

two_owners_of_one_object_are_refused_test_() ->
    [fun() ->
             Broker = start(),
             Before = [names(Broker, Section) || Section <- [users, queues, 'global-parameters']],
             Why = try run(Broker, Document) catch throw:{failed, Text} -> Text end,
             ?assertMatch({match, _}, re:run(Why, Expected)),
             ?assertEqual([], [Change || {post, _, _} = Change <- changes(Broker)]),
             ?assertEqual(Before, [names(Broker, Section) || Section <- [users, queues, 'global-parameters']])
     end
     || {Document, Expected} <-
            [{(vhost(shop, [], other))#{owner => #{id => second}}, "vhosts/shop .* the cluster itself"},
             {(vhost(own, [], clerk))#{owner => #{id => second}}, "users/clerk is already declared by team"},
             {vhost(billing, [], admin), "vhosts/billing .* by team"}]].

%% The first owner must not delete it later, when it is empty for a moment.
a_kept_vhost_passes_to_its_next_owner_test() ->
    Broker = start(),
    fill(Broker, <<"billing">>, <<"invoices">>, 3),
    ok = run(Broker, removal(team)),
    ok = run(Broker, (team([invoices]))#{owner => #{id => heir}}),
    fill(Broker, <<"billing">>, <<"invoices">>, 0),
    ok = run(Broker, removal(team)),
    ?assertEqual(["billing/invoices", "shop/orders"], names(Broker, queues)).

federation(Source) ->
    Set = #{vhost => billing, component => 'federation-upstream-set', name => news,
            value => [#{upstream => Source}]},
    Shared = #{parameters => [Set], policies => [#{vhost => billing, name => 'warren.federation.news'}]},
    Upstream = #{vhost => billing, component => 'federation-upstream', name => Source, value => #{}},
    Shared#{parameters := [Set, Upstream], owner => #{id => Source, shared => Shared}}.

members(Broker) ->
    case find(Broker, parameters, [<<"federation-upstream-set">>, <<"billing">>, <<"news">>]) of
        #{<<"value">> := Members} -> [Name || #{<<"upstream">> := Name} <- Members];
        none -> none
    end.

what_links_share_goes_with_the_last_test() ->
    Broker = start(),
    [ok = run(Broker, federation(Source)) || Source <- [east, north]],
    ?assertEqual([<<"east">>, <<"north">>], members(Broker)),
    ok = run(Broker, removal(east)),
    ?assertEqual({[<<"north">>], ["billing/warren.federation.news"]},
                 {members(Broker), names(Broker, policies)}),
    ok = run(Broker, removal(north)),
    ?assertEqual({none, [], []}, {members(Broker), names(Broker, policies), names(Broker, parameters)}).

a_new_user_of_a_replicated_region_begins_fenced_test() ->
    Replicated = (platform())#{global_parameters => [#{name => warren_replication, value => #{}}]},
    Broker = warren_topology_fake_broker:start(Replicated),
    ok = run(Broker, team([])),
    #{<<"tags">> := Tags, <<"limits">> := Limits} = User = find(Broker, users, [<<"clerk">>]),
    ?assertEqual({[<<"warren-fenced--1">>], #{<<"max-connections">> => 0}}, {Tags, Limits}),
    warren_topology_fake_broker:add(Broker, <<"users">>, User#{<<"tags">> := [], <<"limits">> := #{}}),
    ok = run(Broker, team([invoices])),
    ?assertMatch(#{<<"tags">> := []}, find(Broker, users, [<<"clerk">>])).

two_links_from_the_primary_keep_each_others_queues_replicated_test() ->
    Broker = start(),
    Link = fun(Id) ->
                   Shared = #{global_parameters => [#{name => warren_linked, value => [Id]}]},
                   Shared#{owner => #{id => Id, shared => Shared}}
           end,
    Read = fun() -> maps:get(<<"value">>, find(Broker, 'global-parameters', [<<"warren_linked">>])) end,
    [ok = run(Broker, Link(Id)) || Id <- [one, other]],
    ?assertEqual([<<"one">>, <<"other">>], Read()),
    ok = run(Broker, removal(one)),
    ?assertEqual([<<"other">>], Read()).

a_regional_owner_says_so_in_its_record_test() ->
    Broker = start(),
    ok = run(Broker, (team([invoices]))#{owner := #{id => team, operators => [admin], regional => true}}),
    ?assertMatch(#{<<"value">> := #{<<"regional">> := true}},
                 find(Broker, 'global-parameters', [<<"warren_owner.team">>])).

only_the_last_primary_lets_users_in_when_the_replication_ends_test_() ->
    [fun() ->
             Replication = #{name => warren_replication, value => <<"{\"region\": \"east\"}">>},
             Broker = warren_topology_fake_broker:start((platform())#{global_parameters => [Replication]}),
             Add = fun(Section, Object) -> warren_topology_fake_broker:add(Broker, Section, Object) end,
             Add(<<"global_parameters">>,
                 #{<<"name">> => <<"warren_role">>, <<"value">> => #{<<"primary">> => Primary}}),
             Add(<<"users">>, #{<<"name">> => <<"clerk">>, <<"tags">> => [<<"warren-fenced-7">>],
                                <<"limits">> => #{<<"max-connections">> => 0}}),
             ok = run(Broker, platform()),
             ?assertMatch(#{<<"limits">> := #{<<"max-connections">> := Limit}},
                          find(Broker, users, [<<"clerk">>]))
     end || {Primary, Limit} <- [{<<"east">>, 7}, {<<"west">>, 0}]].
