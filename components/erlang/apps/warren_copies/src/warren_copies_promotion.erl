%% Orders the replays of a promotion, and reads their results.
-module(warren_copies_promotion).

-export([order_replays/2, finish_replay/3]).

-import(warren_agent_broker, [unwrap/1]).

-type broker() :: warren_agent_broker:broker().
-type promotion() :: warren_agent_journal:promotion().

-spec order_replays(#{binary() => warren_copies_replay_order:order()}, broker()) -> ok.
order_replays(Orders, Broker) ->
    maps:foreach(fun(Source, Order) -> order_replay(Source, Order, Broker) end, Orders).

%% An order with the same id is that of an earlier agent, or of the command that requested the promotion.
-spec order_replay(binary(), warren_copies_replay_order:order(), broker()) -> ok.
order_replay(Source, #{id := Id} = Order, Broker) ->
    case is_ordered(Source, Id, Broker) of
        true -> ok;
        false ->
            unwrap(warren_agent_parameter:write(Broker, warren_copies_replay_order:order_parameter(Source),
                                                warren_copies_replay_order:encode_order(Order)))
    end,
    warren_agent_worker:wake(warren_copies_replay).

-spec is_ordered(binary(), binary(), broker()) -> boolean().
is_ordered(Source, Id, Broker) ->
    Text = unwrap(warren_agent_parameter:read(Broker, warren_copies_replay_order:order_parameter(Source))),
    case warren_copies_replay_order:decode_order(Text) of
        {ok, #{id := Id}} -> true;
        _ -> false
    end.

-spec finish_replay(promotion(), integer(), broker()) -> promotion().
finish_replay(#{id := Id, marks := Watermarks, lacking := Lacking} = Promotion, Now, Broker) ->
    Results = [read_result(Source, Id, Broker) || Source := _ <- maps:iterator(Watermarks, ordered)],
    case lists:member(running, Results) of
        true -> Promotion;
        false ->
            Delivered = lists:sum([Count || {Count, _} <- Results]),
            warren_agent_log:info("promotion ~ts: ~b messages replayed", [Id, Delivered]),
            Promotion#{state := <<"done">>, delivered => Delivered, ended => Now, clock => Now,
                       lacking := Lacking ++ lists:append([Why || {_, Why} <- Results])}
    end.

%% Returns the number of messages that a finished replay delivered, and why some may be missing.
-spec read_result(binary(), binary(), broker()) -> running | {non_neg_integer(), [binary()]}.
read_result(Source, Id, Broker) ->
    Text = unwrap(warren_agent_parameter:read(Broker, warren_copies_replay_order:progress_parameter(Source))),
    {Of, Progress} = warren_copies_replay_order:decode_progress(Text),
    Jobs = maps:values(Progress),
    case Of =:= Id andalso lists:all(fun(Job) -> maps:get(state, Job, none) =:= <<"done">> end, Jobs) of
        true ->
            {lists:sum([maps:get(delivered, Job, 0) || Job <- Jobs]),
             [<<"the copy of ", Exchange/binary, " starts too late for ", Queue/binary>>
              || #{short_ms := Short, exchange := Exchange, queues := [Queue | _]} <- Jobs,
                 is_integer(Short)]};
        false ->
            case is_ordered(Source, Id, Broker) of
                true -> running;
                false -> {0, [<<"another replay of ", Source/binary, " replaced this one">>]}
            end
    end.
