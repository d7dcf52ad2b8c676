%% Keeps a closed region from passing on messages that the primary passes on too.
%%
%% Another region's link from the primary connects to each region that can become primary, so that its
%% bindings exist before a promotion. In a closed region its consumer is parked: it consumes an empty queue
%% instead of its source. When the region opens or closes, the link is disconnected, and so consumes anew.
-module(warren_replication_parking).

-export([admit_consumer/3]).

%% The topology job declares it.
-define(QUEUE, <<"warren.parked">>).
%% Milliseconds.
-define(INTERVAL, 100).
%% Intervals after which a closed region reads its configuration again.
-define(TURNS, 50).

%% Called in the channel of a consumer. Returns the queue and the arguments that it gets.
-spec admit_consumer(Vhost :: binary(), User :: binary(), {Queue :: binary(), Arguments :: list()}) ->
          {binary(), list()}.
admit_consumer(_, _, {<<"warren.role.", _/binary>>, _} = Consumer) -> Consumer;
admit_consumer(Vhost, <<"link:", _/binary>>, {Queue, _} = Consumer) when Queue =/= ?QUEUE ->
    IsParked = should_park(Vhost, Queue),
    start_watcher(Vhost, Queue, IsParked),
    case IsParked of true -> {?QUEUE, []}; false -> Consumer end;
admit_consumer(_, _, Consumer) -> Consumer.

-spec should_park(binary(), binary()) -> boolean().
should_park(Vhost, Queue) ->
    warren_replication_role:read_openness() =/= open andalso
        case warren_replication_config:read() of
            none -> false;
            Config -> warren_replication_config:is_linked(Vhost, Queue, Config)
        end.

%% A queue federation consumes again and again in one channel.
-spec start_watcher(binary(), binary(), boolean()) -> ok.
start_watcher(Vhost, Queue, IsParked) ->
    Channel = self(),
    _ = put({?MODULE, Queue, IsParked}, true) =:= true
        orelse spawn(fun() -> watch({Channel, monitor(process, Channel)}, {Vhost, Queue}, IsParked) end),
    ok.

-spec watch({pid(), reference()}, {binary(), binary()}, boolean()) -> ok.
watch({Channel, Monitor}, {Vhost, Queue}, IsParked) ->
    Openness = warren_replication_role:read_openness(),
    case should_park(Vhost, Queue) of
        IsParked ->
            case await_change(Monitor, Openness, ?TURNS) of
                ended -> ok;
                ok -> watch({Channel, Monitor}, {Vhost, Queue}, IsParked)
            end;
        true -> close_connection(Channel, "this region has closed");
        false -> close_connection(Channel, "this region has opened")
    end.

-spec await_change(reference(), warren_replication_role:openness(), non_neg_integer()) -> ok | ended.
await_change(Monitor, Openness, Turns) ->
    receive
        {'DOWN', Monitor, _, _, _} -> ended
    after ?INTERVAL ->
            case warren_replication_role:read_openness() of
                Openness when Turns > 0 -> await_change(Monitor, Openness, Turns - 1);
                _ -> ok
            end
    end.

-spec close_connection(pid(), string()) -> ok.
close_connection(Channel, Reason) ->
    try
        [{connection, Connection}] = rabbit_channel:info(Channel, [connection]),
        rabbit_reader:shutdown(Connection, Reason)
    catch
        %% Unless it has ended meanwhile, it hangs, and must not deliver again later.
        exit:_ -> exit(Channel, kill), ok
    end.
