#!/usr/bin/env escript
%%! -noshell +S 1:1
%% Compiles src/*.erl in RabbitMQ's image, and prints a line for each finding.
%%
%% Usage: broker_calls.escript xref    calls to functions that are undefined or deprecated
%%        broker_calls.escript beams   the files of other modules whose functions or types are used

main([Command]) ->
    ok = code:add_pathsz(filelib:wildcard("/usr/lib/rabbitmq/lib/*/plugins/*/ebin")),
    ok = filelib:ensure_path("ebin"),
    Options = [debug_info, report_errors, no_copt, no_ssa_opt, {outdir, "ebin"}],
    [_ | _] = [{ok, _} = compile:file(File, Options) || File <- filelib:wildcard("src/*.erl")],
    {ok, Xref} = xref:start([{xref_mode, functions}]),
    ok = xref:set_library_path(Xref, code_path),
    {ok, _} = xref:add_directory(Xref, "ebin", [{warnings, false}, {builtins, true}]),
    [io:format("~ts~n", [Line]) || Line <- list_findings(Command, Xref)].

list_findings("xref", Xref) ->
    [[format_function(From), " calls ", Kind, " ", format_function(To)]
     || {Kind, Analysis} <- [{"undefined", undefined_function_calls},
                             {"deprecated", deprecated_function_calls}],
        {From, To} <- unwrap(xref:analyze(Xref, Analysis))];
list_findings("beams", Xref) ->
    Named = [list_named_modules(unwrap(beam_lib:chunks(File, [abstract_code])))
             || File <- filelib:wildcard("ebin/*.beam")],
    Modules = lists:usort(lists:flatten([unwrap(xref:q(Xref, "LM")), Named])),
    [File || Module <- Modules, File <- [code:where_is_file(atom_to_list(Module) ++ ".beam")], is_list(File)].

%% Returns the modules of the behaviours and remote types in abstract code.
list_named_modules({attribute, _, behaviour, Module}) -> [Module];
list_named_modules({remote_type, _, [{atom, _, Module} | Rest]}) -> [Module | list_named_modules(Rest)];
list_named_modules(Form) when is_tuple(Form) -> list_named_modules(tuple_to_list(Form));
list_named_modules(Forms) when is_list(Forms) -> lists:flatmap(fun list_named_modules/1, Forms);
list_named_modules(_) -> [].

format_function({Module, Name, Arity}) -> io_lib:format("~ts:~ts/~b", [Module, Name, Arity]).

unwrap({ok, Value}) -> Value.
