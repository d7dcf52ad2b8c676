%% Prepares the streams of a primary for its epoch, when its agent asks for that (warren_agent_streams).
%%
%% No offset may be given out twice. So a stream goes on where it is only if the old primary has closed, all
%% of its offsets have arrived, and the stream is past them. Any other stream jumps
%% (warren_replication_placement).
-module(warren_replication_opening).

-export([run/1]).
%% Called on the node of a stream's writer.
-export([prepare_here/2]).

-export_type([opening/0]).

-import(warren_replication_clock, [now_ms/0]).

%% from: the old primary; this region if none is known. closed: whether the old primary has closed. The others
%% are those of unseen(), which agents of 0.10.0 leave out. following: while the agent waits for the old
%% primary's last definitions, whether that wait has a limit.
-type opening() :: #{from := binary(), closed := boolean(), missed => non_neg_integer(), rival => boolean(),
                     following => limited | unlimited}.
-type unseen() :: warren_replication_placement:unseen().
-type jump() :: {jump, Epoch :: non_neg_integer(), unseen()}.
%% Brokers of 0.10.0 know only a jump of two elements.
-type step() :: stay | jump() | {jump, non_neg_integer()}.
-type config() :: warren_replication_config:config().
-type stream() :: warren_replication_queues:queue().
%% By vhost and name, the offset after the old primary's last one.
-type ends() :: unknown | #{{binary(), binary()} => non_neg_integer()}.
%% When the streams were last counted, and how far the metadata was then.
-type count() :: {integer(), warren_replication_metadata:position()}.

%% Milliseconds.
-define(INTERVAL, 25).
-define(COUNT_EVERY, 1000).
-define(TIMEOUT, 5000).
%% Milliseconds for which the old primary's last messages are waited for; less than the agent waits. They
%% count from the end of an unlimited wait.
-define(PATIENCE, 10_000).
%% Streams at a time.
-define(AT_ONCE, 32).

-spec run(config()) -> no_return().
run(Config) -> run({now_ms() - ?COUNT_EVERY, warren_replication_metadata:new()}, Config).

-spec run(count(), config()) -> no_return().
run(Counted, Config) ->
    Prepared = warren_replication_status:read_field(streams, prepared),
    _ = case warren_replication_status:read_directive() of
            #{epoch := Epoch, opening := Opening} when Epoch =/= Prepared -> prepare(Epoch, Opening, Config);
            _ -> timer:sleep(4 * ?INTERVAL)
        end,
    run(count_streams(Counted, Config), Config).

