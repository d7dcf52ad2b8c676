-module(warren_agent_watermark_poller_tests).

-include_lib("eunit/include/eunit.hrl").

%% Two queues with leaders on two nodes; the table of leaders knows that the second one has moved.
answers() ->
    #{{rabbit_amqqueue, lookup} =>
          fun([{resource, <<"shop">>, queue, <<"gone">>}]) -> {error, not_found};
             ([{resource, <<"shop">>, queue, Name}]) -> {ok, {queue, Name}}
          end,
      {amqqueue, get_pid} => fun([{queue, Name}]) -> {binary_to_atom(Name), 'rabbit@a'} end,
      {ra_leaderboard, lookup_leader} => fun([two]) -> {two, 'rabbit@b'}; ([_]) -> undefined end,
      {erlang, system_time} => 5000,
      {ra, key_metrics} => #{state => leader, last_index => 3, last_applied => 3},
      {ra, aux_command} => fun([{one, 'rabbit@a'}, oldest_entry_timestamp]) -> {ok, 1000};
                              ([{two, 'rabbit@b'}, oldest_entry_timestamp]) -> {ok, 5001}
                           end}.

measured(Answers, Names) ->
    warren_agent_fake:agent(east),
    again(Answers, Names).

%% The same without forgetting what was measured before.
again(Answers, Names) ->
    Queues = [{<<"shop">>, Name} || Name <- Names],
    warren_agent_cache:put(config, (warren_agent_fake:config(east))#{queues := Queues, links := []}),
    Context = warren_agent_fake:context(warren_agent_fake:broker(Answers)),
    _ = warren_agent_watermark_poller:tick(warren_agent_watermark_poller:start(Context), Context),
    #{Name => {Time, Empty} || {watermark, {_, Name}} := #{time := Time, empty := Empty}
                                   <- warren_agent_cache:entries_of_kind(watermark)}.

each_leader_is_asked_test() ->
    ?assertEqual(#{<<"one">> => {96_000, false}, <<"two">> => {99_900, true}},
                 measured(answers(), [<<"one">>, <<"two">>, <<"gone">>])).

a_leaders_clock_that_is_wrong_changes_nothing_test_() ->
    [?_assertEqual(#{<<"one">> => {98_000, false}},
                   measured((answers())#{{erlang, system_time} => 100_000 + Ahead,
                                         {ra, aux_command} => fun(_) -> {ok, 98_000 + Ahead} end},
                                         [<<"one">>]))
     || Ahead <- [0, 5000, -5000]].

%% One that can't answer (its process is ending) costs the others nothing.
one_failing_queue_does_not_affect_others_test() ->
    Answers = (answers())#{{ra_leaderboard, lookup_leader} => undefined,
                           {ra, aux_command} => fun([{one, _}, _]) -> {ok, 1000}; (_) -> exit(noproc) end},
    ?assertEqual(#{<<"one">> => {96_000, false}}, measured(Answers, [<<"one">>, <<"two">>])).

%% A follower knows less than the leader.
a_follower_is_not_believed_test() ->
    Log = #{state => follower, last_index => 3, last_applied => 3},
    ?assertEqual(#{}, measured((answers())#{{ra, key_metrics} => Log}, [<<"one">>])).

silent_node_is_counted_and_keeps_its_watermarks_test() ->
    Before = measured(answers(), [<<"one">>]),
    ?assertEqual(Before, again(maps:remove({erlang, system_time}, answers()), [<<"one">>])),
    ?assertEqual(1, warren_agent_cache:get({failures, warren_agent_watermark_poller}, 0)).

%% A queue that is not declared any more, or was deleted, would seem to lack a leader and grow older.
removed_queue_is_forgotten_test_() ->
    Gone = (answers())#{{rabbit_amqqueue, lookup} => {error, not_found}},
    [?_test(begin
                #{<<"one">> := _} = measured(answers(), [<<"one">>, <<"two">>]),
                _ = again(Answers, Names),
                ?assertEqual(Left, maps:keys(again(Answers, Names)))
            end)
     || {Left, Answers, Names} <- [{[<<"two">>], answers(), [<<"two">>]},
                                   {[], Gone, [<<"one">>, <<"two">>]}]].

passive_agent_has_no_watermarks_test() ->
    _ = measured(answers(), [<<"one">>]),
    warren_agent_fake:active(false),
    ?assertEqual(#{}, again(#{}, [<<"one">>])).
