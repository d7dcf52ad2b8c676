%% The acknowledgement watermark of a queue: all messages that it received earlier are acknowledged. Pure.
%%
%% A broker reports the time of a queue's oldest message, and for an empty queue the present. That is too
%% late: a message may be in the log, with its time, and not yet in the queue. So the watermark of an empty
%% queue is a moment up to which all log entries are known to have been applied since.
%%
%% Messages that are published while a queue has no leader wait for one, and get their time when it takes
%% them: later than they were published. So after a time without an answer, a watermark that falls into it is
%% reported as the last moment before.
-module(warren_agent_watermark).

-export([update/2, age_ms/2]).

%% time: the watermark, in milliseconds since 1970; none before it is known.
%% empty: whether the queue held nothing; oldest: the broker's answer; at: when it was asked. All by the clock
%% of the agent that measures.
%% seen: earlier polls, each with the last entry that the log had then; newest first.
%% gap: the last time without an answer, and a moment more, as long as a watermark may fall into it.
-type watermark() :: #{time := integer() | none, empty := boolean(), oldest := integer(), at := integer(),
                       seen := [{integer(), integer()}], gap := gap()}.

-type gap() :: {From :: integer(), Until :: integer()} | none.

%% asked: when; oldest: the answer, by the same clock; last, applied: entries of the log, read between the
%% two.
-type answer() :: #{asked := integer(), oldest := integer(), last := integer(), applied := integer()}.

%% Milliseconds between an entry's time and its counting as the log's last.
-define(STAMP_DELAY, 100).
%% Polls that are remembered: five seconds' worth.
-define(MAX_POLLS, 10).
%% Milliseconds without an answer that matter.
-define(MARGIN, 1500).
%% Milliseconds after a new leader's election within which publishers have sent waiting messages again.
-define(RESEND_TIME, 1000).
%% Milliseconds without an answer after which an empty queue may hold waiting messages. An election is over by
%% then, and two nodes' clocks do not differ by as much.
-define(SILENT, 10_000).

-spec update(answer(), watermark() | none) -> watermark().
update(#{asked := Asked, oldest := Oldest, last := Last, applied := Applied}, Before) ->
    Polls = lists:sublist([{Asked, Last} | past_polls(Before)], ?MAX_POLLS),
    Empty = Oldest >= Asked,
    Time = case Empty of
               false -> Oldest;
               true -> empty_queue_watermark(Applied, Polls, Before)
           end,
    {Reported, Gap} = clamp_to_gap(Time, update_gap(Asked, Before)),
    #{time => Reported, empty => Empty, oldest => Oldest, at => Asked, seen => Polls, gap => Gap}.

-spec update_gap(integer(), watermark() | none) -> gap().
update_gap(Asked, #{at := At, gap := none}) when Asked - At > ?MARGIN -> {At, Asked + ?RESEND_TIME};
update_gap(Asked, #{at := At, gap := {From, _}}) when Asked - At > ?MARGIN -> {From, Asked + ?RESEND_TIME};
update_gap(_, #{gap := Gap}) -> Gap;
update_gap(_, none) -> none.

-spec clamp_to_gap(integer() | none, gap()) -> {integer() | none, gap()}.
clamp_to_gap(Time, {_, Until}) when is_integer(Time), Time > Until -> {Time, none};
clamp_to_gap(Time, {From, _} = Gap) when is_integer(Time), Time > From -> {From - ?STAMP_DELAY, Gap};
clamp_to_gap(Time, Gap) -> {Time, Gap}.

-spec past_polls(watermark() | none) -> [{integer(), integer()}].
past_polls(none) -> [];
past_polls(#{seen := Polls}) -> Polls.

-spec empty_queue_watermark(integer(), [{integer(), integer()}], watermark() | none) -> integer() | none.
empty_queue_watermark(Applied, Polls, Before) ->
    case [Asked || {Asked, Last} <- Polls, Last =< Applied] of
        [Newest | _] -> Newest - ?STAMP_DELAY;
        [] when Before =:= none -> none;
        [] -> maps:get(time, Before)
    end.

%% Milliseconds that the oldest message has waited; 0 if there is none. A queue that was empty and does not
%% answer may have lost its leader then, and hold messages that wait for one.
-spec age_ms(watermark(), integer()) -> non_neg_integer().
age_ms(#{empty := true, at := At}, Now) when Now - At > ?SILENT -> Now - At;
age_ms(#{empty := true}, _) -> 0;
age_ms(#{oldest := Oldest}, Now) -> max(0, Now - Oldest).
