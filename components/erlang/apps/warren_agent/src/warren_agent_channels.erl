%% The AMQP channels of one worker, by purpose, over one connection for each vhost.
%%
%% A channel that fails leaves the others alone. It is opened again when it is next needed, after a pause.
-module(warren_agent_channels).

-export([new/1, ensure_channel/4, clear_backoff/2, consume/4, find_consumer/2, open_purposes/1,
         close_all_except/3, handle_closure/3, close_channel/3, close_all/2]).

-export_type([channels/0, purpose/0]).

%% What a channel is for: atoms and binaries.
-type purpose() :: tuple().
%% part: the worker whose failures are counted; connections: by vhost; channels: with their monitors;
%% resting: purposes whose channel failed, and the end of their backoff.
-type channels() :: #{part := module(), connections := #{binary() => pid()},
                      channels := #{purpose() => {pid(), reference()}}, resting := #{purpose() => integer()}}.

%% Milliseconds before a failed channel is opened again: a missing queue closes it each time.
-define(BACKOFF, 5000).
%% Deliveries that may be unacknowledged.
-define(PREFETCH, 10).

-spec new(module()) -> channels().
new(Worker) -> #{part => Worker, connections => #{}, channels => #{}, resting => #{}}.

%% The channel for a purpose; `new` if it was opened by this call, `none` if that failed.
-spec ensure_channel(purpose(), binary(), warren_agent_broker:broker(), channels()) ->
          {open | new, pid(), channels()} | {none, channels()}.
ensure_channel(Purpose, Vhost, Broker, #{channels := Channels, resting := Resting} = Pool) ->
    Now = erlang:monotonic_time(millisecond),
    case Channels of
        #{Purpose := {Channel, _}} -> {open, Channel, Pool};
        _ ->
            case maps:get(Purpose, Resting, Now) =< Now of
                true -> open_channel(Purpose, Vhost, Broker, Pool);
                false -> {none, Pool}
            end
    end.

-spec open_channel(purpose(), binary(), warren_agent_broker:broker(), channels()) ->
          {new, pid(), channels()} | {none, channels()}.
open_channel(Purpose, Vhost, Broker, #{connections := Connections, channels := Channels} = Pool) ->
    Connection = case Connections of
                     #{Vhost := Existing} -> {ok, Existing};
                     _ -> warren_agent_amqp:connect(Broker, Vhost)
                 end,
    Connected = Pool#{connections := maps:merge(Connections, #{Vhost => Pid || {ok, Pid} <- [Connection]})},
    maybe
        {ok, Process} ?= Connection,
        {ok, Channel} ?= warren_agent_amqp:open_channel(Broker, Process),
        {new, Channel, Connected#{channels := Channels#{Purpose => {Channel, monitor(process, Channel)}}}}
    else
        {error, Reason} ->
            {none, record_failure(Purpose, "waiting for the vhost ~ts: ~ts",
                                  [Vhost, warren_agent_reasons:describe(Reason)], Connected)}
    end.

-spec record_failure(purpose(), string(), [term()], channels()) -> channels().
record_failure(Purpose, Format, Arguments, #{part := Worker} = Pool) ->
    warren_agent_log:failure(Worker, Purpose, Format, Arguments),
    start_backoff(Purpose, Pool).

-spec start_backoff(purpose(), channels()) -> channels().
start_backoff(Purpose, #{resting := Resting} = Pool) ->
    Pool#{resting := Resting#{Purpose => erlang:monotonic_time(millisecond) + ?BACKOFF}}.

-spec clear_backoff(purpose(), channels()) -> channels().
clear_backoff(Purpose, #{resting := Resting} = Pool) -> Pool#{resting := maps:remove(Purpose, Resting)}.

%% Consumes a queue over a channel of its own, unless it does already.
-spec consume(purpose(), warren_agent_config:queue(), warren_agent_broker:broker(), channels()) -> channels().
consume(Purpose, {Vhost, Queue}, Broker, Channels) ->
    case ensure_channel(Purpose, Vhost, Broker, Channels) of
        {new, Channel, Open} ->
            case warren_agent_amqp:consume(Broker, Channel, {Queue, consumer_tag(Purpose)}, ?PREFETCH) of
                {ok, _} -> Open;
                {error, Reason} ->
                    record_failure(Purpose, "queue ~ts in vhost ~ts can't be consumed: ~ts",
                                   [Queue, Vhost, warren_agent_reasons:describe(Reason)],
                                   close_channel(Purpose, Broker, Open))
            end;
        {open, _, Open} -> Open;
        {none, Left} -> Left
    end.

-spec consumer_tag(purpose()) -> binary().
consumer_tag(Purpose) -> iolist_to_binary(json:encode(tuple_to_list(Purpose))).

%% Returns the purpose and the channel that belong to a consumer tag.
-spec find_consumer(binary(), channels()) -> {ok, purpose(), pid()} | none.
find_consumer(Tag, #{channels := Channels}) ->
    case [{ok, Purpose, Channel} || Purpose := {Channel, _} <- Channels, consumer_tag(Purpose) =:= Tag] of
        [Consumer] -> Consumer;
        [] -> none
    end.

-spec open_purposes(channels()) -> [purpose()].
open_purposes(#{channels := Channels}) -> maps:keys(Channels).

-spec close_all_except([purpose()], warren_agent_broker:broker(), channels()) -> channels().
close_all_except(Keep, Broker, Channels) ->
    lists:foldl(fun(Old, Open) -> close_channel(Old, Broker, Open) end, Channels,
                open_purposes(Channels) -- Keep).

%% Forgets the connection or channel whose end a message to the calling process reports.
-spec handle_closure(term(), warren_agent_broker:broker(), channels()) -> channels().
handle_closure({'EXIT', Process, _}, _, #{connections := Connections} = Pool) ->
    Pool#{connections := maps:filter(fun(_, One) -> One =/= Process end, Connections)};
handle_closure({'DOWN', _, process, Process, _}, _, #{channels := Channels} = Pool) ->
    case [Purpose || Purpose := {Channel, _} <- Channels, Channel =:= Process] of
        [Purpose] -> start_backoff(Purpose, Pool#{channels := maps:remove(Purpose, Channels)});
        [] -> Pool
    end;
%% The queue was deleted. Another one may take its place.
handle_closure({'basic.cancel', Tag, _}, Broker, Pool) ->
    case find_consumer(Tag, Pool) of
        {ok, Purpose, _} -> start_backoff(Purpose, close_channel(Purpose, Broker, Pool));
        none -> Pool
    end;
handle_closure(_, _, Pool) -> Pool.

-spec close_channel(purpose(), warren_agent_broker:broker(), channels()) -> channels().
close_channel(Purpose, Broker, #{channels := Channels} = Pool) ->
    case maps:take(Purpose, Channels) of
        {{Channel, Monitor}, Left} ->
            true = erlang:demonitor(Monitor, [flush]),
            _ = warren_agent_broker:call(Broker, amqp_channel, close, [Channel]),
            Pool#{channels := Left};
        error -> Pool
    end.

-spec close_all(warren_agent_broker:broker(), channels()) -> channels().
close_all(Broker, #{part := Worker, connections := Connections, channels := Channels}) ->
    lists:foreach(fun({_, Monitor}) -> true = erlang:demonitor(Monitor, [flush]) end, maps:values(Channels)),
    lists:foreach(fun(Connection) -> warren_agent_amqp:close(Broker, Connection) end,
                  maps:values(Connections)),
    new(Worker).
