-module(warren_replication_imports_tests).

-include_lib("eunit/include/eunit.hrl").

-export([seq/2]).

seq(_, _) -> redirected.

only_the_named_call_goes_to_the_other_module_test() ->
    Source = ["-module(caller).", "-export([call/0]).", "call() -> {lists:seq(1, 2), lists:sum([1, 2])}."],
    Forms = [element(2, erl_parse:parse_form(element(2, erl_scan:string(Line)))) || Line <- Source],
    {ok, Module, Beam} = compile:forms(Forms),
    Changed = warren_replication_imports:redirect(Beam, [{lists, seq, 2}], ?MODULE),
    {module, Module} = code:load_binary(Module, "", Changed),
    ?assertEqual({redirected, 3}, Module:call()).
