%% Sets of Raft indexes, as ascending ranges that neither overlap nor touch. Pure.
-module(warren_replication_ranges).

-export([from_sequence/1, from_list/1, from_bounds/2, to_list/1, is_valid/1, count/1, last/1, split/2,
         subtract/2, intersect/2, union/2]).

-export_type([ranges/0, index/0]).

-type index() :: non_neg_integer().
-type ranges() :: [{index(), index()}].

%% Converts one of Ra's sequences, which are in descending order.
-spec from_sequence([index() | {index(), index()}]) -> ranges().
from_sequence(Sequence) -> lists:foldl(fun prepend/2, [], Sequence).

%% The indexes have to be in ascending order.
-spec from_list([index()]) -> ranges().
from_list(Indexes) -> from_sequence(lists:reverse(Indexes)).

-spec prepend(index() | {index(), index()}, ranges()) -> ranges().
prepend(Index, Ranges) when is_integer(Index) -> prepend({Index, Index}, Ranges);
prepend({First, Last}, [{Next, End} | Rest]) when Last + 1 >= Next -> prepend({First, max(Last, End)}, Rest);
prepend(Range, Ranges) -> [Range | Ranges].

-spec to_list(ranges()) -> [index()].
to_list(Ranges) -> [Index || {First, Last} <- Ranges, Index <- lists:seq(First, Last)].

-spec is_valid(term()) -> boolean().
is_valid(Ranges) -> is_valid(Ranges, -2).

-spec is_valid(term(), integer()) -> boolean().
is_valid([], _) -> true;
is_valid([{First, Last} | Rest], Previous)
  when is_integer(First), is_integer(Last), First > Previous + 1, Last >= First, Last < 1 bsl 63 ->
    is_valid(Rest, Last);
is_valid(_, _) -> false.

-spec count(ranges()) -> non_neg_integer().
count(Ranges) -> lists:foldl(fun({First, Last}, Sum) -> Sum + Last - First + 1 end, 0, Ranges).

%% Returns the highest index, or 0 if there is none.
-spec last(ranges()) -> index().
last([]) -> 0;
last(Ranges) -> element(2, lists:last(Ranges)).

%% Returns the indexes up to one, and those above it.
-spec split(index(), ranges()) -> {ranges(), ranges()}.
split(Index, Ranges) ->
    case lists:splitwith(fun({_, Last}) -> Last =< Index end, Ranges) of
        {Low, [{First, Last} | High]} when First =< Index ->
            {Low ++ [{First, Index}], [{Index + 1, Last} | High]};
        Parts -> Parts
    end.

-spec subtract(ranges(), ranges()) -> ranges().
subtract(Ranges, Others) when Ranges =:= []; Others =:= [] -> Ranges;
subtract([{_, Last} = Range | Rest], [{From, _} | _] = Others) when Last < From ->
    [Range | subtract(Rest, Others)];
subtract([{First, _} | _] = Ranges, [{_, To} | Others]) when To < First -> subtract(Ranges, Others);
subtract([{First, Last} | Rest], [{From, To} | _] = Others) ->
    from_bounds(First, From - 1) ++ subtract(from_bounds(To + 1, Last) ++ Rest, Others).

-spec intersect(ranges(), ranges()) -> ranges().
intersect(Ranges, Others) -> subtract(Ranges, subtract(Ranges, Others)).

-spec union(ranges(), ranges()) -> ranges().
union(Ranges, Others) -> lists:foldr(fun prepend/2, [], lists:merge(Ranges, Others)).

-spec from_bounds(integer(), integer()) -> ranges().
from_bounds(First, Last) when First =< Last -> [{First, Last}];
from_bounds(_, _) -> [].
