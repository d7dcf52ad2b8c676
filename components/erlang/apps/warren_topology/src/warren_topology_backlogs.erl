%% Keeps an update from lowering the limit of a link's backlog below what waits.
%%
%% The default limit is a share of the disk, so one more linked exchange lowers it for all. A queue beyond its
%% limit would refuse publishers without a warning, or drop messages. So the limit goes no lower than twice
%% the backlog, and a later run lowers it further. `warren/observe/status/drift.py` allows for that.
-module(warren_topology_backlogs).

-export([preserve_room/2, is_preserved_limit/4]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type object() :: warren_topology_document:object().

-define(LIMIT, <<"max-length-bytes">>).

%% Returns the document with the limits that leave room for the present backlogs.
-spec preserve_room(client(), document()) -> document().
preserve_room(Client, #{<<"policies">> := Policies} = Document) ->
    Document#{<<"policies">> := [case is_backlog_policy(Name) of
                                     true -> preserve_limit(Client, Policy);
                                     false -> Policy
                                 end || #{<<"name">> := Name} = Policy <- Policies]};
preserve_room(_, Document) -> Document.

%% Whether a policy's key may differ from its declared value because of preserve_room/2.
-spec is_preserved_limit(binary() | none, binary(), term(), InEffect :: object()) -> boolean().
is_preserved_limit(Policy, ?LIMIT, Declared, #{?LIMIT := Limit}) when is_binary(Policy) ->
    is_backlog_policy(Policy) andalso Limit > Declared;
is_preserved_limit(_, _, _, _) -> false.

-spec is_backlog_policy(binary()) -> boolean().
is_backlog_policy(Name) ->
    re:run(Name, "^warren[.](backlog[.]|tee[.][^.]+[.]shovel:)", [{capture, none}]) =:= match.

-spec preserve_limit(client(), object()) -> object().
preserve_limit(Client, #{<<"vhost">> := Vhost, <<"name">> := Name, <<"pattern">> := Pattern,
                         <<"definition">> := #{?LIMIT := Declared} = Definition} = Policy) ->
    Path = warren_topology_document:api_path(["policies", Vhost, Name]),
    %% The queue of a link that was removed has no limit. An atom is greater than any number.
    Present = case warren_topology_http:read(Client, Path, none) of
                  #{<<"definition">> := #{?LIMIT := Bytes}} -> Bytes;
                  _ -> infinity
              end,
    case Present > Declared andalso min(Present, 2 * read_largest_backlog(Client, Vhost, Pattern, Present)) of
        Limit when is_integer(Limit), Limit > Declared ->
            warren_topology_log:note(
              "NOTE: policy ~ts in vhost ~ts limits a link's backlog to ~b bytes instead of ~b, to leave "
              "room for the messages that wait. A later change lowers the limit.",
              [Name, Vhost, Limit, Declared]),
            Policy#{<<"definition">> := Definition#{?LIMIT := Limit}};
        _ -> Policy
    end;
preserve_limit(_, Policy) -> Policy.

%% In bytes. A queue without statistics may be full.
-spec read_largest_backlog(client(), binary(), binary(), integer() | infinity) -> integer().
read_largest_backlog(Client, Vhost, Pattern, Limit) ->
    Path = [warren_topology_document:api_path(["queues", Vhost]), "?columns=name,message_bytes"],
    Sizes = [maps:get(<<"message_bytes">>, Queue, Limit)
             || #{<<"name">> := Name} = Queue <- warren_topology_http:read(Client, Path, []),
                re:run(Name, Pattern, [{capture, none}]) =:= match],
    lists:max([0 | [Bytes || Bytes <- Sizes, is_integer(Bytes)]]).
