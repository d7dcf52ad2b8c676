%% Receives what is new in one other region's queues, over a link's AMQPS connection, and has it stored.
%%
%% It gives credit for what it has taken in, so a slow store slows the sender down.
-module(warren_replication_receiver).

-export([run/2]).

-import(warren_replication_clock, [now_ms/0]).

%% number: that of the next part. chunks: what has come of it, and how many bytes are missing. parts: those
%% that are not stored yet, the newest first, with their bytes.
%% received: the connection's bytes at the last look; none if a chunk has come since.
-record(receiver, {source :: binary(), config :: warren_replication_config:config(),
                   channel :: warren_replication_amqp:channel(), session :: binary(),
                   intake :: warren_replication_intake:intake(), number = 1 :: pos_integer(),
                   stored = 0 :: non_neg_integer(), credit :: warren_replication_credit:credit(),
                   heard :: integer(), received = none :: none | non_neg_integer(),
                   chunks = {[], 0} :: {[binary()], non_neg_integer()},
                   parts = {[], 0} :: {[map()], non_neg_integer()}}).

%% Bytes of messages that a part may have, and of parts that are stored together.
-define(BUDGET, 8_388_608).
-define(STORED, 2_097_152).
%% Milliseconds without data. Heartbeats detect a broken connection earlier.
-define(TIMEOUT, 30_000).
%% Milliseconds without data after which the sender is probed.
-define(PROBE_AFTER, 1000).
%% Milliseconds between two looks at a connection that brings no chunk, and so between two requests to a
%% silent sender. Its successor answers the next one with a reset.
-define(LOOK_EVERY, 250).
-define(REPLY_TO, <<"amq.rabbitmq.reply-to">>).

-spec run(binary(), warren_replication_config:config()) -> no_return().
run(Source, #{peers := Peers} = Config) ->
    await_upgrade(now_ms() + ?TIMEOUT),
    receive_chunks(use_channel(Source, Config, warren_replication_amqp:connect(maps:get(Source, Peers)))).

%% A new store can take parts only once Ra has upgraded its state machine.
-spec await_upgrade(Deadline :: integer()) -> ok.
await_upgrade(Deadline) ->
    case warren_replication_store:is_upgraded() of
        true -> ok;
        false ->
            now_ms() < Deadline orelse exit(not_upgraded),
            timer:sleep(?LOOK_EVERY),
            await_upgrade(Deadline)
    end.

-spec use_channel(binary(), warren_replication_config:config(), warren_replication_amqp:channel()) ->
          #receiver{}.
use_channel(Source, Config, Channel) ->
    _ = warren_replication_amqp:consume(Channel, ?REPLY_TO, no_ack),
    open_session(Source, Config, Channel).

-spec open_session(binary(), warren_replication_config:config(), warren_replication_amqp:channel()) ->
          #receiver{}.
open_session(Source, Config, Channel) ->
    Session = binary:encode_hex(crypto:strong_rand_bytes(8), lowercase),
    {Stored, Intake} = warren_replication_intake:open(Source, Session, Config),
    send_request(Stored#{cluster => rabbit_nodes:persistent_cluster_id()},
                 #receiver{source = Source, config = Config, channel = Channel, session = Session,
                           intake = Intake, credit = warren_replication_credit:new(now_ms()),
                           heard = now_ms()}).

