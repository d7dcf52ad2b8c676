%% Connects to a region without waiting for one broker or address.
%%
%% A load balancer leads to a lost broker for many seconds, and such an attempt takes all of its time limit.
%% So another one starts twice a second beside those that wait, as in RFC 8305, and the first to succeed
%% is kept.
-module(warren_replication_dialer).

-export([connect_first/3]).

-type result() :: {ok, term()} | {error, term()}.

%% Milliseconds between two attempts.
-define(DELAY, 500).
-define(ATTEMPTS, 8).

%% Returns the first connection, and closes any later ones; an error if all attempts so far have failed, or
%% one fails after the last has begun.
-spec connect_first([Address, ...], fun((Address) -> result()), fun((term()) -> term())) -> result().
connect_first(Addresses, Connect, Close) ->
    First = rand:uniform(length(Addresses)),
    Attempts = [fun() -> Connect(lists:nth(1 + Number rem length(Addresses), Addresses)) end
                || Number <- lists:seq(First, First + ?ATTEMPTS - 1)],
    Caller = self(),
    %% In a process that outlives the caller, so that no connection is left open.
    Dialer = spawn(fun() -> dial(Caller, Attempts, Close) end),
    receive {Dialer, Result} -> Result end.

-spec dial(pid(), [fun(() -> result()), ...], fun((term()) -> term())) -> ok.
dial(Caller, Attempts, Close) ->
    {Result, Pending} = start_attempt(Attempts, 0),
    case is_process_alive(Caller) of
        true -> Caller ! {self(), Result}, ok;
        false -> discard(Result, Close)
    end,
    lists:foreach(fun(_) -> receive {attempt, Late} -> discard(Late, Close) end end, lists:seq(1, Pending)).

-spec start_attempt([fun(() -> result())], non_neg_integer()) -> {result(), Pending :: non_neg_integer()}.
start_attempt([], Pending) -> await_attempts([], Pending);
start_attempt([Attempt | Later], Pending) ->
    Dialer = self(),
    _ = spawn(fun() -> Dialer ! {attempt, try Attempt() catch _:Reason -> {error, Reason} end} end),
    await_attempts(Later, Pending + 1).

-spec await_attempts([fun(() -> result())], non_neg_integer()) -> {result(), Pending :: non_neg_integer()}.
await_attempts(Later, Pending) ->
    receive
        {attempt, {error, _}} when Pending > 1, Later =/= [] -> await_attempts(Later, Pending - 1);
        {attempt, Result} -> {Result, Pending - 1}
    after ?DELAY -> start_attempt(Later, Pending)
    end.

-spec discard(result(), fun((term()) -> term())) -> ok.
discard({ok, Connection}, Close) ->
    _ = Close(Connection),
    ok;
discard({error, _}, _) -> ok.
