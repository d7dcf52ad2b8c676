%% Keeps each declared destination of a consistent-hash exchange on the exchange's ring, with its weight.
%%
%% The ring is state beside the bindings (rabbit_exchange_type_consistent_hash). A new binding does not change
%% it if the destination is on the ring already, and the deletion of any binding takes the destination off.
%% So a destination gets another weight only by leaving the ring and joining it again. Destinations do so one
%% at a time, and meanwhile the others get their messages.
%%
%% The management API does not show a ring, and up to 0.9.0 a change of weights left bound destinations off
%% it. Building such a ring anew would move the keys of a sound one too. So each binding from those releases
%% gets a twin, which puts a missing destination back and changes nothing else. The twin stays as long as its
%% binding. The global parameter `warren_rings_<hash>` marks a vhost whose later bindings need none.
-module(warren_topology_rings).

-export([add_twins/2, plan_moves/3, list_bridge_items/1, move_destinations/2]).

-export_type([move/0]).

-import(warren_topology_document, [api_path/1, list_items/1, list_ring_bindings/1, section/2]).
-import(warren_topology_import, [post_definitions/2]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type item() :: warren_topology_document:item().
-type binding() :: warren_topology_document:object().
-type ring() :: {Vhost :: binary(), Exchange :: binary()}.
%% One destination's new weight. stale, declared: its bindings that go and that stay. bridge: what takes its
%% place meanwhile if the ring has no other destination; otherwise an empty document.
-type move() :: #{stale := [item()], declared := [binding()], bridge := document()}.

-define(TWIN, <<"x-warren-twin">>).

-spec identify_ring(binding()) -> ring().
identify_ring(#{<<"vhost">> := Vhost, <<"source">> := Source}) -> {Vhost, Source}.

-spec identify_place(binding()) -> {ring(), Destination :: binary(), Type :: binary()}.
identify_place(#{<<"destination">> := Destination, <<"destination_type">> := Type} = Binding) ->
    {identify_ring(Binding), Destination, Type}.

%% Returns the document with the twins that its bindings have or need, and with the marks of its vhosts.
%% They are then recorded and removed like any declared object. Only reads.
-spec add_twins(client(), document()) -> document().
add_twins(Client, Document) ->
    ByVhost = maps:groups_from_list(fun(#{<<"vhost">> := Vhost}) -> Vhost end,
                                    list_ring_bindings(Document)),
    maps:fold(fun(Vhost, Bindings, Sum) ->
                      Mark = #{<<"name">> => build_name("warren_rings_", Vhost), <<"value">> => Vhost},
                      Twins = list_twins(Client, Mark, Bindings),
                      Sum#{<<"bindings">> => section(<<"bindings">>, Sum) ++ Twins,
                           <<"global_parameters">> => section(<<"global_parameters">>, Sum) ++ [Mark]}
              end, Document, ByVhost).

-spec list_twins(client(), warren_topology_document:object(), [binding()]) -> [binding()].
list_twins(Client, #{<<"name">> := Mark}, Bindings) ->
    IsMarked = warren_topology_http:read(Client, api_path(["global-parameters", Mark]), none) =/= none,
    Live = list_items(#{<<"bindings">> => read_bindings(Client, Bindings)}),
    IsLive = fun(Binding) -> lists:member(build_item(Binding), Live) end,
    [Twin || Binding <- Bindings,
             Twin <- [Binding#{<<"arguments">> => (maps:get(<<"arguments">>, Binding, #{}))#{?TWIN => true}}],
             IsLive(Twin) orelse (IsLive(Binding) andalso not IsMarked)].

%% Returns all that the rings of these bindings are bound by now.
-spec read_bindings(client(), [binding()]) -> [binding()].
read_bindings(Client, Bindings) ->
    [warren_topology_layout:normalize_arguments(Live)
     || {Vhost, Name} <- lists:usort(lists:map(fun identify_ring/1, Bindings)),
        Live <- warren_topology_http:read(Client, api_path(["exchanges", Vhost, Name, "bindings", "source"]),
                                          [])].

-spec build_item(binding()) -> item().
build_item(Binding) -> hd(list_items(#{<<"bindings">> => [Binding]})).

-spec build_name(string(), binary() | [binary()]) -> binary().
build_name(Prefix, Parts) ->
    <<Start:8/binary, _/binary>> = crypto:hash(sha256, json:encode(Parts)),
    iolist_to_binary([Prefix, binary:encode_hex(Start, lowercase)]).

%% Returns a move for each declared destination that loses a binding. Only reads. Stale: what earlier
%% documents declared, and this one does not.
-spec plan_moves(client(), document(), Stale :: [item()]) -> [move()].
plan_moves(Client, Document, Stale) ->
    Bindings = list_ring_bindings(Document),
    Declared = maps:groups_from_list(fun identify_place/1, Bindings),
    Leaving = maps:groups_from_list(fun identify_place/1, fun build_item/1,
                                    [Live || Live <- read_bindings(Client, Bindings),
                                             lists:member(build_item(Live), Stale)]),
    [#{stale => Items, declared => Own,
       bridge => case [Other || {Of, _, _} = Other := _ <- Declared, Of =:= Ring, Other =/= Place] of
                     [] -> define_bridge(hd(Own));
                     _ -> #{}
                 end}
     || {{Ring, _, _} = Place, Items} <- lists:sort(maps:to_list(Leaving)), #{Place := Own} <- [Declared]].

%% A fanout exchange between the ring and the destination. It is bound to the ring last.
-spec define_bridge(binding()) -> document().
define_bridge(#{<<"vhost">> := Vhost, <<"source">> := Ring} = Binding) ->
    Name = build_name("warren.ring.", [Vhost, Ring]),
    Plain = Binding#{<<"routing_key">> => <<"1">>, <<"arguments">> => #{}},
    #{<<"exchanges">> => [#{<<"vhost">> => Vhost, <<"name">> => Name, <<"type">> => <<"fanout">>,
                            <<"durable">> => true, <<"auto_delete">> => false, <<"arguments">> => #{}}],
      <<"bindings">> => [Plain#{<<"source">> := Name},
                         Plain#{<<"destination">> := Name, <<"destination_type">> := <<"exchange">>}]}.

%% Returns what the moves create for a while. The next run deletes it if this one is killed.
-spec list_bridge_items([move()]) -> [item()].
list_bridge_items(Moves) -> lists:append([list_items(Bridge) || #{bridge := Bridge} <- Moves]).

%% Carries out the moves, once the document is imported.
-spec move_destinations(client(), [move()]) -> ok.
move_destinations(Client, Moves) ->
    lists:foreach(fun(Move) -> cross_bridge(Client, Move) end, Moves).

-spec cross_bridge(client(), move()) -> ok.
cross_bridge(Client, #{bridge := #{<<"bindings">> := [Exit, Entry]} = Bridge} = Move) ->
    post_definitions(Client, Bridge#{<<"bindings">> := [Exit]}),
    post_definitions(Client, #{<<"bindings">> => [Entry]}),
    %% Each broker routes by its own copy of the metadata, which may be a moment behind.
    warren_topology_http:pause(Client),
    move_destination(Client, Move),
    remove_items(Client, [build_item(Entry)]),
    warren_topology_http:pause(Client),
    remove_items(Client, [build_item(Exit) | list_items(maps:with([<<"exchanges">>], Bridge))]);
cross_bridge(Client, Move) -> move_destination(Client, Move).

%% The stale bindings go last: while one is there, the next run repeats the move of a run that was killed.
-spec move_destination(client(), move()) -> ok.
move_destination(Client, #{stale := Stale, declared := Declared}) ->
    remove_items(Client, lists:map(fun build_item/1, Declared) ++ Stale),
    lists:foreach(fun(Binding) -> post_definitions(Client, #{<<"bindings">> => [Binding]}) end, Declared).

-spec remove_items(client(), [item()]) -> ok.
remove_items(Client, Items) ->
    lists:foreach(fun(Item) -> warren_topology_removal:remove(Client, Item) end, Items).
