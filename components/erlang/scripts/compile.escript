#!/usr/bin/env escript
%%! -noshell +S 1:1
%% Compiles the packed modules beside it into a directory. They come as source, so that the machine that
%% applies a stack needs no Erlang: the broker's image has its own compiler. A process of its own, so that
%% the compiler's memory is not kept.
%%
%% Usage: compile.escript DIRECTORY

-include("unpack.hrl").

%% Optimizing takes the compiler as long as all the rest, at each start of a container, and these programs
%% wait most of their time. An option that a later compiler does not know is ignored.
-define(QUICKLY, [no_copt, no_ssa_opt, no_type_opt, no_bool_opt, no_bsm_opt, no_share_opt]).

main([Into]) ->
    Files = unpack_modules(filename:join(Into, "src")),
    %% The directory outlives a change of the code, which may have taken an optional application away.
    [ok = file:delete(Old) || Old <- filelib:wildcard(filename:join(Into, "warren_*.beam"))],
    case [File || File <- Files,
                  compile:file(File, [report_errors, {outdir, Into} | ?QUICKLY]) =:= error] of
        [] -> ok;
        _ ->
            io:format("FAILED: the code does not compile~n"),
            halt(1)
    end.
