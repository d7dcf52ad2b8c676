%% What differs between the series of RabbitMQ that the plugin runs on, 4.3 and 4.4. During an upgrade a
%% cluster has brokers of both, and then runs 4.4 with what 4.3 has stored.
-module(warren_replication_series).

-export([read_global/1, has_new_flag/0, name_written_parameter/1, is_known_queue_version/1,
         list_annotations/0, list_hashes/0, list_stomp_calls/0, list_counted_protocols/1,
         read_delivery_time/1]).

-define(FLAG, 'rabbitmq_4.4.0').

%% Returns a global parameter's value. Its key is an atom until the feature flag of 4.4 is on, and then a
%% binary (warren_replication_rekeying). It stays one if enabling the flag fails at its very end.
-spec read_global(atom()) -> not_found | term().
read_global(Name) ->
    maybe
        not_found ?= rabbit_runtime_parameters:value_global(Name),
        %% 4.3 knows neither the flag nor such a key.
        true ?= rabbit_feature_flags:get_stability(?FLAG) =/= undefined orelse not_found,
        rabbit_runtime_parameters:value_global(atom_to_binary(Name))
    end.

%% Says whether the feature flag of 4.4 is on.
-spec has_new_flag() -> boolean().
has_new_flag() -> rabbit_feature_flags:is_enabled(?FLAG, non_blocking) =:= true.

%% Returns when a message that is delayed in a queue of 4.4 is due, in milliseconds since 1970; else 0.
-spec read_delivery_time(Message :: tuple()) -> integer().
read_delivery_time(Message) ->
    case mc:get_annotation(dt, Message) of undefined -> 0; Time -> Time end.

%% Returns the name of the global parameter that a command in Khepri's log writes. Pure.
-spec name_written_parameter(Command :: term()) -> none | binary().
name_written_parameter({put, Path, _, _}) -> name_parameter(Path);
name_written_parameter({put_v, {put_v1, Path, _, _, _}, _}) -> name_parameter(Path);
name_written_parameter(_) -> none.

%% A compare-and-swap ends with a condition: the name, and the value that is expected.
-spec name_parameter(Path :: term()) -> none | binary().
name_parameter([Root, runtime_params, {if_all, [Name | _]}]) -> name_parameter([Root, runtime_params, Name]);
name_parameter([_, runtime_params, Name]) when is_atom(Name) -> atom_to_binary(Name);
name_parameter([_, runtime_params, <<Name/binary>>]) -> Name;
name_parameter(_) -> none.

%% Says whether a version of rabbit_fifo has the layouts that warren_replication_fifo reads. Version 9, of 4.4,
%% only adds fields at the ends of records. Pure.
-spec is_known_queue_version(non_neg_integer()) -> boolean().
is_known_queue_version(Version) -> Version =:= 8 orelse Version =:= 9.

%% Returns the annotations of a message with which a quorum queue computes. `dt` is the delivery time of 4.4.
%% It stands here also so that 4.3 has the atom, and can decode such a message. Pure.
-spec list_annotations() -> [atom()].
list_annotations() -> [ttl, delivery_count, dt].

%% Returns the algorithms of password hashes that all brokers of this region know.
-spec list_hashes() -> [module()].
list_hashes() ->
    Older = [rabbit_password_hashing_sha256, rabbit_password_hashing_sha512, rabbit_password_hashing_md5],
    case has_new_flag() of
        true -> [rabbit_password_hashing_pbkdf2_sha256 | Older];
        false -> Older
    end.

%% Returns the calls by which STOMP declares and consumes queues in 4.4. In 4.3 it has a channel. Pure.
-spec list_stomp_calls() -> [mfa()].
list_stomp_calls() ->
    [{rabbit_amqqueue, augment_declare_args, 5}, {amqqueue, new, 9}, {rabbit_amqqueue, basic_consume, 12}].

%% Returns the names under which RabbitMQ counts the deliveries of an interceptor's protocol. Pure.
-spec list_counted_protocols(atom()) -> [atom()].
list_counted_protocols(stomp) -> ['STOMP 1.0', 'STOMP 1.1', 'STOMP 1.2'];
list_counted_protocols(Protocol) -> [Protocol].