%% The agent of a region without streams does not wait for this worker.
-spec count_streams(count(), config()) -> count().
count_streams({Time, Before} = Counted, Config) ->
    IsDue = now_ms() - Time >= ?COUNT_EVERY
        orelse maps:get(promoting, warren_replication_status:read_directive(), []) =/= [],
    case IsDue andalso warren_replication_metadata:detect_change(Before) of
        false -> Counted;
        {false, Position} -> {now_ms(), Position};
        {true, Position} ->
            Count = length(warren_replication_queues:list_streams(Config)),
            warren_replication_status:update(streams, #{count => Count}),
            {now_ms(), Position}
    end.

-spec prepare(non_neg_integer(), opening(), config()) -> ok.
prepare(Epoch, #{from := Source, closed := IsClosed} = Opening, Config) ->
    %% A region that has missed an epoch knows nothing of that epoch's offsets.
    Since = IsClosed andalso os:system_time(millisecond),
    IsWhole = await_messages(Source, Since, now_ms() + ?PATIENCE) andalso IsClosed
        andalso warren_replication_store:inspect(find_served, [Source]) =:= Epoch - 1,
    Streams = warren_replication_queues:list_streams(Config),
    _ = IsWhole orelse Streams =:= [] orelse
        logger:notice("warren_replication: the offsets of streams jump, since another region may have given "
                      "out more than this region has"),
    Jump = {jump, Epoch, maps:with([missed, rival], Opening)},
    prepare_streams(Streams, Jump, case IsWhole of true -> read_ends(Source); false -> unknown end).

-spec read_ends(binary()) -> ends().
read_ends(Source) ->
    #{{Vhost, Name} => Last
      || Id := #{vhost := Vhost, name := Name, last := Last} = Stream
             <- warren_replication_store:inspect(list_queues, [Source]),
         warren_replication_streams:is_producer(Id),
         not is_map_key(ended, Stream), not is_map_key(orphaned, Stream)}.

%% Returns whether the streams have all that the source has sent, and that is all that it had at a time.
%% The last definitions may bring another stream, which has to be prepared too.
-spec await_messages(binary(), false | integer(), Deadline :: integer()) -> boolean().
await_messages(Source, Since, Deadline) ->
    Replica = warren_replication_status:read_fields({replica, Source}),
    HasArrived = Since =:= false orelse maps:get(complete_until, Replica, 0) >= Since,
    Waiting = [Id || Id := #{count := Count} <- warren_replication_store:inspect(list_queues, [Source]),
                     Count > 0, warren_replication_streams:is_stream(Id)],
    Wait = maps:get(following, maps:get(opening, warren_replication_status:read_directive(), #{}), none),
    HasFollowed = case Replica of
                      #{followed_until := Until} when is_integer(Until), Until >= Since -> true;
                      _ -> Wait =:= none
                  end,
    Next = case Wait of unlimited -> now_ms() + ?PATIENCE; _ -> Deadline end,
    case {HasArrived andalso Waiting =:= [] andalso HasFollowed, now_ms() < Next} of
        {true, _} -> maps:get(unreadable, Replica, []) =:= [];
        {false, false} -> false;
        {false, true} ->
            timer:sleep(?INTERVAL),
            await_messages(Source, Since, Next)
    end.

%% A stream without a leader gives out no offset, and is tried again for as long as the epoch lasts.
-spec prepare_streams([stream()], jump(), ends()) -> ok.
prepare_streams([], {jump, Epoch, _}, _) -> warren_replication_status:update(streams, #{prepared => Epoch});
prepare_streams(Streams, {jump, Epoch, _} = Jump, Ends) ->
    case warren_replication_role:read_epoch() > Epoch of
        true -> ok;
        false ->
            {Now, Later} = lists:split(min(?AT_ONCE, length(Streams)), Streams),
            Prepare = fun(Stream) -> prepare_stream(Stream, Jump, Ends) end,
            Results = warren_replication_parallel:map(Prepare, Now, failed),
            Failed = [Stream || {Stream, failed} <- lists:zip(Now, Results)],
            _ = Failed =:= [] orelse timer:sleep(?INTERVAL),
            prepare_streams(Later ++ Failed, Jump, Ends)
    end.

-spec prepare_stream(stream(), jump(), ends()) -> ok.
prepare_stream(#{vhost := Vhost, name := Name}, Jump, Ends) ->
    case warren_replication_queues:find(Vhost, Name) of
        #{type := stream, member := {Writer, _} = Member} ->
            case Ends =/= unknown andalso has_reached(Writer, maps:get({Vhost, Name}, Ends, 0)) of
                true -> prepare_at(Member, stay);
                false -> prepare_at(Member, Jump)
            end;
        _ -> ok
    end.

-spec prepare_at({pid(), node()}, step()) -> ok.
prepare_at({Writer, Node} = Member, Step) ->
    try erpc:call(Node, ?MODULE, prepare_here, [Writer, Step], ?TIMEOUT)
    catch
        error:{exception, function_clause, [{?MODULE, prepare_here, _, _} | _]} when tuple_size(Step) =:= 3 ->
            prepare_at(Member, {jump, element(2, Step)})
    end.

%% Releases up to 0.9.0 copied messages without the gaps between them. A new leader may know of less than the
%% old one had committed, and is asked again.
-spec has_reached(pid(), Offset :: non_neg_integer()) -> boolean().
has_reached(Writer, Offset) ->
    IsCommitted = warren_replication_osiris:is_committed(Writer),
    {_, Next} = warren_replication_osiris:read_bounds(Writer),
    Next >= Offset orelse not IsCommitted andalso exit(no_leader).

%% A stream that stays only goes back to its writer's own way of ending a segment.
-spec prepare_here(pid(), step()) -> ok.
prepare_here(Writer, stay) ->
    warren_replication_retention:keep_all(Writer, 0),
    {ok, _} = warren_replication_writer:extend(Writer, own, fun(_) -> {[], ok} end),
    ok;
prepare_here(Writer, {jump, Epoch}) -> prepare_here(Writer, {jump, Epoch, #{}});
prepare_here(Writer, {jump, Epoch, Unseen}) ->
    warren_replication_retention:keep_all(Writer, (Epoch + 1) * warren_replication_placement:smallest_jump()),
    Plan = fun(Head) -> {warren_replication_placement:plan_jump(Epoch, Unseen, Head), ok} end,
    {ok, Chunk} = warren_replication_writer:extend(Writer, own, Plan),
    warren_replication_writer:await_commit({Writer, Chunk}, ?TIMEOUT).
