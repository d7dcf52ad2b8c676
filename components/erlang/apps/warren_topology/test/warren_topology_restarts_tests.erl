-module(warren_topology_restarts_tests).

-include_lib("eunit/include/eunit.hrl").

%% How often the job asks for the links, which are in these states in turn.
count_looks(Answers) ->
    Encode = fun(States) ->
                     Reports = [#{vhost => v, exchange => x, upstream => east, status => One}
                                || One <- States],
                     {200, iolist_to_binary(json:encode(Reports))}
             end,
    {Client, Log} =
        warren_topology_fake:client(#{{get, "/api/federation-links"} => lists:map(Encode, Answers)}),
    ok = warren_topology_restarts:change_and_wait(Client, fun() -> ok end),
    length(warren_topology_fake:asked(Log)).

a_restarted_link_is_waited_for_test() ->
    ?assertEqual(4, count_looks([[running], [starting], [starting], [starting, running]])).

a_link_that_is_down_or_gone_holds_nothing_up_test_() ->
    [?_assertEqual(1, count_looks([[starting]])), ?_assertEqual(2, count_looks([[running], [error]])),
     ?_assertEqual(2, count_looks([[running], []]))].
