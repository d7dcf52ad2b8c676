-module(warren_agent_coverage_tests).

-include_lib("eunit/include/eunit.hrl").

config() ->
    #{<<"copies">> := Copies, <<"queues">> := Queues} = Given =
        json:decode(warren_agent_fake:document("configuration-east")),
    Changed = Given#{<<"copies">> := [Copy#{<<"via">> => [<<"front">>]} || Copy <- Copies],
                     <<"queues">> := [#{vhost => shop, queue => dead} | Queues],
                     <<"expiring">> => [#{vhost => shop, queue => brief}],
                     <<"left_out">> => [#{target => west, vhost => logs},
                                        #{target => west, vhost => shop, queues => [audit]},
                                        #{target => north, vhost => shop}]},
    {ok, Config} = warren_agent_config:decode(iolist_to_binary(json:encode(Changed))),
    Config.

each_queue_has_its_reason_test_() ->
    Index = warren_agent_coverage:build_index(config(), <<"west">>),
    [?_assertEqual(Expected, warren_agent_coverage:decide_coverage({Vhost, Queue}, Kind, Index))
     || {Vhost, Queue, Kind, Expected} <-
            [{<<"shop">>, <<"orders.work">>, quorum, {exchanges, [<<"front">>, <<"orders">>]}},
             {<<"other">>, <<"orders.work">>, quorum, {none, undeclared}},
             {<<"shop">>, <<"dead">>, quorum, {none, unrouted}},
             {<<"shop">>, <<"brief">>, quorum, {none, expires}},
             {<<"shop">>, <<"celery">>, classic, {none, classic}},
             {<<"shop">>, <<"events">>, stream, {none, stream}},
             {<<"shop">>, <<"audit">>, quorum, {none, left_out}},
             {<<"logs">>, <<"any">>, classic, {none, left_out}},
             {<<"shop">>, <<"mqtt-subscription-meterqos0">>, classic, ignored},
             {<<"shop">>, <<"mqtt-subscription-meterqos1">>, classic, {none, classic}},
             {<<"shop">>, <<"reply">>, temporary, ignored}]].

a_copy_to_one_standby_does_not_protect_in_another_test() ->
    Index = warren_agent_coverage:build_index(config(), <<"south">>),
    ?assertEqual({none, unrouted},
                 warren_agent_coverage:decide_coverage({<<"shop">>, <<"orders.work">>}, quorum, Index)).

standby_without_copies_is_included_test() ->
    ?assertEqual([<<"west">>], warren_agent_coverage:standby_regions((config())#{copies := []})),
    ?assertEqual([<<"west">>], warren_agent_coverage:standby_regions((config())#{fence := off})).
