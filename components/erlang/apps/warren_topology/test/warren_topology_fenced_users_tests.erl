-module(warren_topology_fenced_users_tests).

-include_lib("eunit/include/eunit.hrl").

%% One of the fenced users is there; New: the answer for the other one.
document(New, Document) ->
    {Client, _} = warren_topology_fake:client(#{{get, "/api/users/till"} => {200, <<"{}">>},
                                                {get, "/api/users/packer"} => {New, <<"{}">>}}),
    warren_topology_fenced_users:preserve_limits(Client, Document).

limits(#{<<"users">> := Users}) ->
    #{Name => maps:get(<<"limits">>, User, kept) || #{<<"name">> := Name} = User <- Users}.

existing_user_keeps_its_limits_and_a_new_one_is_blocked_test() ->
    Document = warren_topology_fake:definitions(),
    #{<<"packer">> := Packer} = Before = limits(Document),
    ?assertEqual(Before#{<<"till">> := kept, <<"packer">> := Packer#{<<"max-connections">> := 0}},
                 limits(document(404, Document))).

without_a_fence_all_stay_as_they_are_test() ->
    Document = maps:remove(<<"global_parameters">>, warren_topology_fake:definitions()),
    ?assertEqual(Document, document(404, Document)).

failed_lookup_fails_the_job_test() ->
    ?assertThrow({failed, _}, document(401, warren_topology_fake:definitions())).
