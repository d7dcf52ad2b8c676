%% Compares what two regions have of each vhost and link that a component owns (warren_topology_addition).
%%
%% The owners of one component have the same `group` in all regions. `begun` is the serial of the last job
%% that has begun in this region. `serial` and `regions` are those of the last one that has finished:
%% `regions` has a digest of the objects that each region gets only from its own job, or "" without any.
-module(warren_replication_owner_revisions).

-export([read/0, export/1, list_ahead/1, lacks_objects/3, list_kept/2]).

-type key() :: warren_replication_definitions:key().
-type objects() :: warren_replication_definitions:objects().
%% The record of each owner whose job has run in this region, after its revision.
-type owners() :: [{Revision :: map(), Record :: map()}].

%% Its key among a region's definitions.
-define(KEY, [<<"revision">>, <<"owners">>]).

-spec read() -> owners().
read() ->
    [{decode_text(maps:get(<<"revision">>, Record, none)), Record}
     || _ := Record <- warren_replication_owners:read_records(), not is_map_key(<<"copied">>, Record)].

-spec decode_text(term()) -> map().
decode_text(Text) -> try #{} = json:decode(Text) catch error:_ -> #{} end.

%% Returns what other regions are told. Pure.
-spec export(owners()) -> objects().
export(Owners) -> #{?KEY => Finished || Finished <- [index_finished(Owners)], Finished =/= #{}}.

-spec index_finished(owners()) -> #{binary() => map()}.
index_finished(Owners) ->
    #{Group => maps:with([<<"serial">>, <<"regions">>], Revision)
      || {#{<<"group">> := Group, <<"serial">> := _} = Revision, _} <- Owners}.

%% Returns the last primary among the other regions, if it has told of objects that this region lacks. Its
%% word ends when an update has made this region primary, since that update may have dropped the owner.
-spec list_ahead(warren_replication_config:config()) -> [binary()].
list_ahead(#{region := Region, peers := Peers}) ->
    Applied = maps:get(<<"applied">>, decode_text(warren_replication_series:read_global(warren_update)), 0),
    Served = [{Epoch, Peer} || Peer := _ <- Peers,
                               Epoch <- [warren_replication_store:inspect(find_served, [Peer])],
                               is_integer(Epoch), Epoch > Applied],
    [Peer || Served =/= [], {_, Peer} <- [lists:max(Served)],
             #{} = Told <- [warren_replication_store:inspect(find_definition, [Peer, ?KEY])],
             lacks_objects(Region, read(), Told)].

%% Pure.
-spec lacks_objects(Region :: binary(), owners(), Told :: map()) -> boolean().
lacks_objects(Region, Owners, Told) ->
    Own = index_finished(Owners),
    [Group || Group := #{<<"serial">> := Serial, <<"regions">> := #{Region := Digest}} <- Told,
              Digest =/= <<>>,
              case Own of
                  #{Group := #{<<"regions">> := #{Region := Digest}}} -> false;
                  #{Group := #{<<"serial">> := OwnSerial}} -> OwnSerial < Serial;
                  _ -> true
              end] =/= [].

%% Returns the objects in which this region must not follow another one: those that its own stack declares,
%% and those of which it has a later revision.
-spec list_kept(owners(), Theirs :: objects()) -> [key()].
list_kept(Owners, Theirs) ->
    [warren_replication_definitions:to_key(Section, Path)
     || {Revision, #{<<"claimed">> := #{} = Claimed} = Record} <- Owners,
        is_map_key(<<"regional">>, Record) orelse is_later(Revision, maps:get(?KEY, Theirs, #{})),
        Section := Paths <- Claimed, Path <- Paths].

-spec is_later(Revision :: map(), Told :: term()) -> boolean().
is_later(#{<<"group">> := Group, <<"begun">> := Begun}, Told) ->
    case Told of
        #{Group := #{<<"serial">> := Serial}} -> Begun > Serial;
        _ -> false
    end;
is_later(_, _) -> false.
