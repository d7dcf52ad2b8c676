%% Gives a compiled module other targets for some of its calls, by its table of imports. Its code stays as it
%% is, and it needs no debug information. Pure.
-module(warren_replication_imports).

-export([read/1, redirect/3]).

-spec read(Beam :: binary() | file:filename()) -> [mfa()].
read(Beam) ->
    {ok, {_, [{imports, Imports}]}} = beam_lib:chunks(Beam, [imports]),
    Imports.

%% Returns the module with these calls going to the functions of the same names in Target.
-spec redirect(Beam :: binary(), [mfa()], Target :: module()) -> binary().
redirect(Beam, Calls, Target) ->
    {ok, _, Chunks} = beam_lib:all_chunks(Beam),
    {ok, {_, [{atoms, Numbered}]}} = beam_lib:chunks(Beam, [atoms]),
    #{"AtU8" := Table, "ImpT" := <<Count:32, Entries/binary>>} = maps:from_list(Chunks),
    Atoms = maps:from_list(Numbered),
    Redirect = fun(Module, Function, Arity) ->
                       case lists:member({map_get(Module, Atoms), map_get(Function, Atoms), Arity}, Calls) of
                           true -> <<(map_size(Atoms) + 1):32, Function:32, Arity:32>>;
                           false -> <<Module:32, Function:32, Arity:32>>
                       end
               end,
    Changed = #{"AtU8" => add_atom(atom_to_binary(Target), Table),
                "ImpT" => <<Count:32, << (Redirect(M, F, A)) || <<M:32, F:32, A:32>> <= Entries >>/binary>>},
    {ok, Built} = beam_lib:build_module([{Id, maps:get(Id, Changed, Data)} || {Id, Data} <- Chunks]),
    Built.

%% From OTP 28 on, the count is negative, and a length is encoded like an operand: here in two bytes.
-spec add_atom(binary(), Table :: binary()) -> binary().
add_atom(Name, <<Count:32/signed, Atoms/binary>>) when Count < 0 ->
    <<(Count - 1):32, Atoms/binary, 2#1000, (byte_size(Name)), Name/binary>>;
add_atom(Name, <<Count:32, Atoms/binary>>) ->
    <<(Count + 1):32, Atoms/binary, (byte_size(Name)), Name/binary>>.
