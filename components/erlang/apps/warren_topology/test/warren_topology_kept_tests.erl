-module(warren_topology_kept_tests).

-include_lib("eunit/include/eunit.hrl").

-define(PATH, "/api/global-parameters/warren_kept").

the_parameter_exists_only_while_something_is_kept_test_() ->
    Some = #{<<"/api/vhosts/v">> => warren_topology_kept:encode_reason(in_use)},
    [fun() ->
             {Client, Log} = warren_topology_fake:client(#{{put, ?PATH} => {201, <<>>}}),
             ok = warren_topology_kept:write(Client, Before, Kept),
             ?assertEqual(Methods, [Method || {Method, ?PATH} <- warren_topology_fake:changed(Log)])
     end || {Before, Kept, Methods} <- [{#{}, #{}, []}, {#{}, Some, [put]}, {Some, #{}, [delete]}]].
