-module(warren_agent_tests).

-include_lib("eunit/include/eunit.hrl").

each_worker_is_supervised_test() ->
    {ok, {#{strategy := one_for_one}, Children}} = warren_agent:init(warren_agent_fake:context(none)),
    ?assertEqual(lists:sort([warren_agent_https | [Module || {Module, _} <- warren_agent:workers()]]),
                 lists:sort([Id || #{id := Id} <- Children])).

%% Every module that is a part is begun.
every_worker_module_is_listed_test() ->
    Parts = [list_to_atom(filename:basename(File, ".erl"))
             || File <- filelib:wildcard("src/*.erl"),
                {ok, Text} <- [file:read_file(File)],
                binary:match(Text, <<"-behaviour(warren_agent_worker)">>) =/= nomatch],
    ?assertEqual(lists:sort(Parts), lists:sort([Module || {Module, _} <- warren_agent:workers()])).
