%% The users that a closed region refuses: those in the global parameter `warren_fence` of a document.
%%
%% The agents set their limits, to refuse or accept them. An import with these limits would open a closed
%% region for a moment, or close an open one. So existing users keep their limits, and new ones may not
%% connect until the agents set theirs.
%%
%% The plugin that replicates queues fences the users of other owners, by a tag (warren_replication_users).
-module(warren_topology_fenced_users).

-export([preserve_limits/2, preserve_tags/2, lift_tags/2, read_primary/1]).

-define(FENCED, "warren-fenced-").

%% Returns the document to import.
-spec preserve_limits(warren_topology_http:client(), warren_topology_document:document()) ->
          warren_topology_document:document().
preserve_limits(Client, #{<<"users">> := Users, <<"global_parameters">> := _} = Document) ->
    Names = fenced_names(Document),
    Document#{<<"users">> := [preserve_user_limits(Client, User, Names) || User <- Users]};
preserve_limits(_, Document) -> Document.

%% Returns another owner's document to import.
-spec preserve_tags(warren_topology_http:client(), warren_topology_document:document()) ->
          warren_topology_document:document().
preserve_tags(Client, #{<<"users">> := Users} = Document) ->
    case warren_topology_http:read(Client, "/api/global-parameters/warren_replication", none) of
        none -> Document;
        _ -> Document#{<<"users">> := [keep_fenced(Client, User) || User <- Users]}
    end;
preserve_tags(_, Document) -> Document.

%% A new user begins fenced, and the plugin of an open region lets it in within a second.
-spec keep_fenced(warren_topology_http:client(), warren_topology_document:object()) ->
          warren_topology_document:object().
keep_fenced(_, #{<<"name">> := <<"link:", _/binary>>} = User) -> User;
keep_fenced(Client, #{<<"name">> := Name, <<"tags">> := Tags, <<"limits">> := Limits} = User) ->
    Path = warren_topology_document:api_path(["users", Name]),
    #{<<"tags">> := Present} = warren_topology_http:read(Client, Path, #{<<"tags">> => [<<?FENCED>>]}),
    case [Tag || <<?FENCED, _/binary>> = Tag <- Present] of
        [] -> User;
        _ ->
            Limit = integer_to_binary(maps:get(<<"max-connections">>, Limits, -1)),
            User#{<<"tags">> := Tags ++ [<<?FENCED, Limit/binary>>],
                  <<"limits">> := Limits#{<<"max-connections">> => 0}}
    end.

%% Lets the plugin's fenced users in, if this document ends the replication in the last primary. A primary
%% that waits for a standby which is gone is closed, and nobody would open it without the plugin.
-spec lift_tags(warren_topology_http:client(), warren_topology_document:document()) -> ok.
lift_tags(Client, Document) ->
    maybe
        [] ?= [One || #{<<"name">> := <<"warren_replication">>} = One
                          <- warren_topology_document:section(<<"global_parameters">>, Document)],
        #{<<"value">> := Text} ?=
            warren_topology_http:read(Client, "/api/global-parameters/warren_replication", none),
        true ?= maps:get(<<"region">>, json:decode(Text), unknown) =:= read_primary(Client),
        %% An import without a user's hash would erase its password, and `/api/users` of 4.4 has none.
        #{<<"users">> := All} = warren_topology_http:read(Client, "/api/definitions", #{}),
        [_ | _] = Users ?= lists:flatmap(fun lift_tag/1, All),
        warren_topology_import:import_document(Client, #{<<"users">> => Users})
    else
        _ -> ok
    end.

-spec lift_tag(warren_topology_document:object()) -> [warren_topology_document:object()].
lift_tag(#{<<"tags">> := Tags} = User) ->
    [User#{<<"tags">> := Tags -- [Tag], <<"limits">> => #{<<"max-connections">> => binary_to_integer(Limit)}}
     || <<?FENCED, Limit/binary>> = Tag <- Tags].

%% Returns the primary as the region's agents have stored it.
-spec read_primary(warren_topology_http:client()) -> binary() | none.
read_primary(Client) ->
    case warren_topology_http:read(Client, "/api/global-parameters/warren_role", none) of
        #{<<"value">> := #{<<"primary">> := Primary}} -> Primary;
        _ -> none
    end.

-spec fenced_names(warren_topology_document:document()) -> [binary()].
fenced_names(Document) ->
    lists:append([maps:keys(Users)
                  || #{<<"name">> := <<"warren_fence">>, <<"value">> := #{<<"users">> := Users}}
                         <- warren_topology_document:section(<<"global_parameters">>, Document)]).

-spec preserve_user_limits(warren_topology_http:client(), warren_topology_document:object(), [binary()]) ->
          warren_topology_document:object().
preserve_user_limits(Client, #{<<"name">> := Name, <<"limits">> := Limits} = User, Names) ->
    case lists:member(Name, Names) of
        false -> User;
        true ->
            Path = warren_topology_document:api_path(["users", Name]),
            case warren_topology_http:get(Client, Path) of
                {200, _} -> maps:remove(<<"limits">>, User);
                {404, _} -> User#{<<"limits">> := Limits#{<<"max-connections">> => 0}};
                Other -> warren_topology_log:fail_on_answer(Path, Other)
            end
    end;
preserve_user_limits(_, User, _) -> User.
