%% The time of the last successful drill, which `warren drill` stores in the brokers of both of its regions.
-module(warren_agent_drills).

-behaviour(warren_agent_worker).

-export([measure/1]).

%% Seconds since 1970; 0 if there was none.
-spec measure(warren_agent_worker:context()) -> non_neg_integer() | unknown.
measure(#{broker := Broker}) ->
    %% Only fenced regions can be drilled.
    Fenced = warren_agent_node:is_active() andalso is_map(warren_agent_config:fence_config()),
    case Fenced andalso warren_agent_broker_store:read_drill_time(Broker) of
        false -> unknown;
        {ok, Time} -> Time;
        {error, Reason} ->
            warren_agent_log:failure(?MODULE, unknown, "the last drill's time is unknown: ~ts",
                                     [warren_agent_reasons:describe(Reason)]),
            unknown
    end.
