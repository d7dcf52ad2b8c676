%% Runs the agent's own code in a broker of the test bed, one turn at a time.
%%
%% The test gives what the agents of other regions would tell: the role, and who is heard. Whether the region
%% opens, its journal and the plugin's directive are the agent's.
-module(warren_bed_agent).

-export([take_turn/2]).

%% Milliseconds for which the agent has been active: a region that it does not hear has long been silent.
-define(ACTIVE_FOR, 3_600_000).

%% Changes: what the test tells the plugin in spite of the agent.
take_turn(#{<<"region">> := Region, <<"sources">> := Sources} = Facts, Changes) ->
    warren_agent_cache:put(node, #{active => true}),
    warren_agent_cache:put(config, #{region => Region, copies => [],
                                     replication => #{sources => #{Name => #{} || Name <- Sources}}}),
    %% The last turn may be long ago.
    _ = warren_agent_replication:tick(0, build_context(fun(_) -> warren_bed:read_report() end)),
    #{open := IsOpen} = Status = decide_status(Facts),
    Memory = (maps:with([boot, since, settled, role, why], Status))
        #{opened => case Status of #{open := true, role := {Epoch, _}} -> Epoch; _ -> none end},
    warren_agent_cache:put(fence, Status),
    _ = warren_agent_promotion:tick(#{since => read_clock() - ?ACTIVE_FOR}, build_context(none)),
    Direct = fun(Directive) ->
                     put(directive, Directive),
                     _ = erpc:multicall(nodes(), warren_bed, direct, [{Directive, Memory}, Changes]),
                     put(report, warren_bed:direct({Directive, Memory}, Changes)),
                     get(report)
             end,
    _ = warren_agent_replication:tick(0, build_context(Direct)),
    Fenced = warren_agent_replication:fence_users(fun erlang:apply/3, if IsOpen -> open; true -> closed end),
    #{orders => base64:encode(term_to_binary({get(directive), Memory})), directive => get(directive),
      open => IsOpen, why => maps:get(why, Status), report => get(report), fenced => Fenced,
      running => [Promotion || Promotion <- list_promotions(), warren_agent_journal:is_running(Promotion)]}.

%% As warren_agent_enforcement, for a region that has had its quorum.
decide_status(#{<<"region">> := Region, <<"role">> := Fields, <<"sources">> := Sources,
                <<"heard">> := Heard}) ->
    Now = read_clock(),
    Peers = #{Name => #{role => warren_agent_role:from_fields(Told), open => IsOpen, heard => true,
                        answered => true}
              || Name := #{<<"role">> := Told, <<"open">> := IsOpen} <- Heard},
    warren_agent_cache:delete([told]),
    _ = [warren_agent_cache:put({told, Name}, Peer#{time => Now, arrived => Now}) || Name := Peer <- Peers],
    Memories = [Kept || {ok, #{} = Kept} <- erpc:multicall([node() | nodes()], warren_bed, read_memory, [])],
    Memory = (warren_agent_role:cluster_memory(Memories, integer_to_binary(Now), Now))#{settled := true},
    Decided = warren_agent_role:decide(#{region => Region, stored => warren_agent_role:from_fields(Fields),
                                         declared => none, peers => Peers, memory => Memory, now => Now,
                                         without_quorum => closed}),
    {ok, Verdict} = warren_agent_promotion:hold_for_restore(fun erlang:apply/3, Decided, Memory, Peers),
    (maps:merge(maps:with([boot, since], Memory), Verdict))
        #{region => Region, members => [Region | Sources], peers => Peers,
          reachable => maps:get(open, Verdict)}.

list_promotions() -> case warren_agent_promotion:promotions() of null -> []; Promotions -> Promotions end.

build_context(Direct) ->
    Broker = fun(warren_replication, direct, [Directive]) -> #{} = Direct(Directive);
                (Module, Function, Arguments) -> apply(Module, Function, Arguments)
             end,
    #{broker => Broker, clock => fun read_clock/0}.

read_clock() -> os:system_time(millisecond).
