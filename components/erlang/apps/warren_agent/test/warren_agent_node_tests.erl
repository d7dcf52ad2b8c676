-module(warren_agent_node_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ALL, ['rabbit@a', 'rabbit@b', 'rabbit@c']).
-define(WAITING, #{active => false, running => ?ALL}).
-define(ACTIVE(Since), #{active => true, running => ?ALL, since => Since}).

broker(Connected, Answering) -> broker(Connected, Answering, #{}).

%% Of three brokers these are connected, and those answer. RabbitMQ's own list of running ones is not offered.
%% Agents: the status of those that do not just wait; `silent` for none, `gone` if it is not connected.
broker(Connected, Answering, Agents) ->
    Answer = fun(_, is_running) -> true;
                (Node, nodes) -> [warren_agent_node:agent_node(Node)] -- [Agent || Agent := gone <- Agents]
             end,
    fun(rabbit_nodes, list_members, []) -> lists:reverse(?ALL);
       (rabbit_nodes, list_reachable, []) -> Connected;
       (erpc, multicall, [Nodes, _, Function, _, _]) ->
            [] = Nodes -- Connected,
            [case lists:member(Node, Answering) of
                 true -> {ok, Answer(Node, Function)};
                 false -> {error, {erpc, timeout}}
             end || Node <- Nodes];
       (erpc, call, [_, erpc, call, [Agent, warren_agent_node, status, [], _], _]) ->
            #{} = maps:get(Agent, Agents, ?WAITING)
    end.

take_turns(Brokers) -> take_turns('warden@a', Brokers).

%% The first turn is at 1000, and each takes a second.
take_turns(Name, Brokers) ->
    warren_agent_fake:reset(),
    lists:foldl(fun({Turn, Broker}, State) ->
                        Clock = fun() -> 1000 * Turn end,
                        warren_agent_node:tick(State, #{broker => Broker, name => Name, clock => Clock})
                end, warren_agent_node:start(warren_agent_fake:context(none)), lists:enumerate(Brokers)),
    warren_agent_node:status().

silent_broker_leaves_the_active_agent_active_test() ->
    ?assertMatch(#{active := true, absent := ['rabbit@b'], unresponsive := ['rabbit@b']},
                 take_turns([broker(?ALL, ?ALL -- ['rabbit@b'])])),
    ?assertEqual({ok, ['rabbit@a', 'rabbit@c']}, warren_agent_node:list_majority()).

next_agent_takes_over_from_that_of_a_silent_broker_test() ->
    Turns = [broker(?ALL, ?ALL, #{'warden@a' => ?ACTIVE(0)}), broker(?ALL, tl(?ALL))],
    ?assertMatch([#{active := true}, #{active := false, active_node := 'warden@b'}],
                 [take_turns(Name, Turns) || Name <- ['warden@b', 'warden@c']]).

agent_of_a_returning_broker_leaves_the_active_agent_active_test() ->
    ?assertMatch(#{active := false, active_node := 'warden@b'},
                 take_turns([broker(?ALL, ?ALL, #{'warden@b' => ?ACTIVE(0)})])),
    Turns = [broker(?ALL, ?ALL, #{'warden@a' => State}) || State <- [gone, silent, ?WAITING, ?ACTIVE(3500)]],
    ?assertMatch(#{active := true, since := 1000}, take_turns('warden@b', Turns)).

agent_that_is_connected_and_silent_is_replaced_after_some_turns_test() ->
    [Well, Frozen] = [broker(?ALL, ?ALL, #{'warden@a' => State}) || State <- [?ACTIVE(0), silent]],
    ?assertMatch(#{active := false}, take_turns('warden@b', [Well, Frozen, Frozen])),
    ?assertMatch(#{active := true}, take_turns('warden@b', [Well, Frozen, Frozen, Frozen])).

agent_whose_broker_does_not_answer_it_is_not_elected_test() ->
    Lost = broker(?ALL, ?ALL, #{'warden@a' => #{active => false, running => []}}),
    ?assertMatch(#{active := true}, take_turns('warden@b', [Lost])).

agent_that_was_cut_off_gives_way_to_its_successor_test() ->
    Alone = broker(['rabbit@a'], ['rabbit@a']),
    ?assertMatch(#{active := false},
                 take_turns([broker(?ALL, ?ALL), Alone, Alone,
                             broker(?ALL, ?ALL, #{'warden@b' => ?ACTIVE(2000)})])).

broker_that_is_cut_off_has_no_majority_test() ->
    ?assertMatch(#{unresponsive := []}, take_turns([broker(['rabbit@a'], ['rabbit@a'])])),
    ?assertEqual({error, {silent, tl(?ALL)}}, warren_agent_node:list_majority()).

agent_stays_active_while_its_broker_is_busy_for_a_moment_test() ->
    {Well, Busy} = {broker(?ALL, ?ALL), warren_agent_fake:broker(#{})},
    ?assertMatch(#{active := true}, take_turns([Well, Busy, Busy])),
    ?assertMatch(#{active := true}, take_turns([Well, broker(?ALL, tl(?ALL))])),
    ?assertMatch(#{active := false, connected := true, running := []}, take_turns([Well, Busy, Busy, Busy])),
    ?assertMatch(#{active := false, connected := false}, take_turns([Well, 'rabbit@nowhere'])).
