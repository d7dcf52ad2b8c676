%% The commands that the plugin writes into a quorum queue's log, or reads from it.
-module(warren_replication_commands).

-export([make_enqueue/2, read_message/1, make_checkout/3, make_removal/1, make_settle/2, make_retry/1,
         make_purge/0, settle_dead_letters/3]).

-type consumer() :: {Tag :: binary(), pid()}.

%% The number counts the calling process's messages, from 1.
-spec make_enqueue(pos_integer(), Message :: tuple()) -> tuple().
make_enqueue(Number, Message) -> rabbit_fifo:make_enqueue(self(), Number, mc:prepare(store, Message)).

-spec read_message(Enqueue :: tuple()) -> tuple().
read_message(Command) -> rabbit_fifo:get_msg_from_cmd(Command).

%% Adds a consumer. With `once` it gets no more messages than its prefetch.
-spec make_checkout(consumer(), {auto | once, Prefetch :: non_neg_integer()}, Priority :: integer()) ->
          tuple().
make_checkout(Consumer, {Lifetime, Prefetch}, Priority) ->
    rabbit_fifo:make_checkout(Consumer, {Lifetime, {simple_prefetch, Prefetch}},
                              #{ack => true, prefetch => Prefetch, username => <<"warren">>,
                                args => [{<<"x-priority">>, long, Priority}]}).

-spec make_removal(consumer()) -> tuple().
make_removal(Consumer) -> rabbit_fifo:make_checkout(Consumer, remove, #{}).

-spec make_settle(ConsumerKey :: term(), Ids :: [non_neg_integer()]) -> tuple().
make_settle(Key, Ids) -> rabbit_fifo:make_settle(Key, Ids).

%% Makes so many delayed messages ready, the earliest first.
-spec make_retry(pos_integer()) -> tuple().
make_retry(Count) -> rabbit_fifo:make_delayed({retry, Count}).

-spec make_purge() -> tuple().
make_purge() -> rabbit_fifo:make_purge().

%% Settles dead letters by a function that sends a command. Their worker is replaced, since it would forward
%% the copies that it has.
-spec settle_dead_letters({atom(), node()}, {Worker :: pid(), [non_neg_integer()]},
                          fun((tuple()) -> Result)) -> Result.
settle_dead_letters(Leader, {Worker, Ids}, Send) ->
    _ = supervisor:terminate_child({rabbit_fifo_dlx_sup, node(Worker)}, Worker),
    try Send(rabbit_fifo_dlx:make_settle(Ids)) after ra:cast_aux_command(Leader, {dlx, setup}) end.
