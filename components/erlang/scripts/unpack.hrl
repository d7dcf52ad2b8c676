%% Unpacks the modules that lie beside the escript that includes this file. They are a JSON object of file
%% names and texts, as bzip2 in base64 (components/shared/erlang_archive.py). Erlang has no bzip2.

-mode(compile).

%% Writes the modules into a directory, which holds nothing else afterwards, and returns their paths.
-spec unpack_modules(file:filename()) -> [file:filename()].
unpack_modules(Directory) ->
    Mount = filename:dirname(escript:script_name()),
    {ok, Current} = file:read_file(filename:join(Mount, "current_archive")),
    Archive = filename:join(Mount, Current),
    {ok, Text} = file:read_file(Archive),
    <<"BZh", _Level, Blocks/bits>> = base64:decode(Text),
    Json = iolist_to_binary(read_blocks(Blocks)),
    %% The archive's name has the digest of its content, which stands in for bzip2's checksums.
    <<Digest:5/binary, _/binary>> = crypto:hash(sha256, Json),
    string:find(filename:basename(Archive), binary:encode_hex(Digest, lowercase)) =/= nomatch
        orelse error({damaged, Archive}),
    _ = file:del_dir_r(Directory),
    ok = filelib:ensure_path(Directory),
    [begin
         File = filename:join(Directory, binary_to_list(Name)),
         ok = file:write_file(File, Source),
         File
     end || {Name, Source} <- lists:sort(maps:to_list(json:decode(Json)))].

