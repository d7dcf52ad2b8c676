%% Which revision of the stack the region has (warren_topology_revision), for the commands to compare.
-module(warren_agent_revision).

-behaviour(warren_agent_worker).

-export([measure/1]).

%% Returns null while that is unknown, and in a region that has recorded none.
-spec measure(warren_agent_worker:context()) -> null | #{binary() => term()}.
measure(#{broker := Broker}) ->
    maybe
        {ok, Text} ?= warren_agent_parameter:read(Broker, warren_revision),
        #{<<"v">> := 1} = Record ?= warren_agent_parameter:decode_json(Text),
        maps:with([<<"digest">>, <<"serial">>, <<"time">>, <<"regions">>, <<"applied">>], Record)
    else
        {error, _} -> warren_agent_worker:last_measurement(?MODULE, null);
        _ -> null
    end.
