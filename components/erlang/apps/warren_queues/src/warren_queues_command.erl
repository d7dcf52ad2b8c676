%% Talks to the command that has called a function, through the caller's standard input and output.
-module(warren_queues_command).

-export([answer/1, ask/1, to_json/1]).
%% A process that can be ended while it waits for the command.
-export([exchange_lines/1]).

%% Milliseconds after which a command that does not reply counts as gone.
-define(SILENCE, 30_000).

%% Returns the value of a function as JSON can hold it, or #{failure => [Code, Detail]}.
-spec answer(fun(() -> term())) -> term().
answer(Function) ->
    to_json(try Function()
            catch
                throw:{failure, Code, Detail} -> #{failure => [Code, Detail]};
                exit:{{shutdown, {server_initiated_close, _, Text}}, _} -> #{failure => [channel, Text]}
            end).

%% Sends a report, and returns whether to go on.
-spec ask(term()) -> continue | stop.
ask(Report) ->
    Line = ["report: ", base64:encode(iolist_to_binary(json:encode(to_json(Report)))), "\n"],
    {Asker, Monitor} = spawn_monitor(?MODULE, exchange_lines, [Line]),
    receive
        {'DOWN', Monitor, process, _, {shutdown, "continue\n"}} -> continue;
        {'DOWN', Monitor, process, _, _} -> stop
    after ?SILENCE ->
        true = demonitor(Monitor, [flush]),
        true = exit(Asker, kill),
        stop
    end.

-spec exchange_lines(iodata()) -> no_return().
exchange_lines(Line) -> exit({shutdown, try io:put_chars(Line), io:get_line("") catch error:_ -> eof end}).

%% Names and headers may be any bytes, so each byte becomes one character, which the command turns back.
-spec to_json(term()) -> term().
to_json(Bytes) when is_binary(Bytes) -> unicode:characters_to_binary(Bytes, latin1);
to_json(Map) when is_map(Map) -> #{to_json(Key) => to_json(Value) || Key := Value <- Map};
to_json(List) when is_list(List) -> lists:map(fun to_json/1, List);
to_json(Tuple) when is_tuple(Tuple) -> to_json(tuple_to_list(Tuple));
to_json(undefined) -> null;
to_json(Other) -> Other.
