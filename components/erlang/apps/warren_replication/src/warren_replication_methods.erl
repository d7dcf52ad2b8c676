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
%% For protocols without a channel.
-export([change_declaration/4, admit_consumer/2]).

%% Not every image has RabbitMQ's header files.
-record('queue.declare', {ticket, queue, passive, durable, exclusive, auto_delete, nowait, arguments}).
-record('queue.delete', {ticket, queue, if_unused, if_empty, nowait}).
-record('basic.consume', {ticket, queue, consumer_tag, no_local, no_ack, exclusive, nowait, arguments}).
-record('basic.get', {ticket, queue, no_ack}).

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

-spec init(tuple()) -> Vhost :: binary().
init(Channel) ->
    warren_replication_permissions:remember_user(Channel),
    rabbit_channel:get_vhost(Channel).

-spec intercept(tuple(), Content, Vhost :: binary()) -> {tuple(), Content} | tuple().
intercept(Method, Content, Vhost) ->
    try
        {change_method(Method, Vhost), Content}
    catch
        throw:{refuse, Code, Format, Record} ->
            rabbit_misc:amqp_error(Code, Format, [rabbit_misc:rs(amqqueue:get_name(Record))], none);
        _:Reason:Stack -> warren_replication_faults:fall_back({Method, Content}, Reason, Stack)
    end.

-spec change_method(tuple(), binary()) -> tuple().
change_method(#'queue.declare'{passive = true, queue = Name} = Method, Vhost) ->
    _ = maybe
            {ok, Record} ?= find_converted(Name, Vhost),
            use_queue(Record, [configure, write, read])
        end,
    Method;
change_method(#'queue.declare'{durable = true, exclusive = false, auto_delete = false, queue = Name,
                               arguments = Arguments} = Method, Vhost) ->
    Use = fun(Record) -> use_queue(Record, [configure]) end,
    Method#'queue.declare'{arguments = change_declaration(Name, Arguments, Vhost, Use)};
