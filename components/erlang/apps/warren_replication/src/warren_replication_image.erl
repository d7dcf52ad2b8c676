%% Checks that an image has every function that the plugin calls, and the records that it changes. No release
%% of RabbitMQ promises to keep them.
-module(warren_replication_image).

-export([check/0, list_missing/1]).

%% Called by `erl -s`, with the code path of a broker and the compiled plugin. Returns only if all is there.
-spec check() -> ok.
check() ->
    Files = filelib:wildcard(filename:join(filename:dirname(code:which(?MODULE)), "*.beam")),
    case {list_missing(Files), warren_replication_publishers:is_supported()} of
        {[], true} -> ok;
        {[], false} -> refuse_image("keeps its publishers' queues in a form that the plugin does not know");
        {Missing, _} ->
            refuse_image(["lacks functions that the replication of queues calls: ",
                          lists:join(", ", [io_lib:format("~ts:~ts/~b", [M, F, A]) || {M, F, A} <- Missing])])
    end.

-spec refuse_image(unicode:chardata()) -> no_return().
refuse_image(Reason) ->
    io:format("FAILED: this image ~ts. Stay with the image before it (broker.version, broker.image), or use "
              "a release of warren that knows this one.~n", [Reason]),
    halt(1).

%% Returns the functions that compiled modules call, and that no module on the code path exports.
-spec list_missing([file:filename()]) -> [mfa()].
list_missing(Files) ->
    lists:usort([Called || File <- Files, {Module, Function, Arity} = Called <- read_imports(File),
                           code:ensure_loaded(Module) =/= {module, Module}
                               orelse not erlang:function_exported(Module, Function, Arity)]).

-spec read_imports(file:filename()) -> [mfa()].
read_imports(File) ->
    {ok, {_, [{imports, Imports}]}} = beam_lib:chunks(File, [imports]),
    Imports.
