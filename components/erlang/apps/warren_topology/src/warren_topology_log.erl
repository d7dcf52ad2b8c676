%% The job's log, and its errors.
-module(warren_topology_log).

-export([info/2, note/2, report_failure/1, fail/2, fail_on_answer/2, describe_answer/1, suggest_remedy/1,
         shell_quote/1]).

-spec info(string(), [term()]) -> ok.
info(Format, Arguments) -> io:format(Format ++ "~n", Arguments).

%% Logs what the user should read, and adds it to the job's summary.
-spec note(string(), [term()]) -> ok.
note(Format, Arguments) ->
    info(Format, Arguments),
    write_summary(io_lib:format(Format ++ "~n", Arguments), [append]).

%% Logs why the job has ended, and makes that its whole summary.
-spec report_failure(unicode:chardata()) -> ok.
report_failure(Text) ->
    info("~ts", [Text]),
    write_summary(Text, []).

%% The job's runner shows this file when the job ends, and not the log. Jobs that earlier releases have
%% described know the variable by this name.
-spec write_summary(unicode:chardata(), [append]) -> ok.
write_summary(Text, Modes) ->
    File = os:getenv("WARDEN_FAILURE_FILE", "/dev/null"),
    _ = file:write_file(File, unicode:characters_to_binary(Text), Modes),
    ok.

-spec shell_quote(binary()) -> binary().
shell_quote(Name) ->
    case re:run(Name, "^[A-Za-z0-9_@%+=:,./-]+$", [dollar_endonly, {capture, none}]) of
        match -> Name;
        nomatch -> <<"'", (binary:replace(Name, <<"'">>, <<"'\"'\"'">>, [global]))/binary, "'">>
    end.

%% Ends the job: warren_topology_reconcile:main/1 prints the text, and the container's exit code is 1.
-spec fail(string(), [term()]) -> no_return().
fail(Format, Arguments) ->
    throw({failed, unicode:characters_to_binary(io_lib:format(Format, Arguments))}).

%% Ends the job for an unexpected answer of the management API.
-spec fail_on_answer(iodata(), term()) -> no_return().
fail_on_answer(Path, Answer) -> fail("~ts: ~ts", [Path, describe_answer(Answer)]).

-spec describe_answer(term()) -> unicode:chardata().
describe_answer({Code, Body}) when is_integer(Code) ->
    io_lib:format("unexpected answer ~b: ~ts~ts", [Code, Body, suggest_remedy(Body)]);
describe_answer({error, {failed_connect, [_, {_, _, Reason} | _]}}) -> describe_answer({error, Reason});
describe_answer({error, {tls_alert, {Alert, _}}}) -> ["TLS failed: ", describe_answer({error, Alert})];
describe_answer({error, timeout}) -> "the broker did not answer in time";
describe_answer({error, Reason}) when is_atom(Reason) ->
    case inet:format_error(Reason) of
        "unknown POSIX error" ++ _ -> string:replace(atom_to_list(Reason), "_", " ", all);
        Text -> Text
    end;
describe_answer(Other) -> io_lib:format("unexpected answer ~0tP", [Other, 12]).

%% Returns what to append to a refusal of the management API; "" if no remedy is known.
-spec suggest_remedy(binary()) -> string().
suggest_remedy(Refusal) ->
    Remedies = [{"component warren-primary-[a-z-]+ not found",
                 " The brokers still run an older plugin of warren: run `warren restart`, and then up"
                 " again."},
                {"Exceeded HTTP request body size limit",
                 " All bindings go in one request. Declare fewer, or raise management.http.max_body_size"
                 " (10000000 bytes by default) in the brokers' configuration.additional. With"
                 " update_strategy: OnDelete, then run up, `warren restart`, and up again."}],
    lists:append([Remedy || {Pattern, Remedy} <- Remedies, re:run(Refusal, Pattern) =/= nomatch]).
