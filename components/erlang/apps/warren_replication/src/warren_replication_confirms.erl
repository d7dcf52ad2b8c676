%% Holds back a synchronous queue's confirms in the publisher's process, until the region's synchronizer
%% (warren_replication_synchronizer) releases them. In all else it is rabbit_quorum_queue.
%%
%% Without an answer they become rejections, so no failure elsewhere can confirm a message. RabbitMQ passes
%% the queue's state to its own module too, so ours is in the process dictionary.
-module(warren_replication_confirms).

-export([handle_event/3, settle/5, credit/6, assign_deferred/4, state_info/1, close/1, release/1]).

-export_type([ticket/0]).

-dialyzer({nowarn_function, assign_deferred/4}).

-import(warren_replication_clock, [now_ms/0]).

%% It asks for all confirms up to a number. age: milliseconds for which the oldest has waited. fresh: whether
%% the queue may be too new for other brokers to know it.
-type ticket() :: #{publisher := pid(), queue := tuple(), number := integer(), age := integer(),
                    fresh := boolean()}.

%% A number, since when they wait, and RabbitMQ's correlations.
-type confirms() :: queue:queue({integer(), integer(), list()}).

-record(held, {confirms = queue:new() :: confirms(), fresh = true :: boolean(),
               timer = none :: none | reference()}).

%% Milliseconds after which it asks again, since the synchronizer may have moved.
-define(RETRY, 500).

-spec handle_event(tuple(), tuple(), term()) -> tuple().
handle_event(Name, {_, {machine, {?MODULE, Event}}}, State) ->
    {Actions, Held} = handle_own_event(Event, Name, find_held(Name)),
    keep_held(Name, Held),
    {ok, State, [Action || Action <- Actions, element(tuple_size(Action), Action) =/= []]};
handle_event(Name, Event, State) ->
    case rabbit_quorum_queue:handle_event(Name, Event, State) of
        {ok, Next, Actions} ->
            {Settled, Others} = lists:partition(fun(Action) -> element(1, Action) =:= settled end, Actions),
            case Settled =/= [] andalso find_timeout(Name) =/= none of
                true ->
                    hold_confirms(Name, lists:flatmap(fun({settled, _, Some}) -> Some end, Settled)),
                    {ok, Next, Others};
                false -> {ok, Next, Actions}
            end;
        Ended ->
            erase({?MODULE, Name}),
            Ended
    end.

-spec hold_confirms(tuple(), list()) -> ok.
hold_confirms(Name, Correlations) ->
    #held{confirms = Earlier} = Before = find_held(Name),
    New = {erlang:unique_integer([monotonic]), now_ms(), Correlations},
    Held = Before#held{confirms = queue:in(New, Earlier)},
    send_ticket(Name, Held),
    keep_held(Name, Held).

-spec handle_own_event({released, integer()} | retry, tuple(), #held{}) -> {[tuple()], #held{}}.
handle_own_event({released, Last}, Name, #held{confirms = All, fresh = Fresh} = Held) ->
    {Released, Rest} = take_confirms(fun(Number, _) -> Number =< Last end, All),
    {[{settled, Name, Released}], Held#held{confirms = Rest, fresh = Fresh andalso Released =:= []}};
handle_own_event(retry, Name, #held{confirms = All} = Held) ->
    case find_timeout(Name) of
        none -> {[{settled, Name, element(1, take_confirms(fun(_, _) -> true end, All))}], #held{}};
        Timeout ->
            Limit = now_ms() + ?RETRY - Timeout,
            {Expired, Rest} = take_confirms(fun(_, Since) -> Since < Limit end, All),
            Next = Held#held{confirms = Rest, timer = none},
            send_ticket(Name, Next),
            {warren_replication_publishers:reject_messages(Name, Expired), Next}
    end.

-spec send_ticket(tuple(), #held{}) -> ok.
send_ticket(Name, #held{confirms = All, fresh = Fresh}) ->
    case {queue:peek(All), queue:peek_r(All)} of
        {{value, {_, Since, _}}, {value, {Number, _, _}}} ->
            warren_replication_synchronizer:submit(#{publisher => self(), queue => Name, number => Number,
                                                     age => now_ms() - Since, fresh => Fresh});
        _ -> ok
    end.

-spec release(ticket()) -> ok.
release(#{publisher := Publisher, queue := Name, number := Number}) ->
    _ = erlang:send(Publisher, make_event(Name, {released, Number}), [noconnect, nosuspend]),
    ok.

%% In this form rabbit_quorum_queue passes it on, and nobody minds it, if the queue was declared anew.
-spec make_event(tuple(), term()) -> tuple().
make_event(Name, Event) -> {'$gen_cast', {queue_event, Name, {none, {machine, {?MODULE, Event}}}}}.

%% Returns none if the queue is no longer synchronous.
-spec find_timeout(tuple()) -> none | pos_integer().
find_timeout(Name) ->
    maybe
        #{synchronous := #{timeout := Timeout}} = Config ?= warren_replication_sync_config:read(),
        true ?= warren_replication_config:is_synchronous(Name, Config),
        Timeout
    else
        _ -> none
    end.

%% Returns the correlations of the oldest confirms, while their number and time pass a test.
-spec take_confirms(fun((integer(), integer()) -> boolean()), confirms()) -> {list(), confirms()}.
take_confirms(IsDue, All) ->
    maybe
        {{value, {Number, Since, Correlations}}, Later} ?= queue:out(All),
        true ?= IsDue(Number, Since),
        {More, Rest} = take_confirms(IsDue, Later),
        {Correlations ++ More, Rest}
    else
        _ -> {[], All}
    end.

-spec find_held(tuple()) -> #held{}.
find_held(Name) ->
    case get({?MODULE, Name}) of
        undefined -> #held{};
        Held -> Held
    end.

-spec keep_held(tuple(), #held{}) -> ok.
keep_held(Name, #held{confirms = All, timer = Running} = Held) ->
    Timer = case Running =:= none andalso not queue:is_empty(All) of
                true -> erlang:send_after(?RETRY, self(), make_event(Name, retry));
                false -> Running
            end,
    put({?MODULE, Name}, Held#held{timer = Timer}),
    ok.

-spec settle(tuple(), term(), binary(), list(), term()) -> tuple().
settle(Name, Outcome, Tag, Ids, State) -> rabbit_quorum_queue:settle(Name, Outcome, Tag, Ids, State).

-spec credit(tuple(), binary(), integer(), integer(), boolean(), term()) -> tuple().
credit(Name, Tag, Count, Credit, Drain, State) ->
    rabbit_quorum_queue:credit(Name, Tag, Count, Credit, Drain, State).

%% Only RabbitMQ 4.4 calls it, and there the function has these arguments.
-spec assign_deferred(tuple(), binary(), [binary()], term()) -> tuple().
assign_deferred(Name, Tag, Tokens, State) -> rabbit_quorum_queue:assign_deferred(Name, Tag, Tokens, State).

-spec state_info(term()) -> map().
state_info(State) -> rabbit_quorum_queue:state_info(State).

-spec close(term()) -> ok.
close(State) -> rabbit_quorum_queue:close(State).
