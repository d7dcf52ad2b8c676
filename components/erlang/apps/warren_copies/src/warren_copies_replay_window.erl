%% The messages that a replay has read from the stream, and that the queue has not confirmed yet. Pure.
%%
%% A delivery can be acknowledged, and the next offset reported, when it and all before it are done.
-module(warren_copies_replay_window).

-export([new/1, add_skipped/3, add_published/4, record_confirm/3, record_nack/3, take_settled/1,
         unconfirmed_count/1]).

-export_type([window/0]).

%% seq: number of the next publish; low: tag of the first delivery that is not acknowledged (a channel counts
%% them from 1); deliveries: by tag, each with its offset, and whether it is done; waiting: the delivery and
%% the message of each publish.
-type window() :: #{seq := pos_integer(), low := pos_integer(),
                    deliveries := #{integer() => {integer(), boolean()}},
                    waiting := #{pos_integer() => {integer(), term()}}}.

-spec new(pos_integer()) -> window().
new(Seq) -> #{seq => Seq, low => 1, deliveries => #{}, waiting => #{}}.

%% Adds a delivery that is not published.
-spec add_skipped(integer(), integer(), window()) -> window().
add_skipped(Tag, Offset, #{deliveries := Deliveries} = Window) ->
    Window#{deliveries := Deliveries#{Tag => {Offset, true}}}.

%% Adds a delivery whose message has been published.
-spec add_published(integer(), integer(), term(), window()) -> window().
add_published(Tag, Offset, Message, #{deliveries := Deliveries} = Window) ->
    add_unconfirmed(Tag, Message, Window#{deliveries := Deliveries#{Tag => {Offset, false}}}).

-spec add_unconfirmed(integer(), term(), window()) -> window().
add_unconfirmed(Tag, Message, #{seq := Seq, waiting := Waiting} = Window) ->
    Window#{seq := Seq + 1, waiting := Waiting#{Seq => {Tag, Message}}}.

%% Also returns the number of publishes that the confirm covers.
-spec record_confirm(pos_integer(), boolean(), window()) -> {non_neg_integer(), window()}.
record_confirm(Seq, Multiple, #{deliveries := Deliveries} = Window) ->
    {Taken, Left} = take_unconfirmed(Seq, Multiple, Window),
    Done = #{Tag => {element(1, maps:get(Tag, Deliveries)), true} || {Tag, _} <- Taken},
    {length(Taken), Left#{deliveries := maps:merge(Deliveries, Done)}}.

%% Returns the messages to publish again, which then wait for new confirms.
-spec record_nack(pos_integer(), boolean(), window()) -> {[term()], window()}.
record_nack(Seq, Multiple, Window) ->
    {Taken, Left} = take_unconfirmed(Seq, Multiple, Window),
    {[Message || {_, Message} <- Taken],
     lists:foldl(fun({Tag, Message}, Into) -> add_unconfirmed(Tag, Message, Into) end, Left, Taken)}.

-spec take_unconfirmed(pos_integer(), boolean(), window()) -> {[{integer(), term()}], window()}.
take_unconfirmed(Seq, Multiple, #{waiting := Waiting} = Window) ->
    Numbers = case Multiple of
                  true -> lists:sort([One || One := _ <- Waiting, One =< Seq]);
                  false -> [One || One <- [Seq], is_map_key(One, Waiting)]
              end,
    {[maps:get(One, Waiting) || One <- Numbers], Window#{waiting := maps:without(Numbers, Waiting)}}.

%% The delivery up to which all is done, and the offset after it.
-spec take_settled(window()) -> {{integer(), integer()} | none, window()}.
take_settled(Window) -> take_settled(none, Window).

-spec take_settled({integer(), integer()} | none, window()) -> {{integer(), integer()} | none, window()}.
take_settled(Before, #{low := Low, deliveries := Deliveries} = Window) ->
    case Deliveries of
        #{Low := {Offset, true}} ->
            take_settled({Low, Offset + 1},
                         Window#{low := Low + 1, deliveries := maps:remove(Low, Deliveries)});
        _ -> {Before, Window}
    end.

-spec unconfirmed_count(window()) -> non_neg_integer().
unconfirmed_count(#{waiting := Waiting}) -> map_size(Waiting).
