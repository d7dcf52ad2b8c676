%% Heartbeats that regions send each other through links, to measure their lag. Pure.
-module(warren_agent_heartbeat).

-export([encode/1, decode/1, from_message/2, message_type/0]).

-export_type([heartbeat/0]).

%% time: when it was sent, in milliseconds since 1970, by the clock of region `source`.
-type heartbeat() :: #{source := binary(), time := integer()}.

%% The message's type, by which a heartbeat is recognized among applications' messages.
-spec message_type() -> binary().
message_type() -> <<"warren.heartbeat">>.

-spec encode(heartbeat()) -> binary().
encode(Heartbeat) -> iolist_to_binary(json:encode(Heartbeat#{v => 1})).

%% An error for a message of another version.
-spec decode(binary()) -> {ok, heartbeat()} | {error, term()}.
decode(Body) -> try {ok, from_json(json:decode(Body))} catch error:Reason -> {error, Reason} end.

-spec from_json(term()) -> heartbeat().
from_json(#{<<"v">> := 1, <<"source">> := Source, <<"time">> := Time})
  when is_binary(Source), is_integer(Time) ->
    #{source => Source, time => Time}.

%% The heartbeat in a message; `none` for a message of another type.
-spec from_message(tuple(), binary()) -> {ok, heartbeat()} | {error, term()} | none.
from_message(Properties, Body) ->
    case warren_agent_amqp:message_type(Properties) =:= message_type() of
        true -> decode(Body);
        false -> none
    end.
