%% Creates, changes and deletes single definitions (warren_replication_definitions) in this region. No
%% queue that holds messages is deleted, and a stream only after the primary has deleted its own.
-module(warren_replication_objects).

-export([change/1, ensure_queue/2, is_empty/1]).

-export_type([change/0]).

%% The contract of put_vhost/6 lacks `undefined`, with which it leaves the tracing as it is.
-dialyzer({no_fail_call, create/2}).

-type key() :: warren_replication_definitions:key().
-type change() :: {delete | delete_if_empty, key()} | {put | replace, key(), term()}.

-define(ACTOR, <<"warren">>).
%% The most tags of a vhost or a user.
-define(TAGS, 100).

%% Half a declaration would leave a queue without members. The values come from another region, so whatever
%% they cause is an error of this one object.
-spec change(change()) -> ok | {error, term()}.
change(Change) ->
    try warren_replication_detached:run(fun() -> apply_change(Change) end) of
        {Failure, Reason} when Failure =:= error; Failure =:= error_string -> {error, Reason};
        {Failure, _, Format, Arguments} when Failure =:= protocol_error; Failure =:= error ->
            {error, {text, unicode:characters_to_binary(io_lib:format(Format, Arguments))}};
        _ -> ok
    catch
        _:Reason -> {error, Reason}
    end.

