-module(warren_copies_replay_job_tests).

-include_lib("eunit/include/eunit.hrl").

%% A broker whose queue and stream the test plays.
broker(Test) ->
    warren_agent_fake:amqp(
      #{{rabbit_amqqueue, lookup} => fun([{resource, <<"shop">>, queue, <<"copy">>}]) -> {ok, queue} end,
        {amqqueue, get_type_state} => fun([queue]) -> #{name => "copy_2"} end,
        {amqp_connection, open_channel} =>
            fun(_) ->
                    Channel = spawn(fun() -> receive stop -> ok end end),
                    Test ! {channel, Channel},
                    {ok, Channel}
            end,
        {amqp_channel, register_confirm_handler} => ok,
        {amqp_channel, register_return_handler} => ok,
        {amqp_channel, subscribe} => fun([_, Consume, Job]) ->
                                             [{_, _, From} | _] = element(9, Consume),
                                             Test ! {consumes, element(4, Consume), From, Job} end}).

job(From) ->
    #{vhost => <<"shop">>, exchange => <<"orders">>, stream => <<"copy">>, queues => [<<"work">>],
      from => From, floor => 0, known => none, before => #{},
      route => #{queues => [<<"work">>], entry => <<"twin">>, bindings => [], exchanges => []}}.

%% A job that has published the message that marks the stream's end.
begun(From) when not is_map(From) -> begun(job(From));
begun(Job) ->
    {Pid, _} = warren_copies_replay_job:start(Job, broker(self()), self()),
    {{_, _, <<"copy">>, <<>>, false, _}, {amqp_msg, _, Marker}} = published(),
    Pid ! {'basic.ack', 1, false},
    {Pid, Marker}.

%% The same when it consumes the messages, from an offset.
carrying(From, Offset) ->
    {Pid, Marker} = begun(From),
    {<<"carry">>, Offset, Pid} = consumes(),
    {Pid, Marker}.

consumes() -> receive {consumes, Consumer, From, Pid} -> {Consumer, From, Pid} end.

deliver(Pid, Consumer, Tag, Offset, Type, Body) ->
    Headers = [{<<"own">>, longstr, <<"kept">>}, {<<"x-stream-offset">>, long, Offset}],
    Properties = erlang:make_tuple(15, undefined, [{1, 'P_basic'}, {4, Headers}, {12, Type}]),
    Pid ! {{'basic.deliver', Consumer, Tag, false, <<"copy">>, <<"key">>}, {amqp_msg, Properties, Body}}.

beat(Pid, Consumer, Tag, Offset, Time) ->
    deliver(Pid, Consumer, Tag, Offset, warren_agent_heartbeat:message_type(),
            warren_agent_fake:heartbeat(Time, #{})).

message(Pid, Tag, Offset, Body) -> deliver(Pid, <<"carry">>, Tag, Offset, undefined, Body).

deliver_marker(Pid, Consumer, Tag, Offset, Marker) ->
    deliver(Pid, Consumer, Tag, Offset, <<"warren.replay">>, Marker).

published() -> receive {published, Published} -> Published after 500 -> none end.

%% The message that is published next, with its place.
next() ->
    case published() of
        {{_, _, Exchange, Key, true, _}, {amqp_msg, Properties, Body}} -> {{Exchange, Key},
                                                                           element(4, Properties), Body};
        none -> none
    end.

acked() -> receive {acked, Tag} -> Tag after 500 -> none end.

%% How it ends, and its last report.
ended(Pid) -> ended(Pid, none).

ended(Pid, Told) ->
    receive
        {replayed, Pid, Done} -> ended(Pid, Done);
        {'DOWN', _, process, Pid, Why} -> {Why, Told}
    after 5000 -> {still, Told}
    end.

told(Pid) -> receive {replayed, Pid, Done} -> Done after 3000 -> none end.

replays_up_to_the_end_marker_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, Marker} = carrying({offset, 7}, 7),
              %% Of the chunk before the offset, a heartbeat, and two messages.
              message(Pid, 1, 6, <<"earlier">>),
              beat(Pid, <<"carry">>, 2, 7, 1),
              message(Pid, 3, 8, <<"a">>),
              message(Pid, 4, 9, <<"b">>),
              ?assertEqual({{<<"twin">>, <<"key">>}, [{<<"own">>, longstr, <<"kept">>}], <<"a">>}, next()),
              {_, _, <<"b">>} = next(),
              deliver_marker(Pid, <<"carry">>, 5, 10, <<"of another replay">>),
              deliver_marker(Pid, <<"carry">>, 6, 11, Marker),
              %% It ends when all is confirmed, not before; what comes after the end is not its.
              message(Pid, 7, 12, <<"later">>),
              Pid ! {'basic.ack', 2, false},
              ?assertEqual(none, next()),
              ?assert(is_process_alive(Pid)),
              Pid ! {'basic.ack', 3, false},
              ?assertMatch({normal, #{state := <<"done">>, read := 2, delivered := 2, next := 12,
                                      'end' := 11}},
                           ended(Pid))
      end).

