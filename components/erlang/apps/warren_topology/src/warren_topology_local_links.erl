%% Keeps the messages that wait for a deployed shovel or upstream whose declaration asks for another queue.
-module(warren_topology_local_links).

-export([preserve_queue_types/2, await_temporary_queues/3]).

-import(warren_topology_document, [api_path/1]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type object() :: warren_topology_document:object().

-define(TYPE, <<"queue-type">>).

%% Looks at a temporary queue, which is seldom empty while its shovel is busy.
-define(LOOKS, 5).

%% Returns the document with the queue type of the broker's present upstreams. RabbitMQ refuses a link whose
%% queue exists with another type.
-spec preserve_queue_types(client(), document()) -> document().
preserve_queue_types(Client, #{<<"parameters">> := Parameters} = Document) ->
    Document#{<<"parameters">> := [preserve_queue_type(Client, Parameter) || Parameter <- Parameters]};
preserve_queue_types(_, Document) -> Document.

-spec preserve_queue_type(client(), object()) -> object().
preserve_queue_type(Client, #{<<"component">> := <<"federation-upstream">>, <<"vhost">> := Vhost,
                              <<"name">> := Name, <<"value">> := #{?TYPE := Type} = Value} = Upstream) ->
    Present = read_value(Client, Upstream),
    case Present =/= none andalso maps:get(?TYPE, Present, <<"classic">>) of
        Kept when is_binary(Kept), Kept =/= Type ->
            warren_topology_log:note(
              "NOTE: upstream ~ts in vhost ~ts keeps its ~ts queues, since a queue's type can't change. For "
              "~ts queues, stop the publishers, remove the upstream, and add it again in the next update.",
              [Name, Vhost, Kept, Type]),
            Upstream#{<<"value">> := maps:merge(maps:remove(?TYPE, Value), maps:with([?TYPE], Present))};
        _ -> Upstream
    end;
preserve_queue_type(_, Other) -> Other.

%% Waits until each shovel that is to get an outbound queue has emptied its temporary queue, which RabbitMQ
%% deletes when the shovel changes. Pause: milliseconds until statistics are new.
-spec await_temporary_queues(client(), document(), non_neg_integer()) -> ok.
await_temporary_queues(Client, Document, Pause) ->
    Copies = [{Name, Vhost, Exchange, maps:get(<<"src-exchange-key">>, Present, <<>>)}
              || #{<<"component">> := Component, <<"name">> := Name,
                   <<"value">> := #{<<"src-queue">> := <<"warren.tee.vhost_", _/binary>> = Queue}} = Shovel
                     <- warren_topology_document:section(<<"parameters">>, Document),
                 lists:member(Component, [<<"shovel">>, <<"warren-primary-shovel">>]),
                 #{<<"src-exchange">> := Exchange} = Present
                     <- [read_value(Client, Shovel#{<<"component">> := <<"shovel">>})],
                 #{<<"vhost">> := Vhost, <<"name">> := Declared}
                     <- warren_topology_document:section(<<"queues">>, Document),
                 Declared =:= Queue],
    lists:foreach(fun(Copy) -> await_empty(Client, Copy, Pause, ?LOOKS) end,
                  [Copy || Copy <- Copies, not warren_topology_promotion:is_urgent(Client)]).

-spec await_empty(client(), {binary(), binary(), binary(), binary()}, non_neg_integer(), pos_integer()) -> ok.
await_empty(Client, {Shovel, Vhost, Exchange, Key} = Copy, Pause, Looks) ->
    timer:sleep(Pause),
    Read = fun(Parts, Missing) -> warren_topology_http:read(Client, api_path(Parts), Missing) end,
    Waiting = lists:sum([Count
                         || #{<<"destination">> := <<"amq.gen-", _/binary>> = Queue, <<"routing_key">> := Its}
                                <- Read(["exchanges", Vhost, Exchange, "bindings", "source"], []),
                            Its =:= Key,
                            #{<<"messages">> := Count} <- [Read(["queues", Vhost, Queue], #{})]]),
    if Waiting =:= 0 -> ok;
       Looks > 1 -> await_empty(Client, Copy, Pause, Looks - 1);
       true ->
            warren_topology_log:fail(
              "shovel ~ts is to get a lasting queue, and would lose the ~b message(s) in its temporary one. "
              "Let it deliver them, or pause the publishers of exchange ~ts in vhost ~ts, and run up again.",
              [Shovel, Waiting, Exchange, Vhost])
    end.

-spec read_value(client(), object()) -> object() | none.
read_value(Client, #{<<"component">> := Component, <<"vhost">> := Vhost, <<"name">> := Name}) ->
    case warren_topology_http:read(Client, api_path(["parameters", Component, Vhost, Name]), none) of
        #{<<"value">> := #{} = Value} -> Value;
        _ -> none
    end.
