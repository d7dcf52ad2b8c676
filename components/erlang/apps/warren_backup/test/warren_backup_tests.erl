-module(warren_backup_tests).

-include_lib("eunit/include/eunit.hrl").

-define(REPLICA, #{<<"replicas">> => [<<"east">>]}).

%% First: the first offset in the history of east's replica; unavailable if that can't be read.
run(Config, First, Answers) ->
    ok = filelib:ensure_path("work"),
    ok = file:write_file("declared.json", "{}"),
    _ = warren_backup_fake:asked(http),
    warren_backup:run(#{config => Config#{<<"region">> => <<"west">>, <<"keep_ms">> => 1000},
                        given => ".", work => "work", restic => warren_backup_fake:restic(Answers),
                        http => warren_topology_http:new_client("", serve(First), 0)}).

serve(First) ->
    fun(get, Url, _) ->
            Parts = uri_string:parse(Url),
            Query = maps:from_list(uri_string:dissect_query(maps:get(query, Parts, ""))),
            Time = fun() -> erlang:unique_integer([monotonic, positive]) end,
            case map_get(path, Parts) of
                "/api/warren/replicas/east" ++ _ when First =:= unavailable -> {503, <<"no_leader">>};
                "/api/warren/replicas/east" ++ Path ->
                    {200, warren_backup_replica_tests:answer(Path, Query, First, Time)};
                "/api/definitions" -> {200, <<"{\"exchanges\": []}">>};
                "/api/exchanges" ->
                    {200, iolist_to_binary(json:encode([#{name => inner, internal => true},
                                                        #{name => outer, internal => false}]))};
                _ -> {200, <<"[]">>}
            end;
       (Method, Path, _) ->
            self() ! {http, {Method, Path}},
            {204, <<>>}
    end.

stored() -> [Arguments || [<<"backup">> | Arguments] <- warren_backup_fake:asked(restic)].

read(Name) ->
    {ok, Content} = file:read_file("work/" ++ Name),
    json:decode(Content).

following(Manifest) ->
    #{"snapshots" => {0, <<"[{\"id\": \"a\", \"tags\": [\"time=1\", \"needs=1\"]}]">>},
      "dump" => {0, iolist_to_binary(json:encode(Manifest))}}.

%% A manifest whose history ends before an offset.
manifest(Next) ->
    #{format => 2, copies => [],
      replicas => [#{kind => history, source => east, series => s, next => Next, based => 50}]}.

a_backup_goes_on_from_the_last_manifest_test() ->
    ok = run(?REPLICA, 0, following(manifest(7))),
    ?assertEqual([], [<<"--tag=messages=3">>, <<"--tag=needs=50">>] -- hd(stored())),
    ?assertEqual({ok, <<"789">>}, file:read_file("work/east.history")),
    ?assertEqual([{put, "/api/global-parameters/warren_backed_up"}], warren_backup_fake:asked(http)),
    ?assertMatch(#{<<"exchanges">> := [#{<<"name">> := <<"inner">>}]}, read("definitions.json")).

a_backup_that_found_a_gap_is_tagged_test() ->
    ok = run(?REPLICA, 8, #{}),
    ?assertNot(lists:member(<<"--tag=gap=1">>, hd(stored()))),
    ok = run(?REPLICA, 8, following(manifest(7))),
    ?assert(lists:member(<<"--tag=gap=1">>, hd(stored()))).

a_broken_replica_fails_it_after_the_rest_is_stored_test() ->
    ?assertThrow({failed, <<"could not read the replica of east: ", _/binary>>},
                 run(?REPLICA, unavailable, #{})),
    ?assertMatch({[_], []}, {stored(), warren_backup_fake:asked(http)}).

both_formats_have_an_empty_list_of_copies_test_() ->
    [fun() ->
             ok = run(Config, 0, #{}),
             ?assertMatch(#{<<"format">> := Format, <<"copies">> := [],
                            <<"documents">> := #{<<"copies.json">> := _}}, read("manifest.json")),
             ?assertEqual(#{<<"copies">> => []}, read("copies.json"))
     end || {Format, Config} <- [{1, #{}}, {2, ?REPLICA}]].

a_backup_after_one_of_standby_copies_has_no_gap_and_does_not_need_it_test_() ->
    Copies = #{copies => [#{stream => 'warren.copy.east.orders', oldest => 5, position => #{offset => 9}}]},
    [fun() ->
             ok = run(?REPLICA, 0, following(maps:merge(Manifest, Copies))),
             [Tags] = stored(),
             ?assertEqual(Tags, Tags -- [<<"--tag=gap=1">>, <<"--tag=needs=5">>]),
             ?assertEqual({ok, History}, file:read_file("work/east.history"))
     end || {Manifest, History} <- [{#{format => 1}, <<"0123456789">>}, {manifest(7), <<"789">>}]].

%% The last snapshot is within `keep`. Its oldest unacknowledged message may be as old as the first.
snapshots_of_standby_copies_stay_while_a_restore_needs_them_test_() ->
    Now = erlang:system_time(millisecond),
    Describe = fun({Id, Time, Needs}) ->
                       #{id => Id, tags => [iolist_to_binary(io_lib:format("~s=~b", Tag))
                                            || Tag <- [[time, Time], [needs, Needs]]]}
               end,
    [fun() ->
             Listed = lists:map(Describe, [{a, 1, 1}, {b, 500_000, 1}, {c, Now - 900_000, 600_000},
                                           {d, Now + 3_600_000, Needs}]),
             Snapshots = {0, iolist_to_binary(json:encode(Listed))},
             ok = run(#{}, 0, (following(#{format => 1, copies => []}))#{"snapshots" := Snapshots}),
             Forgotten = lists:append([Ids || [<<"forget">> | Ids] <- warren_backup_fake:asked(restic)]),
             ?assertEqual(Expected, [Id || <<_>> = Id <- Forgotten])
     end || {Needs, Expected} <- [{2, []}, {Now, [<<"a">>]}]].

nothing_is_added_to_a_newer_format_test() ->
    ?assertThrow({failed, _}, run(#{}, 0, following(#{format => 3, copies => []}))),
    ?assertEqual([], stored()).
