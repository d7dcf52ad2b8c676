%% Records which revision of the stack a region has (`components/topology/revision.py`), in the global
%% parameter `warren_revision`: a JSON text of version 1.
%%
%% digest, regions, serial, time: the revision that the region has, and when a job began to apply it, in
%% milliseconds since 1970. The serial orders revisions; the time orders only those of one serial. The plugin
%% sets all four too, when it has copied the primary's (warren_replication_declared).
%% applied: the digest of the local objects that the region has. local: the items that the plugin leaves
%% alone. job: the last job's document, digest, serial and time, and whether it is done.
-module(warren_topology_revision).

-export([begin_update/4, finish_update/4]).

-type client() :: warren_topology_http:client().
-type item() :: warren_topology_document:item().
%% A document's key `revision`; none where only one region can be primary.
-type revision() :: none | #{binary() => term()}.
-type stored() :: #{binary() => term()}.

-define(NAME, "warren_revision").
-define(PATH, "/api/global-parameters/" ?NAME).

%% From here on the plugin copies no older revision. A job that runs again keeps its time, since its document
%% is no newer for that.
-spec begin_update(client(), revision(), Body :: binary(), Now :: integer()) -> stored().
begin_update(_, none, _, _) -> #{};
begin_update(Client, #{<<"digest">> := Digest, <<"region">> := Region} = Revision, Body, Now) ->
    Before = read(Client),
    Document = binary:encode_hex(binary:part(crypto:hash(sha256, Body), 0, 8), lowercase),
    Time = case Before of
               #{<<"job">> := #{<<"document">> := Document, <<"time">> := Earlier}} -> Earlier;
               _ -> max(Now, maps:get(<<"time">>, Before, 0) + 1)
           end,
    Job = #{<<"document">> => Document, <<"digest">> => Digest, <<"time">> => Time, <<"done">> => false,
            <<"serial">> => choose_serial(Revision, maps:get(<<"job">>, Before, #{}))},
    write(Client, Before#{<<"v">> => 1, <<"region">> => Region, <<"job">> => Job},
          list_declared_local(Revision) ++ list_recorded_local(Before)).

%% A stack's state that was restored from a backup counts from an earlier serial than the last job's.
-spec choose_serial(#{binary() => term()}, LastJob :: stored()) -> integer().
choose_serial(#{<<"serial">> := Serial, <<"digest">> := Digest}, #{<<"digest">> := Other} = LastJob)
  when Digest =/= Other ->
    max(Serial, get_serial(LastJob) + 1);
choose_serial(Revision, LastJob) -> max(get_serial(Revision), get_serial(LastJob)).

-spec get_serial(#{binary() => term()}) -> integer().
get_serial(Fields) -> maps:get(<<"serial">>, Fields, 0).

%% Begun: from begin_update/4. Kept: the items that are no longer declared, and stay.
-spec finish_update(client(), revision(), Begun :: stored(), Kept :: [item()]) -> ok.
finish_update(Client, none, _, _) ->
    _ = read(Client) =:= #{} orelse warren_topology_http:remove(Client, ?PATH),
    ok;
finish_update(Client, #{<<"digest">> := Digest, <<"regions">> := Regions, <<"region">> := Region} = Revision,
              #{<<"job">> := #{<<"time">> := Time} = Job} = Begun, Kept) ->
    _ = write(Client, Begun#{<<"digest">> => Digest, <<"regions">> => Regions, <<"time">> => Time,
                             <<"serial">> => get_serial(Job), <<"applied">> => maps:get(Region, Regions),
                             <<"job">> := Job#{<<"done">> := true}},
              list_declared_local(Revision) ++ (Kept -- (Kept -- list_recorded_local(Begun)))),
    ok.

-spec list_declared_local(#{binary() => term()}) -> [item()].
list_declared_local(#{<<"local">> := Document}) -> warren_topology_document:list_items(Document).

-spec list_recorded_local(stored()) -> [item()].
list_recorded_local(Record) -> warren_topology_declared:decode_items(maps:get(<<"local">>, Record, [])).

-spec read(client()) -> stored().
read(Client) ->
    #{<<"value">> := Text} = warren_topology_http:read(Client, ?PATH, #{<<"value">> => <<"{}">>}),
    try #{} = json:decode(Text) catch error:_ -> #{} end.

-spec write(client(), stored(), Local :: [item()]) -> stored().
write(Client, Fields, Local) ->
    Record = Fields#{<<"local">> => warren_topology_declared:encode_items(lists:usort(Local))},
    warren_topology_http:write(Client, ?PATH,
                               #{name => <<?NAME>>, value => iolist_to_binary(json:encode(Record))}),
    Record.
