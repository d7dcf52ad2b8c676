%% AMQP 0-9-1 by the broker's own client. Connections and channels are linked to the process that opens them.
%% Its records are written as tuples, since not every image has RabbitMQ's header files.
-module(warren_replication_amqp).

-export([load_client/0, connect_locally/1, connect/1, connect/2, count_received/1, has_delivered/2,
         replace_silent/2, parse_vhost/2, inspect/2, consume/3, consume/4, publish/4, reply/3,
         correlation_id/1, acknowledge/2]).

-export_type([channel/0]).

-type channel() :: {Connection :: pid(), Channel :: pid()}.

-define(NAME, <<"warren.replication">>).
%% Positions in #'P_basic'{}.
-define(CORRELATION_ID, 7).
-define(REPLY_TO, 8).
%% Position in #amqp_params_network{}.
-define(VIRTUAL_HOST, 4).
%% Milliseconds.
-define(TIMEOUT, 5000).
-define(PING_TIMEOUT, 1000).
-define(CHUNK, 262_144).
%% Bytes: more than the heartbeats and pings of some seconds, and less than one full packet.
-define(IDLE_BYTES, 512).
%% What a first connection by TLS needs besides amqp_client. A release of Erlang may lack some.
-define(DIALING_MODULES, [uri_parser, uri_string, dtls_record, dtls_v1, ssl_session, tls_client_connection,
                          tls_client_connection_1_3, tls_dtls_client_connection]).

%% A broker connects only once it leads the store, and confirms wait meanwhile. On a busy machine, loading
%% these modules one by one would take seconds of that wait.
-spec load_client() -> ok.
load_client() ->
    Client = case application:get_key(amqp_client, modules) of {ok, Modules} -> Modules; undefined -> [] end,
    _ = code:ensure_modules_loaded(Client ++ ?DIALING_MODULES),
    ok.

%% Connects inside the broker, without a user.
-spec connect_locally(binary()) -> channel().
connect_locally(Vhost) ->
    open_channel(start_connection({amqp_params_direct, none, none, Vhost, node(), none, []})).

%% Connects to any of these URIs.
-spec connect([binary(), ...]) -> channel().
connect(Uris) -> connect(Uris, <<"/">>).

-spec connect([binary(), ...], DefaultVhost :: binary()) -> channel().
connect(Uris, Vhost) ->
    Connect = fun(Uri) -> start_connection(parse_uri(Uri, Vhost)) end,
    open_channel(warren_replication_dialer:connect_first(Uris, Connect, fun close_connection/1)).

%% Returns the bytes that a network connection has received, also those of a message that is not whole yet.
-spec count_received(channel()) -> non_neg_integer().
count_received({Connection, _}) ->
    [{sock, Socket}] = amqp_connection:info(Connection, [sock]),
    case rabbit_net:getstat(Socket, [recv_oct]) of {ok, [{recv_oct, Bytes}]} -> Bytes; {error, _} -> 0 end.

%% Says whether data has arrived since count_received/1 returned a number.
-spec has_delivered(channel(), non_neg_integer()) -> boolean().
has_delivered(Channel, Before) -> count_received(Channel) - Before >= ?IDLE_BYTES.

%% Returns a new channel if another connection opens while this one neither answers nor delivers, and else the
%% same one. Heartbeats take three times as long to find a lost broker, and shorter ones would end a
%% connection that is only slow. The answer waits behind all data that is on its way, and a new connection
%% does not.
-spec replace_silent(channel(), [binary(), ...]) -> channel().
replace_silent({_, Channel} = Old, Uris) ->
    Before = count_received(Old),
    {_, Ping} = spawn_monitor(fun() -> amqp_channel:call(Channel, {'basic.qos', 0, 0, false}) end),
    receive {'DOWN', Ping, _, _, _} -> Old
    after ?PING_TIMEOUT ->
            New = try connect(Uris) catch exit:{cannot_connect, _} -> Old end,
            IsSilent = demonitor(Ping, [flush, info]) andalso not has_delivered(Old, Before),
            {Kept, Other} = case IsSilent of true -> {New, Old}; false -> {Old, New} end,
            _ = Other =:= Kept orelse abandon(Other),
            Kept
    end.

-spec abandon(channel()) -> pid().
abandon({Connection, Channel}) ->
    true = unlink(Channel) andalso unlink(Connection),
    spawn(fun() -> close_connection(Connection) end).

-spec parse_uri(binary(), binary()) -> tuple().
parse_uri(Uri, Vhost) ->
    case amqp_uri:parse(binary_to_list(Uri), Vhost) of
        {ok, Parameters} -> Parameters;
        %% The reason has the URI with its password.
        {error, _} -> exit(invalid_uri)
    end.

