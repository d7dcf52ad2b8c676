%% Fetches what is new in one other region's queues, over a link's AMQPS connection, and stores it. It asks
%% for more only when the last reply is stored.
-module(warren_replication_receiver).

-export([run/2]).

%% Bytes of messages in a reply. A backlog comes over at so much for each round trip.
-define(BUDGET, 8_388_608).
%% Milliseconds without a part of a reply. Heartbeats detect a broken connection earlier.
-define(TIMEOUT, 30_000).
%% Milliseconds without one after which the sender is probed.
-define(PROBE_AFTER, 2000).
%% Milliseconds between two writes to the store while the other region's queues do not change.
-define(IDLE_WRITES, 5000).
-define(REPLY_TO, <<"amq.rabbitmq.reply-to">>).

%% commands: the number of those that the store has of this session. written: when it got the last one.
-type session() :: #{source := binary(), config := warren_replication_config:config(),
                     channel := warren_replication_amqp:channel(), id := binary(),
                     commands := non_neg_integer(), written := integer()}.

-spec run(binary(), warren_replication_config:config()) -> no_return().
run(Source, #{peers := Peers} = Config) ->
    Channel = warren_replication_amqp:connect(maps:get(Source, Peers)),
    _ = warren_replication_amqp:consume(Channel, ?REPLY_TO, no_ack),
    open_session(#{source => Source, config => Config, channel => Channel}).

-spec open_session(map()) -> no_return().
open_session(#{source := Source, config := Config} = Session) ->
    Id = binary:encode_hex(crypto:strong_rand_bytes(8), lowercase),
    Cursors = warren_replication_store:command({open, Source, Id}),
    warren_replication_history:record_session(Source, Cursors, Config),
    fetch(#{number => 1, cursors => Cursors, cluster => rabbit_nodes:persistent_cluster_id()},
          Session#{id => Id, commands => 0, written => 0}).

-spec fetch(map(), session()) -> no_return().
fetch(#{number := Number} = Request, #{id := Id} = Session) ->
    Correlation = <<Id/binary, "-", (integer_to_binary(Number))/binary>>,
    Budget = case rabbit_alarm:get_alarms() of [] -> ?BUDGET; _ -> 0 end,
    Asked = os:system_time(millisecond),
    Body = warren_replication_wire:encode(Request#{session => Id, budget => Budget}),
    send_request(Correlation, Body, Session),
    case receive_reply(Correlation, {[], 0}, ?TIMEOUT, Session) of
        reset ->
            timer:sleep(100),
            open_session(Session);
        Reply -> fetch(#{number => Number + 1}, store(Reply, {Asked, Budget}, Session))
    end.

-spec send_request(binary(), binary(), session()) -> ok.
send_request(Correlation, Body, #{config := #{region := Region}, channel := Channel}) ->
    warren_replication_amqp:publish(Channel, {<<"warren.requests.", Region/binary>>, <<>>},
                                    #{correlation_id => Correlation, reply_to => ?REPLY_TO}, Body).

%% A request is lost with the broker whose sender has taken it. A probe tells that from a slow sender: it is
%% an empty request, which changes no session, and a sender answers in order. So if the probe is answered
%% first, the request never will be.
-spec receive_reply(binary(), {Parts :: [binary()], Size :: non_neg_integer()}, integer(), session()) ->
          warren_replication_wire:reply().
receive_reply(_, _, Patience, _) when Patience =< 0 -> exit(no_reply);
receive_reply(Correlation, {Parts, Size} = Received, Patience, Session) ->
    Largest = warren_replication_wire:largest_reply(),
    Probe = <<Correlation/binary, "-probe">>,
    receive
        {{'basic.deliver', _, _, _, _, _}, {amqp_msg, Properties, Body}} ->
            case {warren_replication_amqp:correlation_id(Properties), Body} of
                {Correlation, <<Left:64, Part/binary>>} when Size + byte_size(Part) + Left > Largest ->
                    error({invalid, size});
                {Correlation, <<0:64, Part/binary>>} ->
                    warren_replication_wire:decode_reply(iolist_to_binary(lists:reverse(Parts, [Part])));
                {Correlation, <<_:64, Part/binary>>} ->
                    receive_reply(Correlation, {[Part | Parts], Size + byte_size(Part)}, ?TIMEOUT, Session);
                {Probe, _} -> reset;
                _ -> receive_reply(Correlation, Received, Patience, Session)
            end
    after ?PROBE_AFTER ->
            send_request(Probe, <<>>, Session),
            receive_reply(Correlation, Received, Patience - ?PROBE_AFTER, Session)
    end.

-spec store(map(), {integer(), non_neg_integer()}, session()) -> session().
store(#{batches := Batches, removed := Removed, cluster := Cluster, now := There, held := Held,
        complete := Complete, epoch := Epoch, interval := Interval} = Reply,
      {Asked, Budget},
      #{source := Source, config := Config, id := Id, commands := Count, written := Written} = Session) ->
    Now = os:system_time(millisecond),
    %% Before the messages, which a region with a lower epoch must not restore.
    warren_replication_status:update({replica, Source}, #{epoch => Epoch}),
    %% The round began no earlier than this, by this region's clock.
    Until = #{complete_until => min(Now, Asked + Held) || Complete},
    Changes = maps:with([taken, definitions], Reply),
    Next = case Batches =/= [] orelse map_size(Removed) > 0 orelse map_size(Changes) > 0
               orelse abs(Now - Written) > ?IDLE_WRITES of
               true ->
                   warren_replication_history:record_round(Source, Reply, Config),
                   Round = maps:merge(Changes, Until#{removed => Removed, cluster => Cluster,
                                                      clock_offset => Now - There}),
                   Commands = [{append, Batch#{cluster => Cluster}} || Batch <- Batches] ++ [{commit, Round}],
                   ok = warren_replication_store:commands(
                          [{session, Source, {Id, Count + Number}, Command}
                           || {Number, Command} <- lists:enumerate(Commands)]),
                   Session#{commands := Count + length(Commands), written := Now};
               false -> Session
           end,
    warren_replication_status:update({definitions, Source},
                                     #{arrival => make_ref() || is_map_key(definitions, Reply)}),
    Acknowledged = #{acknowledged_until => Time - Interval || _ := Time <- Until},
    warren_replication_status:update({replica, Source},
                                     maps:merge(maps:merge(Until, Acknowledged),
                                                (maps:with([waiting, unreadable], Reply))
                                                    #{answered => Now, paused => Budget =:= 0})),
    _ = [warren_replication_status:record_error({streams, Source},
                                                {text, iolist_to_binary(lists:join(", ", Names))})
         || #{opaque := Names} <- [Reply]],
    warren_replication_status:clear_error({receiver, Source}),
    Next.
