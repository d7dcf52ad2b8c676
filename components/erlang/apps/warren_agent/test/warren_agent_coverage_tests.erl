-module(warren_agent_coverage_tests).

-include_lib("eunit/include/eunit.hrl").

decide(Vhost, Queue, Kind, Standby) ->
    #{replication := Replication} = Config = warren_agent_fake:replicating_config(east),
    Excluded = #{<<"logs">> => null, <<"shop">> => [<<"^audit">>], <<>> => [<<"^local">>]},
    warren_agent_coverage:decide_coverage({Vhost, Queue}, Kind, Standby,
                                          Config#{replication := Replication#{excluded := Excluded}}).

each_queue_has_its_reason_test_() ->
    [?_assertEqual(Expected, decide(Vhost, Queue, Kind, <<"west">>))
     || {Vhost, Queue, Kind, Expected} <-
            [{<<"shop">>, <<"orders.work">>, quorum, ignored},
             {<<"shop">>, <<"events">>, stream, ignored},
             {<<"shop">>, <<"celery">>, classic, classic},
             {<<"shop">>, <<"audit">>, quorum, left_out},
             {<<"other">>, <<"audit">>, quorum, ignored},
             {<<"other">>, <<"local.work">>, quorum, left_out},
             {<<"logs">>, <<"any">>, classic, left_out},
             {<<"shop">>, <<"mqtt-subscription-meterqos0">>, classic, ignored},
             {<<"shop">>, <<"mqtt-subscription-meterqos1">>, classic, classic},
             {<<"shop">>, <<"reply">>, temporary, ignored}]].

a_replica_in_one_standby_does_not_protect_in_another_test() ->
    ?assertEqual(unreplicated, decide(<<"shop">>, <<"orders.work">>, quorum, <<"south">>)).

standbys_are_the_other_members_of_the_fence_test() ->
    Config = warren_agent_fake:config(east),
    ?assertEqual([<<"west">>], warren_agent_coverage:standby_regions(Config)),
    ?assertEqual([], warren_agent_coverage:standby_regions(Config#{fence := off})).
