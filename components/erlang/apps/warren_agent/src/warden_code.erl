%% Ends the process when new code was mounted. The container's shell then compiles and starts it.
-module(warden_code).

-behaviour(warden_worker).

-export([code_digest/1, start/1, tick/2, can_restart/4]).

%% Milliseconds that each agent of a region gets for its restart, in turn; it begins in their first part.
-define(SLOT, 40_000).
-define(BEGINS_WITHIN, 10_000).

-spec start(warden_worker:context()) -> binary().
start(#{files := #{code := Directory}}) -> code_digest(Directory).

-spec tick(binary(), warden_worker:context()) -> binary().
tick(Digest, #{files := #{code := Directory}, broker := Broker, clock := Clock}) ->
    case code_digest(Directory) =/= Digest
        andalso can_restart(warden_config:fence_config(), Broker, map_get(running, warden_node:status()),
                            Clock()) of
        false -> Digest;
        true ->
            warden_log:info("other code is there: it is started", []),
            init:stop(0),
            Digest
    end.

%% Says whether it is this agent's turn. If all restarted together, nobody would renew the lease. Pure.
-spec can_restart(unknown | off | warden_config:fence(), warden_broker:broker(), [node()], integer()) ->
          boolean().
can_restart(#{automatic := _}, Broker, [_, _ | _] = Running, Now) ->
    Turn = lists:nth(1 + Now div ?SLOT rem length(Running), Running),
    Turn =:= Broker andalso Now rem ?SLOT < ?BEGINS_WITHIN;
can_restart(_, _, _, _) -> true.

%% Hashes the names and the content of all modules.
-spec code_digest(file:filename()) -> binary().
code_digest(Directory) ->
    Files = lists:sort(filelib:wildcard(filename:join(Directory, "*.erl"))),
    crypto:hash(md5, term_to_binary([{filename:basename(File), file:read_file(File)} || File <- Files])).
