-module(warren_rollout_events_tests).

-include_lib("eunit/include/eunit.hrl").

a_warning_belongs_to_the_job_of_the_pod_test() ->
    Pods = #{items => [#{metadata => #{ownerReferences => [#{kind => 'Job', uid => job}]}}]},
    Request = fun(get, _, none) -> {200, iolist_to_binary(json:encode(Pods))};
                 (post, _, {_, Json}) -> put(event, json:decode(Json)), {201, Json}
              end,
    ok = warren_rollout_events:post_warning('Waiting', ["no ", <<"node">>], "shop", Request),
    ?assertMatch(#{<<"type">> := <<"Warning">>, <<"message">> := <<"no node">>,
                   <<"involvedObject">> := #{<<"uid">> := <<"job">>, <<"namespace">> := <<"shop">>}},
                 get(event)).

events_that_are_refused_or_out_of_reach_fail_no_job_test() ->
    [begin
         ok = warren_rollout_events:post_warning('Waiting', "text", "shop", Request),
         [] = warren_rollout_events:list_events(#{<<"metadata">> => #{<<"uid">> => <<"1">>}}, "shop", Request)
     end || Request <- [fun(_, _, _) -> {403, <<>>} end, fun(_, _, _) -> throw({api, timeout}) end]].
