%% The records of backups, format 2 (docs/backup.md). Messages are in the encodings of AMQP 0-9-1 and of
%% AMQP 1.0, which no release of RabbitMQ changes.
-module(warren_replication_records).

-export([encode_event/1, encode_offset/1, encode_queue/1, encode_messages/1, decode_messages/1]).

-define(BASIC_CLASS, 60).

-spec encode_event(map()) -> iodata().
encode_event(Event) -> encode($E, {0, 0}, [<<>>, <<>>, <<>>, json:encode(Event)]).

%% Says that the records after it are those of one entry of the journal.
-spec encode_offset(non_neg_integer()) -> iodata().
encode_offset(Offset) -> encode($O, {Offset, 0}, [<<>>, <<>>, <<>>, <<>>]).

%% Says whose messages follow.
-spec encode_queue(#{id := binary(), vhost := binary(), name := binary(), arguments := list(), _ => _}) ->
          iodata().
encode_queue(#{id := Id, vhost := Vhost, name := Name, arguments := Arguments}) ->
    Storable = maps:filter(fun is_json/2, rabbit_misc:amqp_table(Arguments)),
    encode_event(#{queue => Id, vhost => Vhost, name => Name, arguments => Storable}).

%% A client may name an argument by any bytes. RabbitMQ knows no such argument.
-spec is_json(binary(), term()) -> boolean().
is_json(Key, Value) ->
    try json:encode([Key, Value]) of _ -> true catch error:_ -> false end.

%% Returns a record for each message that this region can decode. The replica's report names the others'
%% queues.
-spec encode_messages([warren_replication_payload:encoded()]) -> [iodata()].
encode_messages(Encoded) ->
    lists:map(fun encode_message/1, element(1, warren_replication_messages:decode(Encoded))).

-spec encode_message(warren_replication_payload:message()) -> iodata().
encode_message({Index, Time, {mc, Protocol, _, _} = Stored}) ->
    Content = warren_replication_priorities:restore_priority(Stored),
    Address = [case mc:exchange(Content) of undefined -> <<>>; Exchange -> Exchange end,
               hd(mc:routing_keys(Content) ++ [<<>>])],
    case Protocol of
        mc_amqpl ->
            {Properties, Body} = rabbit_basic:from_content(mc:protocol_state(Content)),
            encode($M, {Index, Time},
                   Address ++ [rabbit_framing_amqp_0_9_1:encode_properties(Properties), Body]);
        _ -> encode($A, {Index, Time}, Address ++ [<<>>, mc:protocol_state(mc:convert(mc_amqp, Content))])
    end.

-spec encode(char(), {non_neg_integer(), integer()}, [iodata()]) -> iodata().
encode(Kind, {Index, Time}, Parts) ->
    [<<Kind, Index:64, Time:64>>, [<<(iolist_size(Part)):32>> || Part <- Parts], Parts].

%% Returns RabbitMQ's `mc` of each record. They have to be messages.
-spec decode_messages(binary()) -> [tuple()].
decode_messages(<<>>) -> [];
decode_messages(<<Kind, _:128, A:32, B:32, C:32, D:32, Exchange:A/binary, Key:B/binary, Properties:C/binary,
                  Body:D/binary, Rest/binary>>) ->
    [decode_message(Kind, {binary:copy(Exchange), binary:copy(Key)}, Properties, Body)
     | decode_messages(Rest)].

-spec decode_message(char(), {binary(), binary()}, binary(), binary()) -> tuple().
decode_message($M, {Exchange, Key}, Properties, Body) ->
    Decoded = rabbit_framing_amqp_0_9_1:decode_properties(?BASIC_CLASS, Properties),
    {ok, Message} = mc_amqpl:message(rabbit_misc:r(<<>>, exchange, Exchange), Key,
                                     rabbit_basic:build_content(Decoded, Body)),
    Message;
decode_message($A, {Exchange, Key}, _, Sections) -> mc:init(mc_amqp, Sections, #{x => Exchange, rk => [Key]}).
