%% A management API with state, for whole runs of the job. Like RabbitMQ, it refuses an administrator the
%% queues, exchanges and bindings of a vhost in which it has no permission.
-module(warren_topology_fake_broker).

-export([start/1, run/2, add/3, fill/4, delete/2, names/2, find/3, changes/1]).

%% A broker to which the document was applied.
start(Document) ->
    Broker = #{objects => ets:new(objects, [ordered_set, public]),
               log => ets:new(log, [ordered_set, public])},
    ok = run(Broker, Document),
    Broker.

run(#{log := Log} = Broker, Document) ->
    true = ets:delete_all_objects(Log),
    Send = fun(Method, Url, Body) ->
                   [Path | _] = string:split(Url, "?"),
                   ["", "api" | Parts] = string:split(Path, "/", all),
                   Names = [uri_string:unquote(list_to_binary(Part)) || Part <- Parts],
                   Method =:= get orelse
                       ets:insert(Log, {erlang:unique_integer([monotonic]), {Method, Names, Body}}),
                   case is_refused(Broker, Names) of
                       true -> {401, <<>>};
                       false -> answer(Broker, Method, Names, Body)
                   end
           end,
    warren_topology_reconcile:run(warren_topology_http:new_client("", Send, 0),
                                  iolist_to_binary(json:encode(Document)), 0).

%% Method, names in the path, and body of the last run's requests that change something.
changes(#{log := Log}) -> [Change || {_, Change} <- ets:tab2list(Log)].

add(#{objects := Objects} = Broker, Section, Object) ->
    Key = key(Section, Object),
    Defaults = case Section of
                   <<"queues">> ->
                       #{<<"type">> => <<"classic">>, <<"state">> => <<"running">>, <<"messages">> => 0};
                   <<"bindings">> -> #{<<"properties_key">> => lists:last(Key)};
                   _ -> #{}
               end,
    Held = maps:with([<<"messages">>], lookup(Broker, Key, #{})),
    true = ets:insert(Objects, {Key, maps:merge(maps:merge(Defaults, Held), Object)}).

fill(Broker, Vhost, Queue, Messages) ->
    add(Broker, <<"queues">>, (find(Broker, queues, [Vhost, Queue]))#{<<"messages">> := Messages}).

%% With what RabbitMQ deletes along with it.
delete(#{objects := Objects}, Key) ->
    [ets:delete(Objects, Other) || {Other, Object} <- ets:tab2list(Objects),
                                   Other =:= Key orelse belongs(Object, Key)].

belongs(#{<<"vhost">> := Vhost}, [<<"vhosts">>, Vhost]) -> true;
belongs(#{<<"user">> := User}, [<<"users">>, User]) -> true;
belongs(#{<<"vhost">> := Vhost, <<"destination">> := Queue}, [<<"queues">>, Vhost, Queue]) -> true;
belongs(_, _) -> false.

%% The paths of a section's objects, without the section.
names(#{objects := Objects}, Section) ->
    [lists:flatten(io_lib:format("~ts", [lists:join("/", Names)]))
     || {[First | Names], _} <- ets:tab2list(Objects), First =:= atom_to_binary(Section)].

find(Broker, Section, Names) -> lookup(Broker, [atom_to_binary(Section) | Names], none).

lookup(#{objects := Objects}, Key, Missing) -> ets:lookup_element(Objects, Key, 2, Missing).

key(<<"bindings">>, #{<<"vhost">> := V, <<"source">> := S, <<"destination">> := D,
                      <<"destination_type">> := <<Kind, _/binary>>, <<"routing_key">> := K}) ->
    [<<"bindings">>, V, <<"e">>, S, <<Kind>>, D, <<"~", K/binary>>];
key(Section, Object) ->
    [{_, Path}] = warren_topology_document:list_items(#{Section => [Object]}),
    [uri_string:unquote(Part) || Part <- lists:nthtail(2, binary:split(Path, <<"/">>, [global]))].

is_refused(Broker, [Section, Vhost | _]) when Section =:= <<"queues">>; Section =:= <<"exchanges">>;
                                              Section =:= <<"bindings">> ->
    find(Broker, vhosts, [Vhost]) =/= none andalso find(Broker, permissions, [Vhost, <<"admin">>]) =:= none;
is_refused(_, _) -> false.

answer(_, get, [Name], _) when Name =:= <<"whoami">>; Name =:= <<"overview">> -> ok(#{name => admin});
answer(Broker, get, [<<"definitions">>], _) -> ok(#{users => below(Broker, [<<"users">>])});
answer(_, put, [<<"warren">>, <<"permissions">>], _) -> {204, <<>>};
answer(Broker, get, [<<"operator-policies">>, Vhost], _) ->
    ok([Value#{<<"name">> => Name} || #{<<"name">> := Name, <<"value">> := Value}
            <- below(Broker, [<<"parameters">>, <<"operator_policy">>, Vhost])]);
answer(Broker, get, Key, _) ->
    case {lookup(Broker, Key, none), is_list_path(Key)} of
        {none, true} -> ok(below(Broker, Key));
        {none, false} -> {404, <<>>};
        {Object, _} -> ok(Object)
    end;
answer(Broker, post, _, Body) ->
    [add(Broker, Section, Object) || Section := Objects <- json:decode(Body), Object <- Objects],
    {204, <<>>};
answer(Broker, put, [<<"permissions">>, Vhost, User], Body) ->
    add(Broker, <<"permissions">>, (json:decode(Body))#{<<"vhost">> => Vhost, <<"user">> => User}),
    {204, <<>>};
answer(#{objects := Objects}, put, Key, Body) ->
    true = ets:insert(Objects, {Key, json:decode(Body)}),
    {204, <<>>};
answer(Broker, delete, [<<"exchanges">>, Vhost, Name] = Key, _) ->
    case below(Broker, [<<"bindings">>, Vhost, <<"e">>, Name]) of
        [] -> remove(Broker, Key);
        _ -> {400, <<"in use">>}
    end;
answer(Broker, delete, Key, _) -> remove(Broker, Key).

remove(Broker, Key) ->
    case delete(Broker, Key) of
        [] -> {404, <<>>};
        _ -> {204, <<>>}
    end.

is_list_path([_]) -> true;
is_list_path([<<"bindings">> | _]) -> true;
is_list_path([Section, _]) -> lists:member(Section, [<<"queues">>, <<"exchanges">>, <<"policies">>]);
is_list_path(_) -> false.

below(#{objects := Objects}, Start) ->
    [Object || {Key, Object} <- ets:tab2list(Objects), lists:prefix(Start, Key)].

ok(Value) -> {200, iolist_to_binary(json:encode(Value))}.
