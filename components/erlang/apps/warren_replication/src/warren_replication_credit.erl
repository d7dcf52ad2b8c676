%% How many bytes a receiver lets its sender have on the way. Pure.
%%
%% The window is about what arrived in the last second. That fills a link of any usual round trip, and on a
%% slow one a new message or a removal does not wait behind a large buffer.
-module(warren_replication_credit).

-export([new/1, record_bytes/3, grant/2, is_due/2]).

-export_type([credit/0]).

%% recent: the bytes since `since`; earlier: those of the second before. granted: the last credit, given `at`.
-record(credit, {received = 0 :: non_neg_integer(), recent = 0 :: non_neg_integer(),
                 earlier = 0 :: non_neg_integer(), since :: integer(), granted = 0 :: non_neg_integer(),
                 at :: integer()}).
-opaque credit() :: #credit{}.

%% Bytes.
-define(SMALLEST_WINDOW, 1_048_576).
-define(LARGEST_WINDOW, 33_554_432).
-define(SECOND, 1000).

%% Times are in milliseconds.
-spec new(integer()) -> credit().
new(Now) -> #credit{since = Now, at = Now}.

-spec record_bytes(non_neg_integer(), integer(), credit()) -> credit().
record_bytes(Bytes, Now, #credit{since = Since, recent = Recent} = Credit) when Now - Since >= ?SECOND ->
    Earlier = Recent * ?SECOND div (Now - Since),
    record_bytes(Bytes, Now, Credit#credit{since = Now, recent = 0, earlier = Earlier});
record_bytes(Bytes, _, #credit{received = Received, recent = Recent} = Credit) ->
    Credit#credit{received = Received + Bytes, recent = Recent + Bytes}.

%% Returns the bytes that all parts of the session may have.
-spec grant(integer(), credit()) -> {pos_integer(), credit()}.
grant(Now, #credit{received = Received} = Credit) ->
    Granted = Received + find_window(Credit),
    {Granted, Credit#credit{granted = Granted, at = Now}}.

%% Credit is also given every second: a sender that does not know the session answers it with a reset.
-spec is_due(integer(), credit()) -> boolean().
is_due(Now, #credit{received = Received, granted = Granted, at = At} = Credit) ->
    Now - At >= ?SECOND orelse Granted - Received < find_window(Credit) * 3 div 4.

-spec find_window(credit()) -> pos_integer().
find_window(#credit{recent = Recent, earlier = Earlier}) ->
    min(?LARGEST_WINDOW, ?SMALLEST_WINDOW + max(Recent, Earlier)).