%% A block has the bytes that occur in it, Huffman tables, which table codes each 50 symbols, and the symbols.
-spec read_blocks(bitstring()) -> [binary()].
read_blocks(<<16#177245385090:48, _/bits>>) -> [];
read_blocks(<<16#314159265359:48, _Checksum:32, 0:1, Origin:24, Bits/bits>>) ->
    {Rows, AtRows} = read_set(0, Bits),
    {Used, <<TableCount:3, SelectorCount:15, AtSelectors/bits>>} =
        lists:mapfoldl(fun(Row, At) -> read_set(16 * Row, At) end, AtRows, Rows),
    Bytes = lists:append(Used),
    {Ranks, AtTables} = repeat(SelectorCount, fun(At) -> read_unary(0, At) end, AtSelectors),
    {Tables, AtSymbols} = repeat(TableCount, fun(At) -> read_table(length(Bytes) + 2, At) end, AtTables),
    {Selected, _} = lists:mapfoldl(fun move_to_front/2, Tables, Ranks),
    {Column, Rest} = read_column(AtSymbols, Selected, 50, Bytes, 1, <<>>),
    [expand_runs(invert_transform(Column, Origin), <<>>) | read_blocks(Rest)].

-spec repeat(integer(), fun((bitstring()) -> {Item, bitstring()}), bitstring()) -> {[Item], bitstring()}.
repeat(Count, Read, Bits) -> lists:mapfoldl(fun(_, At) -> Read(At) end, Bits, lists:seq(1, Count)).

-spec read_set(byte(), bitstring()) -> {[byte()], bitstring()}.
read_set(First, <<Set:16, Rest/bits>>) ->
    {[First + Bit || Bit <- lists:seq(0, 15), Set band (16#8000 bsr Bit) > 0], Rest}.

-spec read_unary(integer(), bitstring()) -> {integer(), bitstring()}.
read_unary(Count, <<1:1, Rest/bits>>) -> read_unary(Count + 1, Rest);
read_unary(Count, <<0:1, Rest/bits>>) -> {Count, Rest}.

%% Returns the symbols by their canonical Huffman codes. A 1 before each code keeps its length.
-spec read_table(integer(), bitstring()) -> {map(), bitstring()}.
read_table(Count, <<First:5, Bits/bits>>) ->
    {Lengths, {_, Rest}} = lists:mapfoldl(fun read_length/2, {First, Bits}, lists:seq(0, Count - 1)),
    Assign = fun({Length, Symbol}, {Next, Previous}) ->
                 Code = Next bsl (Length - Previous),
                 {{Code, Symbol}, {Code + 1, Length}}
             end,
    {Codes, _} = lists:mapfoldl(Assign, {1, 0}, lists:sort(Lengths)),
    {maps:from_list(Codes), Rest}.

-spec read_length(integer(), {integer(), bitstring()}) -> {{integer(), integer()}, {integer(), bitstring()}}.
read_length(Symbol, {Length, <<0:1, Rest/bits>>}) -> {{Length, Symbol}, {Length, Rest}};
read_length(Symbol, {Length, <<1:1, Down:1, Rest/bits>>}) ->
    read_length(Symbol, {Length + 1 - 2 * Down, Rest}).

%% The symbols 0 and 1 are the digits of a count of the front byte, the highest one ends the block, and any
%% other moves a byte to the front.
-spec read_column(bitstring(), [map()], 0..50, [byte()], integer(), binary()) -> {binary(), bitstring()}.
read_column(Bits, [_ | Tables], 0, Bytes, Weight, Column) ->
    read_column(Bits, Tables, 50, Bytes, Weight, Column);
read_column(Bits, [Table | _] = Tables, Left, Bytes, Weight, Column) ->
    case read_symbol(Bits, Table, 1) of
        {Digit, Rest} when Digit < 2 ->
            Run = binary:copy(<<(hd(Bytes))>>, Weight bsl Digit),
            read_column(Rest, Tables, Left - 1, Bytes, 2 * Weight, <<Column/binary, Run/binary>>);
        {End, Rest} when End =:= map_size(Table) - 1 ->
            {Column, Rest};
        {Symbol, Rest} ->
            {Byte, Moved} = move_to_front(Symbol - 1, Bytes),
            read_column(Rest, Tables, Left - 1, Moved, 1, <<Column/binary, Byte>>)
    end.

-spec read_symbol(bitstring(), map(), integer()) -> {integer(), bitstring()}.
read_symbol(Bits, Table, Code) when is_map_key(Code, Table) -> {map_get(Code, Table), Bits};
read_symbol(<<Bit:1, Rest/bits>>, Table, Code) -> read_symbol(Rest, Table, 2 * Code + Bit).

-spec move_to_front(integer(), [Item]) -> {Item, [Item]}.
move_to_front(Rank, Items) ->
    {Before, [Item | After]} = lists:split(Rank, Items),
    {Item, [Item | Before ++ After]}.

%% Inverts the Burrows-Wheeler transform: sorted, the last column is the first, and each of its bytes came
%% from the row of the text's next byte. The sort counts in arrays: lists would double the container's memory.
-spec invert_transform(binary(), integer()) -> binary().
invert_transform(Column, Origin) ->
    Places = atomics:new(257, []),
    each_byte(fun(Byte, _) -> atomics:add(Places, Byte + 2, 1) end, Column, 0),
    [atomics:add(Places, Index + 1, atomics:get(Places, Index)) || Index <- lists:seq(1, 256)],
    Next = atomics:new(byte_size(Column), []),
    each_byte(fun(Byte, Row) -> atomics:put(Next, atomics:add_get(Places, Byte + 1, 1), Row) end, Column, 0),
    follow_rows(Column, Next, Origin, <<>>).

-spec each_byte(fun((byte(), integer()) -> ok), binary(), integer()) -> ok.
each_byte(_, <<>>, _) -> ok;
each_byte(Visit, <<Byte, Rest/binary>>, Row) ->
    Visit(Byte, Row),
    each_byte(Visit, Rest, Row + 1).

-spec follow_rows(binary(), atomics:atomics_ref(), integer(), binary()) -> binary().
follow_rows(Column, _, _, Text) when byte_size(Text) =:= byte_size(Column) -> Text;
follow_rows(Column, Next, Previous, Text) ->
    Row = atomics:get(Next, Previous + 1),
    follow_rows(Column, Next, Row, <<Text/binary, (binary:at(Column, Row))>>).

%% After four equal bytes comes the number of further ones.
-spec expand_runs(binary(), binary()) -> binary().
expand_runs(<<Byte, Byte, Byte, Byte, More, Rest/binary>>, Text) ->
    expand_runs(Rest, <<Text/binary, (binary:copy(<<Byte>>, 4 + More))/binary>>);
expand_runs(<<Byte, Rest/binary>>, Text) -> expand_runs(Rest, <<Text/binary, Byte>>);
expand_runs(<<>>, Text) -> Text.
