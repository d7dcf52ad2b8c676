%% Releases the confirms of synchronous queues (warren_replication_confirms) once enough standbys have stored
%% their messages. It runs beside the senders, on the broker of the store's leader.
%%
%% Each round first proves that this broker has led the store since the synchronizer started. So a successor,
%% which may wait for other standbys, finds in the queues all that this one confirms.
-module(warren_replication_synchronizer).

-export([run/1, submit/1, report_stored/2]).

-import(warren_replication_clock, [now_ms/0]).

-type ticket() :: warren_replication_confirms:ticket().
-type time() :: warren_replication_progress:time().
%% A probe shows that a standby answers, and an audit that it has all synchronous queues.
-type purpose() :: probe | audit | [ticket()].

%% since: when its oldest confirm began to wait. having: the standbys that have met it.
-record(demand, {purpose :: purpose(), since :: time(), asked = now_ms() :: time(),
                 having = [] :: [binary()]}).
%% tickets: those of the next round, by queue and publisher. round: when the last one began. heard: when the
%% last probe that each standby has answered began. waits: the longest of each recent second.
-record(synchronizer, {config :: warren_replication_config:config(), term :: non_neg_integer(),
                       timeout :: pos_integer(), state :: warren_replication_sync_state:state(),
                       tickets = #{} :: #{{tuple(), pid()} => ticket()}, round :: time(),
                       demands = #{} :: #{reference() => #demand{}}, heard :: #{binary() => time()},
                       auditor = none :: none | pid(), waits = #{} :: #{integer() => integer()}}).

%% Milliseconds between two rounds at least, between two probes, and between two lists of the queues.
-define(ROUND, 10).
-define(TICK, 500).
-define(LISTING, 10_000).
-define(TIMEOUT, 2000).
%% Seconds of which the longest wait is reported.
-define(WINDOW, 30).
%% Queues that the report names.
-define(NAMED, 20).

%% It may get lost.
-spec submit(ticket()) -> ok.
submit(Ticket) ->
    try send(element(2, warren_replication_store:leader()), {ticket, Ticket}) catch _:_ -> ok end.

-spec report_stored(Standby :: binary(), [reference()]) -> ok.
report_stored(_, []) -> ok;
report_stored(Standby, References) -> send(node(), {stored, Standby, References}).

-spec send(node(), tuple()) -> ok.
send(Node, Message) ->
    _ = erlang:send({?MODULE, Node}, Message, [noconnect, nosuspend]),
    ok.

-spec run(warren_replication_config:config()) -> no_return().
run(#{peers := Peers, synchronous := #{timeout := Timeout}} = Config) ->
    Term = warren_replication_barriers:read_term(),
    true = register(?MODULE, self()),
    self() ! list,
    self() ! tick,
    serve(#synchronizer{config = Config, term = Term, timeout = Timeout, round = now_ms(),
                        state = warren_replication_sync_state:new(Config),
                        heard = maps:from_keys(maps:keys(Peers), now_ms())}).

-spec serve(#synchronizer{}) -> no_return().
serve(Server) -> receive Message -> serve(handle_message(Message, Server)) end.

-spec handle_message(term(), #synchronizer{}) -> #synchronizer{}.
handle_message({ticket, #{queue := Name, publisher := Publisher} = Ticket},
               #synchronizer{tickets = Tickets, round = Last} = Server) ->
    _ = case {map_size(Tickets), Last + ?ROUND - now_ms()} of
            {0, Pause} when Pause > 0 -> erlang:send_after(Pause, self(), round);
            {0, _} -> self() ! round;
            _ -> ok
        end,
    Server#synchronizer{tickets = Tickets#{{Name, Publisher} => Ticket}};
handle_message(round, #synchronizer{tickets = Tickets} = Server) ->
    start_round(maps:values(Tickets), Server),
    Server#synchronizer{tickets = #{}, round = now_ms()};
handle_message({goals, Goals, Demand}, Server) -> add_demand(Goals, Demand, Server);
handle_message({stored, Standby, References}, #synchronizer{demands = Demands} = Server) ->
    maps:fold(fun(Reference, Demand, Before) -> record_stored(Standby, Reference, Demand, Before) end, Server,
              maps:with(References, Demands));
handle_message(tick, #synchronizer{term = Term} = Server) ->
    _ = erlang:send_after(?TICK, self(), tick),
    case ra:key_metrics(warren_replication_store:member()) of
        #{term := Term} -> add_demand(#{}, #demand{purpose = probe, since = now_ms()}, advance_state(Server));
        _ -> exit({text, "the store has elected a leader"})
    end;
handle_message(list, #synchronizer{config = Config} = Server) ->
    _ = erlang:send_after(?LISTING, self(), list),
    {Covered, Others} = warren_replication_barriers:list_selected(Config),
    Names = [<<Vhost/binary, "/", Name/binary>> || {resource, Vhost, _, Name} <- lists:sort(Others)],
    warren_replication_status:update(synchronous,
                                     #{queues => length(Covered), uncovered => lists:sublist(Names, ?NAMED)}),
    Server.

%% Each queue has a demand of its own, so that it waits for no other.
-spec start_round([ticket()], #synchronizer{}) -> ok.
start_round(Tickets, #synchronizer{term = Term}) ->
    {Self, Now} = {self(), now_ms()},
    Ask = fun({Name, Some}) ->
                  Since = Now - lists:max([Age || #{age := Age} <- Some]),
                  Goals = warren_replication_barriers:find_goals([Name]),
                  Self ! {goals, Goals, #demand{purpose = Some, since = Since}}
          end,
    ByQueue = maps:to_list(maps:groups_from_list(fun(#{queue := Name}) -> Name end, Tickets)),
    IsFresh = lists:any(fun(#{fresh := Fresh}) -> Fresh end, Tickets),
    _ = run_as_leader(Term, IsFresh, fun() -> warren_replication_parallel:map(Ask, ByQueue, none) end),
    ok.

-spec start_audit(#synchronizer{}) -> #synchronizer{}.
start_audit(#synchronizer{term = Term, config = Config} = Server) ->
    {Self, Demand} = {self(), #demand{purpose = audit, since = now_ms()}},
    Ask = fun() ->
                  {Names, _} = warren_replication_barriers:list_selected(Config),
                  Self ! {goals, warren_replication_barriers:find_goals(Names), Demand}
          end,
    Server#synchronizer{auditor = run_as_leader(Term, true, Ask)}.

%% What fails is asked for again.
-spec run_as_leader(non_neg_integer(), NeedsNewQueues :: boolean(), fun(() -> term())) -> pid().
run_as_leader(Term, NeedsNewQueues, Function) ->
    spawn_link(fun() ->
                       try
                           Term = warren_replication_barriers:read_term(),
                           ok = case NeedsNewQueues of true -> rabbit_khepri:fence(?TIMEOUT); false -> ok end,
                           Function()
                       catch
                           _:_ -> ok
                       end
               end).

-spec add_demand(warren_replication_demands:goals(), #demand{}, #synchronizer{}) -> #synchronizer{}.
add_demand(Goals, Demand, #synchronizer{heard = Heard, timeout = Timeout} = Server) ->
    Reference = make_ref(),
    Next = review_demand(Reference, Demand, Server),
    Sent = #{reference => Reference, goals => Goals, until => now_ms() + Timeout},
    case is_map_key(Reference, Next#synchronizer.demands) of
        true -> maps:foreach(fun(Standby, _) -> warren_replication_sender:demand(Standby, Sent) end, Heard);
        false -> ok
    end,
    Next.

-spec record_stored(binary(), reference(), #demand{}, #synchronizer{}) -> #synchronizer{}.
record_stored(Standby, _, #demand{purpose = probe, since = Since}, #synchronizer{heard = Heard} = Server) ->
    Server#synchronizer{heard = Heard#{Standby := max(Since, maps:get(Standby, Heard))}};
record_stored(Standby, _, #demand{purpose = audit, since = Since}, #synchronizer{state = State} = Server) ->
    Next = warren_replication_sync_state:record_audit(Standby, {Since, now_ms()}, State),
    Server#synchronizer{state = Next};
record_stored(Standby, Reference, #demand{having = Having} = Demand, Server) ->
    review_demand(Reference, Demand#demand{having = [Standby | Having]}, Server).

-spec review_demand(reference(), #demand{}, #synchronizer{}) -> #synchronizer{}.
review_demand(Reference, #demand{purpose = Tickets, since = Since, having = Having} = Demand,
              #synchronizer{demands = Demands, state = State} = Server) ->
    case is_list(Tickets) andalso warren_replication_sync_state:is_enough(Having, State) of
        true ->
            lists:foreach(fun warren_replication_confirms:release/1, Tickets),
            record_wait(Since, Server#synchronizer{demands = maps:remove(Reference, Demands)});
        false -> Server#synchronizer{demands = Demands#{Reference => Demand}}
    end.

-spec record_wait(time(), #synchronizer{}) -> #synchronizer{}.
record_wait(Since, #synchronizer{waits = Waits} = Server) ->
    Second = now_ms() div 1000,
    Server#synchronizer{waits = Waits#{Second => max(now_ms() - Since, maps:get(Second, Waits, 0))}}.

-spec advance_state(#synchronizer{}) -> #synchronizer{}.
advance_state(#synchronizer{demands = Demands, timeout = Timeout, auditor = Auditor} = Server) ->
    Live = list_live(Server),
    State = warren_replication_sync_state:advance(build_view(Live), Server#synchronizer.state),
    Recent = maps:filter(fun(_, #demand{asked = Asked}) -> now_ms() - Asked < Timeout end, Demands),
    Reviewed = maps:fold(fun review_demand/3, Server#synchronizer{state = State, demands = #{}}, Recent),
    Next = report_state(Live, Reviewed),
    case Live =/= [] andalso warren_replication_sync_state:needs_audit(State)
        andalso not (is_pid(Auditor) andalso is_process_alive(Auditor)) of
        true -> start_audit(Next);
        false -> Next
    end.

%% A standby is given up after half the timeout, which leaves the other half to record that. Publishers
%% that still wait ask again, so it counts the demands that are recent, and old enough to be answered.
-spec list_live(#synchronizer{}) -> [binary()].
list_live(#synchronizer{heard = Heard, demands = Demands, timeout = Timeout}) ->
    Limit = now_ms() - Timeout div 2,
    Overdue = [Having || _ := #demand{purpose = [_ | _], having = Having} = Demand <- Demands,
                         Demand#demand.since < Limit, Age <- [now_ms() - Demand#demand.asked],
                         Age > Timeout div 8, Age < Timeout div 3],
    [Standby || Standby := Time <- Heard, Time >= Limit,
                lists:all(fun(Having) -> lists:member(Standby, Having) end, Overdue)].

-spec build_view([binary()]) -> warren_replication_sync_state:view().
build_view(Live) ->
    #{epoch := Epoch} = Directive = warren_replication_status:read_directive(),
    #{live => Live, epoch => Epoch, id => binary:encode_hex(rand:bytes(8), lowercase),
      agent => case Directive of
                   #{open := true, promoting := Sources, sync_record := #{} = Record} ->
                       Record#{settled => Sources =:= []};
                   _ -> none
               end}.

-spec report_state([binary()], #synchronizer{}) -> #synchronizer{}.
report_state(Live, #synchronizer{state = State, waits = All} = Server) ->
    Waits = maps:filter(fun(Second, _) -> now_ms() div 1000 - Second < ?WINDOW end, All),
    Fields = warren_replication_sync_state:describe(Live, State),
    log_change(warren_replication_status:read_field(synchronous, state), maps:get(state, Fields)),
    warren_replication_status:update(synchronous, Fields#{wait_ms => lists:max([0 | maps:values(Waits)]),
                                                          reported => now_ms()}),
    Server#synchronizer{waits = Waits}.

%% An alert would miss a time alone that falls between two scrapes.
-spec log_change(Before :: term(), atom()) -> ok.
log_change(alone, alone) -> ok;
log_change(_, alone) -> logger:warning("warren_replication: synchronous queues confirm without a standby");
log_change(alone, _) -> logger:notice("warren_replication: synchronous queues wait for a standby again");
log_change(_, _) -> ok.
