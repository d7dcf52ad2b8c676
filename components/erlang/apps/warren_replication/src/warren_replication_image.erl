%% Checks that an image has a series of RabbitMQ that the stack expects, every function that the plugin calls,
%% and the records that it reads. No release of RabbitMQ promises to keep those.
-module(warren_replication_image).

-export([check/1, list_missing/1, read_imports/1, parse_series/1]).

%% Called by `erl -s`, with the code path of a broker and the compiled plugin, and with the series that are
%% accepted. Returns only if all is there.
-spec check([atom()]) -> ok.
check(Accepted) ->
    check_series(lists:map(fun atom_to_list/1, Accepted)),
    check_functions(),
    check_records(),
    warren_replication_publishers:is_supported()
        orelse refuse_image("keeps its publishers' queues in a form that the plugin does not know"),
    ok.

%% A digest or a floating tag does not say which series an image has. An image's builder accepts an untested
%% series by an empty file.
-spec check_series([string()]) -> ok.
check_series(Accepted) ->
    _ = application:load(rabbit),
    {ok, Version} = application:get_key(rabbit, vsn),
    case parse_series(Version) of
        unknown -> io:format("not checked: the series of RabbitMQ ~ts~n", [Version]);
        Series ->
            lists:member(Series, Accepted)
                orelse file:read_file("/etc/warren-untested-" ++ Series) =:= {ok, <<>>}
                orelse refuse_image(["has RabbitMQ ", Version, ", which the plugin was never tested with, "
                                     "and which is not the series in broker.version"]),
            ok
    end.

%% Vendors add to the version, and a build from source may have 0.0.0. Pure.
-spec parse_series(string()) -> unknown | string().
parse_series(Version) ->
    case re:run(Version, "[0-9]+[.][0-9]+", [{capture, first, list}]) of
        {match, [Series]} when Series =/= "0.0" -> Series;
        _ -> unknown
    end.

-spec check_functions() -> ok.
check_functions() ->
    Files = filelib:wildcard(filename:join(filename:dirname(code:which(?MODULE)), "*.beam")),
    case list_missing(lists:flatmap(fun read_imports/1, Files)
                      ++ warren_replication_layouts:list_dynamic_calls()) of
        [] -> ok;
        Missing ->
            refuse_image(["lacks functions that the replication of queues calls: ",
                          lists:join(", ", [io_lib:format("~ts:~ts/~b", [M, F, A]) || {M, F, A} <- Missing])])
    end.

-spec check_records() -> ok.
check_records() ->
    case warren_replication_layouts:find_changed(warren_replication_layouts:list_records()) of
        {[], []} -> ok;
        {[], Unknown} -> io:format("not checked, for lack of debug information: the records ~w~n", [Unknown]);
        {Changed, _} ->
            refuse_image(io_lib:format("has other layouts of records that the plugin reads: ~w", [Changed]))
    end.

-spec refuse_image(unicode:chardata()) -> no_return().
refuse_image(Reason) ->
    io:format("FAILED: this image ~ts. Stay with the image before it (broker.version, broker.image), or use "
              "a release of warren that knows this one.~n", [Reason]),
    halt(1).

%% Returns those of the functions that no module on the code path exports.
-spec list_missing([mfa()]) -> [mfa()].
list_missing(Functions) ->
    lists:usort([Called || {Module, Function, Arity} = Called <- Functions,
                           code:ensure_loaded(Module) =/= {module, Module}
                               orelse not erlang:function_exported(Module, Function, Arity)]).

-spec read_imports(file:filename()) -> [mfa()].
read_imports(File) ->
    {ok, {_, [{imports, Imports}]}} = beam_lib:chunks(File, [imports]),
    Imports.
