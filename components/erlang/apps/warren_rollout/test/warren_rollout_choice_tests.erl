-module(warren_rollout_choice_tests).

-include_lib("eunit/include/eunit.hrl").

-define(OLD, {old, ready}).

%% Takes the pods and their brokers' answers from the first to the last, and returns ordinals.
choose(States, Answers) ->
    Survey = fun(Some) -> [lists:nth(read_ordinal(Broker) + 1, Answers) || Broker <- Some] end,
    case warren_rollout_choice:choose_step(warren_rollout_fake:list_brokers(States), Survey) of
        {restart, Broker} -> {restart, read_ordinal(Broker)};
        {Step, Brokers} -> {Step, lists:sort(lists:map(fun read_ordinal/1, Brokers))};
        done -> done
    end.

read_ordinal(#{name := <<"rabbitmq-", Digit>>}) -> Digit - $0.

no_running_broker_restarts_while_another_is_away_test() ->
    Stopped = [unscheduled, booting, crashing],
    States = [{Revision, State} || Revision <- [old, new],
                                   State <- [ready, stopping, node_lost, drained | Stopped]],
    Check = fun(Pods) ->
                case choose(Pods, [0, 0, 0]) of
                    {restart, Number} ->
                        ?assertMatch([{_, ready}, {_, ready}], Pods -- [lists:nth(Number + 1, Pods)]);
                    {repair, Numbers} ->
                        [?assert(lists:member(element(2, lists:nth(N + 1, Pods)), Stopped)) || N <- Numbers];
                    _ ->
                        ok
                end
            end,
    [Check([A, B, C]) || A <- States, B <- States, C <- States].

a_ready_pod_whose_broker_is_cut_off_stops_the_rollout_test() ->
    ?assertEqual({wait, [0, 1, 2]}, choose([?OLD, ?OLD, ?OLD], [2, 1, 1])).

a_frozen_broker_goes_first_or_is_waited_for_test() ->
    ?assertEqual({restart, 0}, choose([?OLD, ?OLD, ?OLD], [silent, 1, 1])),
    ?assertEqual({wait, [2]}, choose([?OLD, ?OLD, {new, ready}], [1, 1, silent])).

brokers_that_the_job_cannot_ask_are_not_restarted_test() ->
    ?assertEqual({wait, [0, 1, 2]}, choose([?OLD, ?OLD, ?OLD], [silent, silent, silent])).

a_drained_broker_goes_first_but_still_votes_test() ->
    ?assertEqual({restart, 0}, choose([{old, drained}, ?OLD, ?OLD], [0, 0, 0])),
    ?assertEqual({wait, [0, 1]}, choose([{old, drained}, {new, crashing}, ?OLD], [1, 1, 1])).

a_pod_on_a_silent_node_is_not_deleted_test() ->
    ?assertEqual({wait, [0]}, choose([{old, node_lost}, ?OLD, ?OLD], [silent, 1, 1])).

agents_that_are_not_ready_are_repaired_one_by_one_test() ->
    ?assertEqual({restart, 1}, choose([{old, agent_unready}, {old, agent_unready}, ?OLD], [0, 0, 0])),
    ?assertEqual({wait, [1]}, choose([{old, agent_unready}, {new, agent_unready}, ?OLD], [0, 0, 0])).

an_only_broker_restarts_whatever_it_answers_test() ->
    ?assertEqual({restart, 0}, choose([?OLD], [2])).
