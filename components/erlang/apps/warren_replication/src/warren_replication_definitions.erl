%% Reads the definitions that applications and people have made in this region.
%%
%% An object's key is its path in the management API. Those that the stack declares have the value `declared`:
%% each region gets them from the stack, or from warren_replication_declared.
-module(warren_replication_definitions).

-export([export/1, list_objects/1, list_present/0, is_item/2, read_items/0, read_declared/1, to_key/2,
         is_followed/2, normalize/2]).

-export_type([export/0, key/0, objects/0, declared/0]).

-type key() :: [term(), ...].
-type objects() :: #{key() => term()}.
-type declared() :: #{key() => declared}.
%% serving: the epoch at which the region serves applications.
-type export() :: #{serving := none | non_neg_integer(), objects := objects()}.
-type config() :: warren_replication_config:config().

-define(KINDS, [<<"vhosts">>, <<"users">>, <<"permissions">>, <<"topic_permissions">>, <<"policies">>,
                <<"parameters">>, <<"exchanges">>, <<"queues">>, <<"bindings">>]).
%% Shovels and upstreams are left out: they would run in every region.
-define(COMPONENTS, [<<"operator_policy">>, <<"vhost-limits">>]).

%% Returns none before the stack has said which objects are its own.
-spec export(config()) -> none | export().
export(#{region := Region} = Config) ->
    Revision = warren_replication_revision:read(),
    Owners = warren_replication_owner_revisions:export(warren_replication_owner_revisions:read()),
    case read_declared(?KINDS) of
        none -> none;
        Declared ->
            Items = read_items(),
            Present = list_present(),
            Records = maps:merge(maps:merge(Owners, warren_replication_owners:list(all, Config)),
                                 warren_replication_declared:export(Revision, Items, Present, Config)),
            Objects = maps:merge(select_followed(Present, Declared, Config), Records),
            #{serving => find_serving_epoch(Region),
              objects => maps:merge(Objects, warren_replication_discards:export())}
    end.

-spec find_serving_epoch(binary()) -> none | non_neg_integer().
find_serving_epoch(Region) ->
    case warren_replication_role:read_parameter(warren_role) of
        #{<<"epoch">> := Epoch, <<"primary">> := Region} -> Epoch;
        _ -> none
    end.

%% Returns a value without the atoms that users and plugins make, which another region may lack. Pure.
-spec normalize(key(), term()) -> term().
normalize([<<"vhosts">> | _], {Description, Tags, QueueType}) when length(Tags) >= 0 ->
    {case Description of undefined -> <<>>; _ -> Description end, lists:map(fun to_text/1, Tags), QueueType};
