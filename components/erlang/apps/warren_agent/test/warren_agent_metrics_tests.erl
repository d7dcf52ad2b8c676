-module(warren_agent_metrics_tests).

-include_lib("eunit/include/eunit.hrl").

lines(Report) -> binary:split(iolist_to_binary(warren_agent_metrics:render(Report)), <<"\n">>, [global]).

has(Line, Lines) -> ?_assert(lists:member(Line, Lines)).

names(Lines) ->
    lists:usort([hd(binary:split(Line, [<<"{">>, <<" ">>])) || <<"warren_", _/binary>> = Line <- Lines]).

placement_is_reported_only_if_the_machine_is_known_test_() ->
    Render = fun(Machine) ->
                     Placement = #{machine => Machine, zone => <<"b">>},
                     lines((warren_agent_report_tests:fenced())#{placement => Placement, now => 7000})
             end,
    [has(<<"warren_broker_placement_timestamp_seconds{node=\"n\",zone=\"b\"} 7">>, Render(<<"n">>)),
     ?_assertNot(lists:member(<<"warren_broker_placement_timestamp_seconds">>, names(Render(<<>>))))].

all_metric_families_are_rendered_test_() ->
    Lines = lines(warren_agent_report_tests:fenced()),
    [has(Line, Lines)
     || Line <- [<<"# TYPE warren_link_lag_seconds gauge">>,
                 <<"warren_link_lag_seconds{link=\"east.west:shop\",kind=\"federation\",from=\"east\","
                   "to=\"west\",by=\"heartbeat\"} 4.0">>,
                 <<"warren_queue_oldest_message_age_seconds{vhost=\"shop\",queue=\"orders.work\"} 2.0">>,
                 <<"warren_queue_members_running{vhost=\"shop\",queue=\"orders.work\"} 3">>,
                 <<"warren_unprotected_messages{standby=\"east\",reason=\"classic\"} 3">>,
                 <<"warren_peer_reachable{peer=\"east\"} 1">>,
                 <<"warren_link_fed{link=\"west.east:shop\",kind=\"federation\",from=\"west\",to=\"east\","
                   "vhost=\"shop\",exchange=\"orders\"} 0">>,
                 <<"warren_peer_clock_ahead_seconds{peer=\"east\"} -0.05">>,
                 <<"warren_warden_active 1">>, <<"warren_warden_heartbeats_sent_total 3">>,
                 %% The label keeps its values, whatever modules are called.
                 <<"warren_warden_failures_total{part=\"warden_marks\"} 2">>,
                 <<"warren_warden_turn_duration_seconds{part=\"warden_marks\"} 0.012">>,
                 <<"warren_certificate_expiry_timestamp_seconds{certificate=\"server\"} 1900000000">>,
                 <<"warren_warden_cpu_seconds_total 2.5">>, <<"warren_warden_memory_bytes 1000">>,
                 <<"warren_region_open 0">>, <<"warren_region_epoch 2">>, <<"warren_region_primary 0">>,
                 <<"warren_region_application_connections 3">>,
                 <<"warren_region_published_while_closed_total 7">>,
                 <<"warren_drill_timestamp_seconds 1795578920">>, <<"warren_peer_epoch{peer=\"east\"} 2">>]].

%% What a region said before it fell silent may be out of date.
silent_peer_has_no_epoch_metric_test() ->
    #{fence := #{peers := #{<<"east">> := East}} = Fence} = Report = warren_agent_report_tests:fenced(),
    Silent = Fence#{peers := #{<<"east">> => East#{heard := false}}},
    ?assertEqual([<<"warren_peer_epoch">>], names(lines(Report)) -- names(lines(Report#{fence := Silent}))).

%% No value is better than an old one.
passive_agent_reports_only_its_own_metrics_test() ->
    Lines = lines(warren_agent_report_tests:west(false)),
    ?assertEqual([<<"warren_certificate_expiry_timestamp_seconds">>],
                 [Name || Name <- names(Lines), binary:match(Name, <<"warren_warden_">>) =:= nomatch]),
    ?assert(lists:member(<<"warren_warden_active 0">>, Lines)).

label_values_are_escaped_test_() ->
    #{queues := [Queue]} = Report = warren_agent_report_tests:west(true),
    has(<<"warren_queue_oldest_message_age_seconds{vhost=\"shop\",queue=\"a\\\"b\\\\c\\nd\"} 2.0">>,
        lines(Report#{queues := [Queue#{queue := <<"a\"b\\c\nd">>}]})).

a_replicas_notice_is_on_both_pages_test() ->
    #{now := Now} = Fenced = warren_agent_report_tests:fenced(),
    Replica = warren_agent_handover_tests:replica(#{notices => [#{kind => rewound, time => Now - 2000}]}),
    Report = warren_agent_report:add_replicas(Fenced, warren_agent_handover_tests:config(),
                                              #{replicas => #{<<"east">> => Replica}}, #{}),
    ?assert(lists:member(<<"warren_replica_notice_age_seconds{source=\"east\",kind=\"rewound\"} 2.0">>,
                         lines(Report))),
    ?assertMatch({match, _}, re:run(warren_agent_report:render_state(Report), "\"kind\":\"rewound\"")).
