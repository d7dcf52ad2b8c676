%% RabbitMQ's own store of retained messages: a DETS file for each vhost in each broker, and its records.
%%
%% Such a file has no versions. Only a message that expires has a timestamp, so any other counts as written
%% when its file last changed. That alone would go wrong in a rolling restart: broker 2 has an old value, a
%% device publishes a new one to the upgraded broker 0, and then broker 2's file changes for another topic.
%% So broker 0 also writes its clients' messages into the files of the brokers that still use them, with their
%% timestamps. That gives those brokers' subscribers the new value, too.
-module(warren_broker_retained_files).

-export([take_over/2, overwrite/2, to_value/1, to_message/2]).

-type value() :: warren_broker_retained_table:value().
-type row() :: warren_broker_retained_table:row().

%% Not every image has RabbitMQ's header files. Both are the same from 3.13 to 4.4.
-record(mqtt_msg, {retain, qos, topic, dup, packet_id, payload, props, timestamp}).
-record(retained_message, {topic, mqtt_msg}).

-define(SERVER, warren_broker_retained_server).

%% Moves the messages of a vhost's file, if it has one, into the cluster's. The limits don't apply. The file is
%% deleted when they are on disk.
-spec take_over(file:name_all(), binary()) -> ok.
take_over(Directory, Vhost) ->
    Path = rabbit_mqtt_util:path_for(Directory, Vhost, ".dets"),
    case file:read_file_info(Path, [{time, posix}]) of
        {error, enoent} -> ok;
        {ok, Info} ->
            {_, Epoch} = call(standing),
            %% `mtime`, before a repair changes it.
            Changed = element(6, Info),
            {ok, File} = dets:open_file(make_ref(), [{file, Path}, {keypos, #retained_message.topic}]),
            Store = fun(#retained_message{topic = Topic, mqtt_msg = Message}, Count) ->
                            {_, _, _, Timestamp} = Value = to_value(Message),
                            Seconds = if is_integer(Timestamp) -> Timestamp; true -> Changed end,
                            Version = {Epoch, Seconds * 1_000_000, erlang:phash2(node())},
                            ok = call({store, [{{Vhost, Topic}, Version, Value}], disk}),
                            Count + 1
                    end,
            Count = try dets:foldl(Store, 0, File) after dets:close(File) end,
            true = is_integer(Count),
            ok = call(sync),
            logger:notice("warren: ~b retained MQTT messages of vhost '~ts' are now the cluster's",
                          [Count, Vhost]),
            ok = file:delete(Path)
    end.

%% Writes rows into the files of a broker that uses RabbitMQ's store.
-spec overwrite(node(), [row()]) -> ok.
overwrite(Node, Rows) ->
    lists:foreach(fun({{Vhost, Topic}, {_, Time, _}, Value}) ->
                          File = rabbit_mqtt_util:vhost_name_to_table_name(Vhost),
                          %% It fails while the broker starts, or has no MQTT.
                          rpc:call(Node, dets, choose_function(Topic, Value),
                                   [File | list_arguments(Topic, Value, Time div 1_000_000)])
                  end, Rows).

-spec choose_function(binary() | all, value()) -> delete_all_objects | delete | insert.
choose_function(all, _) -> delete_all_objects;
choose_function(_, cleared) -> delete;
choose_function(_, _) -> insert.

-spec list_arguments(binary() | all, value(), Seconds :: integer()) -> list().
list_arguments(all, _, _) -> [];
list_arguments(Topic, cleared, _) -> [Topic];
list_arguments(Topic, Value, Seconds) ->
    [#retained_message{topic = Topic, mqtt_msg = (to_message(Topic, Value))#mqtt_msg{timestamp = Seconds}}].

%% A file may still have messages of RabbitMQ 3.12.
-spec to_value(tuple()) -> value().
to_value(#mqtt_msg{qos = Qos, payload = Payload, props = Properties, timestamp = Timestamp}) ->
    {Qos, iolist_to_binary(Payload), Properties, Timestamp};
to_value({mqtt_msg, _, Qos, _, _, _, Payload}) -> {Qos, iolist_to_binary(Payload), #{}, undefined}.

-spec to_message(binary(), value()) -> #mqtt_msg{}.
to_message(Topic, {Qos, Payload, Properties, Timestamp}) ->
    #mqtt_msg{retain = true, qos = Qos, topic = Topic, dup = false, payload = Payload, props = Properties,
              timestamp = Timestamp}.

-spec call(term()) -> term().
call(Request) -> gen_server:call(?SERVER, Request, infinity).
