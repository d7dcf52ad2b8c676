-module(warren_replication_wire_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_replication_wire, [encode_part/1, decode_part/1, encode_request/1, decode_request/1]).

%% Checks a property for so many seeds, and names the one that fails.
check_property(Count, Property) ->
    [try rand:seed(exsss, Seed), Property() catch _:Reason:Stack -> error({seed, Seed, Reason, Stack}) end
     || Seed <- lists:seq(1, Count)].

pick(Items) -> lists:nth(rand:uniform(length(Items)), Items).
draw_list(Draw) -> [Draw() || _ <- lists:seq(2, rand:uniform(3))].
draw_id() -> pick([<<"a">>, <<"b">>, <<"stream-", 0:192>>, rand:bytes(3)]).
draw_indexes() -> lists:usort([rand:uniform(20) || _ <- lists:seq(0, rand:uniform(8))]).
draw_ranges() -> warren_replication_ranges:from_list(draw_indexes()).
draw_by_id(Draw) -> #{Id => Draw() || Id <- draw_list(fun draw_id/0)}.
draw_index() -> rand:uniform(30) - 1.

draw_part() ->
    Key = fun() -> [<<"vhosts">>, draw_id()] end,
    #{number => 1, clock => 5000, cluster => draw_id(), now => 1, epoch => 1, complete => pick([true, false]),
      complete_until => 9, acknowledged_until => -40, waiting => draw_index(),
      unreadable => draw_list(fun draw_id/0),
      drained => draw_list(fun draw_id/0), ended => [draw_id()],
      batches =>
          draw_list(fun() -> (warren_replication_fake:batch(draw_id(),
                                                            draw_indexes()))#{stamp => {3, 4}} end),
      removed => draw_by_id(fun() -> pick([all, draw_ranges()]) end), checkpoint => {draw_id(), draw_index()},
      marks => draw_by_id(fun() -> #{pick([expired, rejected]) => draw_ranges()} end),
      orphaned => draw_by_id(fun draw_index/0), taken => draw_by_id(fun draw_index/0),
      definitions => #{serving => pick([none, 1]), extent => pick([whole, changes, rewound]),
                       objects => #{Key() => pick([declared, {<<>>, [], undefined}])},
                       deleted => draw_list(Key)}}.

draw_request() ->
    #{session => draw_id(), number => 1, budget => draw_index(), credit => draw_index(), clock => 1,
      cursors => draw_by_id(fun draw_index/0), stamps => draw_by_id(fun() -> {3, 4} end), checkpoint => none,
      format => 2}.

%% Changes one place of an encoded term, or its bytes.
damage(Binary) ->
    case rand:uniform(3) of
        1 -> damage_term(Binary);
        _ -> term_to_binary(damage_term(binary_to_term(Binary)))
    end.

damage_term(Term) ->
    case {rand:uniform(8) > 1, Term} of
        {true, #{}} when map_size(Term) > 0 ->
            {Key, Value} = pick(maps:to_list(Term)),
            pick([maps:remove(Key, Term), Term#{damage_term(Key) => Value}
                | lists:duplicate(6, Term#{Key := damage_term(Value)})]);
        {true, [_ | _]} ->
            {Before, [Item | After]} = lists:split(rand:uniform(length(Term)) - 1, Term),
            Before ++ [damage_term(Item) | After];
        {true, {_, _}} -> setelement(pick([1, 2, 2, 2]), Term, damage_term(element(2, Term)));
        {true, <<_, _/binary>>} ->
            {Before, <<_, After/binary>>} = split_binary(Term, rand:uniform(byte_size(Term)) - 1),
            pick([Before, <<Before/binary, (rand:bytes(1))/binary, After/binary>>]);
        _ -> pick([-1, 0, 1 bsl 70, 0.5, none, all, [], [a | b], {}, #{}, <<>>, <<1:3>>, self(), fun pick/1])
    end.

parts_and_requests_come_through_whole_test() ->
    check_property(300, fun() ->
                                {Part, Request} = {draw_part(), draw_request()},
                                ?assertEqual(Part, decode_part(encode_part(Part))),
                                ?assertEqual(Request, decode_request(encode_request(Request)))
                        end).

%% As a broker of warren 0.11.0 sends them while its new store is not upgraded.
version_1_opens_no_session_test() ->
    ?assertEqual(reset, decode_part(term_to_binary({1, #{batches => [], held => 0}}))),
    Request = #{session => <<"s">>, number => 1, budget => 1, cursors => #{}},
    ?assertError({invalid, version}, decode_request(term_to_binary({1, Request}))).

%% An error in the state machine would end every member of the store, and again at each start.
store_part(reset) -> refused;
store_part(#{batches := Batches, cluster := Cluster} = Part) ->
    Commit = {commit, maps:merge(#{answered => 1}, Part)},
    {State, _} = warren_replication_fake:store([{append, Batch#{cluster => Cluster}} || Batch <- Batches]
                                               ++ [Commit, Commit]),
    ?assertMatch({#{}, [_ | _]}, {warren_replication_machine:summarize(State),
                                  [0 | warren_replication_machine:live_indexes(State)]}),
    stored.

damaged_part_is_refused_or_can_be_stored_test() ->
    Results = check_property(10_000, fun() ->
                                             Damaged = damage(encode_part(draw_part())),
                                             try decode_part(Damaged) of Part -> store_part(Part)
                                             catch error:{invalid, _} -> refused
                                             end
                                     end),
    ?assertEqual([refused, stored], lists:usort(Results)).

damaged_request_is_refused_or_has_its_fields_test() ->
    check_property(3000, fun() ->
                                 try decode_request(damage(encode_request(draw_request()))) of
                                     Request -> ?assertMatch(#{session := <<_/binary>>, budget := _}, Request)
                                 catch error:{invalid, _} -> refused
                                 end
                         end).

batch_with_other_indexes_than_its_messages_is_refused_test_() ->
    [?_assertError({invalid, batches}, decode_part(encode_part((draw_part())#{batches := [Batch]})))
     || Indexes <- [[{1, 1 bsl 50}], [{2, 3}]],
         Batch <- [(warren_replication_fake:batch(<<"q">>, [1, 2]))#{indexes := Indexes}]].

definition_with_an_unknown_atom_spoils_no_other_test() ->
    [Odd, Good] = [[<<"vhosts">>, Name] || Name <- [<<"odd">>, <<"good">>]],
    Part = (draw_part())#{definitions := #{serving => 1, objects => #{Odd => known_atom, Good => declared}}},
    ?assertMatch(#{definitions := #{objects := #{Odd := undecodable, Good := declared}}},
                 decode_part(binary:replace(encode_part(Part), <<"known_atom">>, <<"never_seen">>))).

batch_has_all_indexes_of_its_runs_and_no_others_test() ->
    Run = {<<"east">>, <<"stream-", 0:192>>, 7, 2, <<0:32, 0:32>>},
    Decode = fun(Indexes, Ends) ->
                     Payload = warren_replication_payload:encode([{End, 0, Run} || End <- Ends]),
                     Batch = (warren_replication_fake:batch(<<"a">>, [1]))#{indexes := Indexes,
                                                                            payload := Payload},
                     try is_map(decode_part(encode_part((draw_part())#{batches := [Batch]})))
                     catch error:{invalid, batches} -> false
                     end
             end,
    ?assertEqual([true, false, false, false],
                 [Decode([{4, 7}], [5, 7]), Decode([{5, 5}, {7, 7}], [5, 7]), Decode([{4, 7}], [7, 5]),
                  Decode([{4, 6}], [5, 6])]).
