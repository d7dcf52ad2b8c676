%% A definitions document, and the paths of its objects in the management API. Pure.
-module(warren_topology_document).

-export([unpack/1, drop_finished_shovels/2, drop_shovel_items/1, drop_self_deleting/1]).
-export([list_items/1, list_imported_items/1, section/2, api_path/1, sort_for_deletion/1, can_hold_messages/1,
         user_names/1, is_of_link/1, summarize/1]).
-export([build_item/3, policy_item/3, path_parts/1, item_vhost/1, exact_pattern/1]).
-export([list_replaced_templates/2, list_ring_bindings/1]).

-export_type([document/0, kind/0, item/0, object/0]).

%% RabbitMQ's definitions format ("Schema Definition Export and Import"), decoded.
-type document() :: #{binary() => [object()]}.
-type object() :: #{binary() => term()}.
-type kind() :: binary().
%% The section and the path of an object; for a binding, the values by which it can be found.
-type item() :: {kind(), binary()}.

%% How the paths of the templates of links that follow the primary begin.
-define(TEMPLATE, "/api/parameters/warren-primary-").

%% The JSON text of a document; one that is too large for a Secret is compressed (`packing.py`).
-spec unpack(binary()) -> binary().
unpack(<<"{", _/binary>> = Body) -> Body;
unpack(Packed) -> zlib:gunzip(base64:decode(Packed)).

-spec section(binary(), document()) -> [object()].
section(Key, Document) -> maps:get(Key, Document, []).

%% Quotes each part.
-spec api_path([unicode:chardata()]) -> binary().
api_path(Parts) -> iolist_to_binary(["/api" | [["/", uri_string:quote(Part)] || Part <- Parts]]).

%% Returns the item of a queue, an exchange or a policy.
-spec build_item(kind(), binary(), binary()) -> item().
build_item(Kind, Vhost, Name) -> {Kind, api_path([Kind, Vhost, Name])}.

%% A document has operator policies as parameters.
-spec policy_item(user | operator, binary(), binary()) -> item().
policy_item(user, Vhost, Name) -> build_item(<<"policies">>, Vhost, Name);
policy_item(operator, Vhost, Name) ->
    {<<"parameters">>, api_path(["parameters", "operator_policy", Vhost, Name])}.

%% The names in an item's path; of a binding, its vhost, source and destination.
-spec path_parts(item()) -> [binary()].
path_parts({<<"bindings">>, Encoded}) ->
    [Vhost, Source, Destination | _] = json:decode(Encoded),
    [Vhost, Source, Destination];
path_parts({_, Path}) ->
    [uri_string:unquote(Part) || Part <- lists:nthtail(3, binary:split(Path, <<"/">>, [global]))].

%% The vhost that an item is, or belongs to.
-spec item_vhost(item()) -> binary() | none.
item_vhost({Kind, _}) when Kind =:= <<"users">>; Kind =:= <<"global_parameters">> -> none;
item_vhost({<<"parameters">>, _} = Item) -> lists:nth(2, path_parts(Item));
item_vhost(Item) -> hd(path_parts(Item)).

%% The pattern of a policy for one name.
-spec exact_pattern(binary()) -> binary().
exact_pattern(Name) ->
    Escaped = re:replace(Name, "[][\\\\^$.|?*+(){}]", "\\\\&", [global, unicode, {return, binary}]),
    <<"^", Escaped/binary, "$">>.

%% With the copy of each template, which exists while the region is open (warren_replication_primary_links).
-spec list_items(document()) -> [item()].
list_items(Document) ->
    Items = list_imported_items(Document),
    lists:usort(Items ++ [{Kind, <<"/api/parameters/", Rest/binary>>}
                          || {Kind, <<?TEMPLATE, Rest/binary>>} <- Items]).

%% Returns the templates whose copy the document declares itself. Until such a template is gone, the plugin
%% overwrites or deletes that parameter. Before: what earlier documents declared.
-spec list_replaced_templates([item()], document()) -> [item()].
list_replaced_templates(Before, Document) ->
    Imported = list_imported_items(Document),
    [Item || {Kind, <<?TEMPLATE, Rest/binary>>} = Item <- Before -- Imported,
             lists:member({Kind, <<"/api/parameters/", Rest/binary>>}, Imported)].

-spec list_imported_items(document()) -> [item()].
list_imported_items(Document) ->
    lists:usort([{Kind, object_path(Kind, Object)}
                 || Kind <- kinds(), Object <- section(Kind, Document)]).

%% Without shovels that end by themselves and were created before: each import would run them again. Before:
%% what earlier documents declared.
-spec drop_finished_shovels(document(), [item()]) -> document().
drop_finished_shovels(Document, Before) ->
    drop_parameters(Document, fun(Object) ->
                                      is_one_off_shovel(Object) andalso
                                          lists:member({<<"parameters">>,
                                                        object_path(<<"parameters">>, Object)},
                                                       Before)
                              end).

%% A shovel that ends by itself counts as created once it is remembered, so none is remembered beforehand.
-spec drop_shovel_items([item()]) -> [item()].
drop_shovel_items(Items) ->
    [Item || {_, Path} = Item <- Items, string:prefix(Path, "/api/parameters/shovel/") =:= nomatch].

%% Without shovels that end by themselves and auto-delete exchanges: they may be gone already.
-spec drop_self_deleting(document()) -> document().
drop_self_deleting(Document) ->
    maps:map(fun(<<"exchanges">>, Exchanges) ->
                     [Exchange || Exchange <- Exchanges, not maps:get(<<"auto_delete">>, Exchange, false)];
                (_, Objects) -> Objects
             end,
             drop_parameters(Document, fun is_one_off_shovel/1)).

