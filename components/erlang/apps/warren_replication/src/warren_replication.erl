%% A RabbitMQ plugin that replicates quorum queues and streams between regions, and what the agent calls.
%%
%% Each region gets the messages of every other region's queues (warren_replication_receiver, _sender), and
%% keeps them in a Raft log of its own (_store). A region that takes over another one's traffic puts them into
%% its queues (_restore), and the other region then deletes its own (_release). The agent decides when.
%% README.md has the design.
-module(warren_replication).

-behaviour(application).
-behaviour(supervisor).

-export([start/2, stop/1, init/1, direct/1, fence_users/1, install_interceptors/0]).

%% Other plugins' listeners may open before this one starts.
-rabbit_boot_step({?MODULE, [{description, "warren's interceptors"},
                             {mfa, {?MODULE, install_interceptors, []}}, {requires, recovery},
                             {enables, routing_ready}]}).

%% Milliseconds; less than the agent waits.
-define(TIMEOUT, 1200).
-define(INTERCEPTORS,
        [warren_replication_order, warren_replication_priorities, warren_replication_publishers]).

-spec start(application:start_type(), term()) -> {ok, pid()} | {error, term()}.
start(_, _) ->
    ok = warren_replication_members:start_system(),
    warren_replication_messages:load_atoms(),
    warren_replication_amqp:load_client(),
    install_interceptors(),
    case supervisor:start_link({local, ?MODULE}, ?MODULE, []) of
        {ok, Supervisor} -> {ok, Supervisor};
        Other -> {error, Other}
    end.

-spec stop(term()) -> ok.
stop(_) ->
    %% A broker that shuts down stops its plugins before its connections, which must not confirm at once then.
    case warren_replication_sync_config:read() of
        none -> uninstall_interceptors();
        _ -> ok
    end,
    warren_replication_logins:uninstall(),
    warren_replication_members:stop_system().

-spec install_interceptors() -> ok.
install_interceptors() ->
    ok = code:ensure_modules_loaded(?INTERCEPTORS),
    Installed = persistent_term:get(message_interceptors, []),
    rabbit_msg_interceptor:add([{Module, #{}} || Module <- ?INTERCEPTORS] -- Installed),
    warren_replication_logins:install(),
    warren_replication_logins:add_guard(fun warren_replication_users:is_fenced/1),
    warren_replication_stomp_queues:install(),
    warren_replication_methods:install().

-spec uninstall_interceptors() -> ok.
uninstall_interceptors() ->
    rabbit_msg_interceptor:remove([{Module, #{}} || Module <- ?INTERCEPTORS]),
    warren_replication_dead_end:uninstall(),
    warren_replication_stomp_queues:uninstall(),
    warren_replication_methods:uninstall().

-spec init([]) -> {ok, {supervisor:sup_flags(), [supervisor:child_spec()]}}.
init([]) ->
    {ok, {#{intensity => 100, period => 1},
          [#{id => coordinator, start => {warren_replication_coordinator, start_link, []}}]}}.

%% Says what the region has to do for the next seconds, and returns the state of its replicas. It can be
%% called in any broker of the region, and raises while the store has no leader.
-spec direct(warren_replication_status:directive()) -> warren_replication_status:report().
direct(Directive) ->
    {_, Node} = warren_replication_store:leader(),
    erpc:call(Node, warren_replication_status, direct, [Directive], ?TIMEOUT).

%% Lets the users that the stack does not declare connect, or keeps them out. Returns their names.
-spec fence_users(open | closed) -> [binary()].
fence_users(State) -> warren_replication_users:fence(State).
