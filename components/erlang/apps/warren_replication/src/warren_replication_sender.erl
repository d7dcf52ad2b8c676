%% Sends one other region what is new in this one, for as many bytes as it has given credit.
%%
%% Parts go by direct reply-to, and pass no queue.
%%
%% It never waits for a queue itself. Other processes run the jobs of its passes over all queues, and those of
%% the queues that confirms wait for (warren_replication_express).
-module(warren_replication_sender).

-export([run/2, demand/2]).

-import(warren_replication_clock, [now_ms/0]).

-type time() :: warren_replication_progress:time().
-type request() :: warren_replication_wire:request().

%% request: the last one, which came at `asked`. parts, bytes: all that were sent, the last at `sent`.
%% busy: when there last was news. began, resume: the start of the last pass and of the next one. due: when
%% the demands have to be looked at. id: tells its jobs from an earlier stream's.
-record(stream, {session :: warren_replication_session:session(), address :: tuple(),
                 request :: request(), asked :: time(), parts = 0 :: non_neg_integer(),
                 bytes = 0 :: non_neg_integer(), sent :: time(), busy :: time(), began :: time(),
                 resume :: time() | running, due = never :: time() | never, id = make_ref() :: reference(),
                 demands :: warren_replication_demands:demands(),
                 express :: warren_replication_express:express(),
                 receipt = warren_replication_receipt:new() :: warren_replication_receipt:receipt()}).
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
%% Milliseconds after its last request for which a receiver counts as present.
-define(PRESENT, 2000).
-define(LEADER_ATTEMPTS, 20).
%% Bytes of messages in a part, beyond its last batch.
-define(PART, 2_097_152).
%% With synchronous queues: milliseconds for which requests stay unacknowledged, and how many may.
-define(ACK_DELAY, 250).
-define(PREFETCH, 64).

