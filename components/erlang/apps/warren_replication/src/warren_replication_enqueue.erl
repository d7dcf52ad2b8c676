%% Puts messages straight into a queue, and waits for its confirms.
-module(warren_replication_enqueue).

-export([force/2, publish/2, find_leader/1]).

%% Milliseconds without a confirm after which messages are sent again, and after which they have failed.
-define(RESEND_AFTER, 5000).
-define(TIMEOUT, 30_000).

%% Puts messages into a quorum queue even if it refuses publishers for its length. They were confirmed once,
%% and RabbitMQ also goes beyond that limit with messages that consumers return.
-spec force(tuple(), [tuple()]) -> ok.
force(Record, Messages) ->
    run_as_publisher(
      fun() ->
              send_commands(Record,
                            #{Number => warren_replication_commands:make_enqueue(Number, Message)
                              || {Number, Message} <- lists:enumerate(Messages)})
      end).

%% The queue drops a message that comes twice, or before the one with the number before it.
-spec send_commands(tuple(), #{pos_integer() => term()}) -> ok.
send_commands(Record, Commands) ->
    Leader = find_leader(Record),
    _ = [ra:pipeline_command(Leader, Command, Number, low)
         || Number := Command <- maps:iterator(Commands, ordered)],
    await_applied(Record, Commands).

-spec await_applied(tuple(), #{pos_integer() => term()}) -> ok.
await_applied(_, Commands) when map_size(Commands) =:= 0 -> ok;
await_applied(Record, Commands) ->
    receive
        {'$gen_cast', {queue_event, _, {_, {applied, Results}}}} ->
            await_applied(Record, maps:without([Number || {Number, ok} <- Results], Commands));
        {'$gen_cast', {queue_event, _, {_, {machine, eol}}}} -> exit(queue_deleted)
    after ?RESEND_AFTER -> send_commands(Record, Commands)
    end.

-spec find_leader(tuple()) -> {atom(), node()}.
find_leader(Record) -> warren_replication_queues:find_leader(#{member => amqqueue:get_pid(Record)}).

%% Publishes to a queue of any type, and returns how many messages it has confirmed. To keep the order, it
%% stops at the first one that is refused.
-spec publish(tuple(), [tuple()]) -> non_neg_integer().
publish(Record, Messages) ->
    run_as_publisher(fun() ->
                             {Sent, Client} = deliver(lists:enumerate(Messages), Record,
                                                      rabbit_queue_type:init()),
                             await_confirms(maps:from_keys(Sent, []), Client),
                             length(Sent)
                     end).

-spec deliver([{pos_integer(), tuple()}], tuple(), term()) -> {[pos_integer()], term()}.
deliver([], _, Client) -> {[], Client};
deliver([{Number, Message} | Rest], Record, Client) ->
    {ok, Next, Actions} = rabbit_queue_type:deliver([Record], Message, #{correlation => Number}, Client),
    self() ! {actions, [Action || {settled, _, _} = Action <- Actions]},
    case lists:keymember(rejected, 1, Actions) of
        true -> {[], Next};
        false ->
            {Accepted, Last} = deliver(Rest, Record, Next),
            {[Number | Accepted], Last}
    end.

-spec await_confirms(#{pos_integer() => []}, term()) -> ok.
await_confirms(Waiting, _) when map_size(Waiting) =:= 0 -> ok;
await_confirms(Waiting, Client) ->
    case receive
             {actions, AtOnce} -> {ok, Client, AtOnce};
             {'$gen_cast', {queue_event, Queue, Event}} ->
                 rabbit_queue_type:handle_event(Queue, Event, Client)
         end of
        {ok, Next, Actions} ->
            lists:keymember(rejected, 1, Actions) andalso exit(refused),
            await_confirms(maps:without(lists:append([Numbers || {settled, _, Numbers} <- Actions]), Waiting),
                           Next);
        _ -> exit(queue_deleted)
    end.

%% A queue counts the messages of each process, and sends its confirms there.
-spec run_as_publisher(fun(() -> Result)) -> Result.
run_as_publisher(Publish) ->
    Caller = self(),
    Publisher =
        spawn_link(fun() -> Caller ! {self(), try {ok, Publish()} catch _:Reason -> {error, Reason} end} end),
    receive
        {Publisher, {ok, Result}} -> Result;
        {Publisher, {error, Reason}} -> exit(Reason)
    after ?TIMEOUT ->
            unlink(Publisher),
            exit(Publisher, kill),
            exit(no_confirms)
    end.
