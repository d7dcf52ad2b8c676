%% Fences the users that the stack does not declare, as the agent does those that it declares.
%%
%% A fenced user has a connection limit of 0, and a tag with the limit that it gets back: `warren-fenced-100`,
%% or `warren-fenced--1` for none. So its own record has all that is needed to let it in again.
-module(warren_replication_users).

-export([fence/1, list/1, put_fenced/2, to_fenced/1, to_unfenced/1, is_fenced/1]).

-export_type([user/0]).

%% One that the stack declares has the key <<"fenced">> between regions. The agent has its limits, so it needs
%% no tag.
-type user() :: #{password_hash := binary(), hashing_algorithm := atom(), tags := [binary()],
                  limits := #{binary() => integer()}, binary() => boolean()}.

-define(TAG, "warren-fenced-").
-define(CONNECTIONS, <<"max-connections">>).
-define(ACTOR, <<"warren">>).

%% Returns the names of these users; none before the stack has said which ones are its own.
-spec fence(open | closed) -> [binary()].
fence(State) ->
    case {warren_replication_config:read(), warren_replication_definitions:read_declared([<<"users">>])} of
        {Config, Declared} when Config =:= none; Declared =:= none -> [];
        {_, Declared} ->
            %% Another region's link fetches from a closed region too.
            Users = #{Name => User || Name := User <- read_users(Declared),
                                      string:prefix(Name, "link:") =:= nomatch},
            _ = [update_user(Name, Wanted)
                 || Name := User <- Users, Wanted <- [convert(User, State)], Wanted =/= User],
            maps:keys(Users)
    end.

%% Says whether the fence has set a user's limit to 0, here or by the agent. An administrator's own limit of 0
%% is no fence.
-spec is_fenced(binary()) -> boolean().
is_fenced(Name) ->
    maybe
        {ok, User} ?= rabbit_auth_backend_internal:lookup_user(Name),
        #{?CONNECTIONS := 0} ?= internal_user:get_limits(User),
        lists:any(fun(Tag) -> string:prefix(rabbit_data_coercion:to_binary(Tag), ?TAG) =/= nomatch end,
                  internal_user:get_tags(User))
            orelse has_other_limit(Name)
    else
        _ -> false
    end.

%% Says whether the stack declares a user that may connect to an open region.
-spec has_other_limit(binary()) -> boolean().
has_other_limit(Name) ->
    maybe
        #{<<"users">> := Users} ?= warren_replication_role:read_parameter(warren_fence),
        #{Name := Limits} ?= rabbit_data_coercion:to_map(Users),
        maps:get(?CONNECTIONS, rabbit_data_coercion:to_map(Limits), -1) =/= 0
    else
        _ -> false
    end.

%% Unlike put_fenced/2, it does not bring back a user that has been deleted since it was read.
-spec update_user(binary(), user()) -> ok.
update_user(Name, #{password_hash := Hash, hashing_algorithm := Algorithm, tags := Tags, limits := Limits}) ->
    try
        %% RabbitMQ merges new limits into the old ones, and the limit 0 must not outlast its tag.
        _ = rabbit_auth_backend_internal:update_user_with_hash(
              Name, Hash, Algorithm, lists:map(fun binary_to_atom/1, Tags),
              maps:merge(#{?CONNECTIONS => -1}, Limits)),
        _ = is_map_key(?CONNECTIONS, Limits)
            orelse rabbit_auth_backend_internal:clear_user_limits(Name, ?CONNECTIONS, ?ACTOR),
        ok
    catch
        throw:{error, {no_such_user, _}} -> ok
    end.

%% Returns these users as they are in an open region.
-spec list(warren_replication_definitions:declared()) -> #{binary() => user()}.
list(Declared) -> #{Name => to_unfenced(User) || Name := User <- read_users(Declared)}.

%% Administrators have another password in each region, so that whoever has one region has no other.
-spec read_users(warren_replication_definitions:declared()) -> #{binary() => user()}.
read_users(Declared) ->
    #{Name => #{password_hash => internal_user:get_password_hash(User), tags => Tags,
                hashing_algorithm => rabbit_auth_backend_internal:hashing_module_for_user(User),
                limits => internal_user:get_limits(User)}
      || User <- rabbit_auth_backend_internal:all_users(), Name <- [internal_user:get_username(User)],
         Tags <- [[rabbit_data_coercion:to_binary(Tag) || Tag <- internal_user:get_tags(User)]],
         not is_map_key([<<"users">>, Name], Declared), not lists:member(<<"administrator">>, Tags),
         not warren_replication_config:is_reserved(Name)}.

%% Creates or updates a user, with its tags and limits in one write.
-spec put_fenced(binary(), user()) -> ok.
put_fenced(Name, User) ->
    #{password_hash := Hash, hashing_algorithm := Algorithm} = Wanted = convert(User, closed),
    Before = rabbit_auth_backend_internal:lookup_user(Name),
    _ = rabbit_auth_backend_internal:put_user(
          (maps:with([tags, limits], Wanted))#{name => Name, password_hash => base64:encode(Hash),
                                               hashing_algorithm => atom_to_binary(Algorithm)},
          rabbit_misc:version(), ?ACTOR),
    %% RabbitMQ merges new limits into the old ones.
    _ = [rabbit_auth_backend_internal:clear_user_limits(Name, Limit, ?ACTOR)
         || Limit := _ <- rabbit_auth_backend_internal:get_user_limits(Name),
            not is_map_key(Limit, maps:get(limits, Wanted))],
    close_if_rotated(Name, User, Before).

%% The topology job closes the connections of a declared user whose password it changes, but it would find
%% this one changed already. A connection may hang as it closes, so nothing waits for that.
-spec close_if_rotated(binary(), user(), {ok, Before :: tuple()} | {error, not_found}) -> ok.
close_if_rotated(Name, #{<<"fenced">> := _, password_hash := Hash}, {ok, Before}) ->
    _ = internal_user:get_password_hash(Before) =:= Hash
        orelse spawn(rabbit_networking, close_all_user_connections, [Name, "its password has changed"]),
    ok;
close_if_rotated(_, _, _) -> ok.

-spec convert(user(), open | closed) -> user().
convert(User, open) -> to_unfenced(User);
convert(#{<<"fenced">> := false} = User, closed) -> User;
convert(#{<<"fenced">> := true, limits := Limits} = User, closed) ->
    User#{limits := Limits#{?CONNECTIONS => 0}};
convert(User, closed) -> to_fenced(to_unfenced(User)).

-spec to_fenced(user()) -> user().
to_fenced(#{tags := Tags, limits := Limits} = User) ->
    Limit = integer_to_binary(maps:get(?CONNECTIONS, Limits, -1)),
    User#{tags := Tags ++ [<<?TAG, Limit/binary>>], limits := Limits#{?CONNECTIONS => 0}}.

-spec to_unfenced(user()) -> user().
to_unfenced(#{tags := Tags, limits := Limits} = User) ->
    case [{Tag, Limit} || <<?TAG, Text/binary>> = Tag <- Tags, {Limit, <<>>} <- [string:to_integer(Text)]] of
        [] -> User;
        [{Tag, -1} | _] -> User#{tags := Tags -- [Tag], limits := maps:remove(?CONNECTIONS, Limits)};
        [{Tag, Limit} | _] -> User#{tags := Tags -- [Tag], limits := Limits#{?CONNECTIONS => Limit}}
    end.
