%% Changes the AMQP 0-9-1 methods of applications that were written for classic queues, so that they get
%% converted queues (warren_replication_conversion), and those of links in a closed region (_parking).
%%
%% It runs in each channel, before RabbitMQ checks the method. A method that it fails on passes unchanged.
-module(warren_replication_methods).

%% rabbit_registry insists on it, and the compiler does not see RabbitMQ.
-behaviour(rabbit_channel_interceptor).
-compile(nowarn_undefined_behaviour).
-dialyzer(no_undefined_callbacks).

-export([install/0, uninstall/0, description/0, applies_to/0, init/1, intercept/3]).

%% Not every image has RabbitMQ's header files.
-record('queue.declare', {ticket, queue, passive, durable, exclusive, auto_delete, nowait, arguments}).
-record('queue.delete', {ticket, queue, if_unused, if_empty, nowait}).
-record('basic.consume', {ticket, queue, consumer_tag, no_local, no_ack, exclusive, nowait, arguments}).

%% Position in #user{}.
-define(USERNAME, 2).

-type client() :: {Vhost :: binary(), User :: tuple()}.
-type arguments() :: warren_replication_conversion:arguments().

-spec install() -> ok.
install() -> rabbit_registry:register(channel_interceptor, atom_to_binary(?MODULE), ?MODULE).

-spec uninstall() -> ok.
uninstall() -> rabbit_registry:unregister(channel_interceptor, atom_to_binary(?MODULE)).

-spec description() -> [{description, binary()}].
description() -> [{description, <<"Gives applications quorum queues in the place of classic ones">>}].

%% RabbitMQ passes every method to every interceptor. It uses this list only to end all channels if two
%% interceptors name the same method, as this one and rabbitmq_sharding's would.
-spec applies_to() -> [].
applies_to() -> [].

-spec init(tuple()) -> client().
init(Channel) -> {rabbit_channel:get_vhost(Channel), rabbit_channel:get_user(Channel)}.

-spec intercept(tuple(), Content, client()) -> {tuple(), Content} | tuple().
intercept(Method, Content, Client) ->
    try
        {change_method(Method, Client), Content}
    catch
        throw:{refuse, Code, Format, Record} ->
            rabbit_misc:amqp_error(Code, Format, [rabbit_misc:rs(amqqueue:get_name(Record))], none);
        _:_ -> {Method, Content}
    end.

-spec change_method(tuple(), client()) -> tuple().
change_method(#'queue.declare'{passive = true, queue = Name} = Method, Client) ->
    _ = maybe
            {ok, Record} ?= find_converted(Name, Client),
            renew_queue(Record, [configure, write, read], Client)
        end,
    Method;
change_method(#'queue.declare'{durable = true, exclusive = false, auto_delete = false, queue = Name,
                               arguments = Arguments} = Method, Client) ->
    Changed = change_arguments(Name, Arguments, Client),
    warren_replication_priorities:note_queue(element(1, Client), Changed),
    Method#'queue.declare'{arguments = Changed};
