%% Reads streams over TLS, by the AMQP 0-9-1 client that comes with RabbitMQ.
-module(warren_copies_backup_amqp).

-export([stream_opener/2, build_uri/3, split_offset/1]).

%% Only the broker's image has the client.
-dialyzer({no_unknown, [consume/4, connect/2, close/1, next_message/4]}).

%% Host, port, and the file with the CA.
-type server() :: {binary(), inet:port_number(), string()}.
-type login() :: {binary(), binary()}.

-define(PREFETCH, 200).
-define(PRECONDITION_FAILED, 406).
%% Positions in the properties (#'P_basic'{}).
-define(HEADERS, 4).
-define(TYPE, 12).

-spec stream_opener(server(), login()) -> warren_copies_backup_stream:open().
stream_opener(Server, Login) ->
    fun(Vhost, Stream, From, Read) -> consume(build_uri(Server, Login, Vhost), {Stream, From}, Read, 20) end.

%% Several attempts: only a broker with a replica of the stream takes a consumer, and any broker may answer.
-spec consume(string(), {binary(), warren_copies_backup_stream:from()}, function(), pos_integer()) -> term().
consume(Uri, {Stream, From}, Read, Attempts) ->
    Connection = connect(Uri, 5),
    try
        {ok, Channel} = amqp_connection:open_channel(Connection),
        _ = amqp_channel:call(Channel, {'basic.qos', 0, ?PREFETCH, false}),
        Consume = {'basic.consume', 0, Stream, <<>>, false, false, false, false, [offset_argument(From)]},
        {'basic.consume_ok', Tag} = amqp_channel:subscribe(Channel, Consume, self()),
        Monitor = monitor(process, Channel),
        Read(fun(Wait) -> next_message(Channel, Tag, Monitor, Wait) end)
    catch
        exit:{{shutdown, {server_initiated_close, ?PRECONDITION_FAILED, _}}, _} when Attempts > 1 ->
            consume(Uri, {Stream, From}, Read, Attempts - 1);
        exit:{{shutdown, {server_initiated_close, _, Text}}, _} -> warren_topology_log:fail("~ts", [Text])
    after
        close(Connection)
    end.

-spec build_uri(server(), login(), binary()) -> string().
build_uri({Host, Port, Ca}, {User, Password}, Vhost) ->
    lists:flatten(io_lib:format("amqps://~s:~s@~s:~b/~s?verify=verify_peer&cacertfile=~s"
                                "&server_name_indication=~s&heartbeat=60",
                                [User, Password, Host, Port, uri_string:quote(Vhost), Ca, Host])).

%% Several attempts: the broker that answers may not know the new user yet, or be stopping.
-spec connect(string(), pos_integer()) -> pid().
connect(Uri, Attempts) ->
    {ok, _} = application:ensure_all_started(amqp_client),
    %% The parser only takes mechanisms whose names are known atoms.
    {module, _} = code:ensure_loaded(amqp_auth_mechanisms),
    {ok, Parameters} = amqp_uri:parse(Uri),
    case amqp_connection:start(Parameters, <<"warren backup">>) of
        {ok, Connection} -> Connection;
        {error, Why}
          when Attempts =:= 1 ->
              warren_topology_log:fail("no connection: ~ts",
                                       [warren_topology_log:describe_answer({error, Why})]);
        {error, _} ->
            timer:sleep(2000),
            connect(Uri, Attempts - 1)
    end.

%% Also drops the deliveries that were not read.
-spec close(pid()) -> ok.
close(Connection) ->
    _ = try amqp_connection:close(Connection) catch exit:_ -> gone end,
    flush().

-spec flush() -> ok.
flush() -> receive {_, {amqp_msg, _, _}} -> flush() after 0 -> ok end.

-spec offset_argument(warren_copies_backup_stream:from()) -> tuple().
offset_argument(From) when is_atom(From) -> {<<"x-stream-offset">>, longstr, atom_to_binary(From)};
offset_argument(From) -> {<<"x-stream-offset">>, long, From}.

-spec next_message(pid(), binary(), reference(), timeout()) -> warren_copies_backup_stream:message() | idle.
next_message(Channel, Consumer, Monitor, Wait) ->
    receive
        {{'basic.deliver', Consumer, Tag, _, _, Key}, {amqp_msg, Streamed, Body}} ->
            _ = Tag rem (?PREFETCH div 2) =:= 0 andalso amqp_channel:cast(Channel, {'basic.ack', Tag, true}),
            {Offset, Properties} = split_offset(Streamed),
            #{offset => Offset, key => Key, type => element(?TYPE, Properties), body => Body,
              properties => rabbit_framing_amqp_0_9_1:encode_properties(Properties)};
        {'basic.cancel', Consumer, _} -> warren_topology_log:fail("the broker cancelled the consumer", []);
        {'DOWN', Monitor, _, _, Why} -> warren_topology_log:fail("the connection ended: ~0tP", [Why, 10])
    after Wait -> idle
    end.

%% The offset that the stream added to a message's properties, and the properties without it.
-spec split_offset(tuple()) -> {non_neg_integer(), tuple()}.
split_offset(Properties) ->
    {value, {_, _, Offset}, Headers} = lists:keytake(<<"x-stream-offset">>, 1, element(?HEADERS, Properties)),
    {Offset, setelement(?HEADERS, Properties, case Headers of [] -> undefined; _ -> Headers end)}.
