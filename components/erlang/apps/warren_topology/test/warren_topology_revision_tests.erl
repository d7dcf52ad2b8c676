-module(warren_topology_revision_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PATH, "/api/global-parameters/warren_revision").

revision(Digest, User) ->
    #{<<"digest">> => Digest, <<"region">> => <<"west">>, <<"regions">> => #{<<"west">> => Digest},
      <<"local">> => #{<<"users">> => [#{<<"name">> => User}]}}.

%% Returns the records that a job writes at its beginning and at its end.
run(Before, #{<<"digest">> := Body} = Revision, Now, Kept) ->
    Stored = iolist_to_binary(json:encode(#{value => iolist_to_binary(json:encode(Before))})),
    {Client, Log} =
        warren_topology_fake:client(#{{get, ?PATH} => {200, Stored}, {put, ?PATH} => {204, <<>>}}),
    Begun = warren_topology_revision:begin_update(Client, Revision, Body, Now),
    warren_topology_revision:finish_update(Client, Revision, Begun, Kept),
    [json:decode(maps:get(<<"value">>, json:decode(Put))) || {_, put, _, Put} <- ets:tab2list(Log)].

first() -> lists:last(run(#{}, revision(<<"a">>, <<"ann">>), 10, [])).

a_revision_counts_only_when_its_job_is_done_test() ->
    ?assertMatch([#{<<"digest">> := <<"a">>, <<"job">> := #{<<"digest">> := <<"b">>, <<"done">> := false}},
                  #{<<"digest">> := <<"b">>, <<"applied">> := <<"b">>, <<"time">> := 20}],
                 run(first(), revision(<<"b">>, <<"ann">>), 20, [])).

a_job_that_runs_again_keeps_its_time_test() ->
    ?assertMatch([_, #{<<"time">> := 10}], run(first(), revision(<<"a">>, <<"ann">>), 20, [])).

a_slow_clock_does_not_make_a_new_revision_the_older_one_test() ->
    ?assertMatch([_, #{<<"time">> := 11}], run(first(), revision(<<"b">>, <<"ann">>), 5, [])).

the_stacks_serial_is_recorded_and_never_falls_test() ->
    Apply = fun(Before, Digest, Serial) ->
                    lists:last(run(Before, (revision(Digest, <<"ann">>))#{<<"serial">> => Serial}, 20, []))
            end,
    Fifth = Apply(first(), <<"b">>, 5),
    ?assertMatch([#{<<"serial">> := 5}, #{<<"serial">> := 5}, #{<<"serial">> := 6}],
                 [Fifth, Apply(Fifth, <<"b">>, 5), Apply(Fifth, <<"c">>, 2)]).

an_item_stays_local_until_it_is_deleted_test() ->
    Local = fun(Kept) -> [length(Users) || #{<<"local">> := #{<<"users">> := Users}}
                                               <- run(first(), revision(<<"b">>, <<"bob">>), 20, Kept)]
            end,
    ?assertEqual({[2, 1], [2, 2]}, {Local([]), Local([{<<"users">>, <<"/api/users/ann">>}])}).