-spec run(binary(), warren_replication_config:config()) -> no_return().
run(Peer, #{vhost := Vhost} = Config) ->
    Channel = warren_replication_amqp:connect_locally(Vhost),
    Count = case Config of #{synchronous := #{}} -> ?PREFETCH; _ -> 1 end,
    Queue = <<"warren.replication.", Peer/binary>>,
    await_leader(warren_replication_queues:find(Vhost, Queue), ?LEADER_ATTEMPTS),
    %% Or the sender of a lost broker would get every second request, until the cluster gives that broker up.
    #{term := Term} = ra:key_metrics(warren_replication_store:member()),
    _ = warren_replication_amqp:consume(Channel, Queue, {prefetch, Count}, [{<<"x-priority">>, long, Term}]),
    warren_replication_status:update({sender, Peer}, #{process => self()}),
    serve(#sender{peer = Peer, config = Config, channel = Channel}).

%% A sender mostly starts after the loss of a broker, which may have led the queue of requests too. RabbitMQ
%% would wait for that leader until the cluster gives the broker up.
-spec await_leader(none | warren_replication_queues:queue(), Attempts :: non_neg_integer()) -> ok.
await_leader(#{type := quorum} = Queue, Attempts) when Attempts > 0 ->
    Leader = warren_replication_queues:find_leader(Queue),
    case ra:consistent_query(Leader, {erlang, is_tuple, []}, ?KEEPALIVE) of
        {ok, _, _} -> ok;
        _ ->
            timer:sleep(?INTERVAL),
            await_leader(Queue, Attempts - 1)
    end;
await_leader(_, _) -> ok.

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
        {job, Id, Kind, Outcome} when Id =:= Stream#stream.id ->
            serve(Sender#sender{stream = end_job(Kind, Outcome, Channel, Stream)});
        {job, _, _, _} -> serve(Sender);
        {'basic.cancel', _, _} -> exit(request_queue_deleted)
    after find_pause(Stream) ->
            serve(case Stream =:= none orelse now_ms() - Stream#stream.asked >= ?ABANDONED of
                      true -> close_stream(Sender);
                      false -> Sender#sender{stream = begin_pass(serve_demands(Channel, Stream))}
                  end)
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
add_demand(Demand, #sender{stream = #stream{request = #{budget := Budget}} = Stream} = Sender)
  when Budget > 0 ->
    Demands = warren_replication_demands:add(Demand, Stream#stream.demands),
    Sender#sender{stream = Stream#stream{demands = Demands, due = now_ms()}};
add_demand(_, Sender) -> Sender.

%% An atom is later than any time.
-spec find_pause(none | #stream{}) -> non_neg_integer().
find_pause(none) -> ?ABANDONED;
find_pause(#stream{asked = Asked, due = Due, resume = Resume} = Stream) ->
    NextPass = case count_credit(Stream) > 0 of true -> Resume; false -> never end,
    max(0, lists:min([Asked + ?ABANDONED, Due, NextPass]) - now_ms()).

-spec count_credit(#stream{}) -> integer().
count_credit(#stream{request = #{credit := Credit}, bytes = Bytes}) -> Credit - Bytes.

-spec handle_request(invalid | request(), tuple(), #sender{}) -> #sender{}.
handle_request(#{number := 1, cursors := _} = Request, Address, #sender{stream = Stream} = Sender) ->
    case is_superseded(Request, Stream) orelse {upgraded, warren_replication_store:is_upgraded()} of
        true -> Sender;
        {upgraded, true} -> open_stream(Request, Address, close_stream(Sender));
        %% A new store keeps no checkpoint yet. The receiver asks again.
        {upgraded, false} -> send_reset(Address, Sender)
    end;
handle_request(#{session := Id} = Request, _,
               #sender{stream = #stream{request = #{session := Id}} = Stream} = Sender) ->
    {Met, Open} = warren_replication_demands:take_stored(maps:get(stored, Request, 0), Stream#stream.demands),
    warren_replication_synchronizer:report_stored(Sender#sender.peer, Met),
    report_receipt(maps:get(stored, Request, 0), Sender),
    Now = now_ms(),
    Sender#sender{stream = Stream#stream{request = Request, asked = Now, demands = Open, due = Now}};
handle_request(_, Address, Sender) -> send_reset(Address, Sender).

%% warren_replication_mirror waits for it.
-spec report_receipt(Stored :: non_neg_integer(), #sender{}) -> ok.
report_receipt(Stored, #sender{peer = Peer, stream = #stream{receipt = Receipt}}) ->
    case warren_replication_receipt:find_epoch(Stored, Receipt) of
        none -> ok;
        Epoch -> warren_replication_status:update({sender, Peer}, #{handed_over => Epoch})
    end.

%% A connection that the receiver has given up may deliver its request late.
-spec is_superseded(request(), none | #stream{}) -> boolean().
is_superseded(#{clock := Clock}, #stream{request = #{clock := Later}, asked = Asked}) ->
    Clock < Later andalso now_ms() - Asked < ?PRESENT;
is_superseded(_, _) -> false.

-spec send_reset(tuple(), #sender{}) -> #sender{}.
send_reset(Address, #sender{channel = Channel} = Sender) ->
    warren_replication_amqp:reply(Channel, Address, warren_replication_wire:encode_reset()),
    Sender.

-spec open_stream(request(), tuple(), #sender{}) -> #sender{}.
open_stream(Request, Address, #sender{peer = Peer, config = Config} = Sender) ->
    Now = now_ms(),
    Stream = #stream{session = warren_replication_session:open(Peer, Request, Config),
                     address = Address, request = Request, asked = Now, sent = Now,
                     busy = Now, began = Now, resume = Now, demands = warren_replication_demands:new(),
                     express = warren_replication_express:new(Config)},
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
answer(#sender{channel = Channel, stream = #stream{parts = Parts, resume = Resume} = Stream} = Sender) ->
    timer:sleep(max(0, Resume - now_ms())),
    Began = now_ms(),
    {Job, Session} = warren_replication_session:begin_pass(Stream#stream.session),
    Next = Sender#sender{stream = run_pass(Job, Channel, Stream#stream{session = Session, began = Began})},
    case Next#sender.stream#stream.parts of Parts -> answer(Next); _ -> Next end.

-spec run_pass(warren_replication_session:job(), warren_replication_amqp:channel(), #stream{}) -> #stream{}.
run_pass(Job, Channel, Stream) ->
    case continue_pass(Job(), Channel, Stream) of
        {[], Ended} -> Ended;
        {[Next], Going} -> run_pass(Next, Channel, Going)
    end.

-spec begin_pass(#stream{}) -> #stream{}.
begin_pass(#stream{resume = Resume} = Stream) ->
    Now = now_ms(),
    case Resume =< Now andalso count_credit(Stream) > 0 of
        true ->
            {Job, Session} = warren_replication_session:begin_pass(Stream#stream.session),
            start_jobs(pass, {[Job], Stream#stream{session = Session, began = Now, resume = running}});
        false -> Stream
    end.

%% An error is raised in the sender, whose supervisor logs it without its arguments.
-spec start_jobs(pass | express, {[fun(() -> term())], #stream{}}) -> #stream{}.
start_jobs(Kind, {Jobs, #stream{id = Id} = Stream}) ->
    Sender = self(),
    _ = [spawn_link(fun() ->
                            Sender ! {job, Id, Kind,
                                      try {ok, Job()} catch Class:Reason:Stack -> {Class, Reason, Stack} end}
                    end) || Job <- Jobs],
    Stream.

-spec end_job(pass | express, tuple(), warren_replication_amqp:channel(), #stream{}) -> #stream{}.
end_job(pass, {ok, Result}, Channel, Stream) ->
    start_jobs(pass, continue_pass(Result, Channel, Stream#stream{due = now_ms()}));
end_job(express, {ok, Result}, _, #stream{session = Session} = Stream) ->
    {Jobs, Feed, Express} =
        warren_replication_express:continue(Result, count_credit(Stream),
                                            warren_replication_session:get_feed(Session),
                                            Stream#stream.express),
    start_jobs(express, {Jobs, Stream#stream{session = warren_replication_session:put_feed(Feed, Session),
                                             express = Express, due = now_ms()}});
end_job(_, {Class, Reason, Stack}, _, _) -> erlang:raise(Class, Reason, Stack).

-spec continue_pass(warren_replication_session:result(), warren_replication_amqp:channel(), #stream{}) ->
          {[warren_replication_session:job()], #stream{}}.
continue_pass(Result, Channel, #stream{began = Began, express = Express} = Stream) ->
    Limits = {find_budget(Stream), warren_replication_express:list_busy(Express)},
    case warren_replication_session:continue_pass(Result, Limits, Stream#stream.session) of
        {#{effort := Effort} = Part, Session} ->
            Next = offer_part(Part, Began - Stream#stream.sent >= ?KEEPALIVE, Channel,
                              Stream#stream{session = Session}),
            %% A pass that is slower than its pause must not follow the last one at once.
            Rested = now_ms() + min(?LONGEST_PAUSE, Effort div ?EFFORT),
            {[], Next#stream{resume = max(Rested, Began + choose_interval(Part, Began - Next#stream.busy))}};
        {Job, Session} -> {[Job], Stream#stream{session = Session}}
    end.

%% Sends what the jobs for the demands have read, and starts the next ones. A queue that no pass has found yet
%% cuts the pause before the next pass short.
-spec serve_demands(warren_replication_amqp:channel(), #stream{}) -> #stream{}.
serve_demands(_, #stream{due = never} = Stream) -> Stream;
serve_demands(Channel, Before) ->
    {Part, Session} = warren_replication_session:take_part(Before#stream.session),
    #stream{resume = Resume} = Stream = offer_part(Part, false, Channel, Before#stream{session = Session}),
    Wanted = case count_credit(Stream) > 0 andalso find_budget(Stream) > 0 of
                 true -> warren_replication_demands:list_wanted(Stream#stream.demands);
                 false -> []
             end,
    {Jobs, Obstacles, Express} =
        warren_replication_express:start_jobs(Wanted, warren_replication_session:get_feed(Session),
                                              Stream#stream.express),
    {Times, Unknown} = lists:partition(fun is_integer/1, Obstacles),
    NextPass = case Unknown =/= [] andalso Resume =/= running of
                   true -> min(Resume, Stream#stream.began + ?INTERVAL);
                   false -> Resume
               end,
    Due = lists:min([never | Times]),
    start_jobs(express, {Jobs, Stream#stream{express = Express, resume = NextPass, due = Due}}).

%% Sends a part if it has news or meets a demand, or else if told to.
-spec offer_part(map(), boolean(), warren_replication_amqp:channel(), #stream{}) -> #stream{}.
offer_part(#{complete_until := Complete} = Part, IsDue, Channel, #stream{bytes = Bytes} = Stream) ->
    Now = now_ms(),
    HasNews = warren_replication_wire:has_news(Part),
    Extents = warren_replication_express:list_extents(Stream#stream.express),
    {IsAwaited, Demands} = warren_replication_demands:record_part(Stream#stream.parts + 1,
                                                                  {Extents, Complete}, Now,
                                                                  Stream#stream.demands),
    Recorded = Stream#stream{demands = Demands, busy = case HasNews of
                                                           true -> Now;
                                                           false -> Stream#stream.busy
                                                       end},
    Next = case HasNews orelse IsAwaited orelse IsDue of
               true -> send_part(Part#{awaited => IsAwaited}, Channel, Recorded#stream{sent = Now});
               false -> Recorded
           end,
    _ = Next#stream.bytes - Bytes > ?PART div 2 andalso garbage_collect(),
    Next.

-spec find_budget(#stream{}) -> non_neg_integer().
find_budget(#stream{request = #{budget := Budget}} = Stream) ->
    lists:min([Budget, ?PART, max(1, count_credit(Stream))]).

-spec choose_interval(map(), Quiet :: integer()) -> non_neg_integer().
choose_interval(#{more := true}, _) -> 0;
choose_interval(_, Quiet) when Quiet < 1000 -> ?INTERVAL;
choose_interval(_, _) -> ?IDLE_INTERVAL.

%% Its times count from the last request, which tells the receiver what they are by its own clock.
-spec send_part(map(), warren_replication_amqp:channel(), #stream{}) -> #stream{}.
send_part(Part, Channel, #stream{request = Request, asked = Asked, parts = Parts, bytes = Bytes} = Stream) ->
    Times = #{Key => Time - Asked || Key := Time <- maps:with([complete_until, acknowledged_until], Part)},
    Whole = maps:merge(Part, Times#{number => Parts + 1, clock => map_get(clock, Request),
                                    now => os:system_time(millisecond),
                                    epoch => warren_replication_role:read_epoch()}),
    Encoded = warren_replication_wire:encode_part(Whole),
    warren_replication_amqp:reply(Channel, Stream#stream.address, Encoded),
    Receipt = warren_replication_receipt:record_part({Parts + 1, maps:get(complete_until, Part)},
                                                     warren_replication_status:read_directive(), now_ms(),
                                                     Stream#stream.receipt),
    Stream#stream{parts = Parts + 1, bytes = Bytes + byte_size(Encoded), receipt = Receipt}.
