%% The fence inside a broker. It starts closed, before any listener; the agent opens it and extends its lease.
%% When the lease ends it closes by itself, whatever has become of the agent, as Patroni's watchdog does.
%%
%% Its modules are compiled into the plugin warren_replication, and RabbitMQ starts it as a boot step.
-module(warren_watchdog).

-behaviour(gen_server).

-rabbit_boot_step({?MODULE, [{description, "warren's fence"},
                             {mfa, {rabbit_sup, start_restartable_child, [?MODULE]}},
                             {requires, pre_flight}]}).

-export([describe/0, order/1]).
-export([start_link/0, init/1, handle_call/3, handle_cast/2, handle_info/2]).

%% asked: the connections that were told to close at the last check.
-type server() :: #{state := warren_watchdog_state:state(), open := boolean(), asked := [pid()],
                    timer := reference()}.

%% Milliseconds between two checks, and so also until a connection that does not close is killed. It has to
%% be less than the lease's margin (warren_agent_lease).
-define(INTERVAL, 500).
%% Milliseconds; less than the agent waits.
-define(TIMEOUT, 900).

%% Returns warren_watchdog_state:describe/2, and whether RabbitMQ blocks publishers by an alarm.
-spec describe() -> map().
describe() ->
    Alarms = warren_replication_alarms:list_resources(),
    (gen_server:call(?MODULE, describe, ?TIMEOUT))#{alarm => Alarms =/= []}.

%% Returns once the order is in force.
-spec order(warren_watchdog_state:order()) -> ok.
order(Order) -> gen_server:call(?MODULE, {order, Order}, ?TIMEOUT).

-spec start_link() -> gen_server:start_ret().
start_link() -> gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

-spec init([]) -> {ok, server()}.
init([]) ->
    %% A broker that wakes up after a pause has to close before its connections run.
    _ = process_flag(priority, high),
    warren_watchdog_access:install(),
    Life = binary:encode_hex(crypto:strong_rand_bytes(8)),
    {ok, #{state => warren_watchdog_state:new(Life), open => false, asked => [],
           timer => erlang:send_after(?INTERVAL, self(), check)}}.

-spec handle_call(describe | {order, warren_watchdog_state:order()}, gen_server:from(), server()) ->
          {reply, term(), server()}.
handle_call(describe, _, #{state := State} = Server) ->
    {reply, warren_watchdog_state:describe(State, erlang:monotonic_time(millisecond)), Server};
handle_call({order, Order}, _, #{state := State} = Server) ->
    case warren_watchdog_state:apply_order(Order, State) of
        State -> {reply, ok, Server};
        Next -> {reply, ok, enforce(Server#{state := Next})}
    end.

-spec handle_cast(term(), server()) -> {noreply, server()}.
handle_cast(_, Server) -> {noreply, Server}.

-spec handle_info(term(), server()) -> {noreply, server()}.
handle_info(check, Server) ->
    Enforced = enforce(Server),
    %% In a process of its own: nothing may keep this one waiting.
    _ = spawn(warren_replication_alarms, unblock_shovels, []),
    {noreply, Enforced};
handle_info(_, Server) -> {noreply, Server}.

-spec enforce(server()) -> server().
enforce(#{state := #{exempt := Exempt} = State, open := Was, asked := Asked, timer := Timer} = Server) ->
    _ = erlang:cancel_timer(Timer),
    Now = erlang:monotonic_time(millisecond),
    Until = warren_watchdog_state:open_until(State),
    Open = warren_watchdog_state:is_before(Now, Until),
    warren_watchdog_access:admit(Open, Until, Exempt),
    _ = Open =:= Was orelse logger:notice("warren_watchdog: ~ts", [describe_change(Open, State)]),
    Wait = if Open, is_integer(Until) -> min(?INTERVAL, Until - Now); true -> ?INTERVAL end,
    Server#{open := Open, timer := erlang:send_after(Wait, self(), check),
            asked := if Open -> []; true -> warren_watchdog_access:close_connections(Asked) end}.

-spec describe_change(boolean(), warren_watchdog_state:state()) -> string().
describe_change(true, _) -> "open to applications";
describe_change(false, #{open := true}) -> "closed to applications, since the lease has ended";
describe_change(false, _) -> "closed to applications".
