-module(warren_agent_spare_exchanges_tests).

-include_lib("eunit/include/eunit.hrl").

-define(NAME, "federation: orders -> west").

%% What so many turns change, if the exchanges of these letters are bound by these keys.
list_changes(Keys, Consumers, Turns) ->
    Log = ets:new(changes, [ordered_set]),
    Record = fun(Change) -> true = ets:insert(Log, {erlang:unique_integer([monotonic]), Change}), ok end,
    Letter = fun({resource, _, exchange, <<?NAME " ", Last>>}) -> Last end,
    Answers = #{{rabbit_amqqueue, lookup} => {ok, queue}, {rabbit_amqqueue, stat} => {ok, 0, Consumers},
                {rabbit_exchange, lookup} => fun([Name]) -> maps:find(Letter(Name), Keys) end,
                {rabbit_exchange, info} => fun([_, Fields]) -> [{Field, same} || Field <- Fields] end,
                {rabbit_exchange, declare} => {ok, exchange},
                {rabbit_exchange, delete} => fun([Name | _]) -> Record({delete, Letter(Name)}) end,
                {rabbit_binding, list_for_destination} =>
                    fun([To]) -> [{binding, orders, Key, To, []} || Key <- maps:get(Letter(To), Keys)] end,
                {rabbit_binding, add} => fun([{binding, orders, Key, To, _}, _]) -> Record({Key, Letter(To)});
                                            ([{binding, From, _, _, _}, _]) -> Record({queue, Letter(From)})
                                         end},
    warren_agent_fake:agent(east, #{links => [#{backlog => [{<<"shop">>, <<?NAME>>}]}]}),
    Context = warren_agent_fake:context(warren_agent_fake:broker(Answers)),
    lists:foldl(fun(_, State) -> warren_agent_spare_exchanges:tick(State, Context) end, #{},
                lists:seq(1, Turns)),
    ?assertEqual(0, warren_agent_cache:get({failures, warren_agent_spare_exchanges}, 0)),
    [Change || {_, Change} <- ets:tab2list(Log)].

the_spare_gets_the_bindings_of_both_exchanges_test() ->
    ?assertEqual([{queue, $C}, {new, $C}, {old, $C}], list_changes(#{$A => [old], $B => [new]}, 1, 1)),
    ?assertEqual([], list_changes(#{$B => [new], $C => [new]}, 1, 3)).

a_binding_goes_only_after_a_running_link_has_lacked_it_twice_test() ->
    Keys = #{$B => [new], $C => [new, old]},
    ?assertEqual([{delete, $C}, {queue, $C}, {new, $C}], list_changes(Keys, 1, 2)),
    ?assertEqual([], list_changes(Keys, 1, 1)),
    ?assertEqual([], list_changes(Keys, 0, 2)),
    ?assertEqual([], list_changes(Keys#{$A => []}, 1, 2)).

the_spare_outlasts_a_link_that_has_deleted_its_only_exchange_test() ->
    ?assertEqual([], list_changes(#{$C => [old]}, 1, 3)).

an_unbound_queue_stays_unbound_test() -> ?assertEqual([], list_changes(#{}, 1, 3)).
