%% Deletes the streams of a former primary that clients have deleted in its successor while it was away.
%%
%% If they have declared such a stream again, the definitions show no change, and the copies of the new stream
%% would join the old messages. So a discard (warren_replication_discards) also names the id that the stream
%% has in the former primary. A stream with that id takes no copies, and is deleted once the successor has
%% all its messages.
-module(warren_replication_superseded).

-export([delete_streams/2, is_superseded/3]).

-type key() :: warren_replication_definitions:key().
-type config() :: warren_replication_config:config().

%% Returns the failures. Objects: the primary's definitions.
-spec delete_streams(warren_replication_definitions:objects(), config()) -> [{key(), Reason :: term()}].
delete_streams(Objects, #{region := Region}) ->
    [{Key, Reason} || [<<"discards">>, Source, Vhost, Name, <<"stream">>, Id] := {_, handed_over} <- Objects,
                      Source =:= Region, find_id(Vhost, Name) =:= Id, not is_declared(Vhost, Name),
                      Key <- [[<<"queues">>, Vhost, Name]],
                      {error, Reason} <- [warren_replication_objects:change({delete, Key})]].

%% Says whether this region's stream has to be deleted before it takes a message of the primary.
-spec is_superseded(Source :: binary(), Stream :: map(), config()) -> boolean().
is_superseded(Source, #{vhost := Vhost, name := Name}, #{region := Region}) ->
    Key = [<<"discards">>, Region, Vhost, Name, <<"stream">>],
    maybe
        #{follow := Source} ?= warren_replication_status:read_directive(),
        <<Id/binary>> ?= find_id(Vhost, Name),
        warren_replication_store:inspect(find_definition, [Source, Key ++ [Id]]) =/= none
            andalso not is_declared(Vhost, Name)
    else
        _ -> false
    end.

-spec find_id(binary(), binary()) -> none | warren_replication_wire:id().
find_id(Vhost, Name) ->
    case warren_replication_queues:find(Vhost, Name) of
        #{type := stream, id := Id} -> Id;
        _ -> none
    end.

%% Each region's stack alone deletes the streams that it declares.
-spec is_declared(binary(), binary()) -> boolean().
is_declared(Vhost, Name) ->
    is_map_key([<<"queues">>, Vhost, Name], warren_replication_definitions:read_declared([<<"queues">>])).
