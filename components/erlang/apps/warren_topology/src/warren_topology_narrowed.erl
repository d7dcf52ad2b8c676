%% Makes a narrowed permission or a new password hold for open connections, by closing them.
%%
%% RabbitMQ checks a consumer's right when it subscribes, and a busy channel remembers a publisher's. Two
%% patterns can't be compared, but what they allow of the existing names can. A connection can hold a right
%% to no other name. RabbitMQ checks a password only at login.
%%
%% A global parameter records each such user before the change. So the next run closes the connections if this
%% one is killed, when the former permission or password is no longer known.
-module(warren_topology_narrowed).

-export([record_users/4, disconnect_users/3]).

-import(warren_topology_document, [api_path/1, section/2]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type item() :: warren_topology_document:item().
-type object() :: warren_topology_document:object().
-type login() :: {Vhost :: binary(), User :: binary()}.
-type hashes() :: #{User :: binary() => PasswordHash :: binary()}.

-define(PREFIX, "warren_narrowed_").
-define(RIGHTS, [<<"configure">>, <<"write">>, <<"read">>]).

%% Returns who loses a right or a password by the document. Stale: what it no longer declares; a consumer may
%% go on emptying such a queue. Removed: those of the stale items that go at once.
-spec record_users(client(), document(), Stale :: [item()], Removed :: [item()]) -> [login()].
record_users(Client, Document, Stale, Removed) ->
    Revoked = #{list_to_tuple(warren_topology_document:path_parts(Item)) => #{}
                || {<<"permissions">>, _} = Item <- Removed},
    Wanted = maps:filter(fun({_, User}, _) -> not is_link_user(User) end,
                         maps:merge(Revoked, index_by_login(section(<<"permissions">>, Document)))),
    Hashes = index_hashes(lists:filter(fun can_connect/1, section(<<"users">>, Document))),
    Narrowed = lists:usort(list_narrowed(Client, Wanted, Document, Stale) ++ list_rotated(Client, Hashes)
                           ++ list_recorded(Client, Wanted, Hashes)),
    lists:foreach(fun({Vhost, User} = Login) ->
                          warren_topology_http:write(Client, build_record_path(Login),
                                                     #{name => name_record(Login),
                                                       value => #{v => 1, vhost => Vhost, user => User}})
                  end, Narrowed),
    Narrowed.

%% Pause: the longest time between two checks, in milliseconds.
-spec disconnect_users(client(), [login()], non_neg_integer()) -> ok.
disconnect_users(Client, Logins, Pause) ->
    warren_topology_connections:close_for_logins(Client, Logins, Pause),
    lists:foreach(fun(Login) -> warren_topology_http:remove(Client, build_record_path(Login)) end, Logins).

%% A link ends with its own parameter, and its user carries the other links of that region too.
-spec is_link_user(binary()) -> boolean().
is_link_user(User) -> string:prefix(User, "link:") =/= nomatch.

-spec index_by_login([object()]) -> #{login() => object()}.
index_by_login(Permissions) ->
    #{{Vhost, User} => Permission || #{<<"vhost">> := Vhost, <<"user">> := User} = Permission <- Permissions}.

-spec list_narrowed(client(), #{login() => object()}, document(), [item()]) -> [login()].
list_narrowed(_, Wanted, _, _) when map_size(Wanted) =:= 0 -> [];
list_narrowed(Client, Wanted, Document, Stale) ->
    Live = maps:with(maps:keys(Wanted),
                     index_by_login(warren_topology_http:read(Client, "/api/permissions", []))),
    Changed = [{Login, Old, New} || Login := Old <- Live, New <- [maps:get(Login, Wanted)],
                                    maps:with(?RIGHTS, Old) =/= maps:with(?RIGHTS, New)],
    Names = #{Vhost => list_names(Client, Vhost, Stale)
              || Vhost <- lists:usort([Vhost || {{Vhost, _}, _, _} <- Changed])},
    [Login || {{Vhost, _} = Login, Old, New} <- Changed, is_narrower(New, Old, maps:get(Vhost, Names))]
        ++ [Login || Login <- list_changed_topics(Client, Document), is_map_key(Login, Live)].

%% Permissions call the default exchange amq.default.
-spec list_names(client(), binary(), [item()]) -> [binary()].
list_names(Client, Vhost, Stale) ->
    #{queue := Queues, exchange := Exchanges} = warren_topology_layout:read(Client, Vhost),
    [<<"amq.default">>
     | [Name || {Kind, Objects} <- [{<<"queues">>, Queues}, {<<"exchanges">>, Exchanges}],
                Name := _ <- Objects, Name =/= <<>>,
                not lists:member(warren_topology_document:build_item(Kind, Vhost, Name), Stale)]].

-spec is_narrower(New :: object(), Old :: object(), [binary()]) -> boolean().
is_narrower(New, _, _) when map_size(New) =:= 0 -> true;
is_narrower(New, Old, Names) ->
    lists:any(fun({Right, Name}) -> is_allowed(Old, Right, Name) andalso not is_allowed(New, Right, Name) end,
              [{Right, Name} || Right <- ?RIGHTS, Name <- Names]).

%% As rabbit_auth_backend_internal:check_resource_access/4.
-spec is_allowed(object(), binary(), binary()) -> boolean().
is_allowed(Permission, Right, Name) ->
    Pattern = maps:get(Right, Permission),
    Pattern =/= <<>> andalso re:run(Name, Pattern, [{capture, none}]) =:= match.

%% Nothing lists the routing keys in use, so each new pattern counts, unless it allows all.
-spec list_changed_topics(client(), document()) -> [login()].
list_changed_topics(Client, Document) ->
    case list_topic_patterns(section(<<"topic_permissions">>, Document)) of
        [] -> [];
        Wanted ->
            Live = list_topic_patterns(warren_topology_http:read(Client, "/api/topic-permissions", [])),
            [Login || {Login, _, _, _} <- Wanted -- Live]
    end.

-spec list_topic_patterns([object()]) ->
          [{login(), Exchange :: binary(), Right :: binary(), Pattern :: binary()}].
list_topic_patterns(Permissions) ->
    [{{Vhost, User}, Exchange, Right, Pattern}
     || #{<<"vhost">> := Vhost, <<"user">> := User, <<"exchange">> := Exchange} = Permission <- Permissions,
        Right := Pattern <- maps:with(?RIGHTS, Permission), Pattern =/= <<".*">>].

%% Operators use only the management API, which checks the password of each request.
-spec can_connect(object()) -> boolean().
can_connect(#{<<"limits">> := #{<<"max-connections">> := 0}}) -> false;
can_connect(_) -> true.

-spec index_hashes([object()]) -> hashes().
index_hashes(Users) ->
    #{Name => Hash || #{<<"name">> := Name, <<"password_hash">> := Hash} = User <- Users,
                      not warren_topology_document:is_of_link(User)}.

%% A user may also have permissions in the vhosts of other owners.
-spec list_rotated(client(), hashes()) -> [login()].
list_rotated(_, Hashes) when map_size(Hashes) =:= 0 -> [];
list_rotated(Client, Hashes) ->
    case [User || User := Old <- read_hashes(Client), maps:get(User, Hashes, Old) =/= Old] of
        [] -> [];
        Users ->
            Live = index_by_login(warren_topology_http:read(Client, "/api/permissions", [])),
            [Login || {_, User} = Login := _ <- Live, lists:member(User, Users)]
    end.

%% From RabbitMQ 4.4 on, only the export of all definitions has them (rabbit_mgmt_format:internal_user/1).
-spec read_hashes(client()) -> hashes().
read_hashes(Client) ->
    case warren_topology_http:read(Client, "/api/users", []) of
        [#{<<"has_password">> := _} | _] ->
            index_hashes(section(<<"users">>, warren_topology_http:read(Client, "/api/definitions", #{})));
        Users -> index_hashes(Users)
    end.

%% Returns what an earlier run has recorded of this owner's permissions and users.
-spec list_recorded(client(), #{login() => object()}, hashes()) -> [login()].
list_recorded(_, Wanted, Hashes) when map_size(Wanted) + map_size(Hashes) =:= 0 -> [];
list_recorded(Client, Wanted, Hashes) ->
    [{Vhost, User}
     || #{<<"name">> := <<?PREFIX, _/binary>>, <<"value">> := #{<<"vhost">> := Vhost, <<"user">> := User}}
            <- warren_topology_http:read(Client, "/api/global-parameters", []),
        is_map_key({Vhost, User}, Wanted) orelse is_map_key(User, Hashes)].

-spec build_record_path(login()) -> binary().
build_record_path(Login) -> api_path(["global-parameters", name_record(Login)]).

%% A parameter's name has 255 characters at most.
-spec name_record(login()) -> binary().
name_record({Vhost, User}) ->
    <<?PREFIX, (binary:encode_hex(crypto:hash(sha256, json:encode([Vhost, User])), lowercase))/binary>>.
