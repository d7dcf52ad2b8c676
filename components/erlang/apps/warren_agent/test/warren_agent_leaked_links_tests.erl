-module(warren_agent_leaked_links_tests).

-include_lib("eunit/include/eunit.hrl").

-define(ORDERS, <<"Federation link (upstream: east, policy: warren.federation.orders)">>).

%% The times at which the connections began that two turns close, of these with their names.
list_closed(Connections) ->
    ByPid = #{spawn(fun() -> ok end) => One || One <- Connections},
    Closed = ets:new(closed, [duplicate_bag]),
    Describe = fun([Pid, _]) ->
                       {Name, Began} = maps:get(Pid, ByPid),
                       [{user, <<"link:east.west:1">>}, {vhost, <<"shop">>}, {connected_at, Began},
                        {client_properties, [{<<"connection_name">>, longstr, Name}]}]
               end,
    Answers = #{{rabbit_auth_backend_internal, list_users} =>
                    [[{user, Name}, {tags, []}] || Name <- [<<"shop">>, <<"link:east.west:1">>]],
                {rabbit_connection_tracking, list_of_user} =>
                    fun([<<"link:", _/binary>>]) -> [{tracked_connection, Pid} || Pid := _ <- ByPid] end,
                {rabbit_networking, connection_info} => Describe,
                {rabbit_networking, close_connection} =>
                    fun([Pid, _]) -> ets:insert(Closed, maps:get(Pid, ByPid)) end},
    warren_agent_fake:agent(east, #{links => [#{kind => <<"federation">>, from => <<"east">>}]}),
    Context = warren_agent_fake:context(warren_agent_fake:broker(Answers)),
    warren_agent_leaked_links:tick(warren_agent_leaked_links:tick(#{}, Context), Context),
    lists:sort([Began || {_, Began} <- ets:tab2list(Closed)]).

all_but_the_newest_connection_of_a_link_are_closed_once_test() ->
    ?assertEqual([1, 2], list_closed([{?ORDERS, 2}, {?ORDERS, 3}, {?ORDERS, 1}])).

connections_that_may_share_a_name_stay_test_() ->
    [?_assertEqual([], list_closed([{First, 1}, {Second, 2}]))
     || {First, Second} <- [{?ORDERS, <<"Federation link (upstream: east, policy: warren.queue.jobs)">>}
                            | [{Name, Name} || Name <- [<<"Federation link (upstream: east, policy: mine)">>,
                                                        <<"warren.replication">>]]]].
