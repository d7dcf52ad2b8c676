%% Spares a converted queue most renewals of its x-expires, each of which is three Raft commands. Symfony and
%% Laravel declare a delay queue before each publish.
%%
%% A renewal begins a pause, which is well within the queue's time. All declarations through this broker in
%% the pause share one renewal at its end. So the queue expires no earlier than a classic one, unless this
%% broker stops in the pause.
-module(warren_replication_renewals).

-export([new/0, renew/2]).

%% Milliseconds. Symfony's delay queues outlast their jobs by 10 s.
-define(LONGEST_PAUSE, 2000).
%% Positions in a row, after the queue's name.
-define(UNTIL, 2).
-define(IS_OWED, 3).

-spec new() -> ok.
new() ->
    ?MODULE = ets:new(?MODULE, [named_table, public]),
    ok.

-spec renew(Record :: tuple(), Expiry :: pos_integer()) -> ok.
renew(Record, Expiry) ->
    Name = amqqueue:get_name(Record),
    Now = warren_replication_clock:now_ms(),
    Pause = min(?LONGEST_PAUSE, Expiry div 4),
    _ = postpone_renewal(Name, Now)
        orelse warren_replication_usage:renew(Record) =:= ok andalso begin_pause(Name, Now + Pause)
            andalso spawn(fun() -> end_pause(Record, Now + Pause, Pause) end),
    ok.

%% The table is missing while the plugin starts or stops.
-spec postpone_renewal(tuple(), integer()) -> boolean().
postpone_renewal(Name, Now) ->
    try Now < ets:lookup_element(?MODULE, Name, ?UNTIL, Now)
            andalso ets:update_element(?MODULE, Name, {?IS_OWED, true})
    catch error:badarg -> false
    end.

-spec begin_pause(tuple(), integer()) -> boolean().
begin_pause(Name, Until) ->
    try ets:insert_new(?MODULE, {Name, Until, false})
    catch error:badarg -> false
    end.

%% The next pause begins before the renewal, so that no declaration waits for it. Two pauses take at most half
%% of the queue's time.
-spec end_pause(tuple(), Until :: integer(), Pause :: non_neg_integer()) -> ok.
end_pause(Record, Until, Pause) ->
    timer:sleep(max(0, Until - warren_replication_clock:now_ms())),
    Name = amqqueue:get_name(Record),
    case take_debt(Name) of
        true ->
            HasBegun = begin_pause(Name, Until + Pause),
            case {warren_replication_usage:renew(Record), HasBegun} of
                {ok, true} -> end_pause(Record, Until + Pause, Pause);
                {failed, true} -> _ = take_debt(Name), ok;
                {_, false} -> ok
            end;
        false -> ok
    end.

%% Ends a pause, and says whether a renewal may be owed.
-spec take_debt(tuple()) -> boolean().
take_debt(Name) ->
    try [Row || {_, _, false} = Row <- ets:take(?MODULE, Name)] =:= []
    catch error:badarg -> true
    end.
