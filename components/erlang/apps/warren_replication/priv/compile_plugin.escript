#!/usr/bin/env escript
%%! -noshell +S 1:1
%% Compiles the packed modules beside it into a RabbitMQ plugin. They come as source, so that the plugin runs
%% in the stock image, compiled by that image's own Erlang.
%%
%% Usage: compile_plugin.escript PLUGINS_DIRECTORY

-include("unpack.hrl").

main([Plugins]) ->
    Ebin = filename:join([Plugins, "warren_replication-1", "ebin"]),
    ok = filelib:ensure_path(Ebin),
    Files = unpack_modules(filename:join(filename:dirname(Ebin), "src")),
    Modules = [Module || File <- Files, {ok, Module} <- [compile:file(File, [report_errors, {outdir, Ebin}])]],
    length(Modules) =:= length(Files) orelse halt(1),
    Application = {application, warren_replication,
                   [{description, "Replicates quorum queues and streams between regions"}, {vsn, "1"},
                    {modules, Modules}, {registered, []}, {mod, {warren_replication, []}},
                    {applications, [kernel, stdlib, crypto, ra, rabbit_common, rabbit, amqp_client]}]},
    ok = file:write_file(filename:join(Ebin, "warren_replication.app"), io_lib:format("~p.~n", [Application])).