-spec parse_vhost(Uri :: binary(), Default :: binary()) -> binary().
parse_vhost(Uri, Default) -> element(?VIRTUAL_HOST, parse_uri(Uri, Default)).

%% Calls a passive declaration, in a channel of its own: the broker closes it if the object is missing.
-spec inspect(pid(), tuple()) -> missing | tuple().
inspect(Connection, Method) ->
    {ok, Channel} = amqp_connection:open_channel(Connection),
    try amqp_channel:call(Channel, Method) of
        Answer ->
            _ = amqp_channel:close(Channel),
            Answer
    catch
        exit:{{shutdown, {server_initiated_close, 404, _}}, _} -> missing
    end.

-spec start_connection(tuple()) -> {ok, pid()} | {error, term()}.
start_connection(Parameters) -> amqp_connection:start(Parameters, ?NAME).

-spec open_channel({ok, pid()} | {error, term()}) -> channel().
open_channel({ok, Connection}) ->
    true = link(Connection),
    close_after(self(), Connection),
    {ok, Channel} = amqp_connection:open_channel(Connection),
    true = link(Channel),
    {Connection, Channel};
open_channel({error, Reason}) -> exit({cannot_connect, Reason}).

%% The client traps exits, and would outlive a process that ends normally.
-spec close_after(pid(), pid()) -> ok.
close_after(Owner, Connection) ->
    _ = spawn(fun() ->
                      _ = [monitor(process, Process) || Process <- [Owner, Connection]],
                      receive
                          {'DOWN', _, process, Owner, _} -> close_connection(Connection);
                          {'DOWN', _, process, Connection, _} -> ok
                      end
              end),
    ok.

-spec close_connection(pid()) -> ok.
close_connection(Connection) ->
    _ = try amqp_connection:close(Connection, ?TIMEOUT) catch exit:_ -> ok end,
    ok.

%% Returns the consumer's tag. The caller gets {{'basic.deliver', Consumer, Tag, Redelivered, Exchange,
%% RoutingKey}, {amqp_msg, Properties, Body}}.
-spec consume(channel(), binary(), no_ack | {prefetch, pos_integer()}) -> binary().
consume(Channel, Queue, Mode) -> consume(Channel, Queue, Mode, []).

-spec consume(channel(), binary(), no_ack | {prefetch, pos_integer()}, Arguments :: [tuple()]) -> binary().
consume({_, Channel}, Queue, Mode, Arguments) ->
    _ = case Mode of
            {prefetch, Count} ->
                {'basic.qos_ok'} = amqp_channel:call(Channel, {'basic.qos', 0, Count, false});
            _ -> ok
        end,
    Method = {'basic.consume', 0, Queue, <<>>, false, Mode =:= no_ack, false, false, Arguments},
    {'basic.consume_ok', Consumer} = amqp_channel:subscribe(Channel, Method, self()),
    receive {'basic.consume_ok', Consumer} -> Consumer after ?TIMEOUT -> exit({not_subscribed, Queue}) end.

-spec publish(channel(), {Exchange :: binary(), Key :: binary()},
              #{correlation_id := binary(), reply_to => binary()}, binary()) -> ok.
publish({_, Channel}, {Exchange, Key}, #{correlation_id := Correlation} = Fields, Body) ->
    Properties = erlang:make_tuple(15, undefined, [{1, 'P_basic'}, {?CORRELATION_ID, Correlation},
                                                   {?REPLY_TO, maps:get(reply_to, Fields, undefined)}]),
    amqp_channel:cast(Channel, {'basic.publish', 0, Exchange, Key, false, false},
                      {amqp_msg, Properties, Body}).

%% Answers the request with these properties. A reply may be larger than a message may, so it is sent in
%% chunks. Each starts with the bytes that follow it.
-spec reply(channel(), tuple(), binary()) -> ok.
reply(Channel, Properties, Reply) ->
    case {element(?REPLY_TO, Properties), correlation_id(Properties)} of
        {<<"amq.rabbitmq.reply-to.", _/binary>> = Address, <<Correlation/binary>>} when Reply =/= <<>> ->
            Size = lists:min([byte_size(Reply), ?CHUNK,
                              application:get_env(rabbit, max_message_size, ?CHUNK) - 8]),
            <<Chunk:Size/binary, Rest/binary>> = Reply,
            publish(Channel, {<<>>, Address}, #{correlation_id => Correlation},
                    <<(byte_size(Rest)):64, Chunk/binary>>),
            reply(Channel, Properties, Rest);
        _ -> ok
    end.

-spec correlation_id(tuple()) -> binary() | undefined.
correlation_id(Properties) -> element(?CORRELATION_ID, Properties).

%% Acknowledges all deliveries up to one.
-spec acknowledge(channel(), pos_integer()) -> ok.
acknowledge({_, Channel}, Tag) -> amqp_channel:cast(Channel, {'basic.ack', Tag, true}).
