%% Sends one other region what is new in this one, for as many bytes as it has given credit.
%%
%% Parts go by direct reply-to, and pass no queue. A receiver of version 1 gets one part for each request.
-module(warren_replication_sender).

-export([run/2, demand/2]).

-import(warren_replication_clock, [now_ms/0]).

-type time() :: warren_replication_progress:time().
-type request() :: warren_replication_wire:request().

%% request: the last one, which came at `asked`. parts, bytes: all that were sent, the last at `sent`.
%% busy: when there last was news. resume: the start of the next pass; rested: of one that a demand asks for.
-record(stream, {session :: warren_replication_session:session(), version :: 1 | 2, address :: tuple(),
                 request :: request(), asked :: time(), parts = 0 :: non_neg_integer(),
                 bytes = 0 :: non_neg_integer(), sent :: time(), busy :: time(), resume :: time(),
                 rested :: time(), demands :: warren_replication_demands:demands()}).
%% unacknowledged: the delivery tag of the last request, until it is acknowledged.
-record(sender, {peer :: binary(), config :: warren_replication_config:config(),
                 channel :: warren_replication_amqp:channel(), stream = none :: none | #stream{},
                 unacknowledged = none :: none | pos_integer()}).

%% Milliseconds between two passes, with and without news in the last second. A message that is acknowledged
%% in between is never sent.
-define(INTERVAL, 50).
-define(IDLE_INTERVAL, 125).
%% A pass that has walked many items is followed by a millisecond's pause for so many, up to a limit.
-define(EFFORT, 200).
-define(LONGEST_PAUSE, 2000).
%% Milliseconds after which a part is sent without news, and after which a receiver counts as gone.
-define(KEEPALIVE, 250).
-define(ABANDONED, 60_000).
%% Bytes of messages in a part, beyond its last batch.
-define(PART, 2_097_152).
%% With synchronous queues: milliseconds for which requests stay unacknowledged, and how many may.
-define(ACK_DELAY, 250).
-define(PREFETCH, 64).

