%% Whether a standby copy has all messages that a failover would deliver again, as far as its region can know.
%%
%% The first heartbeat in the stream says since when the copy is complete, by the source's clock: all messages
%% that were published later came after it. If a queue's watermark is older, the copy may lack a message that
%% nobody has acknowledged.
-module(warren_copies_completeness).

-behaviour(warren_agent_worker).

-export([assess_copies/2]).
-export([start/1, tick/2, handle_message/3, stop/2]).

-type channels() :: warren_agent_channels:channels().
%% complete: unknown until a heartbeat and the stream's first one were read; why: what is missing, for people;
%% codes: the same for programs.
-type assessment() :: #{link := binary(), source := binary(), vhost := binary(), exchange := binary(),
                        stream := binary(), complete := boolean() | unknown, why := [binary()],
                        codes := [code()]}.
-type code() :: no_heartbeat | hole | begins_late | no_watermark.

%% Milliseconds after which a stream's beginning is read again: retention moves it.
-define(REREAD_INTERVAL, 30_000).

-spec start(warren_agent_worker:context()) -> channels().
start(_) -> warren_agent_channels:new(?MODULE).

-spec tick(channels(), warren_agent_worker:context()) -> channels().
tick(Channels, #{broker := Broker, clock := Clock}) ->
    case warren_agent_node:is_active() of
        false ->
            warren_agent_cache:delete([first]),
            warren_agent_channels:close_all(Broker, Channels);
        true ->
            Due = streams_due(warren_agent_config:current(), Clock()),
            lists:foldl(fun(Stream, Open) ->
                                element(2, warren_agent_channels:consume(Stream, Stream, first, Broker, Open))
                        end, warren_agent_channels:close_all_except(Due, Broker, Channels), Due)
    end.

-spec streams_due(warren_agent_config:config(), integer()) -> [warren_agent_config:queue()].
streams_due(Config, Now) ->
    lists:usort([{Vhost, Stream}
                 || #{vhost := Vhost, stream := Stream} <- warren_agent_config:local_copies(Config),
                    #{at := At} <- [warren_agent_cache:get({first, {Vhost, Stream}}, #{at => 0})],
                    Now - At >= ?REREAD_INTERVAL]).

-spec handle_message(term(), channels(), warren_agent_worker:context()) -> channels().
handle_message({{'basic.deliver', Consumer, Tag, _, _, _}, {amqp_msg, Properties, Body}}, Channels,
               #{broker := Broker, clock := Clock}) ->
    case {warren_agent_channels:find_consumer(Consumer, Channels),
          warren_agent_heartbeat:from_message(Properties, Body)} of
        {none, _} -> Channels;
        {{ok, Stream, _}, {ok, #{time := Time}}} ->
            warren_agent_cache:put({first, Stream}, #{time => Time, at => Clock()}),
            warren_agent_channels:close_channel(Stream, Broker, Channels);
        {{ok, _, Channel}, _} ->
            warren_agent_amqp:ack(Broker, Channel, Tag),
            Channels
    end;
handle_message(Message, Channels, #{broker := Broker}) ->
    warren_agent_channels:handle_closure(Message, Broker, Channels).

-spec stop(channels(), warren_agent_worker:context()) -> channels().
stop(Channels, #{broker := Broker}) -> warren_agent_channels:close_all(Broker, Channels).

%% Assesses all copies that this region keeps. Cached: the cache's entries of heartbeats and of streams' first
%% heartbeats. Pure.
-spec assess_copies(warren_agent_config:config(), map()) -> [assessment()].
assess_copies(Config, Cached) ->
    [assess_copy(Copy, Cached) || Copy <- warren_agent_config:local_copies(Config)].

-spec assess_copy(warren_agent_config:copy(), map()) -> assessment().
assess_copy(#{source := Source, vhost := Vhost, stream := Stream} = Copy, Cached) ->
    Identity = maps:with([link, source, vhost, exchange, stream], Copy),
    case Cached of
        #{{beat, {Vhost, Stream}, Source} := Heartbeat, {first, {Vhost, Stream}} := #{time := First}} ->
            {Codes, Why} = lists:unzip(list_gaps(Copy, Heartbeat, First)),
            Identity#{complete => Why =:= [], why => Why, codes => Codes};
        _ -> Identity#{complete => unknown, why => [<<"no heartbeat has come by it yet">>],
                       codes => [no_heartbeat]}
    end.

%% The texts say "mark" for a watermark: the commands of earlier releases recognize a gap by its text.
-spec list_gaps(warren_agent_config:copy(), map(), integer()) -> [{code(), binary()}].
list_gaps(#{exchange := Exchange, queues := Queues}, #{marks := Watermarks, holes := Holes}, First) ->
    Dropped = case lists:member(Exchange, Holes) of
                  true -> [{hole, <<"a hole: messages were dropped before they were copied">>}];
                  false -> []
              end,
    Dropped
        ++ [{begins_late,
             unicode:characters_to_binary(io_lib:format("it begins ~.1f s after the mark of queue ~ts",
                                                        [(First - Watermark) / 1000, Queue]))}
            || Queue <- Queues, #{Queue := Watermark} <- [Watermarks], Watermark < First]
        ++ [{no_watermark, <<"no mark of queue ", Queue/binary>>}
            || Queue <- Queues, not is_map_key(Queue, Watermarks)].
