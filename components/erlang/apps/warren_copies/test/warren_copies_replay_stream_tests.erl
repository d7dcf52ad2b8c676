-module(warren_copies_replay_stream_tests).

-include_lib("eunit/include/eunit.hrl").

broker(Log) ->
    warren_agent_fake:broker(
      #{{rabbit_amqqueue, lookup} => fun([{resource, <<"shop">>, queue, <<"copy">>}]) -> {ok, queue} end,
        {amqqueue, get_type_state} => fun([queue]) -> Log end}).

found(Known, From) ->
    Job = #{vhost => <<"shop">>, stream => <<"copy">>, known => Known, from => From, floor => 25},
    {ok, {<<"copy_2">>, Found}} = warren_copies_replay_stream:identify(Job, broker(#{name => "copy_2"})),
    {maps:get(from, Found), maps:get(floor, Found)}.

offsets_apply_to_the_same_stream_only_test_() ->
    [?_assertEqual({{offset, 50}, 25}, found(<<"copy_2">>, {offset, 50})),
     %% By an agent that did not tell yet.
     ?_assertEqual({{offset, 50}, 25}, found(none, {offset, 50})),
     ?_assertEqual({first, 0}, found(<<"copy_1">>, {offset, 50})),
     ?_assertEqual({{time, 9}, 0}, found(<<"copy_1">>, {time, 9}))].

a_stream_that_is_not_there_is_an_error_test() ->
    Job = #{vhost => <<"shop">>, stream => <<"copy">>, known => none, from => first, floor => 0},
    Gone = warren_agent_fake:broker(#{{rabbit_amqqueue, lookup} => {error, not_found}}),
    ?assertEqual({error, {error, not_found}}, warren_copies_replay_stream:identify(Job, Gone)),
    ?assertMatch({error, _}, warren_copies_replay_stream:identify(Job, broker(#{}))),
    ?assertMatch({error, _}, warren_copies_replay_stream:identify(Job, warren_agent_fake:broker(#{}))).
