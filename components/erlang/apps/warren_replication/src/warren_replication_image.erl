%% Checks that an image has the series of RabbitMQ that the stack names, every function that the plugin calls,
%% and the records that it reads. No release of RabbitMQ promises to keep those. warren_replication_trial then
%% tries the behaviour.
-module(warren_replication_image).

-export([check/1, list_missing/1, parse_series/1]).

%% Called by `erl -s`, with the code path of a broker and the compiled plugin, and with the stack's series.
%% Returns only if all is there.
-spec check([atom()]) -> ok.
check([Series]) ->
    check_series(atom_to_list(Series)),
    check_functions(),
    check_records(),
    warren_replication_publishers:is_supported()
        orelse refuse_image("keeps its publishers' queues in a form that the plugin does not know"),
    ok.

%% A digest or a floating tag does not say which series an image has, and an upgrade is prepared by the one
%% that the stack names. An image's builder accepts another series by an empty file.
-spec check_series(string()) -> ok.
check_series(Named) ->
    _ = application:load(rabbit),
    {ok, Version} = application:get_key(rabbit, vsn),
    case parse_series(Version) of
        unknown -> io:format("not checked: the series of RabbitMQ ~ts~n", [Version]);
        Series ->
            Series =:= Named
                orelse file:read_file("/etc/warren-untested-" ++ Series) =:= {ok, <<>>}
                orelse end_check(["has RabbitMQ ", Version, ", but broker.version is ", Named,
                                  ". Write the image's series there, or use an image of ", Named]),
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
    case list_missing(lists:flatmap(fun warren_replication_imports:read/1, Files)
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
    end_check([Reason, ". Stay with the image before it (broker.version, broker.image), or use a release of "
               "warren that knows this one"]).

-spec end_check(unicode:chardata()) -> no_return().
end_check(Text) ->
    io:format("FAILED: this image ~ts.~n", [Text]),
    halt(1).

%% Returns those of the functions that no module on the code path exports.
-spec list_missing([mfa()]) -> [mfa()].
list_missing(Functions) ->
    lists:usort([Called || {Module, Function, Arity} = Called <- Functions,
                           code:ensure_loaded(Module) =/= {module, Module}
                               orelse not erlang:function_exported(Module, Function, Arity)]).