normalize([<<"exchanges">> | _], #{type := Type} = Exchange) -> Exchange#{type := to_text(Type)};
normalize(_, Value) -> Value.

-spec to_text(term()) -> term().
to_text(Name) when is_atom(Name) -> atom_to_binary(Name);
to_text(Other) -> Other.

%% Says whether a path is that of an object of its section. A topology job deletes whatever path it finds in
%% a record, so those from another region are checked. Pure.
-spec is_item(Section :: term(), Path :: term()) -> boolean().
is_item(Section, Path) ->
    try lists:member(Section, ?KINDS) andalso to_key(Section, Path) of
        [Kind, _ | _] = Key ->
            Kind =:= binary:replace(Section, <<"_">>, <<"-">>) andalso not lists:member(<<"..">>, Key);
        _ -> false
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(false, Reason, Stack)
    end.

%% Returns the section and the path of each object that the stack declares.
-spec read_items() -> [{binary(), binary()}].
read_items() ->
    [{Section, Path} || #{} = Sections <- [warren_replication_role:read_parameter(warren_declared)],
                        Section := Paths <- Sections, Path <- Paths].

%% Returns the objects of some kinds that the stack declares, as its topology job has recorded them.
-spec read_declared([binary()]) -> none | declared().
read_declared(Kinds) ->
    case warren_replication_role:read_parameter(warren_declared) of
        none -> none;
        Paths -> #{to_key(Kind, Path) => declared || Kind <- Kinds, Path <- maps:get(Kind, Paths, [])}
    end.

-spec to_key(binary(), binary()) -> key().
to_key(<<"bindings">>, Json) ->
    [Vhost, Source, Destination, Type, Key, Arguments] = json:decode(Json),
    [<<"bindings">>, Vhost, Source, Destination, Type, Key, lists:sort(rabbit_misc:to_amqp_table(Arguments))];
to_key(_, <<"/api/", Path/binary>>) ->
    [uri_string:unquote(Part) || Part <- binary:split(Path, <<"/">>, [global])].

-spec list_objects(config()) -> none | objects().
list_objects(Config) ->
    maybe
        Declared = #{} ?= read_declared(?KINDS),
        maps:merge(select_followed(list_present(), Declared, Config),
                   warren_replication_owners:list(copies, Config))
    end.

%% Returns all objects with their values, declared or not, but for administrators.
-spec list_present() -> objects().
list_present() ->
    Queues = list_queues(),
    Users = [{[<<"users">>, Name], User} || Name := User <- warren_replication_users:list(#{})],
    Objects = #{Key => normalize(Key, Value)
                || {Key, Value} <- list_vhosts() ++ Users ++ list_permissions() ++ list_parameters()
                       ++ list_exchanges() ++ maps:to_list(Queues) ++ list_bindings(Queues)},
    maps:merge(Objects, warren_replication_rings:list(Objects)).

-spec select_followed(objects(), declared(), config()) -> objects().
select_followed(Present, Declared, Config) ->
    All = maps:merge(Present, Declared),
    #{Key => Value || Key := Value <- All, is_followed(Key, Config), has_known_user(Key, All)}.

-spec has_known_user(key(), objects()) -> boolean().
has_known_user([Kind, _, User | _], All) when Kind =:= <<"permissions">>; Kind =:= <<"topic-permissions">> ->
    is_map_key([<<"users">>, User], All);
has_known_user(_, _) -> true.

%% Says whether an object is neither warren's own nor in a vhost that is left out. Pure.
-spec is_followed(key(), config()) -> boolean().
is_followed([<<"owners">>, _], _) -> true;
%% It has the dead-letter exchange, the time to live and the limits of a queue that an owner declares.
is_followed([<<"policies">>, Vhost, <<"warren.queue.", Queue/binary>>], Config) ->
    is_followed([<<"queues">>, Vhost, Queue], Config);
is_followed([<<"users">>, <<"link:", _/binary>>], _) -> false;
is_followed([<<"users">>, Name], _) -> not warren_replication_config:is_reserved(Name);
is_followed([Kind, _, <<"link:", _/binary>> | _], _)
  when Kind =:= <<"permissions">>; Kind =:= <<"topic-permissions">> ->
    false;
is_followed([<<"parameters">>, Component, Vhost, Name], Config) ->
    lists:member(Component, ?COMPONENTS) andalso is_followed([<<"policies">>, Vhost, Name], Config);
is_followed([<<"bindings">>, Vhost, Source, Destination | _], Config) ->
    lists:all(fun(<<"amq.", _/binary>>) -> is_followed([<<"vhosts">>, Vhost], Config);
                 (Name) -> is_followed([<<"exchanges">>, Vhost, Name], Config)
              end, [Source, Destination]);
is_followed([_, Vhost], Config) -> warren_replication_config:is_vhost_included(Vhost, Config);
is_followed([_, Vhost, Name | _], Config) ->
    is_binary(Name) andalso not warren_replication_config:is_reserved(Name)
        andalso warren_replication_config:is_vhost_included(Vhost, Config).

-spec list_vhosts() -> [{key(), term()}].
list_vhosts() ->
    Vhosts = rabbit_vhost:all(),
    [{[<<"vhosts">>, vhost:get_name(Vhost)],
      {vhost:get_description(Vhost), lists:map(fun to_text/1, vhost:get_tags(Vhost)),
       vhost:get_default_queue_type(Vhost)}} || Vhost <- Vhosts]
        ++ [{[<<"deletion-protection">>, vhost:get_name(Vhost)], []}
            || Vhost <- Vhosts, vhost:is_protected_from_deletion(Vhost)].

-spec list_permissions() -> [{key(), term()}].
list_permissions() ->
    [{[<<"permissions">>, Vhost, User], {Configure, Write, Read}}
     || #{vhost := Vhost, user := User, configure := Configure, write := Write, read := Read}
            <- to_maps(rabbit_auth_backend_internal:list_permissions())]
        ++ [{[<<"topic-permissions">>, Vhost, User, Exchange], {Write, Read}}
            || #{vhost := Vhost, user := User, exchange := Exchange, write := Write, read := Read}
                   <- to_maps(rabbit_auth_backend_internal:list_topic_permissions())].

-spec list_parameters() -> [{key(), term()}].
list_parameters() ->
    [{case Component of
          <<"policy">> -> [<<"policies">>, Vhost, Name];
          _ -> [<<"parameters">>, Component, Vhost, Name]
      end, Value}
     || Component <- [<<"policy">> | ?COMPONENTS],
        #{vhost := Vhost, name := Name, value := Value}
            <- to_maps(rabbit_runtime_parameters:list_component(Component))].

-spec list_exchanges() -> [{key(), term()}].
list_exchanges() ->
    [{[<<"exchanges">>, Vhost, Name], maps:remove(name, Exchange)}
     || #{name := {resource, Vhost, _, Name}} = Exchange
            <- to_maps([rabbit_exchange:info(Record, [name, type, durable, auto_delete, internal, arguments])
                        || Record <- rabbit_exchange:list()])].

%% Other queues end with their clients.
-spec list_queues() -> objects().
list_queues() ->
    #{[<<"queues">>, Vhost, Name] => lists:sort(amqqueue:get_arguments(Record))
      || Record <- warren_replication_metadata:list_queues(), amqqueue:is_durable(Record),
         not amqqueue:is_auto_delete(Record), amqqueue:get_exclusive_owner(Record) =:= none,
         {resource, Vhost, _, Name} <- [amqqueue:get_name(Record)]}.

-spec list_bindings(objects()) -> [{key(), term()}].
list_bindings(Queues) ->
    [{[<<"bindings">>, Vhost, Source, Destination, atom_to_binary(Type), Key, Arguments], []}
     || {binding, {resource, Vhost, _, Source}, Key, {resource, _, Type, Destination}, Arguments}
            <- rabbit_binding:list_explicit(),
        Type =:= exchange orelse is_map_key([<<"queues">>, Vhost, Destination], Queues)].

-spec to_maps([[{atom(), term()}]]) -> [map()].
to_maps(Items) -> [maps:from_list(Item) || Item <- Items].
