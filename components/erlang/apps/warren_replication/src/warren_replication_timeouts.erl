%% Gives a converted queue the timeouts of a classic one: a consumer may hold a message for any time, and
%% loses it as soon as its broker is gone. A policy or an argument that sets either timeout stays in force.
%%
%% Only a queue's arguments and policies reach basic.get. Stored queues lack such arguments, and their
%% declarations would fail. So the keys go into the record's copy of its operator policy, which is
%% neither compared nor exported. RabbitMQ resets that copy when a policy of the vhost changes.
-module(warren_replication_timeouts).

-export([apply_defaults/1]).

%% The contract of update/3 lacks its errors, and that of set_operator_policy/2 the lists that RabbitMQ sets.
-dialyzer({nowarn_function, [apply_defaults/1, add_missing/1]}).

%% Milliseconds. A quorum queue computes with its consumer timeout, so that is ten years.
-define(DEFAULTS, [{<<"consumer-timeout">>, 315_360_000_000}, {<<"consumer-disconnected-timeout">>, 0}]).
%% Milliseconds.
-define(TIMEOUT, 5000).

%% A channel calls it before it consumes or gets a message.
-spec apply_defaults(Record :: tuple()) -> ok.
apply_defaults(Record) ->
    Name = amqqueue:get_name(Record),
    case list_missing(Record) =/= []
        andalso rabbit_amqqueue:update(Name, fun add_missing/1, #{timeout => ?TIMEOUT}) of
        {error, Reason} ->
            logger:warning("warren_replication: ~ts keeps the consumer timeouts of a quorum queue: ~0tp",
                           [rabbit_misc:rs(Name), Reason]);
        _ -> ok
    end.

-spec add_missing(tuple()) -> tuple().
add_missing(Record) ->
    Policy = case amqqueue:get_operator_policy(Record) of
                 undefined -> [{name, none}];
                 Matched -> Matched
             end,
    Definition = rabbit_data_coercion:to_proplist(proplists:get_value(definition, Policy, [])),
    Added = lists:keystore(definition, 1, Policy, {definition, list_missing(Record) ++ Definition}),
    amqqueue:set_operator_policy(Record, Added).

-spec list_missing(tuple()) -> [{binary(), non_neg_integer()}].
list_missing(Record) ->
    [Default || {Key, _} = Default <- ?DEFAULTS,
                rabbit_queue_type_util:args_policy_lookup(Key, fun min/2, Record) =:= undefined].
