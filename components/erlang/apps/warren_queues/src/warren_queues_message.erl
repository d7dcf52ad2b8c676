%% What a message says of itself and of its death. Pure.
-module(warren_queues_message).

-export([describe/2, find_origin/1, read_keys/1, read_delivery_count/1, drop_counters/1, send_back/2,
         was_sent/2]).

-export_type([message/0]).

%% properties: a #'P_basic'{}. tag: of its delivery, if it was taken from its queue. original: RabbitMQ's
%% `mc`, if that is a quorum queue. stored: the `mc` to publish, if the message came by another protocol.
-type message() :: #{exchange := binary(), key := binary(), properties := tuple(), body := binary(),
                     redelivered := boolean(), tag => pos_integer(), original => term(), stored => term()}.
-type table() :: [{binary(), atom(), term()}].

%% The fields of #'P_basic'{}, and the position of its headers.
-define(PROPERTIES, [content_type, content_encoding, headers, delivery_mode, priority, correlation_id,
                     reply_to, expiration, message_id, timestamp, type, user_id, app_id, cluster_id]).
-define(HEADERS, 4).
%% The header with the run that has last sent a message back.
-define(RUN, <<"x-warren-redrive">>).
%% What a quorum queue adds to a delivery, and the next queue would pass on as the publisher's.
-define(COUNTERS, [<<"x-delivery-count">>, <<"x-acquired-count">>]).

%% Returns it with the first bytes of its body, in base64.
-spec describe(message(), non_neg_integer()) -> map().
describe(#{exchange := Exchange, key := Key, properties := Properties, body := Body} = Message, Bytes) ->
    Fields = lists:zip(?PROPERTIES, tl(tuple_to_list(Properties))),
    #{exchange => Exchange, routing_key => Key, redelivered => maps:get(redelivered, Message),
      properties => #{Name => Value || {Name, Value} <- Fields, Name =/= headers, Value =/= undefined},
      headers => drop_types(table, read_headers(Message)), size => byte_size(Body),
      body => base64:encode(binary:part(Body, 0, min(Bytes, byte_size(Body))))}.

-spec drop_types(atom(), term()) -> term().
drop_types(table, Table) -> #{Name => drop_types(Type, Value) || {Name, Type, Value} <- Table};
drop_types(array, Items) -> [drop_types(Type, Value) || {Type, Value} <- Items];
drop_types(decimal, {Places, Digits}) -> Digits / math:pow(10, Places);
drop_types(_, Value) -> Value.

%% Returns the queue in which it died last, and the routing key that it had there. A publisher may have
%% written anything into the header.
-spec find_origin(message()) -> {binary(), binary()} | none.
find_origin(#{key := Present} = Message) ->
    maybe
        {_, array, [{table, Death} | _]} ?= lists:keyfind(<<"x-death">>, 1, read_headers(Message)),
        {_, longstr, Queue} ?= lists:keyfind(<<"queue">>, 1, Death),
        case lists:keyfind(<<"routing-keys">>, 1, Death) of
            {_, array, [{longstr, Key} | _]} when byte_size(Key) =< 255 -> {Queue, Key};
            _ -> {Queue, Present}
        end
    else
        _ -> none
    end.

%% Returns its routing key, and those of its header CC.
-spec read_keys(message()) -> [binary(), ...].
read_keys(#{key := Key} = Message) ->
    [Key | [Copy || {<<"CC">>, array, Copies} <- read_headers(Message), {longstr, Copy} <- Copies]].

-spec read_delivery_count(message()) -> integer().
read_delivery_count(Message) ->
    case lists:keyfind(<<"x-delivery-count">>, 1, read_headers(Message)) of
        {_, _, Count} when is_integer(Count) -> Count;
        _ -> 0
    end.

-spec drop_counters(message()) -> message().
drop_counters(Message) ->
    Kept = [Header || {Name, _, _} = Header <- read_headers(Message), not lists:member(Name, ?COUNTERS)],
    Drop = fun(Stored) -> drop_annotations([delivery_count, acquired_count | ?COUNTERS], Stored) end,
    change_stored(Drop, write_headers(Kept, Message)).

%% Returns it as a run publishes it: marked, and with the routing key that it had before its death.
-spec send_back(message(), binary()) -> message().
send_back(#{key := Present} = Message, Run) ->
    Key = case find_origin(Message) of {_, Former} -> Former; none -> Present end,
    Fresh = drop_counters(Message),
    Headers = lists:keystore(?RUN, 1, read_headers(Fresh), {?RUN, longstr, Run}),
    %% With its deaths, RabbitMQ could take the next one for a cycle, and drop it.
    Mark = fun(Stored) ->
                   maps:fold(fun mc:set_annotation/3, drop_annotations([deaths], Stored),
                             #{?RUN => Run, x => <<>>, rk => [Key]})
           end,
    change_stored(Mark, write_headers(Headers, Fresh#{key := Key})).

-spec change_stored(fun((term()) -> term()), message()) -> message().
change_stored(Change, #{stored := Stored} = Message) -> Message#{stored := Change(Stored)};
change_stored(_, Message) -> Message.

-spec drop_annotations([atom() | binary()], term()) -> term().
drop_annotations(Keys, Stored) ->
    lists:foldl(fun(Key, Rest) -> element(2, mc:take_annotation(Key, Rest)) end, Stored, Keys).

-spec was_sent(message(), binary()) -> boolean().
was_sent(Message, Run) -> lists:member({?RUN, longstr, Run}, read_headers(Message)).

-spec read_headers(message()) -> table().
read_headers(#{properties := Properties}) ->
    case element(?HEADERS, Properties) of undefined -> []; Headers -> Headers end.

-spec write_headers(table(), message()) -> message().
write_headers(Headers, #{properties := Properties} = Message) ->
    Message#{properties := setelement(?HEADERS, Properties, Headers)}.
