#!/usr/bin/env escript
%%! -noshell +S 1:1 +SDcpu 1:1 +SDio 1 +sbwt none +sbwtdcpu none +sbwtdio none
%% Compiles the packed modules beside it into memory and runs warren_topology_reconcile. They come as source,
%% so that the machine that applies a stack needs no Erlang: the broker's image has its own compiler.
%%
%% Usage: reconcile.escript BASE_URL DOCUMENT PASSWORD_FILE CA_FILE USER

-include("unpack.hrl").

%% Optimizing takes the compiler as long as all the rest, and the job runs once. An option that a later compiler
%% does not know is ignored.
-define(QUICKLY, [no_copt, no_ssa_opt, no_type_opt, no_bool_opt, no_bsm_opt, no_share_opt]).

%% In words. With a small heap, the compiler spends much of its time collecting garbage.
-define(HEAP, 1_000_000).

main(Arguments) ->
    process_flag(min_heap_size, ?HEAP),
    lists:foreach(fun load_module/1, unpack_modules(filename:join(os:getenv("HOME"), "warren_topology"))),
    warren_topology_reconcile:main(Arguments).

load_module(File) ->
    case compile:file(File, [binary, report_errors, no_spawn_compiler_process | ?QUICKLY]) of
        {ok, Module, Code} -> {module, Module} = code:load_binary(Module, File, Code);
        error ->
            io:format("FAILED: the topology job's own code does not compile: ~ts~n", [File]),
            halt(1)
    end.
