%% Writes a replica of another region's queues to files, as the plugin warren_replication serves it.
%%
%% Each backup has a base, which is all messages that the replica holds, and then the history since the backup
%% before it. The replica changes while the base is read, so a base only counts together with the history from
%% its `offset` to its `time`.
-module(warren_backup_replica).

-export([begin_backup/3, export/4]).

-export_type([progress/0]).

-type client() :: warren_topology_http:client().
%% base: the fields of its last part; cursor: of its next page. position: in the history; goal: the offset
%% that ends it. needs, based: when the previous base, and the last whole one, began, by this region's clock.
%% error: why the replica could not be read.
-type progress() :: #{source := binary(), phase := base | history | done, base => map(),
                      cursor => [binary() | integer()], position := {binary(), non_neg_integer()},
                      goal => non_neg_integer(), needs := integer(), based := integer(), error => binary()}.
%% Returns a page's JSON object and its records.
-type fetch() :: fun((State :: term()) -> {continue | stop, term(), binary()}).

%% A live region has a complete round every five seconds. It is asked so many times, two seconds apart.
-define(ROUND_ATTEMPTS, 15).

%% Parts: of the last snapshot.
-spec begin_backup(client(), binary(), [map()]) -> progress().
begin_backup(Http, Source, Parts) ->
    Now = erlang:system_time(millisecond),
    {Position, Based} =
        hd([{{Series, Next}, Time}
            || #{<<"kind">> := <<"history">>, <<"source">> := Of, <<"series">> := Series, <<"next">> := Next,
                 <<"based">> := Time} <- Parts, Of =:= Source]
           ++ [{{<<>>, 0}, Now}]),
    Progress = #{source => Source, position => Position, needs => Based, based => Based},
    try await_round(Http, Source) of
        {true, #{<<"series">> := Current, <<"last">> := Last}} ->
            Progress#{phase => base, cursor => [<<>>, 0],
                      base => #{<<"began">> => Now, <<"number">> => 0, <<"series">> => Current,
                                <<"offset">> => Last}};
        {false, #{<<"last">> := Last}} ->
            warren_topology_log:info(
              "WARNING: the replica of ~ts is not up to date: only its history is stored",
              [Source]),
            Progress#{phase => history, goal => Last}
    catch
        throw:{failed, Why} -> Progress#{phase => done, error => Why}
    end.

%% Waits for the next complete round. Returns whether it came, and the state of the history.
-spec await_round(client(), binary()) -> {boolean(), map()}.
await_round(Http, Source) ->
    #{<<"time">> := Time} = json:decode(fetch(Http, Source, "", [])),
    await_round(Http, Source, Time, ?ROUND_ATTEMPTS).

-spec await_round(client(), binary(), null | integer(), pos_integer()) -> {boolean(), map()}.
await_round(Http, Source, Before, Attempts) ->
    case json:decode(fetch(Http, Source, "", [])) of
        #{<<"time">> := Time} = State when is_integer(Time), Time =/= Before -> {true, State};
        State when Attempts =:= 1 -> {false, State};
        _ ->
            warren_topology_http:pause(Http),
            await_round(Http, Source, Before, Attempts - 1)
    end.

%% Goes on with each replica until so many bytes are written. Returns the parts for the manifest.
-spec export(client(), [progress()], file:filename(), integer()) -> {[map()], [progress()]}.
export(_, [], _, _) -> {[], []};
export(Http, [#{source := Source} = Progress | Rest], Directory, Room) ->
    Path = filename:join(Directory, binary_to_list(Source)),
    {Written, Last} = export_replica(Http, Progress, Path, Room),
    Own = [Part#{<<"source">> => Source} || Part <- Written],
    {Parts, Others} = export(Http, Rest, Directory, Room - count_bytes(Own)),
    {Own ++ Parts, [Last | Others]}.

%% One that can't be read keeps its position, and does not stop the rest of the backup.
-spec export_replica(client(), progress(), file:filename(), integer()) -> {[map()], progress()}.
export_replica(Http, Progress, Path, Room) ->
    try
        {Base, Later} = export_base(Http, Progress, Path ++ ".base", Room),
        {History, Last} = export_history(Http, Later, Path ++ ".history", Room - count_bytes(Base)),
        {Base ++ [History], Last}
    catch
        throw:{failed, Why} ->
            _ = [file:delete(Path ++ Ending) || Ending <- [".base", ".history"]],
            export_replica(Http, Progress#{phase := done, error => Why}, Path, Room)
    end.

-spec count_bytes([map()]) -> non_neg_integer().
count_bytes(Parts) -> lists:sum([Bytes || #{<<"bytes">> := Bytes} <- Parts]).

-spec export_base(client(), progress(), file:filename(), integer()) -> {[map()], progress()}.
export_base(Http, #{phase := base, source := Source, cursor := Cursor,
                    base := #{<<"number">> := Number, <<"began">> := Began} = Before} = Progress, Path, Room)
  when Room > 0 ->
    Fetch = fun({[Queue, Index], Count}) ->
                    {#{<<"next">> := Next, <<"messages">> := More}, Records} =
                        fetch_page(Http, Source, "/messages", [{"queue", Queue}, {"index", Index}]),
                    {if Next =:= null -> stop; true -> continue end, {Next, Count + More}, Records}
            end,
    {File, {Next, Messages}} = write_pages(Path, Fetch, {Cursor, 0}, Room),
    Base = Before#{<<"number">> := Number + 1},
    Part = maps:merge(File, Base#{<<"kind">> => <<"base">>, <<"messages">> => Messages}),
    case Next =:= null andalso await_round(Http, Source) of
        false -> {[Part], Progress#{base := Base, cursor := Next}};
        {true, #{<<"time">> := Time, <<"last">> := Last}} ->
            {[Part#{<<"time">> => Time}], Progress#{phase := history, goal => Last, based := Began}};
        {false, #{<<"last">> := Last}} -> {[Part], Progress#{phase := history, goal => Last}}
    end;
export_base(_, Progress, _, _) -> {[], Progress}.

%% Every snapshot has this part, if only for its position.
-spec export_history(client(), progress(), file:filename(), integer()) -> {map(), progress()}.
export_history(Http, #{source := Source, phase := Phase, position := {Series, Offset}, needs := Needs,
                       based := Based} = Progress, Path, Room) ->
    Empty = #{<<"kind">> => <<"history">>, <<"series">> => Series, <<"next">> => Offset, <<"bytes">> => 0,
              <<"oldest">> => Needs, <<"based">> => Based},
    case Phase =:= history andalso Room > 0 of
        false -> {Empty, Progress};
        true ->
            Goal = maps:get(goal, Progress),
            {File, #{<<"series">> := Reached, <<"next">> := Next, <<"more">> := More} = Part} =
                write_pages(Path, fun(Before) -> fetch_history(Http, Source, Goal, Before) end, Empty, Room),
            case Part of
                #{<<"gap">> := true} ->
                    warren_topology_log:info(
                      "WARNING: the history of ~ts has a gap since the previous backup", [Source]);
                _ -> ok
            end,
            {maps:merge(maps:remove(<<"more">>, Part), File),
             Progress#{position := {Reached, Next}, phase := if More -> history; true -> done end}}
    end.

-spec fetch_history(client(), binary(), non_neg_integer(), map()) -> {continue | stop, map(), binary()}.
fetch_history(Http, Source, Goal, #{<<"series">> := Series, <<"next">> := Offset} = Part) ->
    {#{<<"series">> := Current, <<"from">> := From, <<"next">> := Next, <<"gap">> := Gap}, Records} =
        fetch_page(Http, Source, "/history", [{"series", Series}, {"offset", Offset}]),
    More = Next =< Goal andalso Next > From,
    Gaps = case Series =/= <<>> andalso (Gap orelse {Current, From} =/= {Series, Offset}) of
               true -> #{<<"gap">> => true};
               false -> #{}
           end,
    {if More -> continue; true -> stop end,
     maps:merge(Part#{<<"series">> := Current, <<"next">> := Next, <<"more">> => More}, Gaps), Records}.

%% Returns the file's fields for its part, and the last state.
-spec write_pages(file:filename(), fetch(), term(), integer()) -> {map(), term()}.
write_pages(Path, Fetch, State, Room) ->
    {ok, File} = file:open(Path, [write, raw, binary]),
    try append_pages(File, Fetch, {State, crypto:hash_init(sha256), 0}, Room) of
        {Last, Hash, Bytes} ->
            {#{<<"file">> => list_to_binary(filename:basename(Path)), <<"bytes">> => Bytes,
               <<"sha256">> => binary:encode_hex(crypto:hash_final(Hash), lowercase)}, Last}
    after
        ok = file:close(File)
    end.

-spec append_pages(file:io_device(), fetch(), Written, integer()) -> Written
              when Written :: {term(), crypto:hash_state(), non_neg_integer()}.
append_pages(File, Fetch, {State, Hash, Bytes}, Room) ->
    {Step, Next, Records} = Fetch(State),
    ok = file:write(File, Records),
    Written = {Next, crypto:hash_update(Hash, Records), Bytes + byte_size(Records)},
    case Step =:= continue andalso Bytes + byte_size(Records) < Room of
        true -> append_pages(File, Fetch, Written, Room);
        false -> Written
    end.

-spec fetch_page(client(), binary(), string(), [{string(), binary() | integer()}]) -> {map(), binary()}.
fetch_page(Http, Source, Resource, Query) ->
    <<Size:32, Json:Size/binary, Records/binary>> = fetch(Http, Source, Resource, Query),
    {#{} = json:decode(Json), Records}.

-spec fetch(client(), binary(), string(), [{string(), binary() | integer()}]) -> binary().
fetch(Http, Source, Resource, Query) ->
    Texts = [{Key, if is_integer(Value) -> integer_to_list(Value); true -> binary_to_list(Value) end}
             || {Key, Value} <- Query],
    Path = ["/api/warren/replicas/", Source, Resource, "?", uri_string:compose_query(Texts)],
    case warren_topology_http:get(Http, Path) of
        {200, Body} -> Body;
        {404, _} ->
            warren_topology_log:fail("a broker does not run the plugin yet; wait until all have restarted",
                                     []);
        {503, Why} -> warren_topology_log:fail("'warren status' has its state; the plugin says: ~ts", [Why]);
        Other -> warren_topology_log:fail_on_answer(Path, Other)
    end.
