-module(warren_agent_worker_tests).

-include_lib("eunit/include/eunit.hrl").

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2]).

start(_) -> 0.

tick(3, _) -> error(three);
tick(Count, #{name := Test}) -> Test ! {turn, Count}, Count + 1.

handle_message({add, More}, Count, _) -> Count + More;
handle_message(die, _, _) -> exit(die);
handle_message(grow, Count, _) -> lists:seq(1, 5_000_000 + Count).

stop(Count, #{name := Test}) -> Test ! {stopped, Count}, ok.

next() -> receive {turn, Count} -> Count; {stopped, Count} -> {stopped, Count} after 2000 -> none end.

%% Runs a test with this module as a part of the agent.
on(Every, Test) ->
    warren_agent_fake:isolated(
      fun() ->
              Me = list_to_atom("part_" ++ integer_to_list(erlang:unique_integer([positive]))),
              true = register(Me, self()),
              Context = (warren_agent_fake:context(none))#{name => Me},
              {ok, Part} = warren_agent_worker:start_link(?MODULE, Every, Context),
              Test(Part),
              %% Its name is free for the next test.
              true = exit(Part, kill),
              receive {'EXIT', Part, _} -> ok end
      end).

%% It raises at its third turn: it starts anew, is counted, and its process is the same.
worker_that_raises_is_reset_test_() ->
    on(20, fun(Part) ->
                   ?assertEqual([0, 1, 2, {stopped, 3}, 0, 1], [next() || _ <- lists:seq(1, 6)]),
                   ?assertEqual(1, warren_agent_cache:get({failures, ?MODULE}, 0)),
                   ?assert(is_process_alive(Part)),
                   ?assert(is_integer(warren_agent_cache:get({turn, ?MODULE}, none)))
           end).

messages_are_handled_between_turns_test_() ->
    on(20, fun(Part) ->
                   0 = next(),
                   Part ! {add, -10},
                   ?assertEqual(-9, next()),
                   Part ! die,
                   ?assertMatch({stopped, _}, next()),
                   ?assertEqual(0, next())
           end).

%% However often it is asked for, there is one next turn, and a pause before it.
wake_advances_the_next_turn_once_test_() ->
    on(60_000, fun(_) ->
                       ?assertEqual(0, next()),
                       Began = erlang:monotonic_time(millisecond),
                       [ok = warren_agent_worker:wake(?MODULE) || _ <- lists:seq(1, 100)],
                       ?assertEqual(1, next()),
                       ?assert(erlang:monotonic_time(millisecond) - Began >= 49),
                       ?assertEqual(none, receive {turn, Count} -> Count after 200 -> none end)
               end).

memory_is_limited_test_() ->
    {timeout, 30,
     warren_agent_fake:isolated(
       fun() ->
               ok = logger:set_primary_config(level, none),
               {ok, Part} =
                   warren_agent_worker:start_link(?MODULE, 60_000,
                                                  (warren_agent_fake:context(none))#{name => self()}),
               Part ! grow,
               receive {'EXIT', Part, Why} -> ?assertEqual(killed, Why) after 20_000 -> error(alive) end
       end)}.

%% A part without a state.
measurement_is_reported_only_while_active_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              warren_agent_fake:agent(east, #{queues => [], links => []}),
              {ok, _} = warren_agent_worker:start_link(warren_agent_quorum_members, 60_000,
                                                       warren_agent_fake:context(none)),
              Measured = fun Until() ->
                                 case warren_agent_worker:last_measurement(warren_agent_quorum_members,
                                                                           none) of
                                     none -> timer:sleep(10), Until();
                                     Found -> Found
                                 end
                         end,
              ?assertEqual(#{}, Measured()),
              warren_agent_fake:active(false),
              ?assertEqual(none, warren_agent_worker:last_measurement(warren_agent_quorum_members, none))
      end).
