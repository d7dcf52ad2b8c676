%% Keeps the queue of a federation link bound while the link starts again.
%%
%% Messages reach that queue through one of two exchanges, A and B. At each start the link deletes the one
%% that it takes for unused, makes it anew, and then deletes the other
%% (rabbit_federation_exchange_link:ensure_upstream_bindings/2). It deletes the only bound one first if its
%% region has lost its disks, or if its last start was interrupted, and misses what is published meanwhile.
%% So the queue gets a spare exchange, C, with the same bindings. A queue gets a message once, however many
%% ways lead there. Whoever unbinds such a queue deletes all three.
-module(warren_agent_spare_exchanges).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, update_spare/3]).

-type broker() :: warren_agent_broker:broker().
-type resource() :: {resource, binary(), exchange | queue, binary()}.
%% properties: as rabbit_exchange:declare/7 takes them. bindings: source, routing key and arguments.
-type exchange() :: #{properties := [term()], bindings := [{resource(), binary(), list()}]}.
%% A running link's one exchange, if the spare has more or other properties.
-type seen() :: none | exchange().
-type state() :: #{warren_agent_config:queue() => seen()}.

-define(ACTOR, <<"warren">>).

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(State, #{broker := Broker}) ->
    #{Queue => try update_spare(Broker, Queue, maps:get(Queue, State, none))
               catch
                   throw:{failed, Why} ->
                       warren_agent_log:failure(?MODULE, Queue,
                                                "~ts in vhost ~ts has not got its spare exchange: ~ts",
                                                [Name, Vhost, warren_agent_reasons:describe(Why)]),
                       none
               end
      || warren_agent_node:is_active(),
         #{backlog := Backlog} <- maps:get(links, warren_agent_config:current()),
         {Vhost, <<"federation: ", _/binary>> = Name} = Queue <- Backlog}.

%% Adds what the spare lacks. A link that starts has too few bindings, so the spare loses one only if the link
%% looked the same at the last call, whose result is Seen. Throws {failed, Reason}.
-spec update_spare(broker(), warren_agent_config:queue(), seen()) -> seen().
update_spare(Broker, {Vhost, Name}, Seen) ->
    Queue = {resource, Vhost, queue, Name},
    [A, B, C] = [{resource, Vhost, exchange, <<Name/binary, " ", Letter>>} || Letter <- "ABC"],
    Own = read_exchange(Broker, A) ++ read_exchange(Broker, B),
    Spare = read_exchange(Broker, C),
    case find_outdating(Own, Spare) of
        Seen when Seen =/= none ->
            case has_consumer(Broker, Queue) of
                true ->
                    _ = call(Broker, rabbit_exchange, delete, [C, false, ?ACTOR]),
                    add_bindings(Broker, Queue, C, Own, []);
                false -> ok
            end,
            none;
        Outdating ->
            add_bindings(Broker, Queue, C, Own, Spare),
            Outdating
    end.

-spec find_outdating([exchange()], [exchange()]) -> seen().
find_outdating([#{properties := Properties, bindings := Bindings} = Only], [Spare]) ->
    case Spare of
        #{properties := Properties, bindings := Present} ->
            case Present -- Bindings of [] -> none; _ -> Only end;
        _ -> Only
    end;
find_outdating(_, _) -> none.

-spec read_exchange(broker(), resource()) -> [exchange()].
read_exchange(Broker, Name) ->
    case call(Broker, rabbit_exchange, lookup, [Name]) of
        {ok, Record} ->
            Info = call(Broker, rabbit_exchange, info,
                        [Record, [type, durable, auto_delete, internal, arguments]]),
            Bindings = call(Broker, rabbit_binding, list_for_destination, [Name]),
            [#{properties => [Value || {_, Value} <- Info],
               bindings => lists:sort([{From, Key, Table} || {binding, From, Key, _, Table} <- Bindings])}];
        _ -> []
    end.

-spec has_consumer(broker(), resource()) -> boolean().
has_consumer(Broker, Queue) ->
    maybe
        {ok, Record} ?= call(Broker, rabbit_amqqueue, lookup, [Queue]),
        {ok, _, Consumers} ?= call(Broker, rabbit_amqqueue, stat, [Record]),
        Consumers > 0
    else
        _ -> false
    end.

-spec add_bindings(broker(), Queue :: resource(), resource(), Own :: [exchange()], Spare :: [exchange()]) ->
          ok.
add_bindings(Broker, Queue, Name, Own, Spare) ->
    case list_bindings(Own) -- list_bindings(Spare) of
        [] -> ok;
        Missing ->
            #{properties := [Type, Durable, AutoDelete, Internal, Arguments]} = hd(Spare ++ Own),
            _ = call(Broker, rabbit_exchange, declare,
                     [Name, Type, Durable, AutoDelete, Internal, Arguments, ?ACTOR]),
            lists:foreach(
              fun(Binding) ->
                      Answer = warren_agent_broker:call(Broker, rabbit_binding, add, [Binding, ?ACTOR]),
                      ok = warren_agent_broker:unwrap(warren_agent_broker:expect(ok, Answer))
              end, [{binding, Name, <<>>, Queue, []}
                    | [{binding, From, Key, Name, Table} || {From, Key, Table} <- Missing]])
    end.

-spec list_bindings([exchange()]) -> [{resource(), binary(), list()}].
list_bindings(Exchanges) -> lists:usort([One || #{bindings := Bindings} <- Exchanges, One <- Bindings]).

-spec call(broker(), module(), atom(), [term()]) -> term().
call(Broker, Module, Function, Arguments) ->
    warren_agent_broker:unwrap(warren_agent_broker:call(Broker, Module, Function, Arguments)).
