-module(warren_rollout_causes_tests).

-include_lib("eunit/include/eunit.hrl").

-define(OBJECT, #{<<"metadata">> => #{<<"uid">> => <<"1">>}}).
-define(UNBOUND, #{why => <<"pod has unbound immediate PersistentVolumeClaims">>}).
-define(NO_CLASS, {'ProvisioningFailed', 'storageclass.storage.k8s.io "fast" not found'}).

%% Events are given from the earliest to the latest.
find_cause(Broker, ClaimPhase, Events) ->
    Items = [#{reason => Reason, message => Message} || {Reason, Message} <- Events],
    Answer = maps:merge(?OBJECT, #{status => #{phase => ClaimPhase}, items => Items}),
    Request = fun(get, _, none) -> {200, iolist_to_binary(json:encode(Answer))} end,
    Usual = #{name => <<"rabbitmq-0">>, pod => ?OBJECT, phase => stuck, why => <<"away">>},
    warren_rollout_causes:find_cause(maps:merge(Usual, Broker), ?OBJECT, "shop", Request).

a_missing_class_is_named_and_lasts_test() ->
    ?assertMatch({lasting, <<"it has no volume: storageclass.storage.k8s.io \"fast\" not found; correct "
                             "`storage_class`", _/binary>>}, find_cause(?UNBOUND, 'Pending', [?NO_CLASS])).

a_class_that_has_come_meanwhile_fails_nothing_test() ->
    ?assertMatch({passing, _}, find_cause(?UNBOUND, 'Pending', [?NO_CLASS, {'Provisioning', soon}])),
    ?assertMatch({passing, _}, find_cause(#{}, 'Pending', [?NO_CLASS])).

a_cluster_without_a_default_class_is_told_the_argument_test() ->
    ?assertEqual({passing, <<"it has no volume: none is set; name a class in `storage_class`">>},
                 find_cause(?UNBOUND, 'Pending', [{'FailedBinding', 'none is set'}])).

the_schedulers_reason_gets_its_argument_test() ->
    ?assertEqual({passing, <<"1 Insufficient memory; add a node, or lower `resources.memory`">>},
                 find_cause(#{why => <<"1 Insufficient memory.">>}, 'Pending', [])).

a_pod_that_kubernetes_refuses_has_the_reason_test() ->
    ?assertEqual({passing, <<"away: quota">>}, find_cause(#{pod => #{}}, 'Bound', [{'FailedCreate', quota}])).

a_starting_broker_has_a_cause_only_while_a_mount_fails_test() ->
    Failed = {'FailedMount', secret},
    ?assertEqual({passing, <<"secret">>}, find_cause(#{phase => starting}, 'Bound', [Failed])),
    ?assertEqual(none, find_cause(#{phase => starting}, 'Bound', [Failed, {'Started', started}])).
