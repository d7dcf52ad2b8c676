%% Where a replay starts in a stream: at the last heartbeat that was sent before a time. Pure.
%%
%% Heartbeats take the same route as messages, and have the time by the clock of the region that sent both. So
%% two regions' clocks need not agree, and a message that was delayed on its way still comes after that
%% heartbeat.
-module(warren_copies_replay_position).

-export([new/1, add_heartbeat/3, finish_search/1, lookback_ms/1]).

-export_type([search/0, result/0]).

%% time: to find; last: offset of the last heartbeat before it; first: time of the first heartbeat.
-type search() :: #{time := integer(), last := integer() | none, first := integer() | none}.
%% later: all that was read is later; with the time of the first heartbeat.
-type result() :: {at, integer()} | {later, integer() | none}.

%% Milliseconds before the time from which the stream is read, since clocks differ, and links may have been
%% behind. Each attempt goes back further.
-define(LOOKBACKS, [60_000, 3_600_000]).

-spec new(integer()) -> search().
new(Time) -> #{time => Time, last => none, first => none}.

%% Takes the next heartbeat of the stream, with its time and offset.
-spec add_heartbeat(integer(), integer(), search()) -> result() | search().
add_heartbeat(Time, Offset, #{time := Wanted, first := First} = Search) ->
    Seen = Search#{first := case First of none -> Time; _ -> First end},
    case Time =< Wanted of
        true -> Seen#{last := Offset};
        false -> finish_search(Seen)
    end.

%% Returns the result once the whole stream has been read.
-spec finish_search(search()) -> result().
finish_search(#{last := none, first := First}) -> {later, First};
finish_search(#{last := Last}) -> {at, Last}.

%% How far an attempt goes back before the time; the last one to the stream's beginning.
-spec lookback_ms(non_neg_integer()) -> pos_integer() | first.
lookback_ms(Attempt) when Attempt < length(?LOOKBACKS) -> lists:nth(Attempt + 1, ?LOOKBACKS);
lookback_ms(_) -> first.
