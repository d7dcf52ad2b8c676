%% Tries what the plugin relies on, in the empty broker of the image check. A function may be there and behave
%% otherwise: RabbitMQ 4.4 reads no parameter by the name under which 4.3 does.
-module(warren_replication_trial).

-export([list_trials/0]).

-define(VHOST, <<"/">>).
-define(ACTOR, <<"warren">>).
%% Milliseconds.
-define(TIMEOUT, 30_000).
%% A broker that has just started also writes to its metadata store by itself.
-define(ATTEMPTS, 20).

%% Each function raises if the broker does not do what its text says.
-spec list_trials() -> [{string(), fun(() -> term())}].
list_trials() ->
    [{"give the plugin a global parameter that was written", fun read_parameter/0},
     {"tell a written parameter from a changed definition", fun() -> ignore_parameter(?ATTEMPTS) end},
     {"show which messages a quorum queue holds", fun read_queue/0},
     {"leave a gap in a stream", fun extend_stream/0},
     {"let STOMP's queues be converted", fun redirect_stomp/0}].

-spec read_parameter() -> term().
read_parameter() ->
    write_parameter(),
    <<"tried">> = warren_replication_series:read_global(warren_trial).

-spec write_parameter() -> ok.
write_parameter() ->
    ok = rabbit_runtime_parameters:set_global(warren_trial, <<"tried">>, ?ACTOR),
    warren_replication_metadata:catch_up(?TIMEOUT).

-spec ignore_parameter(pos_integer()) -> term().
ignore_parameter(Attempts) when Attempts > 0 ->
    {_, Before} = warren_replication_metadata:detect_change(warren_replication_metadata:new()),
    write_parameter(),
    {IsChanged, _} = warren_replication_metadata:detect_change(Before),
    IsChanged andalso ignore_parameter(Attempts - 1).

-spec read_queue() -> term().
read_queue() ->
    Record = declare_queue(<<"quorum">>),
    Sections = <<0, 16#53, 16#75, 16#a0, 5, "tried">>,
    Message = mc:init(mc_amqp, Sections, #{x => <<>>, rk => [<<"quorum">>]}),
    warren_replication_enqueue:force(Record, [Message]),
    Leader = warren_replication_enqueue:find_leader(Record),
    {_, #{page := [{Index, _, _}], loose := []}} =
        warren_replication_fifo:query(Leader, inspect, [#{listed => 0, limit => 2, edges => #{}}], ?TIMEOUT),
    #{Index := {Time, Command}} = warren_replication_raft:read_commands(Leader, [Index]),
    Stored = warren_replication_commands:read_message(Command),
    Payload = warren_replication_payload:encode([{Index, Time, Stored}]),
    {[{Index, _, Copy}], []} = warren_replication_messages:decode(warren_replication_payload:split(Payload)),
    {_, <<"tried">>} = rabbit_basic:from_content(mc:protocol_state(mc:convert(mc_amqpl, Copy))).

-spec extend_stream() -> term().
extend_stream() ->
    Writer = amqqueue:get_pid(declare_queue(<<"stream">>)),
    Jump = fun(Head) -> {warren_replication_placement:plan_jump(1, #{}, Head), ok} end,
    {ok, Chunk} = warren_replication_writer:extend(Writer, own, Jump),
    warren_replication_writer:await_commit({Writer, Chunk}, ?TIMEOUT),
    Next = warren_replication_placement:smallest_jump(),
    {0, Next} = warren_replication_osiris:read_bounds(Writer).

-spec redirect_stomp() -> term().
redirect_stomp() ->
    case warren_replication_stomp_queues:build_processor() of
        {ok, Beam} -> {ok, _} = code:prepare_loading([{rabbit_stomp_processor, "", Beam}]);
        unneeded -> ok
    end.

-spec declare_queue(Type :: binary()) -> tuple().
declare_queue(Type) ->
    {new, Record} = rabbit_amqqueue:declare(rabbit_misc:r(?VHOST, queue, Type), true, false,
                                            [{<<"x-queue-type">>, longstr, Type}], none, ?ACTOR),
    Record.
