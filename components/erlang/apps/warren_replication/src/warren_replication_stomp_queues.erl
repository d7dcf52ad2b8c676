%% Gives STOMP clients converted queues in RabbitMQ 4.4, as warren_replication_methods does in 4.3.
%%
%% 4.4 declares their queues without a channel, and has no hook there. A new queue could then be classic and
%% not replicated, and a converted one would refuse its client's declaration for other arguments. So three
%% calls of RabbitMQ's STOMP processor are led through this module.
-module(warren_replication_stomp_queues).

-export([install/0, uninstall/0, build_processor/0]).
%% Called by the processor, in the place of RabbitMQ's functions of these names.
-export([augment_declare_args/5, new/9, basic_consume/12]).

-type arguments() :: warren_replication_conversion:arguments().

-define(PROCESSOR, rabbit_stomp_processor).
-define(FILE_NAME, "redirected by warren").

-spec install() -> ok.
install() ->
    maybe
        {ok, _} ?= application:get_key(rabbitmq_stomp, vsn),
        false ?= is_installed(),
        {ok, Beam} ?= build_processor(),
        {module, _} = code:load_binary(?PROCESSOR, ?FILE_NAME, Beam)
    end,
    ok.

-spec uninstall() -> ok.
uninstall() ->
    _ = is_installed() andalso code:soft_purge(?PROCESSOR) andalso code:load_file(?PROCESSOR),
    ok.

-spec is_installed() -> boolean().
is_installed() -> code:is_loaded(?PROCESSOR) =:= {file, ?FILE_NAME}.

%% Returns `unneeded` if STOMP declares by a channel, and `unknown` if it does so in yet another way.
-spec build_processor() -> {ok, binary()} | unneeded | unknown.
build_processor() ->
    {_, Beam, _} = code:get_object_code(?PROCESSOR),
    Imports = warren_replication_imports:read(Beam),
    Calls = warren_replication_series:list_stomp_calls(),
    case {Calls -- Imports, lists:keymember(amqp_channel, 1, Imports)} of
        {[], _} -> {ok, warren_replication_imports:redirect(Beam, Calls, ?MODULE)};
        {_, true} -> unneeded;
        {_, false} -> unknown
    end.

%% The vhost's default type would hide that the client has named none. new/9 adds it, and knows the name.
-spec augment_declare_args(binary(), boolean(), boolean(), boolean(), arguments()) -> arguments().
augment_declare_args(_, _, _, _, Arguments) -> Arguments.

-spec new(tuple(), none, boolean(), boolean(), none | pid(), arguments(), binary(), map(), module()) ->
          tuple().
new({resource, _, _, Name} = Queue, Pid, Durable, AutoDelete, Owner, Given, Vhost, Options, _) ->
    Changed = case {Durable, AutoDelete, Owner} of
                  {true, false, none} ->
                      Use = fun warren_replication_usage:await_start/1,
                      try warren_replication_methods:change_declaration(Name, Given, Vhost, Use)
                      catch _:Reason:Stack -> warren_replication_faults:fall_back(Given, Reason, Stack)
                      end;
                  _ -> Given
              end,
    Arguments = rabbit_amqqueue:augment_declare_args(Vhost, Durable, is_pid(Owner), AutoDelete, Changed),
    amqqueue:new(Queue, Pid, Durable, AutoDelete, Owner, Arguments, Vhost, Options,
                 rabbit_amqqueue:get_queue_type(Arguments)).

-spec basic_consume(tuple(), boolean(), pid(), none, false, integer(), binary(), boolean(), arguments(),
                    undefined, binary(), term()) -> tuple().
basic_consume(Record, NoAck, Pid, Limiter, IsLimited, Prefetch, Tag, IsExclusive, Given, Ok, User, Queues) ->
    case try warren_replication_methods:admit_consumer(Record, IsExclusive)
         catch _:Reason:Stack -> warren_replication_faults:fall_back({ok, []}, Reason, Stack)
         end of
        {ok, Added} ->
            %% A queue takes a consumer's timeouts from this record.
            {ok, Current} = rabbit_amqqueue:lookup(amqqueue:get_name(Record)),
            rabbit_amqqueue:basic_consume(Current, NoAck, Pid, Limiter, IsLimited, Prefetch, Tag, IsExclusive,
                                          Added ++ Given, Ok, User, Queues);
        in_use -> {error, access_refused, "~ts in exclusive use", [rabbit_misc:rs(amqqueue:get_name(Record))]}
    end.
