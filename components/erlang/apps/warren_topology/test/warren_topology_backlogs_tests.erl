-module(warren_topology_backlogs_tests).

-include_lib("eunit/include/eunit.hrl").

-define(LIMIT, <<"max-length-bytes">>).

%% The limit that is imported if 100 bytes are declared. Present: the broker's limit, if it has the policy.
import_limit(Name, Present, Statistics) ->
    Policy = #{<<"vhost">> => <<"shop">>, <<"name">> => list_to_binary(Name), <<"pattern">> => <<"^out$">>,
               <<"definition">> => #{?LIMIT => 100}},
    Queues = [Statistics#{name => out}, #{name => other, message_bytes => 10_000}],
    Answers = [{"/api/queues/shop?columns=name,message_bytes", Queues}
               | [{"/api/policies/shop/" ++ uri_string:quote(Name), #{definition => #{?LIMIT => Present}}}
                  || Present =/= none]],
    {Client, _} = warren_topology_fake:client(#{{get, Path} => {200, iolist_to_binary(json:encode(Body))}
                                                || {Path, Body} <- Answers}),
    #{<<"policies">> := [#{<<"definition">> := #{?LIMIT := Limit}}]} =
        warren_topology_backlogs:preserve_room(Client, #{<<"policies">> => [Policy]}),
    Limit.

a_limit_is_lowered_no_further_than_to_twice_the_backlog_test_() ->
    [?_assertEqual(Limit, import_limit(Name, Present, #{message_bytes => Bytes}))
     || Name <- ["warren.backlog.west", "warren.tee.west.shovel:audit"],
        {Present, Bytes, Limit} <- [{1000, 10, 100}, {1000, 200, 400}, {1000, 900, 1000}, {100, 100, 100},
                                    {50, 50, 100}, {none, 900, 1800}, {none, 0, 100}]].

a_queue_without_statistics_keeps_its_limit_test() ->
    ?assertEqual(1000, import_limit("warren.backlog.west", 1000, #{})).

the_limit_of_an_applications_queue_is_lowered_test() ->
    ?assertEqual(100, import_limit("warren.queue.out", 1000, #{message_bytes => 900})).
