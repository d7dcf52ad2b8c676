%% What a failover to one standby would not carry, bounded for a page or a message to that standby. Pure.
-module(warren_agent_inventory_summary).

-export([summarize/3, drop_names/1, decode/1, totals_by_reason/1]).

-export_type([row/0, summary/0]).

%% messages: that would not be carried; unexamined: null if the queue does not tell their number; else 0.
-type row() :: #{vhost := binary(), queue := binary(), reason := warren_agent_coverage:reason(),
                 messages := non_neg_integer(), unexamined := non_neg_integer() | null}.
%% at: when the oldest count was taken; more: sums of the queues that are not named.
-type summary() :: #{at := integer(), queues := [map()], more := [map()]}.

%% Rows that are accepted from another region, and bytes of a name.
-define(ROWS, 100).
-define(NAME, 255).

%% Names the queues that matter most, and sums up the others.
-spec summarize(integer(), [row()], non_neg_integer()) -> summary().
summarize(At, Rows, MaxNamed) ->
    Sorted = [Row || {_, Row} <- lists:sort([{sort_key(Row), Row} || Row <- Rows])],
    {First, Rest} = lists:split(min(MaxNamed, length(Sorted)), Sorted),
    Groups = maps:groups_from_list(fun(#{reason := Reason} = Row) -> {Reason, is_empty(Row)} end, Rest),
    #{at => At, queues => lists:map(fun fit_names/1, First),
      more => [#{reason => Reason, queues => length(Group), messages => sum_column(messages, Group),
                 unexamined => sum_column(unexamined, Group)}
               || {Reason, _} := Group <- maps:iterator(Groups, ordered)]}.

-spec drop_names(summary()) -> summary().
drop_names(#{at := At, queues := Named, more := More} = Summary) ->
    Summary#{queues := [], more := maps:get(more, summarize(At, Named, 0)) ++ More}.

%% Another region would drop the whole summary for one name that is too long.
-spec fit_names(row()) -> row().
fit_names(#{vhost := Vhost, queue := Queue} = Row) ->
    Row#{vhost := fit_name(Vhost), queue := fit_name(Queue)}.

-spec fit_name(binary()) -> binary().
fit_name(Name) -> warren_agent_text:shorten(warren_agent_text:escape_invalid(Name), ?NAME).

-spec sort_key(row()) -> tuple().
sort_key(#{vhost := Vhost, queue := Queue, reason := Reason, messages := Messages} = Row) ->
    {is_empty(Row), Reason =:= left_out, -Messages, Vhost, Queue}.

-spec is_empty(row()) -> boolean().
is_empty(#{messages := Messages, unexamined := Unexamined}) -> {Messages, Unexamined} =:= {0, 0}.

-spec sum_column(messages | unexamined, [row()]) -> non_neg_integer() | null.
sum_column(Key, Rows) ->
    Numbers = [map_get(Key, Row) || Row <- Rows],
    case lists:member(null, Numbers) of
        true -> null;
        false -> lists:sum(Numbers)
    end.

%% Messages that would not be carried, by reason.
-spec totals_by_reason([row()]) -> #{warren_agent_coverage:reason() => non_neg_integer()}.
totals_by_reason(Rows) ->
    #{Reason => lists:sum([Count || #{reason := Its, messages := Count} <- Rows, Its =:= Reason])
      || Reason <- [left_out, classic, unreplicated]}.

%% A summary that another region sent. Reasons stay text: a later release may have more.
-spec decode(term()) -> {ok, summary()} | error.
decode(#{<<"at">> := At, <<"queues">> := Queues, <<"more">> := More})
  when is_integer(At), length(Queues) =< ?ROWS, length(More) =< ?ROWS ->
    try
        {ok, #{at => At, queues => [decode_row([vhost, queue], Row) || Row <- Queues],
               more => [decode_row([queues], Row) || Row <- More]}}
    catch
        error:_ -> error
    end;
decode(_) -> error.

-spec decode_row([atom()], map()) -> map().
decode_row(Keys, Row) ->
    #{Key => decode_value(Key, map_get(atom_to_binary(Key), Row))
      || Key <- [reason, messages, unexamined | Keys]}.

-spec decode_value(atom(), term()) -> binary() | non_neg_integer() | null.
decode_value(unexamined, null) -> null;
decode_value(Key, Text) when Key =:= vhost; Key =:= queue; Key =:= reason ->
    true = is_binary(Text) andalso byte_size(Text) =< ?NAME,
    Text;
decode_value(_, Count) when is_integer(Count), Count >= 0 -> Count.
