%% Which revision of the stack a region has, as warren_topology_revision records it, and whether another
%% region has a newer one.
-module(warren_replication_revision).

-export([read/0, key/0, export/1, is_outdated/2, can_copy/2, has_local_objects/2, adopt/2]).

-export_type([stored/0]).

%% Empty in a region whose topology job has recorded none.
-type stored() :: #{binary() => term()}.

-define(TOLD, [<<"digest">>, <<"regions">>, <<"serial">>, <<"time">>]).

-spec read() -> stored().
read() ->
    try #{<<"v">> := 1} = json:decode(warren_replication_series:read_global(warren_revision))
    catch error:_ -> #{}
    end.

%% Returns its key among a region's definitions.
-spec key() -> warren_replication_definitions:key().
key() -> [<<"revision">>, <<"1">>].

%% Returns what other regions are told. Pure.
-spec export(stored()) -> warren_replication_definitions:objects().
export(Record) -> #{key() => maps:with(?TOLD, Record) || #{<<"digest">> := _} <- [Record]}.

%% Says whether this region lacks something that the stack has declared. Told: by another region. Pure.
-spec is_outdated(stored(), Told :: term()) -> boolean().
is_outdated(Own, Told) -> is_newer(Told, Own) orelse not has_local_objects(Own, Own).

-spec is_newer(Told :: term(), stored()) -> boolean().
is_newer(#{<<"digest">> := Digest, <<"time">> := Time, <<"regions">> := #{} = Regions} = Told, Own)
  when is_integer(Time) ->
    lists:all(fun is_binary/1, [Digest | maps:keys(Regions) ++ maps:values(Regions)])
        andalso is_integer(maps:get(<<"serial">>, Told, 0))
        andalso Digest =/= maps:get(<<"digest">>, Own, none) andalso get_position(Told) > get_position(Own);
is_newer(_, _) -> false.

%% The times are from the clocks of different regions, so they decide only between equal serials.
-spec get_position(stored()) -> {Serial :: term(), Time :: term()}.
get_position(Revision) -> {maps:get(<<"serial">>, Revision, 0), maps:get(<<"time">>, Revision, 0)}.

%% Says whether this region has those of a revision's objects that only its own job can apply. Pure.
-spec has_local_objects(stored(), Revision :: stored()) -> boolean().
has_local_objects(#{<<"region">> := Region} = Own, #{<<"regions">> := Regions}) ->
    maps:find(Region, Regions) =:= maps:find(<<"applied">>, Own);
has_local_objects(_, _) -> true.

%% Says whether another region's revision is newer, and this region's job is at neither it nor a later one.
%% Pure.
-spec can_copy(stored(), Told :: term()) -> boolean().
can_copy(#{<<"job">> := #{<<"digest">> := Applying, <<"done">> := IsDone} = Job} = Own,
         #{<<"digest">> := Digest} = Told) ->
    is_newer(Told, Own)
        andalso (IsDone orelse Applying =/= Digest andalso get_position(Job) < get_position(Told));
can_copy(_, _) -> false.

%% Records that this region has the shared objects of another region's revision.
-spec adopt(stored(), Told :: stored()) -> ok.
adopt(Own, Told) ->
    Text = iolist_to_binary(json:encode(maps:merge(Own, maps:with(?TOLD, Told)))),
    ok = rabbit_runtime_parameters:set_global(warren_revision, Text, <<"warren">>).