change_method(#'queue.delete'{queue = Name, if_unused = IfUnused, if_empty = IfEmpty} = Method, Vhost)
  when IfUnused; IfEmpty ->
    maybe
        {ok, Record} ?= find_converted(Name, Vhost),
        false ?= warren_replication_permissions:is_refused(Record, configure),
        case warren_replication_usage:read(Record) of
            #{consumers := [_ | _]} when IfUnused ->
                throw({refuse, precondition_failed, "~ts in use", Record});
            #{ready := Ready} when IfEmpty, Ready > 0 ->
                throw({refuse, precondition_failed, "~ts not empty", Record});
            #{} when IfEmpty ->
                {resource, _, _, Own} = amqqueue:get_name(Record),
                has_unrestored(Vhost, Own)
                    andalso throw({refuse, precondition_failed, "~ts not empty", Record}),
                %% A lost region may have messages of which the application knows nothing.
                warren_replication_tracer:spare([Vhost, Own]),
                Method#'queue.delete'{if_unused = false, if_empty = false};
            #{} -> Method#'queue.delete'{if_unused = false}
        end
    else
        _ -> Method
    end;
change_method(#'basic.consume'{queue = Asked, arguments = Given} = Method, Vhost) ->
    User = warren_replication_permissions:read_username(),
    {Name, Arguments} = warren_replication_parking:admit_consumer(Vhost, User, {Asked, Given}),
    change_consumer(Method#'basic.consume'{queue = Name, arguments = Arguments}, Vhost);
change_method(#'basic.get'{queue = Name, no_ack = false} = Method, Vhost) ->
    _ = maybe
            {ok, Record} ?= find_converted(Name, Vhost),
            warren_replication_timeouts:apply_defaults(Record)
        end,
    Method;
change_method(Method, Vhost)
  when element(1, Method) =:= 'confirm.select'; Method =:= {'tx.select'}; Method =:= {'tx.commit'} ->
    warren_replication_publishers:note_method(element(1, Method), Vhost),
    Method;
change_method(Method, _) -> Method.

-spec has_unrestored(binary(), binary()) -> boolean().
has_unrestored(Vhost, Name) ->
    lists:member({Vhost, Name},
                 [{Of, Named} || #{} = Config <- [warren_replication_config:read()],
                                 Source <- warren_replication_discards:list_sources(Config),
                                 _ := #{vhost := Of, name := Named, count := Count} = Queue
                                     <- warren_replication_store:inspect(list_work, [Source, all]),
                                 Count > 0, not is_map_key(aside, Queue)]).

-spec change_consumer(#'basic.consume'{}, binary()) -> #'basic.consume'{}.
change_consumer(#'basic.consume'{queue = Name, exclusive = IsExclusive, arguments = Given} = Method, Vhost) ->
    maybe
        {ok, Record} ?= find_converted(Name, Vhost),
        false ?= warren_replication_permissions:is_refused(Record, read),
        case admit_consumer(Record, IsExclusive) of
            {ok, Added} -> Method#'basic.consume'{arguments = Added ++ Given};
            in_use -> throw({refuse, access_refused, "~ts in exclusive use", Record})
        end
    else
        _ -> Method
    end.

%% Prepares a queue for a consumer that may read it, and returns the arguments that the consumer gets.
-spec admit_consumer(Record :: tuple(), IsExclusive :: boolean()) -> {ok, arguments()} | in_use.
admit_consumer(Record, IsExclusive) ->
    case warren_replication_conversion:is_converted(amqqueue:get_arguments(Record)) of
        true ->
            warren_replication_timeouts:apply_defaults(Record),
            warren_replication_usage:admit_consumer(Record, IsExclusive);
        false -> {ok, []}
    end.

%% Returns the arguments with which a durable queue is declared. Use gets a converted queue that exists.
-spec change_declaration(binary(), arguments(), binary(), fun((tuple()) -> ok)) -> arguments().
change_declaration(Name, Arguments, Vhost, Use) ->
    Changed = change_arguments(Name, Arguments, Vhost, Use),
    warren_replication_priorities:note_queue(Vhost, Changed),
    Changed.

-spec change_arguments(binary(), arguments(), binary(), fun((tuple()) -> ok)) -> arguments().
change_arguments(Name, Arguments, Vhost, Use) ->
    Intent = warren_replication_conversion:read_intent(Arguments),
    Found = case find_queue(Name, Vhost) of
                {rabbit_quorum_queue, Used} when Intent =/= other ->
                    Use(Used),
                    %% It may have been expiring at that moment.
                    find_queue(Name, Vhost);
                Other -> Other
            end,
    case Found of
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
        Config ->
            warren_replication_config:is_converting(Vhost, Config)
                andalso warren_replication_config:is_queue_included(Vhost, Name, Config)
    end.

%% The broker names no quorum queue, and one would take reject-publish-dlx for drop-head.
-spec convert_new_queue(binary(), binary(), arguments()) -> arguments().
convert_new_queue(_, <<>>, Arguments) -> warren_replication_conversion:keep_classic(Arguments);
convert_new_queue(Vhost, Name, Arguments) ->
    Resource = to_resource(Name, Vhost),
    Record = amqqueue:new(Resource, none, true, false, none, [], Vhost, #{}, rabbit_quorum_queue),
    case rabbit_policy:get(<<"overflow">>, rabbit_policy:set(Record)) of
        <<"reject-publish-dlx">> -> warren_replication_conversion:keep_classic(Arguments);
        _ ->
            warren_replication_usage:await_rival(Resource),
            warren_replication_conversion:convert(Arguments)
    end.

%% Does what declaring a classic queue does: it returns once the queue runs, and renews x-expires.
-spec use_queue(tuple(), [configure | write | read]) -> ok.
use_queue(Record, Permissions) ->
    warren_replication_usage:await_start(Record),
    case warren_replication_expiry:find_expiry(Record) of
        undefined -> ok;
        Expiry ->
            Renew = fun() -> warren_replication_renewals:renew(Record, Expiry) end,
            warren_replication_permissions:run_if_permitted(Renew, Record, Permissions)
    end.

-spec find_converted(binary(), binary()) -> {ok, tuple()} | none.
find_converted(Name, Vhost) ->
    maybe
        {rabbit_quorum_queue, Record} ?= find_queue(Name, Vhost),
        true ?= warren_replication_conversion:is_converted(amqqueue:get_arguments(Record)),
        {ok, Record}
    else
        _ -> none
    end.

-spec find_queue(binary(), binary()) -> none | {module(), tuple()}.
find_queue(Name, Vhost) ->
    case rabbit_amqqueue:lookup(to_resource(Name, Vhost)) of
        {ok, Record} -> {amqqueue:get_type(Record), Record};
        {error, not_found} -> none
    end.

%% RabbitMQ drops line breaks from a name.
-spec to_resource(binary(), binary()) -> tuple().
to_resource(Name, Vhost) ->
    rabbit_misc:r(Vhost, queue, << <<Byte>> || <<Byte>> <= Name, Byte =/= $\n, Byte =/= $\r >>).
