%% Tells a sender which queues have changed, without asking them.
%%
%% A process on each broker compares the counters that its leaders keep anyway, so an idle queue costs one
%% read of memory. It reports a queue once, and the sender has it watched again after it has looked at it.
-module(warren_replication_watcher).

-export([new/0, watch/4, list_changed/1, stop/1]).
%% Called in other brokers of the region.
-export([run/1]).

-export_type([watchers/0]).

-type id() :: warren_replication_wire:id().
-type index() :: warren_replication_ranges:index().
-type member() :: warren_replication_queues:member().
%% By broker: its process, the queues that it watches, and those that it is yet to be told of.
-opaque watchers() :: #{node() => {none | pid(), #{id() => []}, [{id(), member(), index()}]}}.

-record(watch, {member :: member(), applied :: index(), monitor :: reference(),
                counter :: none | {counters:counters_ref(), pos_integer()}}).

%% Milliseconds.
-define(TIMEOUT, 2000).
%% Milliseconds between two checks that the members are still leaders.
-define(RECHECK, 10_000).

-spec new() -> watchers().
new() -> #{}.

%% Has a queue reported when its leader is past an index, or is no longer its leader.
-spec watch(id(), member(), index(), watchers()) -> watchers().
watch(Id, {_, Node} = Member, Applied, Watchers) ->
    {Process, Watched, New} = maps:get(Node, Watchers, {none, #{}, []}),
    Watchers#{Node => {Process, Watched#{Id => []}, [{Id, Member, Applied} | New]}}.

%% All queues of a broker that does not answer count as changed.
-spec list_changed(watchers()) -> {[id()], watchers()}.
list_changed(Watchers) ->
    Requests = [{Node, send_request(Node, Process, New), Watched}
                || Node := {Process, Watched, New} <- Watchers],
    Deadline = erlang:monotonic_time(millisecond) + ?TIMEOUT,
    lists:foldl(fun({Node, Request, Watched}, {Changed, Next}) ->
                        case await_reply(Request, Deadline) of
                            {Process, Ids} ->
                                {Ids ++ Changed, Next#{Node => {Process, maps:without(Ids, Watched), []}}};
                            error -> {maps:keys(Watched) ++ Changed, Next}
                        end
                end, {[], #{}}, Requests).

-spec send_request(node(), none | pid(), list()) -> error | {pid(), reference()}.
send_request(Node, none, New) ->
    maybe
        {ok, Process} ?= start_watcher(Node),
        send_request(Node, Process, New)
    end;
send_request(_, Process, New) ->
    Alias = monitor(process, Process, [{alias, reply_demonitor}]),
    Process ! {list, Alias, lists:reverse(New)},
    {Process, Alias}.

%% spawn/4 would wait for a silent broker until the cluster gives that broker up. A process that starts too
%% late watches nothing, and ends with the sender.
-spec start_watcher(node()) -> error | {ok, pid()}.
start_watcher(Node) -> await_start(spawn_request(Node, ?MODULE, run, [self()], [])).

-spec await_start(reference()) -> error | {ok, pid()}.
await_start(Request) ->
    receive
        {spawn_reply, Request, ok, Process} -> {ok, Process};
        {spawn_reply, Request, error, _} -> error
    after ?TIMEOUT ->
            case spawn_request_abandon(Request) of
                true -> error;
                %% The reply has just come.
                false -> await_start(Request)
            end
    end.

-spec await_reply(error | {pid(), reference()}, integer()) -> error | {pid(), [id()]}.
await_reply(error, _) -> error;
await_reply({Process, Alias}, Deadline) ->
    receive
        {Alias, Ids} -> {Process, Ids};
        {'DOWN', Alias, _, _, _} -> error
    after max(0, Deadline - erlang:monotonic_time(millisecond)) ->
            demonitor(Alias, [flush]),
            exit(Process, shutdown),
            error
    end.

-spec stop(watchers()) -> ok.
stop(Watchers) ->
    _ = [exit(Process, shutdown) || _ := {Process, _, _} <- Watchers, is_pid(Process)],
    ok.

-spec run(pid()) -> ok.
run(Sender) ->
    _ = monitor(process, Sender),
    self() ! recheck,
    serve(#{}, []).

-spec serve(#{id() => #watch{}}, [id()]) -> ok.
serve(Watches, Lost) ->
    receive
        {list, Alias, New} ->
            All = lists:foldl(fun add_watch/2, Watches, New),
            Changed = Lost ++ [Id || Id := Watch <- All, read_applied(Watch) =/= Watch#watch.applied],
            Alias ! {Alias, Changed},
            serve(lists:foldl(fun remove_watch/2, All, Changed), []);
        {{down, Id}, _, _, _, _} -> serve(remove_watch(Id, Watches), [Id | Lost]);
        recheck ->
            _ = erlang:send_after(?RECHECK, self(), recheck),
            Deposed = [Id || Id := Watch <- Watches, read_applied(Watch#watch{counter = none}) =:= none],
            serve(lists:foldl(fun remove_watch/2, Watches, Deposed), Deposed ++ Lost);
        {'DOWN', _, _, _, _} -> ok
    end.

-spec add_watch({id(), member(), index()}, #{id() => #watch{}}) -> #{id() => #watch{}}.
add_watch({Id, {Process, _} = Member, Applied}, Watches) ->
    Monitor = monitor(process, Process, [{tag, {down, Id}}]),
    Counter = warren_replication_raft:find_applied_counter(Member),
    (remove_watch(Id, Watches))#{Id => #watch{member = Member, applied = Applied, monitor = Monitor,
                                              counter = Counter}}.

-spec remove_watch(id(), #{id() => #watch{}}) -> #{id() => #watch{}}.
remove_watch(Id, Watches) ->
    case maps:take(Id, Watches) of
        {#watch{monitor = Monitor}, Others} ->
            true = demonitor(Monitor, [flush]),
            Others;
        error -> Watches
    end.

-spec read_applied(#watch{}) -> none | index().
read_applied(#watch{counter = {Counters, Position}}) -> counters:get(Counters, Position);
read_applied(#watch{member = {Writer, _}}) when is_pid(Writer) ->
    try element(2, warren_replication_osiris:read_bounds(Writer))
    catch _:Reason:Stack -> warren_replication_faults:fall_back(none, Reason, Stack)
    end;
read_applied(#watch{member = Member}) ->
    case ra:key_metrics(Member) of
        #{state := leader, last_applied := Applied} -> Applied;
        _ -> none
    end.
