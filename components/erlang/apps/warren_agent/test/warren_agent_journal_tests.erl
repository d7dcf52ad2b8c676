-module(warren_agent_journal_tests).

-include_lib("eunit/include/eunit.hrl").

-define(E, <<"east">>).
-define(W, <<"west">>).
-define(N, <<"north">>).

%% West's promotions after these roles.
record(Roles) -> record(Roles, #{}).

record(Roles, Changed) ->
    View = maps:merge(warren_agent_fake:view([]), Changed),
    {ok, Empty} = warren_agent_journal:decode(not_found),
    lists:foldl(fun(Role, Journal) -> warren_agent_journal:record_role(Role, View, Journal) end, Empty,
                Roles).

summarize(#{promotions := Promotions}) ->
    [{From, To, binary_to_atom(State)} || #{from := From, to := To, state := State} <- Promotions].

only_a_change_of_who_serves_is_a_promotion_test_() ->
    [?_assertEqual(Expected, summarize(record(Roles)))
     || {Roles, Expected} <-
            [{[{1, ?E}, {2, ?E}], []},
             {[{1, ?E}, {2, #{}}], []},
             {[{2, ?E}, {1, ?W}, {2, ?E}], []},
             {[{1, ?E}, {2, ?W}, {3, ?W}], [{?E, ?W, waiting}]},
             {[{1, ?E}, {2, ?W}, {3, ?N}], [{?E, ?W, cancelled}, {?W, ?N, observed}]},
             {[{1, #{}}, {2, #{?E => ?W}}, {3, #{?E => ?W}}], [{?E, ?W, waiting}]},
             {[{1, #{}}, {2, #{?E => ?W}}, {3, #{}}], [{?E, ?W, cancelled}, {?W, ?E, observed}]},
             {[{1, #{?W => ?E}}, {2, #{}}], [{?E, ?W, observed}]}]].

a_request_counts_for_its_own_epoch_only_test() ->
    Request =
        #{request => warren_agent_journal:decode_request(warren_agent_fake:document("promotion-request"))},
    ?assertMatch(#{promotions := [#{id := <<"one">>, from := ?E, asked := <<"failover">>}]},
                 record([{1, ?N}, {2, ?W}], Request)),
    ?assertMatch(#{promotions := [#{id := <<"epoch-3-north">>}]}, record([{1, ?N}, {3, ?W}], Request)).

a_primary_that_skips_an_epoch_succeeds_only_the_region_that_a_command_names_test_() ->
    Request = #{id => <<"id">>, epoch => 3, from => ?N, kind => <<"failover">>},
    Replicas = #{replicas => #{?E => #{}, ?N => #{}}},
    Heard = fun(Names) -> Replicas#{found => #{{told, Name} => #{arrived => 999_999} || Name <- Names}} end,
    [?_assertEqual([{From, ?W, waiting} || From <- Expected], summarize(record([{1, ?W}, Role], View)))
     || {Role, View, Expected} <- [{{3, ?W}, #{request => Request}, [?N]},
                                   {{3, ?W}, Replicas#{lost => [?N]}, []},
                                   {{3, ?W}, Heard([?N]), []},
                                   {{3, ?W}, Heard([?E, ?N]), []},
                                   {{4, ?W}, #{request => Request, lost => [?N]}, []},
                                   {{2, ?W}, Replicas#{request => Request#{epoch := 2}}, []}]].

a_request_of_another_version_is_ignored_test_() ->
    [?_assertEqual(none, warren_agent_journal:decode_request(Text)) || Text <- [not_found, <<"{\"v\": 2}">>]].

a_journal_is_read_as_it_was_written_test() ->
    Journal = record([{1, ?E}, {2, ?W}, {3, ?N}]),
    ?assertEqual({ok, Journal}, warren_agent_journal:decode(warren_agent_journal:encode(Journal))).

a_journal_does_not_grow_without_bound_test() ->
    Many = [#{epoch => Epoch, from => ?E, to => ?W, state => <<"done">>} || Epoch <- lists:seq(1, 50)],
    #{promotions := Kept} = warren_agent_journal:record_role({51, ?W}, warren_agent_fake:view([]),
                                                             #{role => {50, ?W}, promotions => Many}),
    ?assertEqual(lists:seq(21, 50), [Epoch || #{epoch := Epoch} <- Kept]).

a_stored_replay_of_standby_copies_is_written_back_whole_test() ->
    Stored = warren_agent_fake:document("promotions-with-copies"),
    {ok, Journal} = warren_agent_journal:decode(Stored),
    Next = warren_agent_journal:record_role({3, ?E}, warren_agent_fake:view([]), Journal),
    #{<<"promotions">> := [Replay]} = json:decode(Stored),
    ?assertMatch(#{<<"promotions">> := [Replay, _]}, json:decode(warren_agent_journal:encode(Next))).
