%% The role of an observer: a third region that is linked with each region that can be primary.
%%
%% It is not fenced. It remembers the highest role that it has heard, and tells that to a primary whose
%% brokers have all restarted (warren_agent_role).
-module(warren_agent_role_observer).

-export([update_role/2]).

%% Stores the highest role, and returns what the region's messages say; unknown until it has a role.
-spec update_role(warren_agent_broker:broker(), binary()) ->
          unknown | #{region := binary(), role := warren_agent_role:role(), reachable := false,
                      boot := binary()}.
update_role(Broker, Region) ->
    maybe
        {ok, Stored} ?= warren_agent_broker_store:read_role(Broker),
        %% An atom is less than any role.
        {_, _} = Role ?=
            lists:max([Stored | [Told || _ := #{role := Told} <- warren_agent_role_sync:last_messages()]]),
        ok ?= if Role =:= Stored -> ok;
                 true -> warren_agent_broker_store:raise_role(Broker, Stored, Role)
              end,
        #{region => Region, role => Role, reachable => false, boot => <<>>}
    else
        none -> unknown;
        {error, Reason} ->
            warren_agent_log:failure(warren_agent_role_sync, observer, "the role can't be stored: ~ts",
                                     [warren_agent_reasons:describe(Reason)]),
            unknown
    end.
