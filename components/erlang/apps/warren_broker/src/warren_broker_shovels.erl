%% Holds a broker's boot until the other brokers run the shovels that they own.
%%
%% Since RabbitMQ 4.3.3, a broker without a majority stops its shovels, and stays their owner. A broker that
%% returns meets such a shovel, and its boot fails with `already_present`. That ends the majority before the
%% owner looks again, so the next boot fails as well.
-module(warren_broker_shovels).

-export([start/0, await_owners/0]).

-define(PLUGIN, rabbitmq_shovel).
-define(SUPERVISOR, rabbit_shovel_dyn_worker_sup_sup).
%% Milliseconds. An owner looks every 30 seconds.
-define(INTERVAL, 250).
-define(TIMEOUT, 90_000).

%% After the recovery, so that the queues have their majority meanwhile.
-rabbit_boot_step({?MODULE, [{description, "warren's wait for stopped shovels"},
                             {mfa, {?MODULE, await_owners, []}}, {requires, notify_cluster}]}).

%% RabbitMQ runs only the boot steps of its plugins, so this module is loaded as one of a plugin's.
-spec start() -> ok | {error, term()}.
start() ->
    {ok, [{application, ?PLUGIN, Keys}]} = file:consult(code:where_is_file(atom_to_list(?PLUGIN) ++ ".app")),
    Modules = [?MODULE | proplists:get_value(modules, Keys)],
    application:load({application, ?PLUGIN, lists:keystore(modules, 1, Keys, {modules, Modules})}).

-spec await_owners() -> ok.
await_owners() ->
    case count_stopped() of
        0 -> ok;
        Count ->
            logger:notice("warren: this broker waits until the others run ~b stopped shovel(s) again", [Count]),
            await_owners(erlang:monotonic_time(millisecond) + ?TIMEOUT)
    end.

-spec await_owners(Until :: integer()) -> ok.
await_owners(Until) ->
    timer:sleep(?INTERVAL),
    case count_stopped() > 0 andalso erlang:monotonic_time(millisecond) < Until of
        true -> await_owners(Until);
        false -> ok
    end.

-spec count_stopped() -> non_neg_integer().
count_stopped() ->
    length([Name || Shovel <- rabbit_runtime_parameters:list_component(<<"shovel">>),
                    #{vhost := Vhost, name := Name} <- [maps:from_list(Shovel)], is_stopped({Vhost, Name})]).

%% RabbitMQ itself takes over the shovel of an owner that is gone.
-spec is_stopped({Vhost :: binary(), Name :: binary()}) -> boolean().
is_stopped(Id) ->
    try
        {ok, Owner} = rabbit_db_msup:find_mirror(?SUPERVISOR, Id),
        true = lists:member(node(Owner), nodes()),
        not lists:keymember(Id, 1, supervisor:which_children(mirrored_supervisor:child(Owner, delegate)))
    catch
        _:_ -> false
    end.