change_method(#'queue.delete'{queue = Name, if_unused = IfUnused, if_empty = IfEmpty} = Method, Client)
  when IfUnused; IfEmpty ->
    maybe
        {ok, Record} ?= find_converted(Name, Client),
        true ?= is_permitted(Record, configure, Client),
        case warren_replication_usage:read(Record) of
            #{consumers := [_ | _]} when IfUnused ->
                throw({refuse, precondition_failed, "~ts in use", Record});
            #{ready := Ready} when IfEmpty, Ready > 0 ->
                throw({refuse, precondition_failed, "~ts not empty", Record});
            #{} -> Method#'queue.delete'{if_unused = false, if_empty = false}
        end
    else
        _ -> Method
    end;
change_method(#'basic.consume'{queue = Asked, arguments = Given} = Method, {Vhost, User} = Client) ->
    {Name, Arguments} =
        warren_replication_parking:admit_consumer(Vhost, element(?USERNAME, User), {Asked, Given}),
    admit_consumer(Method#'basic.consume'{queue = Name, arguments = Arguments}, Client);
change_method(Method, {Vhost, _})
  when element(1, Method) =:= 'confirm.select'; Method =:= {'tx.select'}; Method =:= {'tx.commit'} ->
    warren_replication_publishers:note_method(element(1, Method), Vhost),
    Method;
change_method(Method, _) -> Method.

-spec admit_consumer(#'basic.consume'{}, client()) -> #'basic.consume'{}.
admit_consumer(#'basic.consume'{queue = Name, exclusive = IsExclusive, arguments = Given} = Method, Client) ->
    maybe
        {ok, Record} ?= find_converted(Name, Client),
        true ?= is_permitted(Record, read, Client),
        case warren_replication_usage:admit_consumer(Record, IsExclusive) of
            {ok, Added} -> Method#'basic.consume'{arguments = Added ++ Given};
            in_use -> throw({refuse, access_refused, "~ts in exclusive use", Record})
        end
    else
        _ -> Method
    end.

-spec change_arguments(binary(), arguments(), client()) -> arguments().
change_arguments(Name, Arguments, {Vhost, _} = Client) ->
    Intent = warren_replication_conversion:read_intent(Arguments),
    %% First, since the queue may be expiring at this moment.
    _ = case find_queue(Name, Client) of
            {rabbit_quorum_queue, Used} when Intent =/= other -> renew_queue(Used, [configure], Client);
            _ -> ok
        end,
    case find_queue(Name, Client) of
        {rabbit_quorum_queue, Record} ->
            Stored = amqqueue:get_arguments(Record),
            case warren_replication_conversion:is_converted(Stored)
                orelse is_converting(Intent, Vhost, Name) of
                true -> warren_replication_conversion:match_queue(Arguments, Stored);
                false -> Arguments
            end;
        {rabbit_classic_queue, _} when Intent =:= untyped ->
            warren_replication_conversion:keep_classic(Arguments);
        none ->
            case is_converting(Intent, Vhost, Name) of
                true -> convert_new_queue(Vhost, Name, Arguments);
                false -> Arguments
            end;
        _ -> Arguments
    end.

-spec is_converting(untyped | classic | other, binary(), binary()) -> boolean().
is_converting(other, _, _) -> false;
is_converting(Intent, Vhost, Name) ->
    Default = rabbit_queue_type:discover(rabbit_vhost:default_queue_type(Vhost)),
    case warren_replication_config:read() of
        none -> false;
        #{converting := none} -> false;
        _ when Intent =:= untyped, Default =:= rabbit_stream_queue -> false;
        _ when Intent =:= untyped, Default =:= rabbit_quorum_queue ->
            Name =:= <<>> orelse not warren_replication_config:is_reserved(Name);
        #{converting := Vhosts} = Config ->
            lists:member(Vhost, Vhosts)
                andalso warren_replication_config:is_queue_included(Vhost, Name, Config)
    end.

%% The broker names no quorum queue, and one would take reject-publish-dlx for drop-head.
-spec convert_new_queue(binary(), binary(), arguments()) -> arguments().
convert_new_queue(_, <<>>, Arguments) -> warren_replication_conversion:keep_classic(Arguments);
convert_new_queue(Vhost, Name, Arguments) ->
    Record = amqqueue:new(rabbit_misc:r(Vhost, queue, Name), none, true, false, none, [], Vhost, #{},
                          rabbit_quorum_queue),
    case rabbit_policy:get(<<"overflow">>, rabbit_policy:set(Record)) of
        <<"reject-publish-dlx">> -> warren_replication_conversion:keep_classic(Arguments);
        _ -> warren_replication_conversion:convert(Arguments)
    end.

-spec renew_queue(tuple(), [configure | write | read], client()) -> ok.
renew_queue(Record, Permissions, Client) ->
    case warren_replication_expiry:is_expiring(Record)
        andalso lists:any(fun(Permission) -> is_permitted(Record, Permission, Client) end, Permissions) of
        true -> warren_replication_usage:renew(Record);
        false -> ok
    end.

-spec find_converted(binary(), client()) -> {ok, tuple()} | none.
find_converted(Name, Client) ->
    maybe
        {rabbit_quorum_queue, Record} ?= find_queue(Name, Client),
        true ?= warren_replication_conversion:is_converted(amqqueue:get_arguments(Record)),
        {ok, Record}
    else
        _ -> none
    end.

%% RabbitMQ drops line breaks from a name.
-spec find_queue(binary(), client()) -> none | {module(), tuple()}.
find_queue(Name, {Vhost, _}) ->
    Stripped = binary:replace(Name, [<<"\n">>, <<"\r">>], <<>>, [global]),
    case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Stripped)) of
        {ok, Record} -> {amqqueue:get_type(Record), Record};
        _ -> none
    end.

-spec is_permitted(tuple(), configure | write | read, client()) -> boolean().
is_permitted(Record, Permission, {_, User}) ->
    try rabbit_access_control:check_resource_access(User, amqqueue:get_name(Record), Permission, #{}) =:= ok
    catch exit:_ -> false
    end.
