%% Vhosts that are no longer declared: what they keep while they have queues, and their deletion.
-module(warren_topology_vhosts).

-export([restore_access/2, list_dependencies/3, remove/2]).

%% Gives the job's user its permission in those of these vhosts that exist without it. RabbitMQ answers 401
%% for their queues and bindings otherwise, and earlier releases deleted it before those.
-spec restore_access(warren_topology_http:client(), [warren_topology_document:item()]) -> ok.
restore_access(Client, Items) ->
    Missing = [{Vhost, Permission}
               || #{<<"name">> := User} <- [warren_topology_http:read(Client, "/api/whoami", none)],
                  {<<"vhosts">>, Path} = Item <- lists:usort(Items),
                  [Vhost] <- [warren_topology_document:path_parts(Item)],
                  Permission <- [warren_topology_document:api_path(["permissions", Vhost, User])],
                  warren_topology_http:read(Client, Permission, none) =:= none,
                  warren_topology_http:read(Client, Path, none) =/= none],
    lists:foreach(
      fun({Vhost, Permission}) ->
              warren_topology_http:write(Client, Permission, #{Right => <<".*">>
                                                               || Right <- [configure, write, read]}),
              warren_topology_log:info("restored the administrator's permission in vhost ~ts", [Vhost])
      end, Missing).

%% Those of the stale items that stay as long as the vhost: its limits, its policies but for those of links,
%% and the permissions of the users that the document still has. Links' users lose theirs.
-spec list_dependencies(binary(), [warren_topology_document:item()], warren_topology_document:document()) ->
          [warren_topology_document:item()].
list_dependencies(Vhost, Stale, Document) ->
    Users = [Name || #{<<"name">> := Name} = User <- warren_topology_document:section(<<"users">>, Document),
                     not warren_topology_document:is_of_link(User)],
    [Item || {Kind, _} = Item <- Stale, warren_topology_document:item_vhost(Item) =:= Vhost,
             is_needed(Kind, warren_topology_document:path_parts(Item), Users)].

-spec is_needed(warren_topology_document:kind(), [binary()], [binary()]) -> boolean().
is_needed(<<"permissions">>, [_, User], Users) -> lists:member(User, Users);
is_needed(<<"topic_permissions">>, [_, User, _], Users) -> lists:member(User, Users);
is_needed(<<"parameters">>, [<<"vhost-limits">>, _, _], _) -> true;
is_needed(<<"parameters">>, [<<"operator_policy">>, _, Name], _) ->
    string:prefix(Name, "warren.") =:= nomatch;
is_needed(<<"policies">>, [_, <<"warren.unfetched">>], _) -> true;
is_needed(<<"policies">>, [_, Name], _) -> string:prefix(Name, "warren.") =:= nomatch;
is_needed(_, _, _) -> false.

%% Deletes a vhost without queues, and with it all that it has.
-spec remove(warren_topology_http:client(), binary()) -> ok | kept.
remove(Client, Vhost) ->
    Path = warren_topology_document:api_path(["vhosts", Vhost]),
    case warren_topology_http:read(Client, warren_topology_document:api_path(["queues", Vhost]), []) of
        [] ->
            case warren_topology_http:delete(Client, Path) of
                {204, _} -> warren_topology_log:info("removed ~ts", [Path]);
                {404, _} -> ok;
                {412, _} ->
                    warren_topology_log:note(
                      "KEPT vhost ~ts, which is no longer declared: it is protected from "
                      "deletion. When nobody needs it: "
                      "rabbitmqctl disable_vhost_deletion_protection ~ts",
                      [Path, warren_topology_log:shell_quote(Vhost)]),
                    kept;
                Other -> warren_topology_log:fail_on_answer(Path, Other)
            end;
        Queues ->
            warren_topology_log:note(
              "KEPT vhost ~ts, which is no longer declared: it has ~b queue(s). It keeps its "
              "limits, and its users their permissions. Once the queues can go, 'warren up' "
              "removes it; or, when nobody needs them: rabbitmqctl delete_vhost ~ts",
              [Path, length(Queues), warren_topology_log:shell_quote(Vhost)]),
            kept
    end.
