%% Heartbeats that regions send each other through links: the time, and watermarks of queues. Pure.
-module(warren_agent_heartbeat).

-export([encode/1, decode/1, from_message/2, message_type/0]).

-export_type([heartbeat/0]).

%% time: when it was sent, in milliseconds since 1970, by the clock of region `source`; marks: watermarks, by
%% queue; holes: exchanges whose copy has a gap; lengths: of the queues, which only restores read.
-type heartbeat() :: #{source := binary(), time := integer(), marks := #{binary() => integer()},
                       holes := [binary()], lengths => #{binary() => non_neg_integer()}}.

%% The message's type, by which a heartbeat is recognized among applications' messages.
-spec message_type() -> binary().
message_type() -> <<"warren.heartbeat">>.

%% seq: this release does not read it, but agents of earlier ones ignore heartbeats without it.
-spec encode(heartbeat()) -> binary().
encode(#{time := Time} = Heartbeat) ->
    iolist_to_binary(json:encode(Heartbeat#{v => 1, seq => Time div 1000})).

%% An error for a message of another version.
-spec decode(binary()) -> {ok, heartbeat()} | {error, term()}.
decode(Body) -> try {ok, from_json(json:decode(Body))} catch error:Reason -> {error, Reason} end.

-spec from_json(term()) -> heartbeat().
from_json(#{<<"v">> := 1, <<"source">> := Source, <<"time">> := Time} = Json)
  when is_binary(Source), is_integer(Time) ->
    #{source => Source, time => Time,
      marks => #{Queue => Watermark
                 || Queue := Watermark <- maps:get(<<"marks">>, Json, #{}), is_integer(Watermark)},
      holes => [Exchange || Exchange <- maps:get(<<"holes">>, Json, []), is_binary(Exchange)]}.

%% The heartbeat in a message of a stream or queue; `none` for a message of another type.
-spec from_message(tuple(), binary()) -> {ok, heartbeat()} | {error, term()} | none.
from_message(Properties, Body) ->
    case warren_agent_amqp:message_type(Properties) =:= message_type() of
        true -> decode(Body);
        false -> none
    end.