-spec reopen_session(#receiver{}) -> #receiver{}.
reopen_session(#receiver{source = Source, config = Config, channel = Channel}) ->
    timer:sleep(100),
    open_session(Source, Config, Channel).

-spec receive_chunks(#receiver{}) -> no_return().
receive_chunks(#receiver{parts = {_, Bytes}} = Receiver) when Bytes >= ?STORED ->
    Stored = store_parts(Receiver),
    true = garbage_collect(),
    receive_chunks(Stored);
receive_chunks(#receiver{parts = {Parts, _}} = Receiver) ->
    receive
        {{'basic.deliver', _, _, _, _, _}, {amqp_msg, Properties, Body}} ->
            Correlation = warren_replication_amqp:correlation_id(Properties),
            receive_chunks(give_credit(handle_chunk(Correlation, Body, Receiver#receiver{received = none})))
    after find_pause(Receiver) ->
            receive_chunks(case Parts of [] -> check_connection(Receiver); _ -> store_parts(Receiver) end)
    end.

-spec find_pause(#receiver{}) -> non_neg_integer().
find_pause(#receiver{parts = {[_ | _], _}}) -> 0;
find_pause(#receiver{heard = Heard}) ->
    case Heard + ?PROBE_AFTER - now_ms() of
        Left when Left > 0 -> min(Left, ?LOOK_EVERY);
        _ -> ?LOOK_EVERY
    end.

%% On a slow link a chunk takes seconds, and a part may take minutes. Its sender is alive meanwhile.
-spec check_connection(#receiver{}) -> #receiver{}.
check_connection(#receiver{source = Source, channel = Channel, received = Before} = Receiver) ->
    Next = Receiver#receiver{received = warren_replication_amqp:count_received(Channel)},
    case Before =/= none andalso warren_replication_amqp:has_delivered(Channel, Before) of
        true ->
            warren_replication_status:update({replica, Source}, #{answered => os:system_time(millisecond)}),
            give_credit(Next#receiver{heard = now_ms()});
        false ->
            case now_ms() - Next#receiver.heard < ?PROBE_AFTER of true -> Next; false -> end_silence(Next) end
    end.

%% The connection may lead to a broker that is lost, while the other region goes on.
-spec end_silence(#receiver{}) -> #receiver{}.
end_silence(#receiver{source = Source, config = #{peers := Peers} = Config, channel = Old} = Receiver) ->
    Probed = probe_sender(Receiver),
    case warren_replication_amqp:replace_silent(Old, maps:get(Source, Peers)) of
        Old -> Probed;
        New -> use_channel(Source, Config, New)
    end.

%% A request is lost with the broker whose sender has taken it. A probe tells that from a slow sender: it is
%% an empty request, which changes no session, and a sender answers in order. So if the probe is answered
%% first, the request never will be.
-spec probe_sender(#receiver{}) -> #receiver{}.
probe_sender(#receiver{heard = Heard, session = Session, number = Number} = Receiver) ->
    now_ms() - Heard < ?TIMEOUT orelse exit(no_reply),
    case Number of
        1 ->
            publish(<<Session/binary, "-probe">>, <<>>, Receiver),
            Receiver;
        _ -> send_request(#{}, Receiver)
    end.

%% All parts answer the first request, whose correlation id is the session.
-spec handle_chunk(undefined | binary(), binary(), #receiver{}) -> #receiver{}.
handle_chunk(Correlation, Body, #receiver{session = Session, number = Number} = Receiver) ->
    case Correlation of
        Session -> add_chunk(Body, Receiver#receiver{heard = now_ms()});
        <<Session:(byte_size(Session))/binary, "-probe">> when Number =:= 1 -> reopen_session(Receiver);
        _ -> Receiver
    end.

%% A chunk starts with the bytes that follow it. One can get lost between two brokers of the other region.
-spec add_chunk(binary(), #receiver{}) -> #receiver{}.
add_chunk(<<Left:64, Chunk/binary>>, #receiver{chunks = {Chunks, Missing}, credit = Credit} = Receiver)
  when Chunks =:= []; Missing =:= Left + byte_size(Chunk) ->
    Left =< warren_replication_wire:largest_part() orelse error({invalid, size}),
    Counted = warren_replication_credit:record_bytes(byte_size(Chunk), now_ms(), Credit),
    Next = Receiver#receiver{credit = Counted},
    case Left of
        0 -> add_part(iolist_to_binary(lists:reverse(Chunks, [Chunk])), Next#receiver{chunks = {[], 0}});
        _ -> Next#receiver{chunks = {[Chunk | Chunks], Left}}
    end;
add_chunk(_, Receiver) -> reopen_session(Receiver).

-spec add_part(binary(), #receiver{}) -> #receiver{}.
add_part(Binary, #receiver{number = Number, parts = {Parts, Bytes}} = Receiver) ->
    case warren_replication_wire:decode_part(Binary) of
        #{number := Number} = Part ->
            Receiver#receiver{number = Number + 1, parts = {[Part | Parts], Bytes + byte_size(Binary)}};
        _ -> reopen_session(Receiver)
    end.

-spec store_parts(#receiver{}) -> #receiver{}.
store_parts(#receiver{parts = {Parts, _}, intake = Intake} = Receiver) ->
    Stored = Receiver#receiver{intake = warren_replication_intake:store(lists:reverse(Parts), Intake),
                               parts = {[], 0}, stored = Receiver#receiver.number - 1},
    Answered = case lists:any(fun(Part) -> maps:get(awaited, Part, false) end, Parts) of
                   true -> send_request(#{}, Stored);
                   false -> Stored
               end,
    case warren_replication_intake:is_outdated(Intake) of
        true -> reopen_session(Answered);
        false -> Answered
    end.

-spec give_credit(#receiver{}) -> #receiver{}.
give_credit(#receiver{number = Number, credit = Credit} = Receiver) ->
    case Number > 1 andalso warren_replication_credit:is_due(now_ms(), Credit) of
        true -> send_request(#{}, Receiver);
        false -> Receiver
    end.

-spec send_request(map(), #receiver{}) -> #receiver{}.
send_request(Fields, #receiver{source = Source, session = Session, number = Number} = Receiver) ->
    Budget = case rabbit_alarm:get_alarms() of [] -> ?BUDGET; _ -> 0 end,
    warren_replication_status:update({replica, Source}, #{paused => Budget =:= 0}),
    {Granted, Credit} = warren_replication_credit:grant(now_ms(), Receiver#receiver.credit),
    Request = Fields#{session => Session, number => Number, budget => Budget, credit => Granted,
                      clock => os:system_time(millisecond), stored => Receiver#receiver.stored},
    publish(Session, warren_replication_wire:encode_request(Request), Receiver),
    Receiver#receiver{credit = Credit}.

-spec publish(binary(), binary(), #receiver{}) -> ok.
publish(Correlation, Body, #receiver{config = #{region := Region}, channel = Channel}) ->
    warren_replication_amqp:publish(Channel, {<<"warren.requests.", Region/binary>>, <<>>},
                                    #{correlation_id => Correlation, reply_to => ?REPLY_TO}, Body).
