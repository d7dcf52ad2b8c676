%% Identifies the stream that a replay reads, and finds a time in it. If it was deleted and created again
%% under the same name, it has other offsets, and the progress of the old one does not apply.
-module(warren_copies_replay_stream).

-export([identify/2, search_heartbeats/3]).

%% Milliseconds without a delivery that mean an error, since at least the end marker has to come.
-define(SILENCE, 30_000).

%% The brokers' unique name of the stream, and the job as it applies to this stream.
-spec identify(warren_copies_replay_job:job(), warren_agent_broker:broker()) ->
          warren_agent_broker:answer({binary(), warren_copies_replay_job:job()}).
identify(#{vhost := Vhost, stream := Stream, known := Expected, from := From} = Job, Broker) ->
    Name = {resource, Vhost, queue, Stream},
    maybe
        {ok, {ok, Queue}} ?= warren_agent_broker:call(Broker, rabbit_amqqueue, lookup, [Name]),
        {ok, #{name := Made}} ?= warren_agent_broker:call(Broker, amqqueue, get_type_state, [Queue]),
        StreamId = unicode:characters_to_binary(Made),
        {ok, {StreamId, case lists:member(Expected, [none, StreamId]) of
                            true -> Job;
                            false ->
                                Job#{floor := 0, from := case From of {offset, _} -> first; _ -> From end}
                        end}}
    else
        {ok, Other} -> {error, Other};
        Error -> Error
    end.

-spec search_heartbeats(binary(), warren_copies_replay_position:search(),
                        {warren_agent_broker:broker(), pid(), binary()}) ->
          warren_copies_replay_position:result().
search_heartbeats(Consumer, Search, {Broker, Reader, Marker} = Reading) ->
    receive
        {{'basic.deliver', Consumer, Tag, _, _, _}, {amqp_msg, Properties, Body}} ->
            warren_agent_amqp:ack(Broker, Reader, Tag),
            Next = case warren_agent_heartbeat:from_message(Properties, Body) of
                       _ when Body =:= Marker -> warren_copies_replay_position:finish_search(Search);
                       {ok, #{time := Time}} ->
                           warren_copies_replay_position:add_heartbeat(
                             Time, warren_agent_amqp:stream_offset(Properties),
                             Search);
                       _ -> Search
                   end,
            case Next of
                {_, _} -> Next;
                _ -> search_heartbeats(Consumer, Next, Reading)
            end;
        {'DOWN', _, process, Reader, Why} -> exit({channel, Why})
    after ?SILENCE -> exit({locate, silence})
    end.
