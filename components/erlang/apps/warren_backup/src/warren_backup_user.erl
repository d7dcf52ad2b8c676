%% A user that may read the standby copies, for as long as one backup takes. The administrator may not connect
%% by AMQP, and this way there is no further password to keep.
-module(warren_backup_user).

-export([with_temporary_user/3, remove_abandoned/1]).

-define(PREFIX, "warren.backup.").
%% Milliseconds after which a user is one that an interrupted backup has left. Nobody knows its password.
-define(ABANDONED_AFTER, 24 * 3600 * 1000).

%% Runs a function with the user's name and password.
-spec with_temporary_user(warren_topology_http:client(), [binary()], fun(({binary(), binary()}) -> Result)) ->
          Result.
with_temporary_user(Http, Vhosts, Use) ->
    remove_abandoned(Http),
    Name = <<?PREFIX, (integer_to_binary(erlang:system_time(millisecond)))/binary>>,
    Password = binary:encode_hex(crypto:strong_rand_bytes(24)),
    warren_topology_http:write(Http, ["/api/users/", Name], #{password => Password, tags => <<>>}),
    try
        Rights = #{configure => <<"^$">>, write => <<"^$">>, read => <<"^warren[.]copy[.]">>},
        %% A vhost that is missing fails its own streams alone.
        _ = [warren_topology_http:put(Http, ["/api/permissions/", uri_string:quote(Vhost), "/", Name],
                                      json:encode(Rights))
             || Vhost <- Vhosts],
        Use({Name, Password})
    after
        warren_topology_http:delete(Http, ["/api/users/", Name])
    end.

-spec remove_abandoned(warren_topology_http:client()) -> ok.
remove_abandoned(Http) ->
    Now = erlang:system_time(millisecond),
    _ = [warren_topology_http:remove(Http, ["/api/users/", Old])
         || #{<<"name">> := <<?PREFIX, Made/binary>> = Old}
                <- warren_topology_http:read(Http, "/api/users", []),
            {Time, <<>>} <- [string:to_integer(Made)], Time < Now - ?ABANDONED_AFTER],
    ok.
