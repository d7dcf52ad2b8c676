%% Reads and arranges the rings of consistent-hash exchanges, so that a key has the same queue in all regions.
%%
%% A ring gives each destination as many buckets as its weight, in the order in which the destinations were
%% bound, and a key's hash chooses a bucket. The bindings do not tell that order. So each ring is a definition
%% of its own, with the key [<<"rings">>, Vhost, Exchange].
-module(warren_replication_rings).

-export([list/1, arrange/3]).

-type objects() :: warren_replication_definitions:objects().
%% The weight is 0 for a destination that is bound and has no bucket. RabbitMQ takes a destination off the
%% ring when one of its two bindings is deleted.
-type place() :: {Type :: binary(), Destination :: binary(), Weight :: non_neg_integer()}.

-define(TYPE, 'x-consistent-hash').

%% Returns the rings among these definitions. A queue that ends with its client has no place, just as after
%% the loss of all connections.
-spec list(objects()) -> #{warren_replication_definitions:key() => [place()]}.
list(Objects) ->
    #{[<<"rings">>, Vhost, Name] =>
          [Place || {Type, Destination, _} = Place <- read_places(rabbit_misc:r(Vhost, exchange, Name)),
                    Type =:= <<"exchange">> orelse is_map_key([<<"queues">>, Vhost, Destination], Objects)]
      || [<<"exchanges">>, Vhost, Name] := #{type := <<"x-consistent-hash">>} <- Objects, is_enabled()}.

%% Gives a ring the places that another region's has. The bindings stay as they are. A place needs a binding
%% of its weight here, since an update may have reached only one region. Other destinations come last.
-spec arrange(binary(), binary(), [place()]) -> ok.
arrange(Vhost, Name, Wanted) ->
    Ring = rabbit_misc:r(Vhost, exchange, Name),
    maybe
        true ?= is_enabled(),
        {ok, Exchange} ?= rabbit_exchange:lookup(Ring),
        [{type, ?TYPE}] ?= rabbit_exchange:info(Exchange, [type]),
        arrange_ring(Ring, Exchange, Wanted)
    else
        %% The stack may declare the exchange for some regions only.
        _ -> ok
    end.

%% An exchange outlives the plugin of its type.
-spec is_enabled() -> boolean().
is_enabled() -> rabbit_registry:lookup_module(exchange, ?TYPE) =/= {error, not_found}.

-spec arrange_ring(Ring :: tuple(), Exchange :: tuple(), [place()]) -> ok.
arrange_ring({resource, Vhost, _, _} = Ring, Exchange, Wanted) ->
    Bindings = #{to_place(Binding) => Binding || Binding <- rabbit_binding:list_for_source(Ring)},
    Present = [Place || {_, _, Weight} = Place <- read_places(Ring), Weight > 0],
    Shared = [Place || {_, _, Weight} = Place <- Wanted, Weight =:= 0 orelse is_map_key(Place, Bindings)],
    Places = [Place || Place <- lists:uniq(fun({Type, Destination, _}) -> {Type, Destination} end,
                                           Shared ++ Present),
                       is_map_key(Place, Bindings)],
    case Places of
        Present -> ok;
        _ ->
            Leaving = [{binding, Ring, <<>>, rabbit_misc:r(Vhost, binary_to_atom(Type), Destination), []}
                       || {Type, Destination, _} <- Present],
            ok = rabbit_exchange_type_consistent_hash:remove_bindings(none, Exchange, Leaving),
            _ = [rabbit_exchange_type_consistent_hash:add_binding(none, Exchange, maps:get(Place, Bindings))
                 || Place <- Places],
            ok
    end.

-spec read_places(Ring :: tuple()) -> [place()].
read_places({resource, Vhost, _, Name} = Ring) ->
    %% The ring's record belongs to a plugin that an image may lack. Its only map is that of the buckets.
    Buckets = [Destination
               || {ok, State} <- [rabbit_exchange_type_consistent_hash:ring_state(Vhost, Name)],
                  #{} = Map <- tuple_to_list(State), _ := Destination <- maps:iterator(Map, ordered)],
    Shares = maps:groups_from_list(fun(Destination) -> Destination end, Buckets),
    Bound = [Destination || {binding, _, _, Destination, _} <- rabbit_binding:list_for_source(Ring)],
    [to_place(Destination, length(maps:get(Destination, Shares, [])))
     || Destination <- lists:uniq(Buckets ++ lists:sort(Bound))].

-spec to_place(Binding :: tuple()) -> place().
to_place({binding, _, Key, Destination, _}) -> to_place(Destination, binary_to_integer(Key)).

-spec to_place(Destination :: tuple(), non_neg_integer()) -> place().
to_place({resource, _, Type, Name}, Weight) -> {atom_to_binary(Type), Name, Weight}.
