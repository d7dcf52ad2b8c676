%% Checks once a second, while the region is open, that the broker beside this agent confirms a message: for
%% the page /primary, by which clients are led to the region, and for the voters.
-module(warren_agent_probe).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2, last_result/0, is_recent/2, primary_response/3]).

-type channels() :: warren_agent_channels:channels().

%% Milliseconds for which a confirm counts. It outlasts an election in the probe's queue, which is no reason
%% to lead clients elsewhere.
-define(STALE, 10_000).

-spec start(warren_agent_worker:context()) -> channels().
start(_) -> warren_agent_channels:new(?MODULE).

-spec tick(channels(), warren_agent_worker:context()) -> channels().
tick(Channels, #{broker := Broker, clock := Clock}) ->
    case {warren_agent_fence:status(), warren_agent_config:fence_config()} of
        {#{open := true}, #{probe := Probe}} ->
            %% The probe's own client gets past a watchdog whose lease has ended.
            {Result, Open} = case warren_agent_watchdog:is_refusing(Broker) of
                                 true -> {{error, closed}, Channels};
                                 false ->
                                     publish_probe(Probe, Broker,
                                                   warren_agent_channels:clear_backoff(Probe, Channels))
                             end,
            warren_agent_cache:put(probe, record_result(Result, last_result(), Clock())),
            Open;
        _ ->
            warren_agent_cache:put(probe, none),
            warren_agent_channels:close_all(Broker, Channels)
    end.

%% confirmed: when the broker last confirmed a message, unless it has closed since.
-spec record_result(ok | {error, term()}, none | map(), integer()) -> map().
record_result(ok, _, Now) -> #{result => ok, confirmed => Now};
record_result({error, Reason} = Result, #{} = Last, _) when Reason =/= closed -> Last#{result := Result};
record_result(Result, _, _) -> #{result => Result}.

-spec publish_probe(warren_agent_config:queue(), warren_agent_broker:broker(), channels()) ->
          {ok | {error, term()}, channels()}.
publish_probe({Vhost, Queue} = Probe, Broker, Channels) ->
    case warren_agent_channels:ensure_channel(Probe, Vhost, Broker, Channels) of
        {none, Open} -> {{error, no_channel}, Open};
        {open, Channel, Open} -> {warren_agent_amqp:publish_and_confirm(Broker, Channel, Queue, <<>>), Open};
        {new, Channel, Open} ->
            case warren_agent_amqp:enable_confirms(Broker, Channel) of
                ok -> {warren_agent_amqp:publish_and_confirm(Broker, Channel, Queue, <<>>), Open};
                Error -> {Error, warren_agent_channels:close_channel(Probe, Broker, Open)}
            end
    end.

-spec handle_message(term(), channels(), warren_agent_worker:context()) -> channels().
handle_message(Message, Channels, #{broker := Broker}) ->
    warren_agent_channels:handle_closure(Message, Broker, Channels).

-spec stop(channels(), warren_agent_worker:context()) -> channels().
stop(Channels, #{broker := Broker}) -> warren_agent_channels:close_all(Broker, Channels).

-spec last_result() -> none | map().
last_result() -> warren_agent_cache:get(probe, none).

%% Says whether a result has a confirm that still counts. Pure.
-spec is_recent(none | map(), integer()) -> boolean().
is_recent(#{confirmed := At}, Now) -> Now - At < ?STALE;
is_recent(_, _) -> false.

%% Returns the HTTP status and the text of the page /primary. Pure.
-spec primary_response(warren_agent_fence:status(), none | map(), integer()) -> {200 | 503, iodata()}.
primary_response(#{open := true, why := Why}, #{confirmed := At}, Now) when Now - At < ?STALE ->
    {200, Why};
primary_response(#{open := true}, #{result := {error, _}}, _) ->
    {503, "open, and its broker confirms no message"};
primary_response(#{open := true}, _, _) ->
    {503, "open, and whether its broker confirms messages is not known"};
primary_response(#{open := false, why := Why}, _, _) -> {503, ["closed: ", Why]};
primary_response(off, _, _) -> {503, "no role: the region is not fenced"};
primary_response(unknown, _, _) -> {503, "not known yet"}.
