%% Makes text of the names that clients choose, which AMQP 1.0 and MQTT let be any bytes. Pure.
-module(warren_agent_text).

-export([is_utf8/1, escape_invalid/1, shorten/2, encode_json/1]).

-spec is_utf8(binary()) -> boolean().
is_utf8(Bytes) -> is_binary(unicode:characters_to_binary(Bytes)).

%% Writes each byte that is not UTF-8 as `\xE9`, so that two such names stay apart.
-spec escape_invalid(binary()) -> binary().
escape_invalid(Bytes) ->
    case is_utf8(Bytes) of
        true -> Bytes;
        false -> escape_invalid(Bytes, <<>>)
    end.

-spec escape_invalid(binary(), binary()) -> binary().
escape_invalid(<<Character/utf8, Rest/binary>>, Text) ->
    escape_invalid(Rest, <<Text/binary, Character/utf8>>);
escape_invalid(<<Byte, Rest/binary>>, Text) ->
    escape_invalid(Rest, <<Text/binary, "\\x", (binary:encode_hex(<<Byte>>))/binary>>);
escape_invalid(<<>>, Text) -> Text.

%% Returns the whole characters of a text that fit into so many bytes.
-spec shorten(binary(), non_neg_integer()) -> binary().
shorten(Text, MaxBytes) when byte_size(Text) =< MaxBytes -> Text;
shorten(Text, MaxBytes) -> << <<Character/utf8>> || <<Character/utf8>> <= binary:part(Text, 0, MaxBytes) >>.

%% Escapes the keys and values on which json:encode/1 would fail.
-spec encode_json(term()) -> iodata().
encode_json(Term) -> json:encode(Term, fun encode_value/2).

-spec encode_value(term(), json:encoder()) -> iodata().
encode_value(Bytes, _) when is_binary(Bytes) -> json:encode_binary(escape_invalid(Bytes));
encode_value(Term, Encode) -> json:encode_value(Term, Encode).