-spec run(binary(), warren_replication_config:config()) -> no_return().
run(Peer, #{vhost := Vhost} = Config) ->
    Channel = warren_replication_amqp:connect_locally(Vhost),
    Count = case Config of #{synchronous := #{}} -> ?PREFETCH; _ -> 1 end,
    _ = warren_replication_amqp:consume(Channel, <<"warren.replication.", Peer/binary>>, {prefetch, Count}),
    warren_replication_status:update({sender, Peer}, #{process => self()}),
    serve(#sender{peer = Peer, config = Config, channel = Channel}).

%% Has the synchronizer told when the receiver has met a demand. One ends with the receiver's session.
-spec demand(binary(), warren_replication_demands:demand()) -> ok.
demand(Peer, Demand) ->
    case warren_replication_status:read_field({sender, Peer}, process) of
        none -> ok;
        Process -> Process ! {demand, Demand}, ok
    end.

-spec serve(#sender{}) -> no_return().
serve(#sender{channel = Channel, stream = Stream, config = #{synchronous := Synchronous}} = Sender) ->
    receive
        %% An earlier sender may have answered it. The receiver asks again if not.
        {{'basic.deliver', _, Tag, _Redelivered = true, _, _}, _} when Synchronous =/= none ->
            serve(acknowledge_request(Tag, Sender));
        {{'basic.deliver', _, Tag, _, _, _}, {amqp_msg, Properties, Body}} ->
            Request = try warren_replication_wire:decode_request(Body)
                      catch error:{invalid, _} -> invalid
                      end,
            serve(handle_request(Request, Properties, acknowledge_request(Tag, Sender)));
        acknowledge ->
            warren_replication_amqp:acknowledge(Channel, Sender#sender.unacknowledged),
            serve(Sender#sender{unacknowledged = none});
        {demand, Demand} -> serve(add_demand(Demand, Sender));
        {'basic.cancel', _, _} -> exit(request_queue_deleted)
    after find_pause(Stream) ->
            serve(case has_credit(Stream) of true -> run_pass(Sender); false -> close_stream(Sender) end)
    end.

%% Each round of confirms brings a request, and each acknowledgement is a write on all members of its queue.
-spec acknowledge_request(pos_integer(), #sender{}) -> #sender{}.
acknowledge_request(Tag, #sender{channel = Channel, config = #{synchronous := none}} = Sender) ->
    warren_replication_amqp:acknowledge(Channel, Tag),
    Sender;
acknowledge_request(Tag, #sender{unacknowledged = none} = Sender) ->
    _ = erlang:send_after(?ACK_DELAY, self(), acknowledge),
    Sender#sender{unacknowledged = Tag};
acknowledge_request(Tag, Sender) -> Sender#sender{unacknowledged = Tag}.

%% A receiver without a budget stores no message.
-spec add_demand(warren_replication_demands:demand(), #sender{}) -> #sender{}.
add_demand(Demand, #sender{stream = #stream{version = 2, request = #{budget := Budget}} = Stream} = Sender) ->
    case now_ms() - Stream#stream.asked < ?ABANDONED of
        false -> close_stream(Sender);
        true when Budget =:= 0 -> Sender;
        true ->
            Demands = warren_replication_demands:add(Demand, Stream#stream.demands),
            Sender#sender{stream = Stream#stream{demands = Demands, resume = Stream#stream.rested}}
    end;
add_demand(_, Sender) -> Sender.

-spec find_pause(none | #stream{}) -> non_neg_integer().
find_pause(Stream) ->
    case has_credit(Stream) of
        true -> max(0, Stream#stream.resume - now_ms());
        false -> ?ABANDONED
    end.

-spec has_credit(none | #stream{}) -> boolean().
has_credit(#stream{version = 2, request = #{credit := Credit}, bytes = Bytes, asked = Asked}) ->
    Bytes < Credit andalso now_ms() - Asked < ?ABANDONED;
has_credit(_) -> false.

-spec handle_request(invalid | request(), tuple(), #sender{}) -> #sender{}.
handle_request(#{number := 1, cursors := _} = Request, Address, Sender) ->
    case {is_map_key(credit, Request) andalso warren_replication_store:is_upgraded(), Request} of
        {true, _} -> open_stream(2, Request, Address, close_stream(Sender));
        %% This region has gone back to before its upgrade, and version 1 could not say so.
        {false, #{checkpoint := {_, _}}} -> send_reset(Address, Sender);
        {false, _} -> open_stream(1, Request, Address, close_stream(Sender))
    end;
handle_request(#{session := Id, credit := _} = Request, _,
               #sender{stream = #stream{version = 2, request = #{session := Id}} = Stream} = Sender) ->
    {Met, Open} = warren_replication_demands:take_stored(maps:get(stored, Request, 0), Stream#stream.demands),
    warren_replication_synchronizer:report_stored(Sender#sender.peer, Met),
    Sender#sender{stream = Stream#stream{request = Request, asked = now_ms(), demands = Open}};
handle_request(#{session := Id, number := Number} = Request, Address,
               #sender{stream = #stream{version = 1, request = #{session := Id}} = Stream} = Sender)
  when Number =:= Stream#stream.parts + 1 ->
    case is_map_key(credit, Request) andalso warren_replication_store:is_upgraded() of
        true -> send_reset(Address, Sender);
        false ->
            answer(Sender#sender{stream = Stream#stream{request = Request, asked = now_ms(),
                                                        address = Address}})
    end;
handle_request(_, Address, Sender) -> send_reset(Address, Sender).

-spec send_reset(tuple(), #sender{}) -> #sender{}.
send_reset(Address, #sender{channel = Channel} = Sender) ->
    warren_replication_amqp:reply(Channel, Address, warren_replication_wire:encode_reset()),
    Sender.

-spec open_stream(1 | 2, request(), tuple(), #sender{}) -> #sender{}.
open_stream(Version, Request, Address, #sender{peer = Peer, config = Config} = Sender) ->
    Now = now_ms(),
    Stream = #stream{session = warren_replication_session:open(Peer, Version, Request, Config),
                     version = Version, address = Address, request = Request, asked = Now, sent = Now,
                     busy = Now, resume = Now, rested = Now, demands = warren_replication_demands:new()},
    answer(Sender#sender{stream = Stream}).

-spec close_stream(#sender{}) -> #sender{}.
close_stream(#sender{stream = Stream} = Sender) ->
    case Stream of
        #stream{session = Session} -> warren_replication_session:close(Session);
        none -> ok
    end,
    true = garbage_collect(),
    Sender#sender{stream = none}.

%% Sends a part before it takes another request, since a receiver's probe relies on that order.
-spec answer(#sender{}) -> #sender{}.
answer(#sender{stream = #stream{parts = Parts, resume = Resume}} = Sender) ->
    timer:sleep(max(0, Resume - now_ms())),
    case run_pass(Sender) of
        #sender{stream = #stream{parts = Parts}} = Next -> answer(Next);
        Next -> Next
    end.

-spec run_pass(#sender{}) -> #sender{}.
run_pass(#sender{channel = Channel, stream = #stream{bytes = Bytes, sent = Sent} = Stream} = Sender) ->
    Began = now_ms(),
    {Part, Session} = warren_replication_session:make_part(find_budget(Stream), Stream#stream.session),
    HasNews = warren_replication_wire:has_news(Part),
    Busy = case HasNews of true -> Began; false -> Stream#stream.busy end,
    Extent = {fun(Id) -> warren_replication_session:find_sent(Id, Session) end,
              maps:get(complete_until, Part)},
    {IsAwaited, Demands} =
        warren_replication_demands:record_part(Stream#stream.parts + 1, Extent, Began, Stream#stream.demands),
    Rested = Began + min(?LONGEST_PAUSE, maps:get(effort, Part) div ?EFFORT),
    Passed = Stream#stream{session = Session, busy = Busy, demands = Demands, rested = Rested,
                           resume = max(Rested, Began + choose_interval(Part, Began - Busy))},
    Next = case HasNews orelse IsAwaited orelse Began - Sent >= ?KEEPALIVE of
               true -> send_part(Part#{awaited => IsAwaited}, Channel, Passed#stream{sent = Began});
               false -> Passed
           end,
    _ = Next#stream.bytes - Bytes > ?PART div 2 andalso garbage_collect(),
    Sender#sender{stream = Next}.

-spec find_budget(#stream{}) -> non_neg_integer().
find_budget(#stream{version = 1, request = #{budget := Budget}}) -> min(Budget, 4 * ?PART);
find_budget(#stream{request = #{budget := Budget, credit := Credit}, bytes = Bytes}) ->
    lists:min([Budget, ?PART, max(1, Credit - Bytes)]).

-spec choose_interval(map(), Quiet :: integer()) -> non_neg_integer().
choose_interval(#{more := true}, _) -> 0;
choose_interval(_, Quiet) when Quiet < 1000 -> ?INTERVAL;
choose_interval(_, _) -> ?IDLE_INTERVAL.

%% Its times count from the last request, which tells the receiver what they are by its own clock.
-spec send_part(map(), warren_replication_amqp:channel(), #stream{}) -> #stream{}.
send_part(Part, Channel, #stream{request = Request, asked = Asked, parts = Parts, bytes = Bytes} = Stream) ->
    Times = #{Key => Time - Asked || Key := Time <- maps:with([complete_until, acknowledged_until], Part)},
    Whole = maps:merge(Part, Times#{number => Parts + 1, clock => maps:get(clock, Request, 0),
                                    now => os:system_time(millisecond),
                                    epoch => warren_replication_role:read_epoch()}),
    Encoded = warren_replication_wire:encode_part(Stream#stream.version, Whole),
    warren_replication_amqp:reply(Channel, Stream#stream.address, Encoded),
    Stream#stream{parts = Parts + 1, bytes = Bytes + byte_size(Encoded)}.
