-module(warren_agent_client_queues_tests).

-include_lib("eunit/include/eunit.hrl").

%% Queues with an odd depth are temporary.
select_depths(Depths, Cap) ->
    Rows = [#{vhost => <<"/">>, queue => integer_to_binary(Depth), ready => Depth, unacknowledged => 0}
            || Depth <- Depths],
    Keep = fun(Some) -> [Row || #{ready := Depth} = Row <- Some, Depth rem 2 =:= 0] end,
    {Kept, IsCapped} = warren_agent_client_queues:select_deepest(Rows, Keep, Cap),
    {[Depth || #{ready := Depth} <- Kept], IsCapped}.

the_cap_leaves_out_the_shallowest_queues_test() ->
    ?assertEqual({lists:seq(2000, 1002, -2), true}, select_depths(lists:seq(1, 2000), 500)).

temporary_queues_do_not_count_towards_the_cap_test() ->
    ?assertEqual({[2, 0], false}, select_depths([0, 2 | lists:seq(1, 2001, 2)], 2)).
