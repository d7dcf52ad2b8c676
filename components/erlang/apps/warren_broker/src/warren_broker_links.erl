%% Holds a broker's boot until the other brokers run the shovels and federation links that they own.
%%
%% Since RabbitMQ 4.3.3, a broker without a majority stops its links, and stays their owner. A broker that
%% returns meets such a link as `already_present`. Federation then deletes the link for good. A shovel fails
%% the boot, which ends the majority before the owner looks again, so the next boot fails as well.
-module(warren_broker_links).

-export([start/0, await_owners/1]).

-type kind() :: federation | shovel.

-define(PLUGIN, rabbitmq_shovel).
-define(SHOVELS, rabbit_shovel_dyn_worker_sup_sup).
-define(FEDERATION, [rabbit_federation_exchange_link_sup_sup, rabbit_federation_queue_link_sup_sup]).
%% Milliseconds. An owner looks every 30 seconds, and 2 seconds after another broker's supervisor has started.
-define(INTERVAL, 250).
-define(TIMEOUT, 90_000).

%% Queues ask for their links in the recovery, and exchanges after the recovery.
-rabbit_boot_step({warren_federation_owners,
                   [{description, "warren's wait for stopped federation links"},
                    {mfa, {?MODULE, await_owners, [federation]}},
                    {requires, [rabbit_exchange_federation_supervisor, rabbit_queue_federation_supervisor]},
                    {enables, recovery}]}).
%% After the recovery, so that the queues have their majority meanwhile.
-rabbit_boot_step({warren_shovel_owners,
                   [{description, "warren's wait for stopped shovels"},
                    {mfa, {?MODULE, await_owners, [shovel]}}, {requires, notify_cluster}]}).

-spec start() -> ok | {error, term()}.
start() -> warren_broker_boot:add_to_plugin(?MODULE, ?PLUGIN).

-spec await_owners(kind()) -> ok.
await_owners(Kind) ->
    case count_stopped(Kind) of
        0 -> ok;
        Count ->
            logger:notice("warren: this broker waits until the others run ~b stopped ~s link(s) again",
                          [Count, Kind]),
            await_owners(Kind, erlang:monotonic_time(millisecond) + ?TIMEOUT)
    end.

-spec await_owners(kind(), Until :: integer()) -> ok.
await_owners(Kind, Until) ->
    timer:sleep(?INTERVAL),
    case count_stopped(Kind) > 0 andalso erlang:monotonic_time(millisecond) < Until of
        true -> await_owners(Kind, Until);
        false -> ok
    end.

-spec count_stopped(kind()) -> non_neg_integer().
count_stopped(Kind) -> length([Id || {Supervisor, Id} <- list_links(Kind), is_stopped(Supervisor, Id)]).

-spec list_links(kind()) -> [{Supervisor :: module(), Id :: term()}].
list_links(shovel) ->
    [{?SHOVELS, {Vhost, Name}} || Shovel <- rabbit_runtime_parameters:list_component(<<"shovel">>),
                                  #{vhost := Vhost, name := Name} <- [maps:from_list(Shovel)]];
list_links(federation) ->
    [AnyName, AnyPath] = khepri_path:from_string("/*/**"),
    Pattern = rabbit_db_msup:khepri_mirrored_supervisor_path(AnyName, AnyPath),
    [Link || {ok, Records} <- [rabbit_khepri:get_many(Pattern)],
             _ := {mirrored_sup_childspec, {Supervisor, Id} = Link, _, _} <- Records,
             lists:member(Supervisor, ?FEDERATION), is_declared(element(2, Id))].

%% A link's record can outlive its exclusive queue, and that link never runs again.
-spec is_declared({resource, binary(), exchange | queue, binary()}) -> boolean().
is_declared({resource, _, exchange, _} = Name) -> rabbit_exchange:exists(Name);
is_declared({resource, _, queue, _} = Name) -> rabbit_amqqueue:exists(Name).

%% RabbitMQ itself takes over the link of an owner that is gone.
-spec is_stopped(Supervisor :: module(), Id :: term()) -> boolean().
is_stopped(Supervisor, Id) ->
    try
        {ok, Owner} = rabbit_db_msup:find_mirror(Supervisor, Id),
        true = lists:member(node(Owner), nodes()),
        not lists:keymember(Id, 1, supervisor:which_children(mirrored_supervisor:child(Owner, delegate)))
    catch
        _:_ -> false
    end.
