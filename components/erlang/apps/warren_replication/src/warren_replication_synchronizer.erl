%% Releases the confirms of synchronous queues (warren_replication_confirms) once enough standbys have stored
%% their messages. It runs beside the senders, on the broker of the store's leader.
%%
%% Each round first proves that this broker has led the store since the synchronizer started. So a successor,
%% which may wait for other standbys, finds in the queues all that this one confirms.
%%
%% It also tells the brokers which queues refuse new messages (warren_replication_refusal): all while no
%% standby answers, and otherwise those that are late.
-module(warren_replication_synchronizer).

-export([run/1, submit/1, report_stored/2]).

-import(warren_replication_clock, [now_ms/0]).

-type ticket() :: warren_replication_confirms:ticket().
-type time() :: warren_replication_progress:time().
%% A probe shows that a standby answers, and an audit that it has all synchronous queues.
-type purpose() :: probe | audit | [ticket()].

%% since: when its oldest confirm began to wait. having: the standbys that have met it. kept: whether it stays
%% after its publishers have given up, to show when its queue is no longer late.
-record(demand, {purpose :: purpose(), goals = #{} :: warren_replication_demands:goals(), since :: time(),
                 asked = now_ms() :: time(), having = [] :: [binary()], kept = false :: boolean()}).
%% tickets: those of the next round, by queue and publisher. round: when the last one began. heard: when the
%% last probe that each standby has answered began. waits: the longest of each recent second. refusing: since
%% when the live standbys are not enough, with the region's role at that time.
-record(synchronizer, {config :: warren_replication_config:config(), term :: non_neg_integer(),
                       timeout :: pos_integer(), state :: warren_replication_sync_state:state(),
                       tickets = #{} :: #{{tuple(), pid()} => ticket()}, round :: time(),
                       demands = #{} :: #{reference() => #demand{}}, heard :: #{binary() => time()},
                       auditor = none :: none | pid(), waits = #{} :: #{integer() => integer()},
                       refusing = none :: none | {Role :: term(), time()}}).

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
    try send(element(2, warren_replication_store:leader()), {ticket, Ticket}) catch exit:no_leader -> ok end.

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
    %% A region that refuses goes on with it when its store has another leader.
    Heard = case is_strict(Config) andalso warren_replication_refusal:read_gate() =:= all of
                true -> warren_replication_progress:long_ago();
                false -> now_ms()
            end,
    serve(#synchronizer{config = Config, term = Term, timeout = Timeout, round = now_ms(),
                        state = warren_replication_sync_state:new(Config),
                        heard = maps:from_keys(maps:keys(Peers), Heard)}).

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
handle_message({demand, Demand}, Server) -> add_demand(Demand, Server);
handle_message({stored, Standby, References}, #synchronizer{demands = Demands} = Server) ->
    maps:fold(fun(Reference, Demand, Before) -> record_stored(Standby, Reference, Demand, Before) end, Server,
              maps:with(References, Demands));
handle_message(tick, #synchronizer{term = Term} = Server) ->
    _ = erlang:send_after(?TICK, self(), tick),
    case ra:key_metrics(warren_replication_store:member()) of
        #{term := Term} -> add_demand(#demand{purpose = probe, since = now_ms()}, advance_state(Server));
        _ -> exit({text, "the store has elected a leader"})
    end;
handle_message(list, #synchronizer{config = Config} = Server) ->
    _ = erlang:send_after(?LISTING, self(), list),
    _ = spawn_link(fun() -> report_queues(Config) end),
    Server.

-spec report_queues(warren_replication_config:config()) -> ok.
report_queues(Config) ->
    {Covered, Others} = warren_replication_barriers:list_selected(Config),
    Names = [<<Vhost/binary, "/", Name/binary>> || {resource, Vhost, _, Name} <- lists:sort(Others)],
    warren_replication_status:update(synchronous,
                                     #{queues => length(Covered), uncovered => lists:sublist(Names, ?NAMED)}).

%% Each queue has a demand of its own, so that it waits for no other.
-spec start_round([ticket()], #synchronizer{}) -> ok.
start_round(Tickets, #synchronizer{term = Term}) ->
    {Self, Now} = {self(), now_ms()},
    Ask = fun({Name, Some}) ->
                  Since = Now - lists:max([Age || #{age := Age} <- Some]),
                  Goals = warren_replication_barriers:find_goals([Name]),
                  Self ! {demand, #demand{purpose = Some, goals = Goals, since = Since}}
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
                  Self ! {demand, Demand#demand{goals = warren_replication_barriers:find_goals(Names)}}
          end,
    Server#synchronizer{auditor = run_as_leader(Term, true, Ask)}.

%% What fails is asked for again.
-spec run_as_leader(non_neg_integer(), NeedsNewQueues :: boolean(), fun(() -> term())) -> pid().
run_as_leader(Term, NeedsNewQueues, Function) ->
    spawn_link(fun() ->
                       try
                           Term = warren_replication_barriers:read_term(),
                           _ = NeedsNewQueues andalso warren_replication_metadata:catch_up(?TIMEOUT),
                           Function()
                       catch
                           _:Reason:Stack -> warren_replication_faults:fall_back(ok, Reason, Stack)
                       end
               end).

-spec add_demand(#demand{}, #synchronizer{}) -> #synchronizer{}.
add_demand(Demand, #synchronizer{timeout = Timeout} = Server) ->
    Reference = make_ref(),
    Next = review_demand(Reference, Demand, Server),
    _ = is_map_key(Reference, Next#synchronizer.demands)
        andalso send_demand(Reference, Demand, Timeout, Server),
    Next.

-spec send_demand(reference(), #demand{}, Lifetime :: pos_integer(), #synchronizer{}) -> ok.
send_demand(Reference, #demand{goals = Goals, having = Having}, Lifetime, #synchronizer{heard = Heard}) ->
    Sent = #{reference => Reference, goals => Goals, until => now_ms() + Lifetime},
    lists:foreach(fun(Standby) -> warren_replication_sender:demand(Standby, Sent) end,
                  maps:keys(Heard) -- Having).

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
record_wait(Since, #synchronizer{waits = Waits, timeout = Timeout} = Server) ->
    {Second, Wait} = {now_ms() div 1000, min(Timeout, now_ms() - Since)},
    Server#synchronizer{waits = Waits#{Second => max(Wait, maps:get(Second, Waits, 0))}}.

-spec advance_state(#synchronizer{}) -> #synchronizer{}.
advance_state(#synchronizer{demands = Demands, timeout = Timeout, auditor = Auditor} = Server) ->
    Late = maps:filter(fun(_, Demand) -> is_late(Demand, Timeout) end, Demands),
    %% They may have been lost with a session.
    maps:foreach(fun(Reference, Demand) -> send_demand(Reference, Demand, 2 * ?TICK, Server) end, Late),
    Heard = [Standby || Standby := Time <- Server#synchronizer.heard, now_ms() - Time =< Timeout div 2],
    Live = Heard -- [Standby || _ := #demand{having = Having} <- Late, Standby <- Heard -- Having],
    View = build_view(Live),
    State = warren_replication_sync_state:advance(View, Server#synchronizer.state),
    Recent = #{Reference => Demand#demand{kept = false}
               || Reference := #demand{asked = Asked} = Demand <- Demands, now_ms() - Asked < Timeout},
    Newest = find_newest(Late),
    Reviewed = maps:fold(fun review_demand/3, Server#synchronizer{state = State, demands = #{}},
                         maps:merge(Recent, maps:from_list(maps:values(Newest)))),
    Next = report_state(Live, announce_gate(View, Heard, maps:keys(Newest), Reviewed)),
    case Live =/= [] andalso warren_replication_sync_state:needs_audit(State)
        andalso not (is_pid(Auditor) andalso is_process_alive(Auditor)) of
        true -> start_audit(Next);
        false -> Next
    end.

%% A standby is given up after half the timeout, which leaves the other half to record that. Publishers
%% that still wait ask again, so it counts the demands that are recent, and old enough to be answered.
-spec is_late(#demand{}, pos_integer()) -> boolean().
is_late(#demand{kept = true, purpose = [#{queue := Name} | _], goals = Goals}, _) ->
    warren_replication_barriers:has_queue(Goals, Name);
is_late(#demand{purpose = [_ | _], since = Since, asked = Asked}, Timeout) ->
    Age = now_ms() - Asked,
    now_ms() - Since > Timeout div 2 andalso Age > Timeout div 8 andalso Age < Timeout div 3;
is_late(_, _) -> false.

%% Returns each queue's last demand, to be kept.
-spec find_newest(#{reference() => #demand{}}) -> #{Queue :: tuple() => {reference(), #demand{}}}.
find_newest(Demands) ->
    ByAge = lists:sort([{Asked, Reference} || Reference := #demand{asked = Asked} <- Demands]),
    #{Name => {Reference, Demand#demand{kept = true}}
      || {_, Reference} <- ByAge,
         #demand{purpose = [#{queue := Name} | _]} = Demand <- [maps:get(Reference, Demands)]}.

%% Where a new sync record can end the refusal, publishers get half the timeout to wait for it.
-spec announce_gate(warren_replication_sync_state:view(), Heard :: [binary()], Late :: [tuple()],
                    #synchronizer{}) -> #synchronizer{}.
announce_gate(#{live := Live, epoch := Epoch, agent := Agent}, Heard, Late,
              #synchronizer{config = Config, state = State, timeout = Timeout} = Server) ->
    Role = {Epoch, Agent =:= none},
    Refusing = case {warren_replication_sync_state:is_enough(Live, State), Server#synchronizer.refusing} of
                   {true, _} -> none;
                   {false, {Role, _} = Earlier} -> Earlier;
                   {false, _} -> {Role, now_ms()}
               end,
    IsShut = Refusing =/= none andalso
        (Live =:= [] andalso is_strict(Config) orelse now_ms() - element(2, Refusing) >= Timeout div 2),
    Gate = case {IsShut, warren_replication_sync_state:is_enough(Heard, State)} of
               {false, _} -> open;
               {true, true} -> Late;
               {true, false} -> all
           end,
    warren_replication_refusal:announce(Gate),
    Server#synchronizer{refusing = Refusing}.

-spec is_strict(warren_replication_config:config()) -> boolean().
is_strict(#{synchronous := #{without_standby := Choice}}) -> Choice =:= <<"refuse">>.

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

%% An alert would miss a time without a standby that falls between two scrapes.
-spec log_change(Before :: term(), atom()) -> ok.
log_change(alone, alone) -> ok;
log_change(_, alone) -> logger:warning("warren_replication: synchronous queues confirm without a standby");
log_change(alone, _) -> logger:notice("warren_replication: synchronous queues wait for a standby again");
log_change(_, _) -> ok.
