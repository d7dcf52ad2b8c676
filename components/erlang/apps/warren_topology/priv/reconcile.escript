#!/usr/bin/env escript
%%! -noshell
%% Compiles the packed modules beside it into memory and runs warren_topology_reconcile. They come as source,
%% so that the machine that applies a stack needs no Erlang: the broker's image has its own compiler.
%%
%% Usage: reconcile.escript BASE_URL DOCUMENT PASSWORD_FILE CA_FILE USER

-include("unpack.hrl").

%% Optimizing takes the compiler as long as all the rest, and the job runs once. An option that a later compiler
%% does not know is ignored.
-define(QUICKLY, [no_copt, no_ssa_opt, no_type_opt, no_bool_opt, no_bsm_opt, no_share_opt]).

main(Arguments) ->
    Files = unpack_modules(filename:join(os:getenv("HOME"), "warren_topology")),
    Compiling = [spawn_monitor(fun() -> exit(compiled(File)) end) || File <- Files],
    lists:foreach(fun load/1, Compiling),
    warren_topology_reconcile:main(Arguments).

compiled(File) -> {File, compile:file(File, [binary, report_errors | ?QUICKLY])}.

load({Process, Monitor}) ->
    receive
        {'DOWN', Monitor, process, Process, {File, {ok, Module, Code}}} ->
            {module, Module} = code:load_binary(Module, File, Code);
        {'DOWN', Monitor, process, Process, Why} ->
            io:format("FAILED: the topology job's own code does not compile: ~tp~n", [Why]),
            halt(1)
    end.
