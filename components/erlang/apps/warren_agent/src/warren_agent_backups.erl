%% The time of the region's last successful backup, which the backup stores in its brokers.
-module(warren_agent_backups).

-behaviour(warren_agent_worker).

-export([measure/1]).

%% Returns the times of the last backup and of the last one that found a gap, in seconds since 1970; 0 if
%% there was none.
-spec measure(warren_agent_worker:context()) -> #{time := integer(), gap := term()} | unknown.
measure(#{broker := Broker}) ->
    #{backup := HasBackups} = warren_agent_config:current(),
    case HasBackups andalso warren_agent_node:is_active()
        andalso warren_agent_broker_store:read_backup_times(Broker) of
        false -> unknown;
        {ok, Times} -> Times;
        {error, Reason} ->
            warren_agent_log:failure(?MODULE, unknown, "the last backup's time is unknown: ~ts",
                                     [warren_agent_reasons:describe(Reason)]),
            unknown
    end.
