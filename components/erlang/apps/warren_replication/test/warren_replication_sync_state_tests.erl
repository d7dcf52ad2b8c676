-module(warren_replication_sync_state_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_sync_state, [advance/2, describe/2, is_enough/2, record_audit/3]).

-define(WEST, <<"west">>).
-define(NORTH, <<"north">>).
-define(BOTH, [?NORTH, ?WEST]).

start(Choice) ->
    Config = #{region => <<"east">>, peers => maps:from_keys(?BOTH, []),
               synchronous => #{without_standby => Choice, timeout => 20_000}},
    take_turn(?BOTH, #{}, warren_replication_sync_state:new(Config)).

%% The agent has recorded the last proposal, unless the changes say otherwise.
take_turn(Live, Changes, State) ->
    Agent = #{latest => maps:get(proposal, describe(Live, State)), recorded => true, settled => true},
    advance(#{live => Live, id => <<"id">>, epoch => 1, agent => maps:merge(Agent, Changes)}, State).

name_west(State) ->
    Audited = record_audit(?WEST, {2, 3}, record_audit(?WEST, {0, 1}, State)),
    take_turn(?BOTH, #{}, take_turn(?BOTH, #{}, Audited)).

list_enough(State) -> [Having || Having <- [[], [?NORTH], [?WEST]], is_enough(Having, State)].

an_audit_from_before_confirms_waited_names_nobody_test() ->
    State = record_audit(?WEST, {1, 3}, record_audit(?WEST, {0, 2}, start(<<"refuse">>))),
    ?assertEqual(#{state => joining, proposal => none}, describe(?BOTH, take_turn(?BOTH, #{}, State))).

nobody_is_named_during_a_restore_test() ->
    Restoring = take_turn(?BOTH, #{settled => false}, start(<<"refuse">>)),
    ?assertMatch(#{proposal := none}, describe(?BOTH, name_west(Restoring))).

confirms_wait_for_a_lost_standby_until_that_is_recorded_test() ->
    Named = name_west(start(<<"continue">>)),
    ?assertEqual([[?WEST]], list_enough(Named)),
    Proposed = take_turn([], #{recorded => false}, take_turn([], #{}, Named)),
    ?assertEqual([], list_enough(Proposed)),
    ?assertEqual([[], [?NORTH], [?WEST]], list_enough(take_turn([], #{}, Proposed))).

refusing_never_confirms_without_a_standby_test() ->
    Unnamed = take_turn([?NORTH], #{}, name_west(start(<<"refuse">>))),
    ?assertEqual([[?NORTH], [?WEST]], list_enough(take_turn([], #{}, take_turn([], #{}, Unnamed)))).

another_synchronizers_record_makes_confirms_wait_for_all_test() ->
    Named = name_west(start(<<"continue">>)),
    #{proposal := Own} = describe(?BOTH, Named),
    ?assertEqual([], list_enough(take_turn(?BOTH, #{latest => Own#{id := <<"other">>}}, Named))).
