%% Keeps a queue's order through a promotion: its publishers wait until its old messages are restored.
%%
%% That holds for queues with a single active consumer, and for those that the configuration names. Each
%% broker has a gate, which is shut before the region opens. While it is open, a message costs one lookup.
-module(warren_replication_order).

-export([run/1, intercept/4]).
%% Called on the broker of the store's leader.
-export([read_gate/1]).

-type config() :: warren_replication_config:config().
%% The queues that wait: none, all that keep their order, or these.
-type gate() :: open | all | #{{Vhost :: binary(), Name :: binary()} => []}.

%% Milliseconds.
-define(INTERVAL, 250).
-define(POLL, 20).
-define(TIMEOUT, 2000).
%% Milliseconds for which publishers wait for a restore that does not begin, or of which nothing is known.
-define(PATIENCE, 60_000).

-spec run(config()) -> no_return().
run(Config) ->
    ?MODULE = ets:new(?MODULE, [named_table, {read_concurrency, true}]),
    follow_gate(open, erlang:monotonic_time(millisecond), Config).

-spec follow_gate(gate(), Since :: integer(), config()) -> no_return().
follow_gate(Before, Since, Config) ->
    Answer =
        try erpc:call(element(2, warren_replication_store:leader()), ?MODULE, read_gate, [Config], ?TIMEOUT)
        catch _:Reason:Stack -> warren_replication_faults:fall_back(unknown, Reason, Stack)
        end,
    Now = erlang:monotonic_time(millisecond),
    {Gate, Next} = case Answer of
                       closed -> {all, Now};
                       Known when Known =:= open; is_map(Known) -> {Known, Now};
                       _ when Now - Since > ?PATIENCE -> {open, Since};
                       waiting -> {all, Since};
                       unknown -> {Before, Since}
                   end,
    true = ets:insert(?MODULE, [{gate, Gate}, {config, Config}]),
    timer:sleep(?INTERVAL),
    follow_gate(Gate, Next, Config).

-spec read_gate(config()) -> closed | waiting | unknown | gate().
read_gate(#{region := Region} = Config) ->
    case {warren_replication_status:read_directive(), warren_replication_role:find_server(Region)} of
        {_, Server} when Server =/= Region -> closed;
        {#{promoting := [], release := false, follow := none}, _} -> open;
        {#{promoting := [_ | _] = Sources, adopt := Restoring}, _} ->
            case Sources -- maps:keys(Restoring) of
                [] -> #{Name => [] || Source <- Sources, Name <- list_unrestored(Source, Config)};
                _ -> waiting
            end;
        _ -> unknown
    end.

-spec list_unrestored(binary(), config()) -> [{binary(), binary()}].
list_unrestored(Source, Config) ->
    Work = maps:without(warren_replication_status:list_blocked(Source),
                        warren_replication_store:inspect(list_work, [Source, all])),
    [{Vhost, Name} || _ := #{vhost := Vhost, name := Name, count := Count} = Queue <- Work, Count > 0,
                      not is_map_key(aside, Queue), warren_replication_config:is_ordered(Queue, Config)].

%% It runs in the publisher's channel, before the message is routed.
-spec intercept(tuple(), map(), incoming | outgoing, map()) -> tuple().
intercept(Message, #{vhost := Vhost} = Context, incoming, Options) ->
    case try has_to_wait(look_up_gate(), Vhost, Message)
         catch _:Reason:Stack -> warren_replication_faults:fall_back(false, Reason, Stack)
         end of
        false -> Message;
        true ->
            timer:sleep(?POLL),
            intercept(Message, Context, incoming, Options)
    end;
intercept(Message, _, _, _) -> Message.

%% The table exists only while the plugin has a configuration.
-spec look_up_gate() -> gate().
look_up_gate() ->
    case ets:whereis(?MODULE) of
        undefined -> open;
        Table -> ets:lookup_element(Table, gate, 2, open)
    end.

-spec has_to_wait(gate(), binary(), tuple()) -> boolean().
has_to_wait(Gate, _, _) when Gate =:= open; Gate =:= #{} -> false;
has_to_wait(all, Vhost, Message) ->
    #{region := Region} = Config = ets:lookup_element(?MODULE, config, 2),
    warren_replication_config:is_vhost_included(Vhost, Config)
        andalso warren_replication_role:find_server(Region) =:= Region andalso
        lists:any(fun(Queue) -> warren_replication_config:is_ordered(Queue, Config) end,
                  [Queue || Name <- warren_replication_routes:list_targets(Vhost, Message),
                            #{type := quorum} = Queue <- [warren_replication_queues:find(Vhost, Name)]]);
has_to_wait(Names, Vhost, Message) ->
    lists:any(fun(Name) -> is_map_key({Vhost, Name}, Names) end,
              warren_replication_routes:list_targets(Vhost, Message)).
