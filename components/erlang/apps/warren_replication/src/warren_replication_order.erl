%% Keeps a queue's order through a promotion: its publishers wait until its old messages are restored.
%%
%% In a switchover that holds for each queue with such messages (the backlog). In a failover it holds for
%% queues with a single active consumer, and for those that the configuration names (the gate). Each broker
%% has both, and they are shut before the region opens. While they are open, a message costs two lookups.
-module(warren_replication_order).

-export([run/1, intercept/4]).
%% Called on the broker of the store's leader.
-export([read_gate/1, read_backlog/0]).

-type config() :: warren_replication_config:config().
%% The queues that wait: none, all that keep their order, or these.
-type gate() :: open | all | names().
%% ask: the region may have opened since the last look, and only the leader knows what has arrived by then.
-type backlog() :: ask | names().
-type names() :: #{{Vhost :: binary(), Name :: binary()} => []}.

%% Milliseconds.
-define(INTERVAL, 250).
-define(POLL, 20).
-define(TIMEOUT, 2000).
%% Milliseconds for which publishers wait for a restore that does not begin, or of which nothing is known.
-define(PATIENCE, 60_000).

-spec run(config()) -> no_return().
run(Config) ->
    ?MODULE = ets:new(?MODULE, [named_table, {read_concurrency, true}]),
    follow_gate({open, #{}}, erlang:monotonic_time(millisecond), Config).

-spec follow_gate({gate(), backlog()}, Since :: integer(), config()) -> no_return().
follow_gate({Before, Unrestored}, Since, Config) ->
    Answer = ask_leader(read_gate, [Config], failed),
    Now = erlang:monotonic_time(millisecond),
    {Gate, Backlog, Next} = case Answer of
                                closed -> {all, ask, Now};
                                open -> {open, #{}, Now};
                                #{} -> {Answer, fetch_backlog(Unrestored), Now};
                                _ when Now - Since > ?PATIENCE -> {open, #{}, Since};
                                waiting -> {all, fetch_backlog(Unrestored), Since};
                                %% No publisher of a failover waits for a leader that does not answer.
                                failed when Unrestored =:= ask -> {Before, #{}, Since};
                                _ -> {Before, Unrestored, Since}
                            end,
    true = ets:insert(?MODULE, [{gate, Gate}, {backlog, Backlog}, {config, Config}]),
    timer:sleep(choose_pause(Answer, Backlog)),
    follow_gate({Gate, Backlog}, Next, Config).

%% Publishers that wait for a few messages go on at once. A long list costs the leader more.
-spec choose_pause(Answer :: term(), backlog()) -> pos_integer().
choose_pause(#{}, #{} = Backlog) when map_size(Backlog) > 0 -> min(?INTERVAL, ?POLL + map_size(Backlog));
choose_pause(_, _) -> ?INTERVAL.

-spec fetch_backlog(Before :: backlog()) -> backlog().
fetch_backlog(Before) ->
    case ask_leader(read_backlog, [], failed) of
        {whole, Names} -> Names;
        {growing, _} -> ask;
        failed when Before =:= ask -> #{};
        failed -> Before
    end.

-spec ask_leader(atom(), list(), Failed) -> Failed | term().
ask_leader(Function, Arguments, Failed) ->
    try erpc:call(element(2, warren_replication_store:leader()), ?MODULE, Function, Arguments, ?TIMEOUT)
    catch _:Reason:Stack -> warren_replication_faults:fall_back(Failed, Reason, Stack)
    end.

-spec read_gate(config()) -> closed | waiting | unknown | gate().
read_gate(#{region := Region} = Config) ->
    case {warren_replication_status:read_directive(), warren_replication_role:find_server(Region)} of
        {_, Server} when Server =/= Region -> closed;
        {#{promoting := [], release := false, follow := none}, _} -> open;
        {#{promoting := [_ | _] = Sources, adopt := Restoring} = Directive, _} ->
            IsOrdered = fun(Queue) -> warren_replication_config:is_ordered(Queue, Config) end,
            case {Sources -- maps:keys(Restoring), Directive} of
                {[], _} -> list_unrestored(Sources, IsOrdered);
                %% The wait for the old primary may outlast ?PATIENCE.
                {_, #{open := false}} -> closed;
                _ -> waiting
            end;
        _ -> unknown
    end.

%% Returns the queues with old messages of a switchover. The region opens only when they have all arrived
%% (warren_agent_replication).
-spec read_backlog() -> {growing | whole, names()}.
read_backlog() ->
    Directive = warren_replication_status:read_directive(),
    Names = list_unrestored(maps:get(switching, Directive, []), fun(_) -> true end),
    case Directive of
        #{switching := [_ | _], open := false} -> {growing, Names};
        _ -> {whole, Names}
    end.

-spec list_unrestored(Sources :: [binary()], fun((map()) -> boolean())) -> names().
list_unrestored(Sources, IsOrdered) ->
    #{{Vhost, Name} => []
      || Source <- Sources,
         _ := #{vhost := Vhost, name := Name, count := Count} = Queue
             <- maps:without(warren_replication_status:list_blocked(Source),
                             warren_replication_store:inspect(list_work, [Source, all])),
         Count > 0, not is_map_key(aside, Queue), IsOrdered(Queue)}.

%% It runs in the publisher's channel, before the message is routed.
-spec intercept(tuple(), map(), incoming | outgoing, map()) -> tuple().
intercept(Message, #{vhost := Vhost} = Context, incoming, Options) ->
    case try has_to_wait(look_up(gate), Vhost, Message) orelse has_to_wait(look_up(backlog), Vhost, Message)
         catch _:Reason:Stack -> warren_replication_faults:fall_back(false, Reason, Stack)
         end of
        false -> Message;
        true ->
            timer:sleep(?POLL),
            intercept(Message, Context, incoming, Options)
    end;
intercept(Message, _, _, _) -> Message.

%% The table exists only while the plugin has a configuration.
-spec look_up(gate | backlog) -> gate() | backlog().
look_up(Key) ->
    case ets:whereis(?MODULE) of
        undefined -> open;
        Table -> ets:lookup_element(Table, Key, 2, open)
    end.

-spec has_to_wait(gate() | backlog(), binary(), tuple()) -> boolean().
has_to_wait(Gate, _, _) when Gate =:= open; Gate =:= #{} -> false;
has_to_wait(ask, Vhost, Message) ->
    is_served_here(Vhost, ets:lookup_element(?MODULE, config, 2))
        andalso has_to_wait(element(2, ask_leader(read_backlog, [], {whole, #{}})), Vhost, Message);
has_to_wait(all, Vhost, Message) ->
    Config = ets:lookup_element(?MODULE, config, 2),
    is_served_here(Vhost, Config) andalso
        lists:any(fun(Queue) -> warren_replication_config:is_ordered(Queue, Config) end,
                  [Queue || Name <- warren_replication_routes:list_targets(Vhost, Message),
                            #{type := quorum} = Queue <- [warren_replication_queues:find(Vhost, Name)]]);
has_to_wait(Names, Vhost, Message) ->
    lists:any(fun(Name) -> is_map_key({Vhost, Name}, Names) end,
              warren_replication_routes:list_targets(Vhost, Message)).

-spec is_served_here(Vhost :: binary(), config()) -> boolean().
is_served_here(Vhost, #{region := Region} = Config) ->
    warren_replication_config:is_vhost_included(Vhost, Config)
        andalso warren_replication_role:find_server(Region) =:= Region.
