-module(warren_backup_replica_tests).

-include_lib("eunit/include/eunit.hrl").

-export([answer/4]).

%% A replica with a base of two pages, and a history with the offsets from First to 9, one on each page. Time:
%% gives the time of the last round.
serve(First, Time) ->
    Send = fun(get, Url, _) ->
                   #{path := "/api/warren/replicas/east" ++ Path} = Parts = uri_string:parse(Url),
                   Query = maps:from_list(uri_string:dissect_query(maps:get(query, Parts, ""))),
                   {200, answer(Path, Query, First, Time)}
           end,
    warren_topology_http:new_client("", Send, 0).

answer("", _, _, Time) -> iolist_to_binary(json:encode(#{series => s, last => 9, time => Time()}));
answer("/messages", #{"queue" := ""}, _, _) -> page(#{messages => 2, next => [q, 5]}, <<"ab">>);
answer("/messages", #{"queue" := "q", "index" := "5"}, _, _) -> page(#{messages => 1, next => null}, <<"c">>);
answer("/history", #{"offset" := Offset}, First, _) ->
    From = max(First, list_to_integer(Offset)),
    page(#{series => s, from => From, next => min(10, From + 1), gap => false},
         list_to_binary([$0 + From || From < 10])).

page(Head, Records) ->
    Json = iolist_to_binary(json:encode(Head)),
    <<(byte_size(Json)):32, Json/binary, Records/binary>>.

live(First) -> serve(First, fun() -> erlang:unique_integer([monotonic, positive]) end).

earlier(Next) ->
    [#{<<"kind">> => <<"history">>, <<"source">> => <<"east">>, <<"series">> => <<"s">>, <<"next">> => Next,
       <<"based">> => 1000}].

export(Http, Parts, Room) ->
    warren_backup_replica:export(Http, [warren_backup_replica:begin_backup(Http, <<"east">>, Parts)], ".",
                                 Room).

a_backup_has_a_base_and_the_history_since_the_last_one_test() ->
    {[Base, History], [#{phase := done}]} = export(live(0), earlier(7), 100),
    ?assertMatch(#{<<"messages">> := 3, <<"number">> := 1, <<"offset">> := 9, <<"time">> := _}, Base),
    ?assertMatch(#{<<"next">> := 10, <<"oldest">> := 1000, <<"based">> := Based} when Based > 1000, History),
    ?assertNot(is_map_key(<<"gap">>, History)),
    ?assertEqual([{ok, <<"abc">>}, {ok, <<"789">>}],
                 [file:read_file(Name) || Name <- ["east.base", "east.history"]]).

a_base_goes_on_in_the_next_snapshot_and_counts_only_when_it_is_whole_test() ->
    {[First, Unread], Progress} = export(live(0), earlier(7), 2),
    ?assertNot(is_map_key(<<"time">>, First)),
    ?assertMatch(#{<<"next">> := 7, <<"bytes">> := 0, <<"based">> := 1000}, Unread),
    ?assertMatch({[#{<<"number">> := 2, <<"messages">> := 1, <<"time">> := _}, #{<<"next">> := 10}], _},
                 warren_backup_replica:export(live(0), Progress, ".", 100)).

history_that_was_deleted_before_its_backup_is_a_gap_test() ->
    ?assertMatch({[_, #{<<"gap">> := true}], _}, export(live(8), earlier(7), 100)),
    {[_, FirstEver], _} = export(live(8), [], 100),
    ?assertNot(is_map_key(<<"gap">>, FirstEver)).

a_replica_that_is_not_up_to_date_gets_no_base_test() ->
    ?assertMatch({[#{<<"kind">> := <<"history">>, <<"next">> := 10, <<"based">> := 1000}], _},
                 export(serve(0, fun() -> 5 end), earlier(7), 100)).