unconfirmed_message_is_not_acknowledged_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, _} = carrying({offset, 0}, 0),
              message(Pid, 1, 0, <<"a">>),
              message(Pid, 2, 1, <<"b">>),
              Pid ! {'basic.ack', 3, false},
              ?assertEqual(none, acked()),
              Pid ! {'basic.ack', 2, false},
              ?assertEqual(2, acked())
      end).

%% A mandatory message that none of the queues is for is returned, and confirmed all the same.
unroutable_message_is_not_counted_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, Marker} = carrying({offset, 0}, 0),
              message(Pid, 1, 0, <<"a">>),
              message(Pid, 2, 1, <<"b">>),
              Pid ! {{'basic.return', 312, <<"NO_ROUTE">>, <<"twin">>, <<"key">>}, {amqp_msg, x, <<"a">>}},
              Pid ! {'basic.ack', 3, true},
              deliver_marker(Pid, <<"carry">>, 3, 2, Marker),
              ?assertMatch({normal, #{read := 2, delivered := 1}}, ended(Pid))
      end).

nacked_message_is_republished_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, Marker} = carrying({offset, 0}, 0),
              message(Pid, 1, 0, <<"a">>),
              {_, _, <<"a">>} = First = next(),
              deliver_marker(Pid, <<"carry">>, 2, 1, Marker),
              Pid ! {'basic.nack', 2, false, false},
              timer:sleep(300),
              ?assertEqual(First, next()),
              Pid ! {'basic.ack', 3, false},
              ?assertMatch({normal, #{read := 1, delivered := 1, refused := 1}}, ended(Pid))
      end).

it_begins_at_the_last_heartbeat_before_the_time_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, _} = begun({time, 100_000}),
              {Consumer, 40, Pid} = consumes(),
              [beat(Pid, Consumer, Tag, Tag * 10, Time)
               || {Tag, Time} <- [{2, 98_000}, {3, 99_500}, {4, 100_500}]],
              ?assertMatch({<<"carry">>, 30, Pid}, consumes())
      end).

looks_further_back_and_reports_the_gap_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, Marker} = begun({time, 10_000_000}),
              [begin
                   {Consumer, From, Pid} = consumes(),
                   beat(Pid, Consumer, 1, 5, 10_000_700)
               end || From <- [9940, 6400, <<"first">>]],
              ?assertMatch({<<"carry">>, 0, Pid}, consumes()),
              deliver_marker(Pid, <<"carry">>, 1, 6, Marker),
              ?assertMatch({normal, #{short_ms := 700, delivered := 0}}, ended(Pid))
      end).

%% There may be no heartbeat after the time, so the end is recognized here too.
it_begins_at_the_last_heartbeat_of_all_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, Marker} = begun({time, 100_000}),
              {Consumer, _, Pid} = consumes(),
              beat(Pid, Consumer, 1, 20, 98_000),
              deliver_marker(Pid, Consumer, 2, 25, Marker),
              ?assertMatch({<<"carry">>, 20, Pid}, consumes())
      end).

messages_of_an_earlier_replay_are_skipped_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, Marker} = carrying((job({offset, 20}))#{floor := 25}, 25),
              message(Pid, 1, 24, <<"delivered">>),
              deliver_marker(Pid, <<"carry">>, 2, 50, Marker),
              ?assertMatch({normal, #{read := 0}}, ended(Pid))
      end).

%% Offsets of the stream that had this name before do not apply.
recreated_stream_is_read_from_its_beginning_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, _} = carrying((job({offset, 50}))#{known := <<"copy_1">>, floor := 25}, 0),
              ?assertMatch(#{made := <<"copy_2">>}, told(Pid))
      end).

reports_progress_and_resumes_its_counts_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, _} = carrying((job({offset, 50}))#{before := #{read => 9, delivered => 8, next => 50}},
                                  50),
              %% Already the first report tells another agent where to go on.
              ?assertMatch(#{state := <<"carrying">>, next := 50}, told(Pid)),
              message(Pid, 1, 50, <<"a">>),
              Pid ! {'basic.ack', 2, false},
              ?assertMatch(#{next := 51, read := 10, delivered := 9}, told(Pid))
      end).

%% A report is due while messages wait.
reports_progress_while_busy_test_() ->
    warren_agent_fake:isolated(
      fun() ->
              {Pid, _} = carrying({offset, 0}, 0),
              _ = told(Pid),
              true = erlang:suspend_process(Pid),
              [message(Pid, Tag, Tag - 1, <<"a">>) || Tag <- lists:seq(1, 10)],
              timer:sleep(1100),
              true = erlang:resume_process(Pid),
              ?assertMatch(#{read := Read} when Read < 10, told(Pid))
      end).

failure_ends_the_job_test_() ->
    [warren_agent_fake:isolated(
       fun() ->
               {Pid, _} = carrying({offset, 0}, 0),
               receive {channel, Writer} -> exit(Writer, broken) end,
               ?assertMatch({{channel, broken}, _}, ended(Pid))
       end),
     warren_agent_fake:isolated(
       fun() ->
               {Pid, _} = warren_copies_replay_job:start(job(first), broker(self()), self()),
               _ = published(),
               Pid ! {'basic.nack', 1, false, false},
               ?assertMatch({{'end', refused}, none}, ended(Pid))
       end)].
