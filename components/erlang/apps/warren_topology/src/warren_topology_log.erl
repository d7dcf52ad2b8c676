%% The job's log, and its errors.
-module(warren_topology_log).

-export([info/2, fail/2, fail_on_answer/2, describe_answer/1, shell_quote/1]).

-spec info(string(), [term()]) -> ok.
info(Format, Arguments) -> io:format(Format ++ "~n", Arguments).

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
describe_answer({Code, Body})
  when is_integer(Code) -> io_lib:format("unexpected answer ~b: ~ts", [Code, Body]);
describe_answer({error, {failed_connect, [_, {_, _, Reason} | _]}}) -> describe_answer({error, Reason});
describe_answer({error, {tls_alert, {Alert, _}}}) -> ["TLS failed: ", describe_answer({error, Alert})];
describe_answer({error, timeout}) -> "the broker did not answer in time";
describe_answer({error, Reason}) when is_atom(Reason) ->
    case inet:format_error(Reason) of
        "unknown POSIX error" ++ _ -> string:replace(atom_to_list(Reason), "_", " ", all);
        Text -> Text
    end;
describe_answer(Other) -> io_lib:format("unexpected answer ~0tP", [Other, 12]).