-spec drop_parameters(document(), fun((object()) -> boolean())) -> document().
drop_parameters(#{<<"parameters">> := Parameters} = Document, IsDropped) ->
    Document#{<<"parameters">> := [Object || Object <- Parameters, not IsDropped(Object)]};
drop_parameters(Document, _) -> Document.

-spec is_one_off_shovel(object()) -> boolean().
is_one_off_shovel(#{<<"component">> := <<"shovel">>, <<"value">> := #{<<"src-delete-after">> := After}}) ->
    After =/= <<"never">>;
is_one_off_shovel(_) -> false.

%% Returns the bindings of consistent-hash exchanges, ordered by their destinations.
-spec list_ring_bindings(document()) -> [object()].
list_ring_bindings(Document) ->
    Rings = #{{Vhost, Name} => true
              || #{<<"vhost">> := Vhost, <<"name">> := Name} = Exchange <- section(<<"exchanges">>, Document),
                 is_ring(Exchange)},
    Keyed = [{Destination, Binding}
             || #{<<"vhost">> := Vhost, <<"source">> := Source, <<"destination">> := Destination} = Binding
                    <- section(<<"bindings">>, Document),
                is_map_key({Vhost, Source}, Rings)],
    [Binding || {_, Binding} <- lists:keysort(1, Keyed)].

-spec is_ring(object()) -> boolean().
is_ring(#{<<"type">> := <<"x-consistent-hash">>}) -> true;
is_ring(#{<<"type">> := <<"x-delayed-message">>,
          <<"arguments">> := #{<<"x-delayed-type">> := <<"x-consistent-hash">>}}) -> true;
is_ring(_) -> false.

-spec kinds() -> [kind()].
kinds() -> [Kind || {Kind, _} <- deletion_ranks()].

-spec object_path(kind(), object()) -> binary().
object_path(<<"permissions">>, #{<<"vhost">> := V, <<"user">> := U}) -> api_path(["permissions", V, U]);
object_path(<<"topic_permissions">>, #{<<"vhost">> := V, <<"user">> := U, <<"exchange">> := E}) ->
    api_path(["topic-permissions", V, U, E]);
object_path(<<"parameters">>, #{<<"component">> := C, <<"vhost">> := V, <<"name">> := N}) ->
    api_path(["parameters", C, V, N]);
object_path(<<"global_parameters">>, #{<<"name">> := N}) -> api_path(["global-parameters", N]);
%% A binding's path ends with a key that the broker computes from its routing key and arguments.
object_path(<<"bindings">>, #{<<"vhost">> := V, <<"source">> := S, <<"destination">> := D,
                              <<"destination_type">> := T, <<"routing_key">> := K} = Binding) ->
    iolist_to_binary(json:encode([V, S, D, T, K, maps:get(<<"arguments">>, Binding, #{})]));
object_path(Kind, #{<<"vhost">> := V, <<"name">> := N}) -> api_path([Kind, V, N]);
object_path(Kind, #{<<"name">> := N}) -> api_path([Kind, N]).

%% The order in which objects are deleted: links first (policies and parameters), then permissions, then what
%% messages flow through.
-spec deletion_ranks() -> [{kind(), pos_integer()}].
deletion_ranks() ->
    [{<<"global_parameters">>, 1}, {<<"policies">>, 1}, {<<"parameters">>, 2}, {<<"permissions">>, 3},
     {<<"topic_permissions">>, 4}, {<<"users">>, 5}, {<<"bindings">>, 6}, {<<"queues">>, 7},
     {<<"exchanges">>, 8}, {<<"vhosts">>, 9}].

-spec sort_for_deletion([item()]) -> [item()].
sort_for_deletion(Items) ->
    Ranks = maps:from_list(deletion_ranks()),
    %% An open region would copy a template again, so that goes first. A shovel may need a policy's
    %% alternate exchange.
    Rank = fun({_, <<?TEMPLATE, _/binary>>}) -> -1;
              ({_, <<"/api/parameters/shovel/", _/binary>>}) -> 0;
              ({Kind, _}) -> maps:get(Kind, Ranks, 10)
           end,
    %% A queue's own policy may keep from it another one that goes too, and that would drop its messages.
    IsOwn = fun({_, Path}) -> binary:match(Path, <<"/warren.queue.">>) =/= nomatch end,
    [Item || {_, _, Item} <- lists:sort([{Rank(Item), IsOwn(Item), Item} || Item <- Items])].

%% Whether an item may hold messages, or lead to queues that do.
-spec can_hold_messages(item()) -> boolean().
can_hold_messages({Kind, _}) ->
    lists:member(Kind, [<<"queues">>, <<"exchanges">>, <<"vhosts">>]).

-spec user_names([item()]) -> [binary()].
user_names(Items) ->
    [uri_string:percent_decode(Name) || {<<"users">>, <<"/api/users/", Name/binary>>} <- Items].

%% The number of objects of each kind, for the log.
-spec summarize(document()) -> iolist().
summarize(Document) ->
    lists:join(", ", [io_lib:format("~b ~ts", [length(Objects), Kind])
                      || {Kind, Objects} <- lists:sort(maps:to_list(Document)), Objects =/= []]).

%% Whether a user of a document is that of a link. An application's user may lack a password too.
-spec is_of_link(object()) -> boolean().
is_of_link(#{<<"name">> := <<"link", Separator, _/binary>>} = User) when Separator =:= $:; Separator =:= $- ->
    maps:get(<<"password_hash">>, User, <<>>) =:= <<>>;
is_of_link(_) -> false.
