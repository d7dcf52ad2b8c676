%% Identifies the stream that a replay reads. If it was deleted and created again under the same name, it has
%% other offsets, and the progress of the old one does not apply.
-module(warren_copies_replay_stream).

-export([identify/2]).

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
