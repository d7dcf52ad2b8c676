-module(warren_topology_unfetched_tests).

-include_lib("eunit/include/eunit.hrl").

%% East's document declares one link to west, which carries news.
only_queues_of_undeclared_links_are_selected_test() ->
    Fetched = [{<<"shop">>, <<"federation: news -> warren-test-west">>},
               {<<"shop">>, <<"federation: warren.heartbeat -> warren-test-west">>}],
    Others = [{<<"shop">>, <<"orders.work">>}, {<<"shop">>, <<"warren.tee.west.shovel:lab">>},
              {<<"shop">>, <<"federation: news -> of-somebody-else">>}],
    Left = [{<<"shop">>, <<"federation: news -> warren-test-north">>},
            {<<"shop">>, <<"federation: invoices -> warren-test-west">>},
            {<<"gone">>, <<"federation: news -> warren-test-west">>}],
    ?assertEqual(Left,
                 warren_topology_unfetched:select_abandoned(patterns(), policies(),
                                                            Fetched ++ Others ++ Left)),
    ?assertEqual([], warren_topology_unfetched:select_abandoned([], [], Left)).

policies() -> maps:get(<<"policies">>, warren_topology_fake:definitions()).

patterns() -> warren_topology_unfetched:list_patterns(policies()).

%% What the job deletes of this exchange's queue for a region that is not linked any more.
removed(Exchange, Messages) ->
    Name = "federation: " ++ Exchange ++ " -> warren-test-north",
    Path = "/api/queues/shop/" ++ uri_string:quote(Name),
    Leads = "/api/exchanges/shop/" ++ uri_string:quote(Name ++ " B"),
    Listed = json:encode([#{vhost => <<"shop">>, name => list_to_binary(Name)}]),
    Held = json:encode(#{state => running, messages => Messages, consumers => 0}),
    All = "/api/queues?columns=vhost,name",
    {Client, Log} = warren_topology_fake:client(#{{get, All} => {200, iolist_to_binary(Listed)},
                                                  {delete, Leads} => {204, <<>>},
                                                  {get, Path} => {200, iolist_to_binary(Held)},
                                                  {delete, Path} => {204, <<>>}}),
    Abandoned = warren_topology_unfetched:list_abandoned(Client, patterns(), policies()),
    Kept = warren_topology_unfetched:remove(Client, Abandoned, 0),
    ?assertEqual([{<<"queues">>, list_to_binary(Path)}
                  || not lists:member({delete, Path}, warren_topology_fake:changed(Log))],
                 Kept),
    [case Changed of Path -> queue; _ -> lists:last(Changed) end
     || {delete, Changed} <- warren_topology_fake:changed(Log)].

%% The exchanges first, so that no message is added after the queue was judged. Heartbeats need not be kept.
an_empty_queue_goes_and_one_that_holds_messages_gets_no_more_test_() ->
    [?_assertEqual("ABC" ++ Queue, removed(Exchange, Messages))
     || {Queue, Exchange, Messages} <- [{[queue], "news", 0}, {[], "news", 7},
                                        {[queue], "warren.heartbeat", 7}]].
