%% Checks what an import of definitions does not report.
-module(warren_topology_checks).

-export([check_immutable/2, check_imported/2]).

-type object() :: warren_topology_document:object().

%% Fails for queues and exchanges that exist with other arguments: an import would leave them as they are
%% (rabbit_definitions.erl).
-spec check_immutable(warren_topology_http:client(), warren_topology_document:document()) -> ok.
check_immutable(Client, Document) ->
    lists:foreach(fun(Queue) -> check_queue(Client, Queue) end,
                  warren_topology_document:section(<<"queues">>, Document)),
    lists:foreach(fun(Exchange) -> check_exchange(Client, Exchange) end,
                  warren_topology_document:section(<<"exchanges">>, Document)).

-spec check_queue(warren_topology_http:client(), object()) -> ok.
check_queue(Client, #{<<"vhost">> := Vhost, <<"name">> := Name} = Queue) ->
    Wanted = arguments(Queue),
    Path = warren_topology_document:api_path(["queues", Vhost, Name]),
    case warren_topology_http:read(Client, Path, none) of
        none -> ok;
        Live ->
            warn_of_differences("queue", Live, Queue, [<<"durable">>, <<"auto_delete">>]),
            case drop_conversion_arguments(arguments(Live), Wanted) of
                Wanted -> ok;
                Actual -> fail_on_arguments(Vhost, Name, Actual, Wanted)
            end
    end.

%% An application may have declared the queue first (warren_replication_conversion).
-spec drop_conversion_arguments(object(), object()) -> object().
drop_conversion_arguments(#{<<"x-warren-converted">> := true} = Actual, Wanted) ->
    Added = [<<"x-warren-converted">>, <<"x-warren-max-priority">>
             | [Key || <<"x-delivery-limit">> = Key := -1 <- Actual]],
    maps:without(Added -- maps:keys(Wanted), Actual);
drop_conversion_arguments(Actual, _) -> Actual.

-spec fail_on_arguments(binary(), binary(), object(), object()) -> no_return().
fail_on_arguments(Vhost, Name, Actual, Wanted) ->
    warren_topology_log:fail(
      "queue ~ts in vhost ~ts exists with arguments ~ts, and ~ts is declared. A queue's type and "
      "arguments can't change. Declare it as it is, or drain and delete it by hand and run up again.",
      [Name, Vhost, json:encode(Actual), json:encode(Wanted)]).

-spec check_exchange(warren_topology_http:client(), object()) -> ok.
check_exchange(Client, #{<<"vhost">> := Vhost, <<"name">> := Name} = Exchange) ->
    Wanted = immutable_properties(Exchange),
    Path = warren_topology_document:api_path(["exchanges", Vhost, Name]),
    case warren_topology_http:read(Client, Path, none) of
        none -> ok;
        Live ->
            warn_of_differences("exchange", Live, Exchange, [<<"auto_delete">>]),
            case immutable_properties(Live) of
                Wanted -> ok;
                Actual ->
                    warren_topology_log:fail(
                      "exchange ~ts in vhost ~ts exists as ~ts, and ~ts is declared. What an "
                      "exchange is can't change. Declare it as it is, or delete it by hand, when no "
                      "one publishes to it, and run up again.",
                      [Name, Vhost, json:encode(Actual), json:encode(Wanted)])
            end
    end.

%% Says which of these properties differ. They can't change either, but the object works with them, so `up`
%% goes on.
-spec warn_of_differences(string(), object(), object(), [binary()]) -> ok.
warn_of_differences(Kind, Live, #{<<"vhost">> := Vhost, <<"name">> := Name} = Declared, Keys) ->
    lists:foreach(fun({Key, Actual, Wanted}) ->
                          warren_topology_log:note(
                            "NOTE: ~s ~ts in vhost ~ts has ~ts: ~s, and ~s is declared. An existing ~s can't "
                            "change that. Declare it as it is, or delete it by hand when nobody needs it and "
                            "run up again.", [Kind, Name, Vhost, Key, Actual, Wanted, Kind])
                  end,
                  [{Key, Actual, Wanted} || Key <- Keys, #{Key := Wanted} <- [Declared],
                                            #{Key := Actual} <- [Live], Actual =/= Wanted]).

-spec immutable_properties(object()) -> object().
immutable_properties(Exchange) ->
    Fixed = maps:with([<<"type">>, <<"durable">>, <<"internal">>], Exchange),
    maps:merge(#{<<"internal">> => false}, Fixed#{<<"arguments">> => arguments(Exchange)}).

%% The broker returns a table without members as an empty list.
-spec arguments(object()) -> object().
arguments(Object) ->
    case maps:get(<<"arguments">>, Object, #{}) of
        [] -> #{};
        Table -> Table
    end.

%% Fails unless all objects can be read back: the API answers before all nodes of the metadata store have
%% them.
-spec check_imported(warren_topology_http:client(), warren_topology_document:document()) -> ok.
check_imported(Client, Document) ->
    case [Path || {Kind, Path} <- warren_topology_document:list_imported_items(Document),
                  Kind =/= <<"bindings">>, Kind =/= <<"queues">>,
                  element(1, warren_topology_http:get(Client, Path)) =/= 200] of
        [] -> ok;
        Missing ->
            warren_topology_log:fail("declared but not there after the import: ~ts",
                                     [lists:join(", ", Missing)])
    end.
