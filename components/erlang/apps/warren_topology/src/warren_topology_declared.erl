%% The objects that earlier documents declared, which the cluster remembers in the global parameter
%% `warren_declared`. So they outlive the engine and its state.
%%
%% The parameter is written last: if a run is killed before, the next one still knows what to delete.
-module(warren_topology_declared).

-export([read/1, write/2, decode_items/1, encode_items/1]).

-define(PATH, "/api/global-parameters/warren_declared").

-spec read(warren_topology_http:client()) -> [warren_topology_document:item()].
read(Client) ->
    #{<<"value">> := Value} = warren_topology_http:read(Client, ?PATH, #{<<"value">> => []}),
    decode_items(Value).

-spec write(warren_topology_http:client(), [warren_topology_document:item()]) -> ok.
write(Client, Items) ->
    warren_topology_http:write(Client, ?PATH, #{name => <<"warren_declared">>, value => encode_items(Items)}).

%% The broker returns an object without members as an empty list.
-spec decode_items(json:decode_value()) -> [warren_topology_document:item()].
decode_items(Value) -> [{Kind, Path} || Value =/= [], Kind := Paths <- Value, Path <- Paths].

-spec encode_items([warren_topology_document:item()]) -> #{binary() => [binary()]}.
encode_items(Items) -> maps:groups_from_list(fun({Kind, _}) -> Kind end, fun({_, Path}) -> Path end, Items).
