%% Ends the process when new code was mounted. The container's shell then compiles and starts it.
-module(warren_agent_code).

-behaviour(warren_agent_worker).

-export([code_digest/1, start/1, tick/2, can_restart/5]).

%% Milliseconds that each agent gets for its restart, in turn; it begins in their first part.
-define(SLOT, 40_000).
-define(BEGINS_WITHIN, 10_000).

-spec start(warren_agent_worker:context()) -> binary().
start(#{files := #{code := Directory}}) -> code_digest(Directory).

-spec tick(binary(), warren_agent_worker:context()) -> binary().
tick(Digest, #{files := #{code := Directory}, broker := Broker, clock := Clock}) ->
    case code_digest(Directory) =/= Digest
        andalso can_restart(warren_agent_config:fence_config(), Broker,
                            map_get(running, warren_agent_node:status()),
                            list_heard(warren_agent_fence:status()), Clock()) of
        false -> Digest;
        true ->
            warren_agent_log:info("other code is there: it is started", []),
            init:stop(0),
            Digest
    end.

%% Returns the other voters that this region hears.
-spec list_heard(warren_agent_fence:status()) -> [binary()].
list_heard(#{peers := Peers}) -> [Region || Region := #{heard := true} <- Peers];
list_heard(_) -> [].

%% Says whether it is this agent's turn. If all restarted together, nobody would renew the lease. A region's
%% only agent takes the region's vote with it, so it takes turns with the other regions, and stays while the
%% voters that it hears are a majority only with it. Pure.
-spec can_restart(unknown | off | warren_agent_config:fence(), warren_agent_broker:broker(), [node()],
                  [binary()], integer()) -> boolean().
can_restart(#{automatic := _}, Broker, [_, _ | _] = Running, _, Now) -> has_turn(Broker, Running, Now);
can_restart(#{automatic := #{voters := Voters}, region := Region}, _, [_], Heard, Now) ->
    has_turn(Region, lists:sort(Voters), Now) andalso length(Heard) =/= length(Voters) div 2;
can_restart(_, _, _, _, _) -> true.

-spec has_turn(term(), [term(), ...], integer()) -> boolean().
has_turn(One, All, Now) ->
    lists:nth(1 + Now div ?SLOT rem length(All), All) =:= One andalso Now rem ?SLOT < ?BEGINS_WITHIN.

%% Hashes the names and the content of the packed modules, and which of them are current.
-spec code_digest(file:filename()) -> binary().
code_digest(Directory) ->
    Files = lists:sort(filelib:wildcard(filename:join(Directory, "{*.json.bz2.b64,current_archive}"))),
    crypto:hash(md5, term_to_binary([{filename:basename(File), file:read_file(File)} || File <- Files])).
