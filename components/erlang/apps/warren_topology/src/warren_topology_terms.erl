%% Reads the management API's answers in Erlang's term format. Clients may choose names that are not UTF-8,
%% and one such name makes RabbitMQ fail to write a whole list as JSON. Pure.
-module(warren_topology_terms).

-export([decode/1, escape_invalid/1]).

-define(TERM_FORMAT, 131).

%% Returns what the answer's JSON would have, with the bytes of each name.
-spec decode(binary()) -> json:decode_value().
decode(<<?TERM_FORMAT, _/binary>> = Body) -> convert(binary_to_term(Body));
decode(Body) -> json:decode(Body).

%% As RabbitMQ's encoder does, for which the first of two equal keys counts.
-spec convert(term()) -> json:decode_value().
convert([{_, _} | _] = Pairs) -> convert(maps:from_list(lists:reverse(Pairs)));
convert(#{} = Object) -> #{convert(Key) => convert(Value) || Key := Value <- Object};
convert(Items) when is_list(Items) -> lists:map(fun convert/1, Items);
convert(Value) when is_binary(Value); is_number(Value); is_boolean(Value) -> Value;
convert(Atom) when is_atom(Atom), Atom =/= null, Atom =/= '' -> atom_to_binary(Atom);
convert(_) -> null.

%% Writes each byte that is not UTF-8 as `\xE9`, as the agents do.
-spec escape_invalid(term()) -> term().
escape_invalid(#{} = Object) -> #{escape_invalid(Key) => escape_invalid(Value) || Key := Value <- Object};
escape_invalid(Items) when is_list(Items) -> lists:map(fun escape_invalid/1, Items);
escape_invalid(Bytes) when is_binary(Bytes) -> escape_bytes(Bytes, <<>>);
escape_invalid(Other) -> Other.

-spec escape_bytes(binary(), binary()) -> binary().
escape_bytes(<<Character/utf8, Rest/binary>>, Text) -> escape_bytes(Rest, <<Text/binary, Character/utf8>>);
escape_bytes(<<Byte, Rest/binary>>, Text) ->
    escape_bytes(Rest, <<Text/binary, "\\x", (binary:encode_hex(<<Byte>>))/binary>>);
escape_bytes(<<>>, Text) -> Text.
