-module(warren_agent_config_tests).

-include_lib("eunit/include/eunit.hrl").

text() -> warren_agent_fake:document("configuration-east").

%% As Python writes it.
a_configuration_is_read_test_() ->
    #{links := Links, fence := Fence} = Config = warren_agent_fake:config(east),
    [Link] = [One || #{name := <<"east.west:shop">>} = One <- Links],
    Of = fun(Names) -> [{<<"shop">>, Name} || Name <- Names] end,
    Outbound = <<"federation: news -> warren-test-west">>,
    [?_assertMatch(#{region := <<"east">>, certificates := [#{name := <<"authority">>, file := _} | _]},
                   Config),
     ?_assertEqual({Of([Outbound]),
                    [{<<"shop">>, <<"warren.heartbeat">>,
                      <<"federation: warren.heartbeat -> warren-test-west">>}]},
                   {maps:get(backlog, Link), maps:get(feeds, Link)}),
     ?_assertEqual(Of([Outbound, <<"orders.work">>]), warren_agent_config:measured_queues(Config)),
     ?_assertMatch([#{exchange := <<"warren.heartbeat">>}], warren_agent_config:outgoing_heartbeats(Config)),
     ?_assertMatch([#{queue := <<"warren.heartbeats">>}], warren_agent_config:incoming_heartbeats(Config)),
     ?_assertMatch(#{replication := #{sources := #{<<"west">> := _}, excluded := #{<<"shop">> := null}}},
                   warren_agent_fake:replicating_config(east)),
     ?_assertEqual(#{region => <<"east">>, members => [<<"east">>, <<"west">>], without_quorum => closed,
                     port => 15_682,
                     ways => [{out, <<"warren.replication">>, <<"warren.role.to.west">>},
                              {in, <<"warren.replication">>, <<"warren.role.from.west">>}],
                     probe => {<<"warren.replication">>, <<"warren.primary">>},
                     exchanges => Of([<<"orders">>])}, Fence)].

%% Code can arrive before its configuration.
a_configuration_with_standby_copies_fences_and_reads_no_stream_test() ->
    {ok, Config} = warren_agent_config:decode(warren_agent_fake:document("configuration-with-copies")),
    ?assertEqual(map_get(fence, warren_agent_fake:config(west)), map_get(fence, Config)),
    ?assertEqual([], map_get(beats, Config)).

fencing_is_off_without_its_section_test() ->
    Without = maps:remove(<<"fence">>, json:decode(text())),
    ?assertMatch({ok, #{fence := off}}, warren_agent_config:decode(iolist_to_binary(json:encode(Without)))),
    warren_agent_fake:reset(),
    ?assertEqual(unknown, warren_agent_config:fence_config()).

only_the_versions_1_and_2_are_read_test() ->
    Decode = fun(Version) ->
                     Json = (json:decode(text()))#{<<"v">> := Version},
                     warren_agent_config:decode(iolist_to_binary(json:encode(Json)))
             end,
    ?assertEqual({ok, warren_agent_fake:replicating_config(east)}, Decode(2)),
    ?assertMatch({error, _}, Decode(3)).

invalid_configuration_is_refused_test_() ->
    [?_assertMatch({error, _}, warren_agent_config:decode(Text))
     || Text <- [<<>>, <<"{}">>, <<"{\"v\":2}">>,
                 binary:replace(text(), <<"\"exchange\"">>, <<"\"exchanges\"">>, [global]),
                 binary:replace(text(), <<"\"closed\"">>, <<"\"maybe\"">>)]].

%% A file that is half written, or of another version, changes nothing.
the_last_good_configuration_stays_test() ->
    warren_agent_fake:reset(),
    File = "configuration-" ++ integer_to_list(erlang:unique_integer([positive])),
    Context = (warren_agent_fake:context(none))#{files := #{config => File}},
    ?assertEqual(none, warren_agent_config:tick(none, Context)),
    Next = fun(Text, Last) -> ok = file:write_file(File, Text), warren_agent_config:tick(Last, Context) end,
    Read = Next(text(), none),
    Config = warren_agent_config:current(),
    ?assertMatch(#{region := <<"east">>}, Config),
    Last = Next(<<"{\"v\":1,">>, Read),
    ?assertEqual(Config, warren_agent_config:current()),
    _ = Next(warren_agent_fake:document("configuration-west"), Last),
    ?assertMatch(#{region := <<"west">>}, warren_agent_config:current()),
    Packed = base64:encode(zlib:gzip(text())),
    _ = Next(binary:part(Packed, 0, 40), Last),
    ?assertMatch(#{region := <<"west">>}, warren_agent_config:current()),
    _ = Next(Packed, Last),
    ?assertEqual(Config, warren_agent_config:current()),
    ok = file:delete(File).

files_of_other_owners_add_what_to_measure_test() ->
    warren_agent_fake:reset(),
    Folder = "owners-" ++ integer_to_list(erlang:unique_integer([positive])),
    ok = file:make_dir(Folder),
    Write = fun(Name, Text) -> ok = file:write_file(filename:join(Folder, Name), Text) end,
    Context = (warren_agent_fake:context(none))#{files := #{config => filename:join(Folder, "orders.json")}},
    Write("orders.json", text()),
    Alone = warren_agent_config:tick(none, Context),
    #{queues := Queues} = Own = warren_agent_config:current(),
    Write("owner.1.json", json:encode(#{v => 1, region => east, queues => [#{vhost => team, queue => work}],
                                        links => [], beats => [], certificates => []})),
    Write("owner.2.json", <<"{\"v\":2}">>),
    Added = warren_agent_config:tick(Alone, Context),
    ?assertEqual(Own#{queues := Queues ++ [{<<"team">>, <<"work">>}]}, warren_agent_config:current()),
    ok = file:delete(filename:join(Folder, "owner.1.json")),
    _ = warren_agent_config:tick(Added, Context),
    ?assertEqual(Own, warren_agent_config:current()).