-spec apply_change(change()) -> term().
apply_change({delete, [<<"queues">>, Vhost, Name] = Key}) ->
    case warren_replication_queues:find(Vhost, Name) of
        #{type := stream} ->
            {ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
            rabbit_amqqueue:delete(Record, false, false, ?ACTOR);
        _ -> delete(Key)
    end;
apply_change({_, Key}) -> delete(Key);
apply_change({_, _, undecodable}) -> {error, undecodable};
%% Their arguments can't change. Their bindings come back at the next comparison.
apply_change({replace, [Kind | _] = Key, Value}) when Kind =:= <<"queues">>; Kind =:= <<"exchanges">> ->
    case delete(Key) of
        {error, _} = Refused -> Refused;
        _ -> create(Key, Value)
    end;
apply_change({put, [<<"users">>, Name] = Key, User}) ->
    case rabbit_auth_backend_internal:exists(Name) of
        true -> {error, {text, <<"an administrator of this region has that name">>}};
        false -> create(Key, User)
    end;
apply_change({_, Key, Value}) -> create(Key, Value).

-spec create(key(), term()) -> term().
create([<<"vhosts">>, Name], {Description, Tags, QueueType}) ->
    check_tags(Tags),
    rabbit_vhost:put_vhost(Name, Description, Tags, QueueType, undefined, ?ACTOR);
create([<<"owners">>, Id], Record) -> warren_replication_owners:put(Id, Record);
create([<<"deletion-protection">>, Vhost], _) -> rabbit_vhost:enable_protection_from_deletion(Vhost);
create([<<"users">>, Name], #{tags := Tags, hashing_algorithm := Algorithm} = User) ->
    check_tags(Tags),
    case lists:all(fun(Tag) -> is_binary(Tag) andalso binary:match(Tag, <<"administrator">>) =:= nomatch end,
                   Tags) andalso lists:member(Algorithm, warren_replication_series:list_hashes()) of
        %% In an open region the agent lets the user in within a second.
        true -> warren_replication_users:put_fenced(Name, User);
        false -> {error, {text, <<"its tags or its hashing algorithm are not accepted from another region">>}}
    end;
create([<<"permissions">>, Vhost, User], {Configure, Write, Read}) ->
    rabbit_auth_backend_internal:set_permissions(User, Vhost, Configure, Write, Read, ?ACTOR);
create([<<"topic-permissions">>, Vhost, User, Exchange], {Write, Read}) ->
    rabbit_auth_backend_internal:set_topic_permissions(User, Vhost, Exchange, Write, Read, ?ACTOR);
create([<<"policies">>, Vhost, Name], Value) -> create([<<"parameters">>, <<"policy">>, Vhost, Name], Value);
create([<<"parameters">>, Component, Vhost, Name], Value) ->
    rabbit_runtime_parameters:set_any(Vhost, Component, Name, Value, ?ACTOR);
create([<<"exchanges">>, Vhost, Name], #{type := Type, durable := Durable, auto_delete := AutoDelete,
                                         internal := Internal, arguments := Arguments}) ->
    rabbit_vhost:exists(Vhost) orelse exit(no_such_vhost),
    Known = try rabbit_exchange:check_type(Type) catch exit:_ -> exit({unknown_exchange_type, Type}) end,
    rabbit_exchange:declare(rabbit_misc:r(Vhost, exchange, Name), Known, Durable, AutoDelete, Internal,
                            Arguments, ?ACTOR);
create([<<"queues">>, Vhost, Name], Arguments) ->
    rabbit_vhost:exists(Vhost) orelse exit(no_such_vhost),
    rabbit_amqqueue:declare(rabbit_misc:r(Vhost, queue, Name), true, false, Arguments, none, ?ACTOR);
create([<<"rings">>, Vhost, Name], Places) -> warren_replication_rings:arrange(Vhost, Name, Places);
create([<<"bindings">> | _] = Key, _) -> rabbit_binding:add(to_binding(Key), ?ACTOR).

%% RabbitMQ makes an atom of each tag, and a broker ends when it has too many.
-spec check_tags(list()) -> true.
check_tags(Tags) ->
    length(Tags) =< ?TAGS andalso lists:all(fun is_binary/1, Tags)
        andalso (Tags =:= [] orelse erlang:system_info(atom_count) < erlang:system_info(atom_limit) div 2)
        orelse exit({text, "this region takes no more tags from another one. Use fewer tags"}).

-spec delete(key()) -> term().
delete([<<"owners">>, Id]) -> warren_replication_owners:delete(Id);
delete([<<"deletion-protection">>, Vhost]) -> rabbit_vhost:disable_protection_from_deletion(Vhost);
delete([<<"vhosts">>, Name]) ->
    case lists:all(fun is_empty/1, rabbit_amqqueue:list(Name)) of
        true -> rabbit_vhost:delete(Name, ?ACTOR);
        false -> {error, holds_messages}
    end;
delete([<<"users">>, Name]) -> rabbit_auth_backend_internal:delete_user(Name, ?ACTOR);
delete([<<"permissions">>, Vhost, User]) ->
    rabbit_auth_backend_internal:clear_permissions(User, Vhost, ?ACTOR);
delete([<<"topic-permissions">>, Vhost, User, Exchange]) ->
    rabbit_auth_backend_internal:clear_topic_permissions(User, Vhost, Exchange, ?ACTOR);
delete([<<"policies">>, Vhost, Name]) -> delete([<<"parameters">>, <<"policy">>, Vhost, Name]);
delete([<<"parameters">>, Component, Vhost, Name]) ->
    rabbit_runtime_parameters:clear_any(Vhost, Component, Name, ?ACTOR);
delete([<<"exchanges">>, Vhost, Name]) ->
    rabbit_exchange:ensure_deleted(rabbit_misc:r(Vhost, exchange, Name), false, ?ACTOR);
delete([<<"queues">>, Vhost, Name]) ->
    {ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
    case is_empty(Record) of
        true -> rabbit_amqqueue:delete(Record, false, false, ?ACTOR);
        false -> {error, holds_messages}
    end;
%% A ring ends with its exchange.
delete([<<"rings">>, _, _]) -> ok;
delete([<<"bindings">> | _] = Key) ->
    {binding, Source, _, Destination, _} = Binding = to_binding(Key),
    Result = rabbit_binding:remove(Binding, ?ACTOR),
    %% That takes the destination off a consistent-hash exchange's ring, even if another binding is left.
    _ = [rabbit_exchange_type_consistent_hash:add_binding(none, Exchange, Left)
         || {ok, Exchange} <- [rabbit_exchange:lookup(Source)], element(3, Exchange) =:= 'x-consistent-hash',
            Left <- rabbit_binding:list_for_source_and_destination(Source, Destination)],
    Result.

-spec is_empty(tuple()) -> boolean().
is_empty(Record) ->
    {resource, Vhost, _, Name} = amqqueue:get_name(Record),
    case warren_replication_queues:find(Vhost, Name) of
        none -> rabbit_amqqueue:info(Record, [messages]) =:= [{messages, 0}];
        Queue -> warren_replication_queues:read_live(Queue) =:= {ok, []}
    end.

-spec to_binding(key()) -> tuple().
to_binding([_, Vhost, Source, Destination, Type, Key, Arguments]) ->
    Kind = case Type of <<"queue">> -> queue; <<"exchange">> -> exchange end,
    {binding, rabbit_misc:r(Vhost, exchange, Source), Key, rabbit_misc:r(Vhost, Kind, Destination),
     Arguments}.

%% Returns the record of a queue whose messages are restored. Its definition may not have come over in time,
%% or it may have expired here with the bindings that the stack declares.
-spec ensure_queue(#{vhost := binary(), name := binary(), arguments := list(), _ => _}, Type :: binary()) ->
          tuple().
ensure_queue(#{vhost := Vhost, name := Name, arguments := Arguments}, Type) ->
    Resource = rabbit_misc:r(Vhost, queue, Name),
    Typed = lists:keystore(<<"x-queue-type">>, 1, Arguments, {<<"x-queue-type">>, longstr, Type}),
    Needed = [{rabbit_vhost:exists(Vhost), {put, [<<"vhosts">>, Vhost], {<<>>, [], undefined}}},
              {rabbit_amqqueue:exists(Resource), {put, [<<"queues">>, Vhost, Name], Typed}}],
    Changes = [Change || {Exists, Change} <- Needed, not Exists],
    _ = [exit({cannot_declare, Reason}) || Change <- Changes, {error, Reason} <- [change(Change)]],
    _ = [change({put, Key, []}) || Changes =/= [], Key <- list_declared_bindings(Vhost, Name)],
    {ok, Record} = rabbit_amqqueue:lookup(Resource),
    Record.

-spec list_declared_bindings(binary(), binary()) -> [key()].
list_declared_bindings(Vhost, Queue) ->
    [Key || #{} = Declared <- [warren_replication_definitions:read_declared([<<"bindings">>])],
            [_, In, _, To, <<"queue">> | _] = Key := _ <- Declared, {In, To} =:= {Vhost, Queue}].
