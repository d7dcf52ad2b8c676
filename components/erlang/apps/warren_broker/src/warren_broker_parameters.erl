%% Lifts the limit of RabbitMQ 4.4 on the size of a global parameter, 128 KiB. `warren_declared` lists every
%% declared object, and would pass it at about 1,300 queues.
%%
%% The key can't stand in rabbitmq.conf: during an upgrade, brokers of 4.3 have the same file, and refuse it.
-module(warren_broker_parameters).

-export([start/0, lift_limit/0]).

%% Bytes; more than the management API takes in a request.
-define(MAX_VALUE_SIZE, 1 bsl 26).

-rabbit_boot_step({?MODULE, [{description, "room for warren's global parameters"},
                             {mfa, {?MODULE, lift_limit, []}}, {enables, recovery}]}).

-spec start() -> ok | {error, term()}.
start() -> warren_broker_boot:add_to_plugin(?MODULE, rabbitmq_management).

-spec lift_limit() -> ok.
lift_limit() ->
    Settings = application:get_env(rabbit, runtime_parameters, []),
    Global = [{max_value_size, ?MAX_VALUE_SIZE} | proplists:get_value(global, Settings, [])],
    application:set_env(rabbit, runtime_parameters, lists:keystore(global, 1, Settings, {global, Global})).
