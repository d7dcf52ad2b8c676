-module(warren_backup_tests).

-include_lib("eunit/include/eunit.hrl").

run(Open, Answers) -> run(Open, Answers, #{}).

run(Open, Answers, Config) ->
    ok = filelib:ensure_path("work"),
    [ok = file:write_file(Name, "{}") || Name <- ["declared.json", "copies.json"]],
    Exchanges = [#{name => inner, internal => true}, #{name => outer, internal => false}],
    warren_backup:run(
      #{config => Config#{<<"region">> => <<"west">>, <<"keep_ms">> => 1000,
                          <<"copies">> => [warren_backup_fake:copy()]},
        given => ".", work => "work", restic => warren_backup_fake:restic(Answers),
        http => warren_backup_fake:http(#{"/api/definitions" => #{exchanges => []},
                                          "/api/exchanges" => Exchanges,
                                          "/api/warren/replicas/east" => unavailable}),
        reading => fun(Read) ->
                           Read(warren_copies_backup:build_exporter(Open, [warren_backup_fake:copy()])) end}).

stored() -> [Arguments || [<<"backup">> | Arguments] <- warren_backup_fake:asked(restic)].

following(Manifest) ->
    #{"snapshots" => {0, <<"[{\"id\": \"a\", \"tags\": [\"time=1\", \"needs=1\"]}]">>},
      "dump" => {0, Manifest}}.

a_backup_goes_on_from_the_last_manifest_test() ->
    ok = run(warren_backup_fake:stream([<<"a">>]), #{}),
    {ok, Manifest} = file:read_file("work/manifest.json"),
    ok = run(warren_backup_fake:stream([<<"a">>, <<"b">>, {200, 50}]), following(Manifest)),
    ?assertEqual([], [<<"--tag=messages=1">>, <<"--tag=needs=50">>] -- hd(stored())),
    ?assertEqual([{put, "/api/global-parameters/warren_backed_up"}], warren_backup_fake:asked(http)),
    {ok, Definitions} = file:read_file("work/definitions.json"),
    ?assertMatch(#{<<"exchanges">> := [#{<<"name">> := <<"inner">>}]}, json:decode(Definitions)).

a_backup_that_found_a_gap_is_tagged_test() ->
    ok = run(warren_backup_fake:stream([<<"a">>]), #{}),
    ?assertNot(lists:member(<<"--tag=gap=1">>, hd(stored()))),
    {ok, Manifest} = file:read_file("work/manifest.json"),
    ok = run(warren_backup_fake:stream([<<"another">>]), following(Manifest)),
    ?assert(lists:member(<<"--tag=gap=1">>, hd(stored()))).

a_broken_stream_fails_it_after_the_rest_is_stored_test() ->
    ?assertThrow({failed, <<"could not read copy: gone">>},
                 run(fun(_, _, _, _) -> warren_topology_log:fail("gone", []) end, #{})),
    ?assertMatch({[_], []}, {stored(), warren_backup_fake:asked(http)}).

a_broken_replica_fails_it_after_the_rest_is_stored_test() ->
    ?assertThrow({failed, <<"could not read the replica of east: ", _/binary>>},
                 run(warren_backup_fake:stream([<<"a">>]), #{}, #{<<"replicas">> => [<<"east">>]})),
    [Arguments] = stored(),
    ?assert(lists:member(<<"--tag=messages=1">>, Arguments)),
    ?assertEqual([], warren_backup_fake:asked(http)).

nothing_is_added_to_a_newer_format_test() ->
    ?assertThrow({failed, _},
                 run(warren_backup_fake:stream([]), following(<<"{\"format\": 3, \"copies\": []}">>))),
    ?assertEqual([], stored()).
