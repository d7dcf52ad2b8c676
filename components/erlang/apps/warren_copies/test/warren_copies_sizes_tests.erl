-module(warren_copies_sizes_tests).

-include_lib("eunit/include/eunit.hrl").

%% A broker with two segments of the copy's.
answers() ->
    Sizes = #{"/data/shop_1/1.segment" => 500, "/data/shop_1/2.segment" => 70},
    #{{rabbit_amqqueue, lookup} => fun([{resource, <<"shop">>, queue, <<"warren.copy.east.orders">>}]) ->
              {ok, queue} end,
      {amqqueue, get_type_state} => fun([queue]) -> #{name => "shop_1"} end,
      {osiris_log, directory} => fun([#{name := Name}]) -> "/data/" ++ Name end,
      {filelib, wildcard} => fun(["*.segment", "/data/shop_1"]) -> ["1.segment", "2.segment"] end,
      {filelib, file_size} => fun([File]) -> maps:get(File, Sizes) end,
      {rabbit_policy, get} => fun([<<"max-length-bytes">>, queue]) -> 5000;
                                 ([<<"stream-max-segment-size-bytes">>, queue]) -> 500 end}.

measured(Active, Answers) ->
    warren_agent_fake:agent(west),
    warren_agent_fake:active(Active),
    warren_copies_sizes:measure(warren_agent_fake:context(warren_agent_fake:broker(Answers))).

a_copy_has_the_size_of_its_segments_test_() ->
    Unlimited = fun([<<"max-length-bytes">>, _]) -> 5000; ([_, _]) -> undefined end,
    [?_assertEqual([#{link => <<"east.west:shop:copy">>, source => <<"east">>, vhost => <<"shop">>,
                      exchange => <<"orders">>, bytes => 570, most => Most}], measured(true, Answers))
     || {Most, Answers} <- [{5500, answers()},
                            {500_005_000, (answers())#{{rabbit_policy, get} := Unlimited}}]]
        ++ [?_assertEqual([], measured(false, #{}))].

unreadable_copy_is_not_reported_test_() ->
    [?_test(begin
                ?assertEqual([], measured(true, maps:merge(answers(), Changed))),
                ?assertEqual(1, warren_agent_cache:get({failures, warren_copies_sizes}, 0))
            end)
     || Changed <- [#{{rabbit_amqqueue, lookup} => {error, not_found}},
                    %% The broker has no member.
                    #{{filelib, wildcard} => []},
                    #{{rabbit_policy, get} => undefined},
                    #{{osiris_log, directory} => fun(_) -> error(undef) end}]].
