-module(warren_agent_streams_tests).

-include_lib("eunit/include/eunit.hrl").

-define(E, <<"east">>).
-define(N, <<"north">>).
-define(W, <<"west">>).
-define(ROLE, {2, ?W}).
%% In a history: the plugin has answered.
-define(DONE, done).

begin_agent(Report) ->
    warren_agent_fake:agent(west),
    warren_agent_cache:put({replication, report}, Report#{replicas => #{}}).

%% West's status while these regions are silent.
status(Role, Silent) ->
    #{region => ?W, role => Role, boot => <<"b">>, open => false, members => [?E, ?N, ?W],
      peers => #{Name => #{heard => true, open => false, role => Role} || Name <- [?E, ?N] -- Silent}}.

%% West's journal after roles that no command has requested. Each step starts from the stored text.
record(History, Silent) ->
    lists:foldl(fun(Step, Journal) -> store(record_step(Step, Silent, Journal)) end,
                #{role => none, promotions => []}, History).

record_step(?DONE, Silent, #{role := {Epoch, _} = Role} = Journal) ->
    Report = #{streams => #{prepared => Epoch}},
    warren_agent_streams:record_epoch(status(Role, Silent), Journal, Journal, Report);
record_step(Role, Silent, Journal) ->
    View = #{region => ?W, now => 0, since => 0, boot => <<"b">>, lost => [], found => #{}, request => none,
             config => warren_agent_config:current()},
    Recorded = warren_agent_journal:record_role(Role, View, Journal),
    warren_agent_streams:record_epoch(status(Role, Silent), Journal, Recorded, #{}).

store(Journal) ->
    {ok, Stored} = warren_agent_journal:decode(warren_agent_journal:encode(Journal)),
    Stored.

promoted() -> record([{1, ?E}, ?ROLE], []).

awaits(Journal, Boot, Now) -> warren_agent_streams:awaits_streams(?ROLE, {Journal, Boot}, Now).

ask(Status, Journal) -> maps:get(opening, warren_agent_streams:add_opening(#{}, Status, Journal), none).

%% Returns what west asks of the plugin when it could open.
open(#{role := Role} = Journal, Silent) ->
    Waits = warren_agent_streams:awaits_streams(Role, {Journal, <<"b">>}, 0),
    Opening = ask(status(Role, Silent), Journal),
    ?assertEqual(Opening =/= none, Waits),
    Opening.

streams_are_prepared_unless_no_other_region_can_have_served_test_() ->
    Plain = #{closed => false, missed => 0, rival => false},
    Jump = fun(From, More) -> maps:merge(Plain#{from => From}, More) end,
    [{Name, fun() ->
                    begin_agent(#{streams => #{count => 1}}),
                    ?assertEqual(Expected, open(record(History, Silent), Silent))
            end}
     || {Name, History, Silent, Expected} <-
            [{"first deployment", [{5, ?W}], [?E, ?N], none},
             {"restart", [{1, ?E}, ?ROLE, ?DONE, ?ROLE], [?E, ?N], none},
             {"next epoch", [{1, ?W}, ?ROLE], [], none},
             {"switchover", [{1, ?E}, ?ROLE], [], Jump(?E, #{closed => true})},
             {"failover", [{1, ?E}, ?ROLE], [?E], Jump(?E, #{})},
             {"missed epoch", [{1, ?W}, {3, ?W}], [], Jump(?W, #{missed => 1})},
             {"missed epoch of a standby", [{1, ?E}, {4, ?W}], [?E], Jump(?E, #{missed => 2})},
             {"next epoch before the answer", [{1, ?E}, ?ROLE, {3, ?W}], [], Jump(?W, #{missed => 1})},
             {"next epoch after the answer", [{1, ?E}, ?ROLE, ?DONE, {3, ?W}], [], none},
             {"standby in between", [{1, ?W}, {2, ?E}, {3, ?W}], [?E], Jump(?E, #{})},
             {"next epoch beside a silent standby", [{1, ?W}, ?ROLE], [?E], Jump(?W, #{rival => true})},
             {"failover beside a silent standby", [{1, ?E}, ?ROLE], [?E, ?N], Jump(?E, #{rival => true})}]].

region_does_not_jump_beyond_a_silent_region_that_it_would_give_way_to_test() ->
    Status = #{region => ?E, members => [?E, ?W], peers => #{}},
    Before = #{role => {1, ?E}, promotions => [], prepared => 1},
    ?assertMatch(#{prepared := 2},
                 warren_agent_streams:record_epoch(Status, Before, Before#{role := {2, ?E}}, #{})).

upgrade_prepares_streams_only_during_a_promotion_test() ->
    begin_agent(#{streams => #{count => 1}}),
    #{promotions := [Promotion]} = Old = maps:remove(prepared, promoted()),
    Done = Old#{promotions := [Promotion#{state := <<"done">>}]},
    ?assertMatch([#{from := ?E}, none], [open(record_step(?ROLE, [], One), []) || One <- [Old, Done]]).

streams_are_prepared_after_a_restore_that_has_ended_before_a_restart_test() ->
    begin_agent(#{streams => #{count => 1}}),
    #{promotions := [Promotion]} = Journal = promoted(),
    Done = Journal#{promotions := [Promotion#{state := <<"done">>, boot := <<"earlier">>}]},
    ?assertMatch(#{from := ?E}, open(record_step(?ROLE, [], Done), [])).

promoted_region_opens_when_the_journal_has_the_plugins_answer_test() ->
    begin_agent(#{streams => #{count => 1}}),
    Status = status(?ROLE, []),
    ?assertEqual(none, ask(Status, promoted())),
    ?assert(awaits(none, <<"b">>, 0)),
    ?assertMatch(#{from := ?E}, ask(Status, promoted())),
    Stale = warren_agent_streams:record_epoch(Status, promoted(), promoted(), #{streams => #{prepared => 1}}),
    ?assert(awaits(Stale, <<"b">>, 10)),
    Prepared = record_step(?DONE, [], promoted()),
    ?assertEqual({false, none}, {awaits(Prepared, <<"b">>, 20), ask(Status, Prepared)}).

region_opens_without_the_plugins_answer_and_goes_on_asking_test() ->
    begin_agent(#{failure => <<"its store has no leader">>}),
    ?assertEqual([true, false], [awaits(promoted(), <<"b">>, Now) || Now <- [0, 15_000]]),
    ?assertMatch(#{from := ?E}, ask(status(?ROLE, []), promoted())),
    ?assert(awaits(promoted(), <<"restarted">>, 20_000)).

agent_that_takes_over_goes_on_asking_in_an_open_region_and_waits_in_a_closed_one_test() ->
    begin_agent(#{}),
    ?assertMatch(#{from := ?E}, ask((status(?ROLE, []))#{open := true}, promoted())),
    ?assert(awaits(promoted(), <<"b">>, 0)).

region_without_streams_does_not_wait_test() ->
    begin_agent(#{streams => #{count => 0}, unreleased => #{}}),
    ?assertNot(awaits(promoted(), <<"b">>, 0)).

old_primary_counts_as_closed_only_at_the_new_epoch_test() ->
    begin_agent(#{streams => #{count => 1}}),
    ?assert(awaits(promoted(), <<"b">>, 0)),
    Closed = #{heard => true, open => false, role => ?ROLE},
    ?assertEqual([true, false, false],
                 [maps:get(closed, ask((status(?ROLE, []))#{peers := #{?E => Peer}}, promoted()))
                  || Peer <- [Closed, Closed#{heard := false}, Closed#{role := {1, ?E}}]]).

the_wait_for_streams_begins_when_a_switchovers_definitions_have_arrived_test() ->
    begin_agent(#{streams => #{count => 1}}),
    Follow = fun(Wait) -> warren_agent_cache:put({replication, hold}, #{epoch => 2, wait => Wait}) end,
    Follow(unlimited),
    ?assertEqual([true, true], [awaits(promoted(), <<"b">>, Now) || Now <- [0, 60_000]]),
    ?assertMatch(#{following := unlimited}, ask(status(?ROLE, []), promoted())),
    Follow(none),
    ?assertEqual([true, false], [awaits(promoted(), <<"b">>, Now) || Now <- [74_999, 75_000]]).
