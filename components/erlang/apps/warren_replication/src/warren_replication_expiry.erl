%% Keeps queues from expiring while applications can't use them, so that their time starts when the region
%% opens.
%%
%% Each quorum queue with `x-expires`, or that policy, gets a consumer without credit. All belong to one
%% process, whose end removes them.
-module(warren_replication_expiry).

-export([run/1, consumer_tag/0, find_expiry/1, touch_queue/1]).

-type config() :: warren_replication_config:config().

%% Milliseconds.
-define(INTERVAL, 250).
-define(TIMEOUT, 2000).
%% Any other consumer takes over from it as the single active one.
-define(PRIORITY, -(1 bsl 40)).

-spec consumer_tag() -> binary().
consumer_tag() -> <<"warren.expiry">>.

-spec run(config()) -> no_return().
run(#{region := Region} = Config) ->
    serve(switch_holder(warren_replication_role:find_server(Region) =/= Region, none, Config), Config).

-spec serve(none | pid(), config()) -> no_return().
serve(Holder, Config) ->
    timer:sleep(?INTERVAL),
    serve(case warren_replication_status:read_directive() of
              #{open := Open, promoting := Sources} ->
                  switch_holder(not Open orelse Sources =/= [], Holder, Config);
              _ -> Holder
          end, Config).

-spec switch_holder(IsWanted :: boolean(), none | pid(), config()) -> none | pid().
switch_holder(true, none, Config) ->
    spawn_link(fun() -> hold_queues(#{}, warren_replication_metadata:new(), Config) end);
switch_holder(false, Holder, _) when is_pid(Holder) ->
    Holder ! stop,
    none;
switch_holder(_, Holder, _) -> Holder.

%% Held: by name, whether a queue has its consumer.
-spec hold_queues(#{tuple() => boolean()}, warren_replication_metadata:position(), config()) -> ok.
hold_queues(Before, Position, Config) ->
    {Changed, Next} = warren_replication_metadata:detect_change(Position),
    Held = case Changed orelse lists:member(false, maps:values(Before)) of
               true -> add_consumers(list_expiring(Config), Before);
               false -> Before
           end,
    case await_events(Held, erlang:monotonic_time(millisecond) + ?INTERVAL) of
        stop -> renew_queues(Held, Config);
        Remaining -> hold_queues(Remaining, Next, Config)
    end.

-spec await_events(Held, integer()) -> stop | Held when Held :: #{tuple() => boolean()}.
await_events(Held, Until) ->
    receive
        stop -> stop;
        {'$gen_cast', {queue_event, Name, {_, {machine, eol}}}} -> await_events(Held#{Name => false}, Until);
        _ -> await_events(Held, Until)
    after max(0, Until - erlang:monotonic_time(millisecond)) -> Held
    end.

-spec add_consumers([tuple()], #{tuple() => boolean()}) -> #{tuple() => boolean()}.
add_consumers(Records, Held) ->
    IsOld = fun(Record) -> maps:get(amqqueue:get_name(Record), Held, false) end,
    {Old, New} = lists:partition(IsOld, Records),
    Checkout = make_checkout(),
    Add = fun(Record) -> run_command(Checkout, Record) =:= ok end,
    Results = [true || _ <- Old] ++ warren_replication_parallel:map(Add, New, false),
    #{amqqueue:get_name(Record) => IsHeld || {Record, IsHeld} <- lists:zip(Old ++ New, Results)}.

%% Starts a queue's time again, as a consumer that leaves does.
-spec touch_queue(tuple()) -> ok | error | timeout.
touch_queue(Record) ->
    maybe
        ok ?= run_command(make_checkout(), Record),
        run_command(warren_replication_commands:make_removal({consumer_tag(), self()}), Record)
    end.

-spec make_checkout() -> tuple().
make_checkout() -> warren_replication_commands:make_checkout({consumer_tag(), self()}, {auto, 0}, ?PRIORITY).

-spec run_command(tuple(), Record :: tuple()) -> ok | error | timeout.
run_command(Command, Record) ->
    element(1, ra:process_command(warren_replication_enqueue:find_leader(Record), Command, ?TIMEOUT)).

%% Any queue may get an expiry later, by a policy. A classic one that has expired in a standby was made again.
-spec renew_queues(#{tuple() => boolean()}, config()) -> ok.
renew_queues(Held, Config) ->
    _ = [spawn(rabbit_amqqueue, stat, [Record]) || Record <- list_queues(rabbit_classic_queue, Config)],
    _ = add_consumers(list_queues(rabbit_quorum_queue, Config), Held),
    ok.

-spec list_expiring(config()) -> [tuple()].
list_expiring(Config) ->
    [Record || Record <- list_queues(rabbit_quorum_queue, Config), find_expiry(Record) =/= undefined].

-spec find_expiry(tuple()) -> undefined | pos_integer().
find_expiry(Record) -> rabbit_queue_type_util:args_policy_lookup(<<"expires">>, fun min/2, Record).

-spec list_queues(module(), config()) -> [tuple()].
list_queues(Type, Config) ->
    [Record || Record <- warren_replication_metadata:list_queues(), amqqueue:get_type(Record) =:= Type,
               {resource, Vhost, _, Name} <- [amqqueue:get_name(Record)],
               warren_replication_definitions:is_followed([<<"queues">>, Vhost, Name], Config)].
