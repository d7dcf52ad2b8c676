#!/usr/bin/env escript
%% Prints the comprehensions in these modules that stand for a condition: those without a generator, and those
%% that run for their effect over a list of one element.

main(Files) ->
    [io:format("~ts:~b~n", [File, erl_anno:line(At)])
     || File <- Files, At <- lists:usort(find_conditions(parse_module(File)))].

parse_module(File) ->
    {ok, Forms} = epp:parse_file(File, []),
    Forms.

find_conditions({match, _, {var, _, '_'}, {lc, At, _, Qualifiers} = Comprehension}) ->
    case lists:all(fun has_one_element/1, lists:filter(fun is_generator/1, Qualifiers)) of
        true -> [At];
        false -> find_conditions(Comprehension)
    end;
find_conditions({Kind, At, Template, Qualifiers}) when Kind =:= lc; Kind =:= mc; Kind =:= bc ->
    case lists:any(fun is_generator/1, Qualifiers) of
        true -> find_conditions([Template | Qualifiers]);
        false -> [At]
    end;
find_conditions(Node) when is_tuple(Node) -> find_conditions(tuple_to_list(Node));
find_conditions(Nodes) when is_list(Nodes) -> lists:flatmap(fun find_conditions/1, Nodes);
find_conditions(_) -> [].

is_generator(Qualifier) -> lists:member(element(1, Qualifier), [generate, m_generate, b_generate]).

has_one_element({generate, _, _, {cons, _, _, {nil, _}}}) -> true;
has_one_element(_) -> false.
