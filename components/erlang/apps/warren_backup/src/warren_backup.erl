%% Takes a backup of a region: its definitions, and its replicas of other regions' queues.
%%
%% Each snapshot in restic's repository has a manifest, from which the next one goes on. docs/backup.md
%% describes the format; warren/maintain/backup reads it.
-module(warren_backup).

-export([main/1, run/1]).

%% given: directory with the configuration; work: where a snapshot's files are collected.
-type job() :: #{config := map(), given := string(), work := string(),
                 restic := warren_backup_restic:restic(), http := warren_topology_http:client()}.

%% Bytes of messages in one snapshot. It bounds the disk space, and what an interrupted backup does again.
-define(SNAPSHOT_BYTES, 256 * 1024 * 1024).

-spec main([string()]) -> no_return().
main([ConfigDir, WorkDir, Restic]) ->
    %% Reports of a failed connection have its password.
    ok = logger:set_primary_config(level, none),
    ok = io:setopts([{encoding, unicode}]),
    try run(build_job(ConfigDir, WorkDir, Restic)) of
        ok -> halt(0)
    catch
        throw:{failed, Why} ->
            warren_topology_log:info("FAILED: ~ts", [Why]),
            halt(1);
        Class:Reason:Stack ->
            %% Without arguments, which may be messages.
            warren_topology_log:info(
              "FAILED: an unforeseen error. Earlier backups are not affected. Run the backup "
              "again, and if it fails again, report this: ~0tP in ~0tp",
              [{Class, Reason}, 8, [{M, F} || {M, F, _, _} <- Stack]]),
            halt(1)
    end.

-spec build_job(string(), string(), string()) -> job().
build_job(ConfigDir, WorkDir, Restic) ->
    #{<<"host">> := Host, <<"management_port">> := Port, <<"admin">> := Admin} = Config =
        json:decode(read_file(ConfigDir, "backup.json")),
    Ca = filename:join(ConfigDir, "ca.crt"),
    Http = warren_topology_http:connect(lists:flatten(io_lib:format("https://~s:~b", [Host, Port])),
                                        binary_to_list(Admin), read_file(ConfigDir, "admin-password"), Ca),
    ok = filelib:ensure_path(WorkDir),
    #{config => Config, given => ConfigDir, work => WorkDir, http => Http,
      restic => warren_backup_restic:new_runner(Restic, WorkDir)}.

-spec run(job()) -> ok.
run(#{config := #{<<"keep_ms">> := Keep} = Config, restic := Restic, http := Http} = Job) ->
    warren_backup_restic:prepare_repository(Restic),
    Parts = case warren_backup_restic:list_snapshots(Restic) of
                [] -> [];
                All -> list_parts(warren_backup_restic:read_manifest(Restic, lists:last(All)))
            end,
    warren_topology_http:wait_until_up(Http),
    Replicas = [warren_backup_replica:begin_backup(Http, Source, Parts)
                || Source <- maps:get(<<"replicas">>, Config, [])],
    take_snapshots(Job, Replicas),
    Now = erlang:system_time(millisecond),
    Stored = warren_backup_restic:list_snapshots(Restic),
    warren_backup_restic:forget_snapshots(Restic, warren_backup_retention:list_expired(Stored, Now - Keep)),
    %% The agents make metrics of it.
    warren_topology_http:write(Http, "/api/global-parameters/warren_backed_up",
                               #{value => #{time => Now div 1000,
                                            gap => warren_backup_restic:last_gap_time(Stored) div 1000}}).

%% Returns a manifest's parts of replicas.
-spec list_parts(map()) -> [map()].
list_parts(#{<<"format">> := 1}) -> [];
list_parts(#{<<"format">> := 2, <<"replicas">> := Parts}) -> Parts;
list_parts(_) ->
    warren_topology_log:fail("the last backup was made by a newer warren. Upgrade, or write another prefix",
                             []).

%% Takes snapshots until all replicas are read to their ends. A replica that can't be read fails the backup
%% only after the others are stored.
-spec take_snapshots(job(), [warren_backup_replica:progress()]) -> ok.
take_snapshots(#{work := WorkDir, http := Http} = Job, Replicas) ->
    _ = [ok = file:delete(File) || File <- filelib:wildcard(filename:join(WorkDir, "*"))],
    Documents = write_documents(Job),
    {Parts, Progress} = warren_backup_replica:export(Http, Replicas, WorkDir, ?SNAPSHOT_BYTES),
    Format = case Replicas of [] -> #{format => 1}; _ -> #{format => 2, replicas => Parts} end,
    %% Both formats require `copies` and copies.json.
    store_snapshot(Job, Format#{documents => Documents, copies => []}, Parts),
    Unfinished = [Replica || #{phase := Phase} = Replica <- Progress, Phase =/= done],
    Errors = [["the replica of ", Source, ": ", Why] || #{source := Source, error := Why} <- Progress],
    case {Unfinished, Errors} of
        {[], []} -> ok;
        {[], _} -> warren_topology_log:fail("could not read ~ts", [lists:join("; ", Errors)]);
        _ -> take_snapshots(Job, Progress)
    end.

-spec store_snapshot(job(), map(), [map()]) -> ok.
store_snapshot(#{config := #{<<"region">> := Region}, work := WorkDir, restic := Restic}, Contents, Parts) ->
    Time = erlang:system_time(millisecond),
    Manifest = Contents#{region => Region, time => Time},
    ok = file:write_file(filename:join(WorkDir, "manifest.json"), json:encode(Manifest)),
    Messages = lists:sum([Count || #{<<"messages">> := Count} <- Parts]),
    Needs = lists:min([Time | [Oldest || #{<<"oldest">> := Oldest} <- Parts, is_integer(Oldest)]]),
    Gap = #{gap => 1 || #{<<"gap">> := true} <- Parts},
    warren_backup_restic:store_snapshot(Restic, Region,
                                        Gap#{time => Time, needs => Needs, messages => Messages}),
    warren_topology_log:info("stored the definitions and ~b messages", [Messages]).

%% Writes the definitions and the configuration, and returns the SHA-256 of each file by name.
-spec write_documents(job()) -> #{binary() => binary()}.
write_documents(#{http := Http, given := ConfigDir, work := WorkDir}) ->
    maps:map(fun(Name, Content) ->
                     ok = file:write_file(filename:join(WorkDir, Name), Content),
                     binary:encode_hex(crypto:hash(sha256, Content), lowercase)
             end,
             #{<<"definitions.json">> => json:encode(warren_backup_definitions:export(Http)),
               <<"declared.json">> => read_file(ConfigDir, "declared.json"),
               <<"copies.json">> => <<"{\"copies\": []}">>}).

-spec read_file(string(), string()) -> binary().
read_file(Directory, Name) ->
    {ok, Content} = file:read_file(filename:join(Directory, Name)),
    Content.
