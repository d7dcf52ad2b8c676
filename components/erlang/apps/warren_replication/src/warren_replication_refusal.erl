%% Knows, on each broker, which synchronous queues refuse messages. The synchronizer says so at each tick.
%%
%% A refusal only spares publishers a wait and a duplicate. No confirm depends on it: a message that passes
%% here by mistake is held by warren_replication_confirms like any other.
-module(warren_replication_refusal).

-export([run/1, announce/1, read_gate/0, find_refusing/2]).

-export_type([gate/0]).

%% The synchronous queues that refuse: none, all, or these.
-type gate() :: open | all | [Name :: tuple()].

%% Milliseconds.
-define(TIMEOUT, 2000).

-spec run(warren_replication_config:config()) -> no_return().
run(#{synchronous := #{timeout := Timeout}}) ->
    ?MODULE = ets:new(?MODULE, [named_table, {read_concurrency, true}]),
    true = register(?MODULE, self()),
    follow_gate(max(?TIMEOUT, Timeout div 2)).

%% Without a synchronizer no confirm is released, so its silence shuts the gate.
-spec follow_gate(pos_integer()) -> no_return().
follow_gate(Patience) ->
    Gate = receive
               {gate, Announced} -> Announced
           after Patience -> all
           end,
    true = ets:insert(?MODULE, {gate, Gate}),
    follow_gate(Patience).

-spec announce(gate()) -> ok.
announce(Gate) ->
    _ = [erlang:send({?MODULE, Node}, {gate, Gate}, [noconnect, nosuspend])
         || Node <- nodes([this, visible])],
    ok.

-spec read_gate() -> gate().
read_gate() ->
    try
        ets:whereis(?MODULE) =/= undefined andalso ets:lookup_element(?MODULE, gate, 2, open)
    of
        false -> open;
        Gate -> Gate
    catch
        %% The table has just ended with its worker.
        error:badarg -> open
    end.

%% Returns the queues that a message may reach and that refuse it. While the gate is open, it costs a lookup.
-spec find_refusing(binary(), Message :: tuple()) -> [Name :: tuple()].
find_refusing(Vhost, Message) ->
    Gate = read_gate(),
    case Gate =/= open andalso warren_replication_sync_config:read() of
        #{} = Config ->
            [Name || warren_replication_config:is_vhost_synchronous(Vhost, Config),
                     Target <- warren_replication_routes:list_targets(Vhost, Message),
                     #{type := quorum} <- [warren_replication_queues:find(Vhost, Target)],
                     Name <- [rabbit_misc:r(Vhost, queue, Target)],
                     Gate =:= all orelse lists:member(Name, Gate),
                     warren_replication_config:is_synchronous(Name, Config)];
        _ -> []
    end.
