%% Measures the lasting queues that the agent's configuration does not name, such as those of frameworks.
%%
%% Clients decide how many there are, so only the deepest get series.
-module(warren_agent_client_queues).

-behaviour(warren_agent_worker).

-export([measure/1, select_deepest/3]).

-type broker() :: warren_agent_broker:broker().
%% `node` has the queue's statistics.
-type row() :: #{vhost := binary(), queue := binary(), ready := integer(), unacknowledged := integer(),
                 node := node(), atom() => term()}.

%% `MAX_CLIENT_QUEUES` of `cardinality.py`.
-define(CAP, 500).
%% AMQP 1.0 and MQTT allow far longer names, a few of which would exceed the memory for the page of metrics.
-define(MAX_NAME_BYTES, 255).
%% Queues that are looked up in one request.
-define(CHUNK, 250).

-spec measure(warren_agent_worker:context()) -> #{rows => [row()], is_capped => boolean()}.
measure(#{broker := Broker, clock := Clock}) ->
    case warren_agent_node:is_active() of
        true ->
            Known = warren_agent_config:measured_queues(warren_agent_config:current()),
            All = maps:values(maps:without(Known, read_depths(Broker))),
            {Rows, IsCapped} = select_deepest(All, fun(Some) -> keep_lasting(Some, Broker) end, ?CAP),
            Aged = [Row || Node := Own <- maps:groups_from_list(fun(#{node := Node}) -> Node end, Rows),
                           Row <- add_ages(Own, Node, Broker, Clock)],
            #{rows => [add_consumers(Row, Broker) || Row <- Aged], is_capped => IsCapped};
        false -> #{}
    end.

%% Returns the deepest rows that `Keep` keeps, and whether it keeps more. Equal depths go by their names, so
%% that empty queues keep their series.
-spec select_deepest([row()], fun(([row()]) -> [row()]), pos_integer()) -> {[row()], boolean()}.
select_deepest(Rows, Keep, Cap) ->
    Ranked = lists:sort([{-Ready - Held, Vhost, Name, Row}
                         || #{ready := Ready, unacknowledged := Held, vhost := Vhost, queue := Name} = Row
                                <- Rows]),
    Kept = take_kept([Row || {_, _, _, Row} <- Ranked], Keep, Cap + 1),
    {lists:sublist(Kept, Cap), length(Kept) > Cap}.

-spec take_kept([row()], fun(([row()]) -> [row()]), integer()) -> [row()].
take_kept(Rows, _, Wanted) when Rows =:= []; Wanted =< 0 -> [];
take_kept(Rows, Keep, Wanted) ->
    {Chunk, Rest} = lists:split(min(?CHUNK, length(Rows)), Rows),
    Kept = Keep(Chunk),
    Kept ++ take_kept(Rest, Keep, Wanted - length(Kept)).

-spec read_depths(broker()) -> #{warren_agent_config:queue() => row()}.
read_depths(Broker) ->
    #{{Vhost, Name} => #{vhost => Vhost, queue => Name, ready => Ready, unacknowledged => Held, node => Node}
      || Node <- maps:get(running, warren_agent_node:status()),
         {ok, Rows} <- [warren_agent_broker:call_on(Broker, Node, ets, tab2list, [queue_coarse_metrics])],
         {{resource, Vhost, queue, Name}, Ready, Held, _, _} <- Rows, is_integer(Ready), is_integer(Held),
         byte_size(Name) =< ?MAX_NAME_BYTES, not warren_agent_coverage:is_internal_queue(Name)}.

%% Streams are left out too, since they keep consumed messages.
-spec keep_lasting([row()], broker()) -> [row()].
keep_lasting(Rows, Broker) ->
    Queues = [{Vhost, Name} || #{vhost := Vhost, queue := Name} <- Rows],
    [Row#{server => Server}
     || {ok, Described} <- [warren_agent_inventory:describe_queues(Broker, Queues, #{})],
        {Queue, Row} <- lists:zip(Queues, Rows),
        #{Queue := {Kind, Server}} <- [Described], Kind =:= quorum orelse Kind =:= classic,
        not is_expiring(Queue, Broker)].

%% Since RabbitMQ 4.3 refuses transient queues, frameworks declare durable ones that expire.
-spec is_expiring(warren_agent_config:queue(), broker()) -> boolean().
is_expiring({Vhost, Name}, Broker) ->
    Resource = {resource, Vhost, queue, Name},
    maybe
        {ok, {ok, Queue}} ?= warren_agent_broker:call(Broker, rabbit_amqqueue, lookup, [Resource]),
        {ok, Arguments} ?= warren_agent_broker:call(Broker, amqqueue, get_arguments, [Queue]),
        lists:keymember(<<"x-expires">>, 1, Arguments)
    else _ -> false
    end.

-spec add_consumers(row(), broker()) -> row().
add_consumers(#{vhost := Vhost, queue := Name, node := Node} = Row, Broker) ->
    Key = {resource, Vhost, queue, Name},
    case warren_agent_broker:call_on(Broker, Node, ets, lookup, [queue_metrics, Key]) of
        {ok, [{_, Statistics, _}]} -> maps:merge(Row, maps:with([consumers], maps:from_list(Statistics)));
        _ -> Row
    end.

%% Only a quorum queue knows when it got its oldest message. An empty one answers with the present.
-spec add_ages([row()], node(), broker(), fun(() -> integer())) -> [row()].
add_ages(Rows, Node, Broker, Clock) ->
    {Quorum, Classic} = lists:partition(fun(#{server := Server}) -> is_tuple(Server) end, Rows),
    Servers = [{Name, Node} || #{server := {Name, _}} <- Quorum],
    Now = Clock(),
    case warren_agent_watermark_poller:query_oldest(Broker, Node, Servers) of
        {ok, Answers} ->
            [case Answer of
                 {ok, Oldest} when is_integer(Oldest) -> Row#{age_seconds => max(0, Now - Oldest) / 1000};
                 _ -> Row
             end || {Row, Answer} <- lists:zip(Quorum, Answers)] ++ Classic;
        {error, _} -> Rows
    end.
