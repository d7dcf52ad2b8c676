%% The repository, by restic's command line ("Scripting" in its manual). restic encrypts, checksums and
%% compresses, and knows the clouds' storage; its environment variables name the repository.
-module(warren_backup_restic).

-export([new_runner/2, prepare_repository/1, list_snapshots/1, last_gap_time/1, read_manifest/2,
         store_snapshot/3, forget_snapshots/2]).

-export_type([restic/0, snapshot/0]).

%% Runs restic for at most some seconds: its exit code and its standard output.
-type restic() :: fun(([iodata()], pos_integer()) -> {integer(), binary()}).
%% time: when it was taken; needs: the earliest watermark in it. Milliseconds since 1970. gap: whether
%% messages before its own are missing.
-type snapshot() :: #{id := binary(), time := integer(), needs := integer(), gap => boolean()}.

-define(NO_REPOSITORY, 10).
-define(LOCKED, 11).
-define(WRONG_PASSWORD, 12).
-define(TIMED_OUT, 124).
%% Seconds. By itself restic tries storage that does not answer for a quarter of an hour.
-define(SHORT_TIMEOUT, 120).
-define(LONG_TIMEOUT, 3 * 3600).

%% Returns a function that runs restic in the directory to back up. Its standard error goes to the log, except
%% that of `unlock`, which prepare_repository/1 checks first.
-spec new_runner(string(), string()) -> restic().
new_runner(Program, Directory) ->
    fun(Arguments, Seconds) ->
            All = [integer_to_list(Seconds), Program | lists:map(fun iolist_to_binary/1, Arguments)],
            Errors = case Arguments of ["unlock"] -> [stderr_to_stdout]; _ -> [] end,
            collect_output(open_port({spawn_executable, "/usr/bin/timeout"},
                                     [{args, All}, {cd, Directory}, binary, exit_status | Errors]), [])
    end.

-spec collect_output(port(), iodata()) -> {integer(), binary()}.
collect_output(Port, Read) ->
    receive
        {Port, {data, More}} -> collect_output(Port, [Read, More]);
        {Port, {exit_status, Code}} -> {Code, iolist_to_binary(Read)}
    end.

%% Creates the repository, or removes the locks of backups that were cut off.
-spec prepare_repository(restic()) -> ok.
prepare_repository(Restic) ->
    _ = case Restic(["unlock"], ?SHORT_TIMEOUT) of
            {?NO_REPOSITORY, _} ->
                warren_topology_log:info("the first backup: creating the repository", []),
                run_or_fail(Restic, ["init"]);
            {_, Output} = Result ->
                _ = [warren_topology_log:info("~ts", [Line])
                     || Line <- binary:split(Output, <<"\n">>, [global, trim_all])],
                check_exit_code("unlock", Result)
        end,
    ok.

%% Oldest first.
-spec list_snapshots(restic()) -> [snapshot()].
list_snapshots(Restic) ->
    Snapshots = [#{id => Id, time => binary_to_integer(Time), needs => binary_to_integer(Needs),
                   gap => lists:member(<<"gap=1">>, Tags)}
                 || #{<<"id">> := Id, <<"tags">> := Tags}
                        <- json:decode(run_or_fail(Restic,
                                                   ["snapshots", "--json", "--no-lock", "--tag=warren"])),
                    <<"time=", Time/binary>> <- Tags, <<"needs=", Needs/binary>> <- Tags],
    lists:sort(fun(#{time := A}, #{time := B}) -> A =< B end, Snapshots).

%% Returns the time of the last snapshot with a gap; 0 if none has one.
-spec last_gap_time([snapshot()]) -> integer().
last_gap_time(Snapshots) -> lists:max([0 | [Time || #{time := Time, gap := true} <- Snapshots]]).

-spec read_manifest(restic(), snapshot()) -> map().
read_manifest(Restic, #{id := Id}) ->
    #{} = json:decode(run_or_fail(Restic, ["dump", "--no-lock", Id, "/manifest.json"])).

%% Tags: what a listing tells without reading each manifest.
-spec store_snapshot(restic(), binary(), #{atom() => integer()}) -> ok.
store_snapshot(Restic, Region, Tags) ->
    Arguments = ["backup", ".", "--force", "--retry-lock=30m", ["--host=", Region], "--tag=warren"
                 | [io_lib:format("--tag=~s=~b", [Key, Value]) || Key := Value <- Tags]],
    _ = case Restic(Arguments, ?LONG_TIMEOUT) of
            {?LOCKED, _} ->
                %% By now the lock of a restic that was killed counts as stale.
                prepare_repository(Restic),
                run_or_fail(Restic, Arguments);
            Result -> check_exit_code("backup", Result)
        end,
    ok.

-spec forget_snapshots(restic(), [snapshot()]) -> ok.
forget_snapshots(_, []) -> ok;
forget_snapshots(Restic, Snapshots) ->
    case Restic(["forget", "--prune" | [Id || #{id := Id} <- Snapshots]], ?LONG_TIMEOUT) of
        {?LOCKED, _} ->
            warren_topology_log:info("the repository is in use; the next backup deletes old ones", []);
        Result ->
            _ = check_exit_code("forget", Result),
            warren_topology_log:info("deleted ~b old backups", [length(Snapshots)])
    end.

-spec run_or_fail(restic(), [iodata(), ...]) -> binary().
run_or_fail(Restic, [Command | _] = Arguments) -> check_exit_code(Command, Restic(Arguments, ?LONG_TIMEOUT)).

-spec check_exit_code(iodata(), {integer(), binary()}) -> binary().
check_exit_code(_, {0, Output}) -> Output;
check_exit_code(_, {?WRONG_PASSWORD, _}) ->
    warren_topology_log:fail("warren:backup-password is not the password of the repository", []);
check_exit_code(_, {?TIMED_OUT, _}) -> warren_topology_log:fail("the storage does not answer", []);
check_exit_code(Command, {Code, _}) ->
    warren_topology_log:fail("restic ~s ended with code ~b", [Command, Code]).
