-module(warren_agent_node_tests).

-include_lib("eunit/include/eunit.hrl").

agent_of_the_first_broker_is_elected_test_() ->
    [?_assertEqual(Active, warren_agent_node:elect_active(Brokers))
     || {Active, Brokers} <-
            [{'warden@a', [{'rabbit@a', ['warden@a', 'rabbitmqcli@a']}, {'rabbit@b', ['warden@b']}]},
             {'warden@b', [{'rabbit@a', []}, {'rabbit@b', ['warden@b']}]},
             %% Another broker's agent does not count.
             {'warden@b', [{'rabbit@a', ['warden@b']}, {'rabbit@b', ['warden@b']}]},
             {none, [{'rabbit@a', []}]}, {none, []}]].

%% Of three brokers these are connected, and those answer. RabbitMQ's own list of running ones is not offered.
broker(Connected, Answering) ->
    Answer = fun(_, is_running) -> true; (Node, nodes) -> [warren_agent_node:agent_node(Node)] end,
    warren_agent_fake:broker(
      #{{rabbit_nodes, list_members} => ['rabbit@c', 'rabbit@b', 'rabbit@a'],
        {rabbit_nodes, list_reachable} => Connected,
        {erpc, multicall} => fun([Nodes, _, Function, _, _]) ->
                                     [] = Nodes -- Connected,
                                     [case lists:member(Node, Answering) of
                                          true -> {ok, Answer(Node, Function)};
                                          false -> {error, {erpc, timeout}}
                                      end || Node <- Nodes]
                             end}).

take_turns(Brokers) ->
    warren_agent_fake:reset(),
    lists:foldl(fun(Broker, State) -> warren_agent_node:tick(State, warren_agent_fake:context(Broker)) end,
                warren_agent_node:start(warren_agent_fake:context(none)), Brokers),
    warren_agent_node:status().

-define(ALL, ['rabbit@a', 'rabbit@b', 'rabbit@c']).

silent_broker_leaves_the_active_agent_active_test() ->
    ?assertMatch(#{active := true, absent := ['rabbit@b'], unresponsive := ['rabbit@b']},
                 take_turns([broker(?ALL, ?ALL -- ['rabbit@b'])])),
    ?assertEqual({ok, ['rabbit@a', 'rabbit@c']}, warren_agent_node:list_majority()).

next_agent_takes_over_from_that_of_a_silent_broker_test() ->
    ?assertMatch(#{active := false, active_node := 'warden@b'}, take_turns([broker(?ALL, tl(?ALL))])).

broker_that_is_cut_off_has_no_majority_test() ->
    ?assertMatch(#{unresponsive := []}, take_turns([broker(['rabbit@a'], ['rabbit@a'])])),
    ?assertEqual({error, {silent, tl(?ALL)}}, warren_agent_node:list_majority()).

agent_stays_active_while_its_broker_is_busy_for_a_moment_test() ->
    {Well, Busy} = {broker(?ALL, ?ALL), warren_agent_fake:broker(#{})},
    ?assertMatch(#{active := true}, take_turns([Well, Busy, Busy])),
    ?assertMatch(#{active := false, connected := true, running := []}, take_turns([Well, Busy, Busy, Busy])),
    ?assertMatch(#{active := false, connected := false}, take_turns([Well, 'rabbit@nowhere'])).
