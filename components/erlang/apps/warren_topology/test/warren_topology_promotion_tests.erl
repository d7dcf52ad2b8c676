-module(warren_topology_promotion_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PARAMETERS, "/api/global-parameters/").
-define(CLOSED, {503, <<"closed: it has no lease\n">>}).

encode(Value) -> iolist_to_binary(json:encode(Value)).

start_client(Parameters, Page) ->
    Answers = #{{get, ?PARAMETERS ++ Name} => {200, encode(#{value => Value})}
                || Name := Value <- Parameters},
    warren_topology_fake:client(Answers#{{put, ?PARAMETERS "warren_update"} => {204, <<>>},
                                         {put, ?PARAMETERS "warren_fence"} => {204, <<>>},
                                         {get, "https://broker:15682/primary"} => Page}).

%% Returns ok, or the error of an update that declares west at epoch 4.
complete(Role, Pending, Lost, Page) ->
    {Client, _} =
        start_client(#{"warren_role" => Role, "warren_update" => encode(#{pending => Pending})}, Page),
    Declared = #{<<"primary">> => <<"west">>, <<"epoch">> => 4, <<"lost">> => Lost, <<"port">> => 15682},
    try warren_topology_promotion:complete(Client, Declared) catch throw:{failed, Why} -> Why end.

an_epoch_that_commands_have_passed_fails_with_the_one_to_write_test() ->
    ?assertMatch(<<"to promote west, write epoch 6 ", _/binary>>,
                 complete(#{epoch => 5, primary => east}, 4, [], ?CLOSED)),
    ?assertMatch(<<"to promote west, write epoch 5 ", _/binary>>,
                 complete(#{epoch => 4, primary => east}, 4, [], ?CLOSED)).

old_roles_fail_only_if_the_present_primary_is_lost_test() ->
    Role = #{epoch => 5, primary => east},
    ?assertEqual(ok, complete(Role, null, [], ?CLOSED)),
    ?assertMatch(<<"to promote west, write epoch 6 ", _/binary>>,
                 complete(Role, null, [<<"east">>], ?CLOSED)).

the_job_ends_only_when_the_primary_is_open_test() ->
    Role = #{epoch => 6, primary => west},
    ?assertEqual(ok, complete(Role, 4, [], [?CLOSED, {200, <<>>}])),
    ?assertMatch({_, _}, binary:match(complete(Role, 4, [], ?CLOSED), <<"(closed: it has no lease)">>)).

a_takeover_at_a_passed_epoch_fails_too_test() ->
    Lost = [<<"east">>],
    ?assertEqual(ok, complete(#{epoch => 4, taken => #{east => west}}, 4, Lost, {200, <<>>})),
    ?assertMatch(<<"to promote west, write epoch 6 ", _/binary>>,
                 complete(#{epoch => 5, taken => []}, 4, Lost, {200, <<>>})).

only_a_raised_epoch_is_announced_test() ->
    Fence = #{<<"name">> => <<"warren_fence">>, <<"value">> => #{<<"epoch">> => 2}},
    Count = fun(Parameters) ->
                    {Client, Log} = start_client(Parameters, ?CLOSED),
                    warren_topology_promotion:announce(Client, #{<<"global_parameters">> => [Fence]}),
                    length(warren_topology_fake:changed(Log))
            end,
    ?assertEqual([0, 1, 0],
                 [Count(#{}) | [Count(#{"warren_fence" => #{epoch => Epoch}}) || Epoch <- [1, 2]]]).

%% Returns the values that the job writes to warren_fence, which has these fields so far.
list_written_fences(Fence) ->
    {Client, Log} = start_client(#{"warren_fence" => Fence, "warren_role" => #{epoch => 4, primary => west}},
                                 {200, <<>>}),
    ok = warren_topology_promotion:complete(Client, #{<<"primary">> => <<"west">>, <<"epoch">> => 4,
                                                      <<"lost">> => [<<"east">>], <<"port">> => 15682}),
    [maps:get(<<"value">>, json:decode(Body))
     || {_, put, ?PARAMETERS "warren_fence", Body} <- ets:tab2list(Log)].

a_job_that_comes_first_writes_the_roles_and_keeps_the_fenced_users_test() ->
    ?assertEqual([#{<<"primary">> => <<"west">>, <<"epoch">> => 4, <<"lost">> => [<<"east">>],
                    <<"users">> => #{<<"app">> => #{}}}],
                 list_written_fences(#{epoch => 3, primary => east, users => #{app => []}})),
    ?assertMatch([#{<<"taken">> := #{<<"east">> := <<"west">>}, <<"users">> := #{}}],
                 list_written_fences(#{epoch => 3, taken => [], users => []})).

roles_of_the_same_or_a_later_epoch_are_not_overwritten_test() ->
    [?assertEqual([], list_written_fences(#{epoch => Epoch, primary => west, users => []}))
     || Epoch <- [4, 5]].
