%% The records of vhosts' owners (warren_topology_owners), which follow the primary as the vhosts do. A
%% record's key is [<<"owners">>, Id], and its value a JSON text.
%%
%% A copy has the key `copied`, until the owner's job writes the record in this region. That record also lists
%% what the owner declares in this region alone, so it is never replaced by a copy.
-module(warren_replication_owners).

-export([list/2, read_records/0, put/2, delete/1]).

-define(PREFIX, "warren_owner.").
-define(ACTOR, <<"warren">>).
%% The most records, and the longest id. RabbitMQ makes an atom of a global parameter's name.
-define(RECORDS, 10_000).
-define(ID_BYTES, 240).

%% With `copies`, the records that owners' jobs have written here have the value `declared`.
-spec list(all | copies, warren_replication_config:config()) -> warren_replication_definitions:objects().
list(Scope, Config) ->
    #{[<<"owners">>, Id] => case Scope =:= all orelse is_map_key(<<"copied">>, Record) of
                                true -> iolist_to_binary(json:encode(maps:remove(<<"copied">>, Record)));
                                false -> declared
                            end
      || Id := Record <- read_records(), Scope =:= copies orelse is_of_followed_vhosts(Record, Config)}.

-spec read_records() -> #{binary() => map()}.
read_records() ->
    #{Id => rabbit_data_coercion:to_map(Value)
      || Parameter <- rabbit_runtime_parameters:list_global(),
         #{name := Name, value := [{_, _} | _] = Value} <- [maps:from_list(Parameter)],
         <<?PREFIX, Id/binary>> <- [rabbit_data_coercion:to_binary(Name)]}.

%% The record of a link's owner claims no vhost, and differs between the link's ends. The vhost of a regional
%% owner has another owner in each region.
-spec is_of_followed_vhosts(map(), warren_replication_config:config()) -> boolean().
is_of_followed_vhosts(#{<<"regional">> := true}, _) -> false;
is_of_followed_vhosts(#{<<"claimed">> := #{<<"vhosts">> := [_ | _] = Paths}}, Config) ->
    lists:all(fun(Path) ->
                      Key = warren_replication_definitions:to_key(<<"vhosts">>, Path),
                      warren_replication_definitions:is_followed(Key, Config)
              end, Paths);
is_of_followed_vhosts(_, _) -> false.

%% A record that a topology job can't read would stop all of them.
-spec put(binary(), binary()) -> ok.
put(Id, Text) ->
    #{<<"v">> := 1, <<"claimed">> := Claimed, <<"known">> := Known, <<"shared">> := <<"{}">>} = Record =
        json:decode(Text),
    [Path || Items <- [Claimed, Known], Section := Paths <- Items, Path <- Paths,
             not warren_replication_definitions:is_item(Section, Path)] =:= []
        orelse exit({text, "it names an object that no owner can have"}),
    Records = read_records(),
    byte_size(Id) =< ?ID_BYTES andalso map_size(Records) < ?RECORDS
        orelse exit({text, "this region takes no more owners' records from another one"}),
    case Records of
        #{Id := Own} when not is_map_key(<<"copied">>, Own) -> ok;
        _ -> rabbit_runtime_parameters:set_global(binary_to_atom(<<?PREFIX, Id/binary>>),
                                                  maps:to_list(Record#{<<"copied">> => true}), ?ACTOR)
    end.

-spec delete(binary()) -> term().
delete(Id) -> rabbit_runtime_parameters:clear_global(binary_to_atom(<<?PREFIX, Id/binary>>), ?ACTOR).
