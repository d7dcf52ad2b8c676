%% Keeps the messages that wait for a deployed shovel or upstream whose declaration asks for another queue.
-module(warren_topology_local_links).

-export([preserve_queue_types/2, await_temporary_queues/3]).

-import(warren_topology_document, [api_path/1, section/2]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type object() :: warren_topology_document:object().
%% A declared shovel, the value that it has in the broker, and the outbound queue that it is to get.
-type copy() :: #{shovel := object(), present := object(), vhost := binary(), queue := binary()}.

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
%% deletes when the shovel changes. Nothing may stop a promotion or an update in an outage, so there such a
%% shovel stays as it is. Returns the document to apply. Pause: milliseconds until statistics are new.
-spec await_temporary_queues(client(), document(), non_neg_integer()) -> document().
await_temporary_queues(Client, Document, Pause) ->
    Copies = [#{shovel => Shovel, present => Present, vhost => Vhost, queue => Queue}
              || #{<<"component">> := Component,
                   <<"value">> := #{<<"src-queue">> := <<"warren.tee.vhost_", _/binary>> = Queue}} = Shovel
                     <- section(<<"parameters">>, Document),
                 lists:member(Component, [<<"shovel">>, <<"warren-primary-shovel">>]),
                 #{<<"src-exchange">> := _} = Present
                     <- [read_value(Client, Shovel#{<<"component">> := <<"shovel">>})],
                 #{<<"vhost">> := Vhost, <<"name">> := Declared} <- section(<<"queues">>, Document),
                 Declared =:= Queue],
    case Copies =/= [] andalso warren_topology_promotion:is_urgent(Client) of
        true -> lists:foldl(fun keep_shovel/2, Document, await_empty(Client, Copies, Pause, 1));
        false ->
            case await_empty(Client, Copies, Pause, ?LOOKS) of
                [] -> Document;
                [Busy | _] -> refuse_change(Busy)
            end
    end.

%% Returns the shovels whose temporary queue was not empty at any look.
-spec await_empty(client(), [copy()], non_neg_integer(), non_neg_integer()) -> [copy()].
await_empty(_, Copies, _, Looks) when Copies =:= []; Looks =:= 0 -> Copies;
await_empty(Client, Copies, Pause, Looks) ->
    timer:sleep(Pause),
    await_empty(Client, [Copy || Copy <- Copies, has_backlog(Client, Copy)], Pause, Looks - 1).

%% A queue without statistics may have messages.
-spec has_backlog(client(), copy()) -> boolean().
has_backlog(Client, #{shovel := #{<<"name">> := Shovel}, vhost := Vhost,
                      present := #{<<"src-exchange">> := Exchange} = Present}) ->
    Read = fun(Parts, Missing) -> warren_topology_http:read(Client, api_path(Parts), Missing) end,
    Key = maps:get(<<"src-exchange-key">>, Present, <<>>),
    [] =/= [Name || #{<<"destination">> := <<"amq.gen-", _/binary>> = Name, <<"routing_key">> := Its}
                        <- Read(["exchanges", Vhost, Exchange, "bindings", "source"], []),
                    Its =:= Key,
                    #{} = Queue <- [Read(["queues", Vhost, Name], gone)],
                    maps:get(<<"messages">>, Queue, unknown) =/= 0, may_own(Client, Shovel, Queue)].

%% A shovel's temporary queue is exclusive to a connection that RabbitMQ names after the shovel.
-spec may_own(client(), Shovel :: binary(), Queue :: object()) -> boolean().
may_own(_, _, #{<<"exclusive">> := false}) -> false;
may_own(Client, Shovel, #{<<"owner_pid_details">> := #{<<"name">> := Owner}}) ->
    case warren_topology_http:read(Client, api_path(["connections", Owner]), unknown) of
        #{<<"client_properties">> := #{<<"connection_name">> := <<"Shovel ", Its/binary>>}} -> Its =:= Shovel;
        #{<<"client_properties">> := _} -> false;
        _ -> true
    end;
may_own(_, _, _) -> true.

-spec refuse_change(copy()) -> no_return().
refuse_change(#{shovel := #{<<"name">> := Name}, present := #{<<"src-exchange">> := Exchange},
                vhost := Vhost}) ->
    warren_topology_log:fail(
      "shovel ~ts is to get a lasting queue, and would lose the messages in its temporary one. "
      "Let it deliver them, or pause the publishers of exchange ~ts in vhost ~ts, and run up again.",
      [Name, Exchange, Vhost]).

%% Nobody would consume the outbound queue, so it is left out.
-spec keep_shovel(copy(), document()) -> document().
keep_shovel(#{shovel := #{<<"name">> := Name, <<"vhost">> := Its} = Shovel, present := Present,
              vhost := Vhost, queue := Queue}, Document) ->
    warren_topology_log:note(
      "NOTE: shovel ~ts in vhost ~ts keeps its temporary queue, since messages wait there. It gets a lasting "
      "one with a later change of these definitions.", [Name, Its]),
    Without = fun(Section, Key) ->
                      [Object || #{<<"vhost">> := In, Key := Value} = Object <- section(Section, Document),
                                 {In, Value} =/= {Vhost, Queue}]
              end,
    Kept = Shovel#{<<"component">> := <<"shovel">>, <<"value">> := Present},
    Document#{<<"parameters">> := [Kept | lists:delete(Shovel, section(<<"parameters">>, Document))],
              <<"queues">> := Without(<<"queues">>, <<"name">>),
              <<"bindings">> => Without(<<"bindings">>, <<"destination">>)}.

-spec read_value(client(), object()) -> object() | none.
read_value(Client, #{<<"component">> := Component, <<"vhost">> := Vhost, <<"name">> := Name}) ->
    case warren_topology_http:read(Client, api_path(["parameters", Component, Vhost, Name]), none) of
        #{<<"value">> := #{} = Value} -> Value;
        _ -> none
    end.
