-module(warren_agent_report_tests).

-include_lib("eunit/include/eunit.hrl").

-export([west/1, fenced/0]).

-define(HEARTBEATS, {<<"shop">>, <<"warren.heartbeats">>}).

%% What west's agent knows.
west(Active) ->
    Found = #{{beat, ?HEARTBEATS, <<"east">>} => #{time => 90_000, arrived => 90_050},
              {told, <<"east">>} => #{time => 94_000, arrived => 94_100},
              {watermark, {<<"shop">>, <<"orders.work">>}} =>
                  #{time => 93_000, oldest => 93_000, empty => false, at => 94_500},
              {watermark, {<<"shop">>, <<"new">>}} => #{time => none, empty => true, at => 94_500}},
    Node = #{connected => true, active => Active, active_node => 'warden@a', running => ['rabbit@a'],
             absent => []},
    Feed = #{vhost => <<"shop">>, exchange => <<"orders">>, link => <<"west.east:shop">>,
             kind => <<"federation">>, from => <<"west">>, to => <<"east">>, fed => false},
    Tasks = #{vhost => <<"shop">>, queue => <<"tasks">>, reason => classic, messages => 3, unexamined => 0},
    (warren_agent_report:build(warren_agent_fake:config(west), Node, Found, 95_000))
        #{name => 'warden@a', feeds => [Feed || Active], fence => off,
          fence_failure => none, members => #{{<<"shop">>, <<"orders.work">>} => 3 || true <- [Active]},
          inventory => #{<<"east">> => #{at => 94_000, rows => [Tasks]} || true <- [Active]},
          inventories => #{<<"east">> => #{at => 93_000, more => [],
                                         queues => [Tasks#{messages := 100, reason := <<"classic">>}]}},
          intake => 7, drilled => unknown, failures => #{warren_agent_watermark_poller => 2},
          certificates => [{<<"server">>, 1_900_000_000}], sent => 3, received => 4,
          turns => #{warren_agent_watermark_poller => 12}, memory => 1000, processor => 2500}.

%% The same with a fence that can't be applied.
fenced() ->
    East = #{role => {2, <<"east">>}, open => true, heard => true, answered => true},
    (west(true))#{drilled := 1_795_578_920, fence_failure := <<"could not read the region's role: timeout">>,
                  fence := #{region => <<"west">>, role => {2, <<"east">>}, open => false, reachable => true,
                             why => <<"east is primary at epoch 2">>, boot => <<"b">>, settled => true,
                             declared => {2, <<"east">>},
                             connections => 3, at => 94_900, since => 5, peers => #{<<"east">> => East}}}.

state(Report) -> json:decode(iolist_to_binary(warren_agent_report:render_state(Report))).

%% Python reads the same file.
state_page_matches_the_shared_document_test() ->
    ?assertEqual(json:decode(warren_agent_fake:document("state")), state(fenced())).

passive_agent_names_the_active_one_test() ->
    ?assertMatch(#{<<"active">> := false, <<"measuring">> := <<"warden@a">>, <<"links">> := [],
                   <<"queues">> := [], <<"role">> := null}, state(west(false))).

a_fence_without_a_failure_reports_null_test() ->
    ?assertMatch(#{<<"fence_failure">> := null}, state(west(true))).

collected_from_the_cache_test() ->
    warren_agent_fake:agent(east),
    warren_agent_cache:increment({failures, warren_agent_code}),
    warren_agent_cache:put({measured, warren_agent_drills}, 5),
    warren_agent_cache:put({told, <<"west">>}, #{time => 102_000, arrived => 99_900}),
    ?assertMatch(#{failures := #{warren_agent_code := 1}, name := n, clocks := #{<<"west">> := 2100},
                   drilled := 5},
                 warren_agent_report:collect(n, 100_000)),
    warren_agent_fake:active(false),
    ?assertMatch(#{clocks := Clocks, drilled := unknown} when Clocks =:= #{},
                 warren_agent_report:collect(n, 100_000)).

name_that_is_not_utf8_spoils_neither_page_test() ->
    Name = <<"caf", 16#E9>>,
    ?assertMatch(#{<<"replication">> := #{<<"unreadable">> := [<<"caf\\xE9">>]}},
                 state((fenced())#{replication => #{unreadable => [Name]}})),
    Queues = #{rows => [#{vhost => <<"shop">>, queue => Name, ready => 1}], is_capped => false},
    Page = iolist_to_binary(warren_agent_metrics:render((fenced())#{client_queues => Queues})),
    ?assertMatch({_, _}, binary:match(Page, <<"_ready{vhost=\"shop\",queue=\"caf\\\\xE9\"} 1\n">>)).
