-module(warren_replication_retained_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_retained, [new/3, read/1, add_to_part/3, limit_time/2, decode_row/1]).

-define(KEY, {<<"/">>, <<"tariff">>}).
-define(VERSION, {1, 2, 3}).
-define(PART, #{acknowledged_until => 100, more => false}).

new_reader() -> new(<<"west">>, #{<<"retained">> => #{}}, #{excluded => #{<<"local">> => all}}).

build_page(Read, Last, Time) -> #{rows => [], cursor => {}, read => Read, last => Last, complete => Time}.

list_times(Pages) ->
    {Parts, _} = lists:mapfoldl(fun(Page, Reader) -> add_to_part(Page, ?PART, Reader) end, new_reader(),
                                Pages),
    [max(0, Until) || #{acknowledged_until := Until} <- Parts].

a_switchover_waits_for_unsent_messages_test() ->
    ?assertEqual([0, 0, 30, 30, 30, 100],
                 list_times([build_page(1, 3, 10), failed, build_page(3, 3, 30), stale, build_page(1, 2, 50),
                             build_page(2, 2, 200)])).

a_part_between_two_passes_claims_no_more_than_they_do_test() ->
    {_, Reader} = add_to_part(build_page(1, 1, 30), ?PART, new_reader()),
    ?assertMatch(#{acknowledged_until := 30}, limit_time(?PART, Reader)).

the_time_advances_in_an_endless_backlog_test() ->
    ?assertEqual([0, 0, 10, 10, 30],
                 list_times([build_page(Step, Step + 2, 10 * Step) || Step <- [1, 2, 3, 4, 5]])).

a_receiver_that_has_not_asked_gets_nothing_test() ->
    Reader = new(<<"west">>, #{}, #{}),
    Part = #{acknowledged_until => warren_replication_clock:now_ms()},
    ?assertMatch({Part, _}, add_to_part(read(Reader), Part, Reader)).

an_excluded_vhost_stays_in_its_region_test() ->
    Rows = [{Key, ?VERSION, cleared} || Key <- [?KEY, {<<"local">>, <<"tariff">>}]],
    {#{retained := Sent}, _} = add_to_part((build_page(2, 2, 0))#{rows := Rows}, ?PART, new_reader()),
    ?assertEqual([{ok, hd(Rows)}], [decode_row(Row) || Row <- Sent]).

a_row_that_would_end_a_retainer_is_dropped_test_() ->
    Expiring = #{'Message-Expiry-Interval' => 5},
    [?_assertEqual(error, decode_row(term_to_binary(Row)))
     || Row <- [{?KEY, ?VERSION, {1, <<"31">>, Expiring, undefined}}, {?KEY, ?VERSION, {3, <<"31">>, #{}, 0}},
                {?KEY, ?VERSION, {1, 31, #{}, 0}}, {?KEY, {1, now, 3}, cleared},
                {{<<"/">>, all}, ?VERSION, {1, <<"31">>, #{}, 0}}, {tariff, ?VERSION, cleared}]].
