-module(warren_topology_own_policies_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [queue/1, policy/4, layout/1]).

-define(V, <<"v">>).

patterns(Name, Keys, Changing) ->
    Layout = layout(#{queues => [queue(Name)], policies => [policy(p, '.*', 1, Keys)]}),
    #{<<"policies">> := Policies} =
        warren_topology_own_policies:build_document(
          #{?V => Layout},
          [warren_topology_document:build_item(<<"queues">>, ?V, Name)],
          [warren_topology_document:policy_item(user, ?V, <<"p">>) || Changing]),
    [Pattern || #{<<"pattern">> := Pattern} <- Policies].

the_pattern_matches_one_name_test() ->
    ?assertEqual([<<"^ä/%41\\.\\(b\\)$"/utf8>>], patterns(<<"ä/%41.(b)"/utf8>>, #{'max-length' => 1}, true)).

no_policy_is_made_without_need_test_() ->
    [?_assertEqual([], patterns(<<"q">>, #{'max-length' => 1}, false)),
     ?_assertEqual([], patterns(<<"q">>, #{'federation-upstream' => u}, true)),
     ?_assertEqual([], patterns(<<"warren.tee.west.shovel:a">>, #{'max-length' => 1}, true))].
