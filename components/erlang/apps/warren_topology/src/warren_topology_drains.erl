%% Moves the backlog of a copying shovel into the shovel's new outbound queue.
%%
%% That queue is named after the shovel and its target. So a shovel gets another one when it is renamed, and
%% when it begins or ceases to follow the primary. A drain is a shovel within this cluster, from the old queue
%% to the new one. It publishes through a fanout exchange, since messages must keep their routing keys.
-module(warren_topology_drains).

-export([plan_drains/2, is_drain/1, finish_drains/4]).

-import(warren_topology_document, [path_parts/1]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type item() :: warren_topology_document:item().
%% exchanges: those that the queue is bound to.
-type outbound() :: #{vhost := binary(), queue := binary(), target := binary(), shovel := binary(),
                      exchanges := [binary()]}.

%% Outbound queues have `tee` in their names (`ShovelLink.outbound_queue`). A drain's shovel and exchange have
%% the old queue's name, with another beginning of the same length.
-define(OUTBOUND, "warren.tee.").
-define(DRAIN, "warren.old.").

%% How often the job waits for new statistics, before it leaves the drains to its next run.
-define(ROUNDS, 2).

%% Returns the drains that a change of the declared items needs. Pure.
-spec plan_drains(Now :: [item()], Before :: [item()]) -> document().
plan_drains(Now, Before) ->
    [Earlier, Declared] = lists:map(fun index_outbound_queues/1, [Before, Now]),
    Arriving = maps:values(maps:without(maps:keys(Earlier), Declared)),
    Drains = [define_drain(Old, New)
              || Old <- maps:values(maps:without(maps:keys(Declared), Earlier)),
                 [New] <- [[One || One <- Arriving, is_successor(Old, One)]]],
    #{Section => [maps:get(Section, Drain) || Drain <- Drains]
      || Drains =/= [], Section <- [<<"exchanges">>, <<"bindings">>, <<"parameters">>]}.

%% By their bindings, since a queue that was only kept for its messages has none.
-spec index_outbound_queues([item()]) -> #{{Vhost :: binary(), Queue :: binary()} => outbound()}.
index_outbound_queues(Items) ->
    Bindings = [path_parts(Item) || {<<"bindings">>, _} = Item <- Items, not is_drain(Item)],
    Sources = maps:groups_from_list(fun([Vhost, _, Queue]) -> {Vhost, Queue} end,
                                    fun([_, Source, _]) -> Source end, Bindings),
    #{Key => #{vhost => Vhost, queue => Queue, target => Target, shovel => Shovel,
               exchanges => lists:usort(Exchanges)}
      || {Vhost, <<?OUTBOUND, Rest/binary>> = Queue} = Key := Exchanges <- Sources,
         [Target, <<"shovel:", Shovel/binary>>] <- [binary:split(Rest, <<".">>)]}.

-spec is_successor(outbound(), outbound()) -> boolean().
is_successor(#{vhost := Vhost, exchanges := Exchanges, target := From, shovel := Name},
             #{vhost := Vhost, exchanges := Exchanges, target := To, shovel := NewName}) ->
    From =:= To orelse (Name =:= NewName andalso lists:member(<<"primary">>, [From, To]));
is_successor(_, _) -> false.

-spec define_drain(outbound(), outbound()) -> #{binary() => warren_topology_document:object()}.
define_drain(#{vhost := Vhost, queue := <<?OUTBOUND, Rest/binary>> = Old}, #{queue := New}) ->
    Name = <<?DRAIN, Rest/binary>>,
    Uri = <<"amqp:///", (uri_string:quote(Vhost))/binary>>,
    #{<<"exchanges">> => #{<<"vhost">> => Vhost, <<"name">> => Name, <<"type">> => <<"fanout">>,
                           <<"durable">> => true, <<"auto_delete">> => false, <<"arguments">> => #{}},
      <<"bindings">> => #{<<"vhost">> => Vhost, <<"source">> => Name, <<"destination">> => New,
                          <<"destination_type">> => <<"queue">>, <<"routing_key">> => <<>>,
                          <<"arguments">> => #{}},
      <<"parameters">> =>
          #{<<"vhost">> => Vhost, <<"component">> => <<"shovel">>, <<"name">> => Name,
            <<"value">> => #{<<"src-uri">> => Uri, <<"src-queue">> => Old, <<"src-predeclared">> => true,
                             <<"dest-uri">> => Uri, <<"dest-exchange">> => Name,
                             <<"dest-predeclared">> => true, <<"ack-mode">> => <<"on-confirm">>,
                             <<"reconnect-delay">> => 1}}}.

%% Whether an item is a drain's shovel, exchange or binding.
-spec is_drain(item()) -> boolean().
is_drain(Item) -> find_source(Item) =/= none.

%% Returns the queue that an item's drain empties.
-spec find_source(item()) -> item() | none.
find_source({Kind, _} = Item) ->
    Build = fun(Vhost, Rest) ->
                    warren_topology_document:build_item(<<"queues">>, Vhost, <<?OUTBOUND, Rest/binary>>)
            end,
    case {Kind, path_parts(Item)} of
        {<<"parameters">>, [<<"shovel">>, Vhost, <<?DRAIN, Rest/binary>>]} -> Build(Vhost, Rest);
        {<<"exchanges">>, [Vhost, <<?DRAIN, Rest/binary>>]} -> Build(Vhost, Rest);
        {<<"bindings">>, [Vhost, <<?DRAIN, Rest/binary>>, _]} -> Build(Vhost, Rest);
        _ -> none
    end.

%% Removes the drains that are done, and returns the items of the others. The drain of a queue that is
%% declared again goes at once. The others go together, since one may feed the next. Pause: milliseconds until
%% statistics are new.
-spec finish_drains(client(), Drains :: [item()], Now :: [item()], non_neg_integer()) -> [item()].
finish_drains(Client, Drains, Now, Pause) ->
    {Reversed, Running} = lists:partition(fun(Item) -> lists:member(find_source(Item), Now) end, Drains),
    remove_items(Client, Reversed),
    await_drains(Client, Running, Pause, ?ROUNDS).

-spec await_drains(client(), [item()], non_neg_integer(), non_neg_integer()) -> [item()].
await_drains(_, [], _, _) -> [];
await_drains(_, Drains, _, 0) ->
    warren_topology_log:note("NOTE: a shovel has a new outbound queue, and its backlog is still moving "
                             "there. That goes on by itself, and a later change removes the old queue.", []),
    Drains;
await_drains(Client, Drains, Pause, Rounds) ->
    timer:sleep(Pause),
    case lists:all(fun(Queue) -> is_drained(Client, Queue) end,
                   lists:usort(lists:map(fun find_source/1, Drains))) of
        true ->
            remove_items(Client, Drains),
            [];
        false -> await_drains(Client, Drains, Pause, Rounds - 1)
    end.

%% The messages that the old shovel has not acknowledged count too.
-spec is_drained(client(), item()) -> boolean().
is_drained(Client, {_, Path}) ->
    case warren_topology_http:read(Client, Path, none) of
        none -> true;
        Queue ->
            LogEnd = warren_topology_emptiness:read_log_end(Client, Path),
            warren_topology_emptiness:check_empty(Queue, LogEnd) =:= empty
    end.

-spec remove_items(client(), [item()]) -> ok.
remove_items(Client, Items) ->
    lists:foreach(fun(Item) -> warren_topology_removal:remove(Client, Item) end,
                  warren_topology_document:sort_for_deletion(Items)).
