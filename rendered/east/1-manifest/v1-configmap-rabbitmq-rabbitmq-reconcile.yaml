apiVersion: v1
data:
  reconcile.escript: |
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
  unpack.hrl: |2



    -mode(compile).


    -spec unpack_modules(file:filename()) -> [file:filename()].
    unpack_modules(Directory) ->
        [Archive] = filelib:wildcard(filename:join(filename:dirname(escript:script_name()), "*.json.bz2.b64")),
        {ok, Text} = file:read_file(Archive),
        <<"BZh", _Level, Blocks/bits>> = base64:decode(Text),
        Json = iolist_to_binary(read_blocks(Blocks)),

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


    -spec expand_runs(binary(), binary()) -> binary().
    expand_runs(<<Byte, Byte, Byte, Byte, More, Rest/binary>>, Text) ->
        expand_runs(Rest, <<Text/binary, (binary:copy(<<Byte>>, 4 + More))/binary>>);
    expand_runs(<<Byte, Rest/binary>>, Text) -> expand_runs(Rest, <<Text/binary, Byte>>);
    expand_runs(<<>>, Text) -> Text.
  warren_topology-ad388a18b4.json.bz2.b64: QlpoOTFBWSZTWe2R9NgAsON/gH////l///////////////9gZt5729rr777Pe8zu4LXaM+waE2vfT77KH0YujIEt33Hd3u777vHpQBToSISprQDmwAt7gA6bYFAAXm1u9zvUGXfeYn23l9m9vrtAABy6D7vtx6Z7Mp9ru2yq70oX1Ij3fRodelR9gAODl931b7vqsoe7DdrWqG0ya2Qdu7vbavdAutgfQAUdwmDA+77MB6nu+72x98+r7e9i946GiG1nnaU6s1bs64Xu7qXWKryVp7Yqhlmwi0ltpiW7dxUgLbNqM76oAmYveaiE286x4ILptHrSSxxjikuzV8bzcNRPc5XOb4A++GmQgIECAjU9TIVPDEQ1NP1MRA9TR6mjCflT1GjIb1IepptNI8moaAlMRCIhCCm1E/QAU9o1NT01NA0HqNNHqA9IGgaeoADQ0GgASNSRU9RqekNCbak9T0mhkzU9R+pNPSBjTUYRoyGmIMTCG0E2oaaAyCFFECIBARpqemqbaJlNqek9J5Rp6IwnlNNNpDIeoNpMmmhoBkNDQRJISYTATVHiMQyjKbamNU2U2KNpJ7Um1PU/ST1PUeU2obU002JPU9T9JH6pppoCJEQgCBMTIU2TUxTJNPR6p4UHtSPUGIbUNAMgABoAZDTrgnT7JQICfRAFtBBqAhIIoIP+yqosFWRTxoMOkBh+S38j3r6kIUZWMETERnBubEUGEExVgGOLbdYqUEpqmrZg0LayVRoqn8b6LIShhGsA+qvVP3XHq8PiMe93t4tnu3seTUf9xvk15s7s1aG3NX/veQ6NQQo1ViEtzUv988eYTs+8p81Ttf6E5tmig7cV4vk2m2uGNC3hR4c/DXTzE+8YIidqgCCcfNaeX8iKrqOqKOR2zPEvEhvbMg2UyDvC5UlbUPHOoFFTgv2htbryLAkcRVHEDFVDQi6uLwG7IWpit9he/PjC7wIJ6QBN0Ub8hDmCzAUGanBcJBEhZlNSe+gH4iBtZGvLrwZXNYxFsskTcbs+5KlQqiTi4glrWlquT+MHP6KaXUoJJGpIBsIeXHysOnZR5et2izontgd9mnfYYd0BJP35uxToEKi6xcTiRoh5gOZD+eQ2Gg25nG+DMfhg5qOxFdo4iqGilx0C2KiTreLerzgi+ULzHqoo9Za1OZ8cCumykRBIfUucwEMoYshapWouh5TesK6+stLAgjIzVqzctOV0x5BxylMci2IiHO+8ePZ8HwLfV3KtaczENl2dkawigpUrCGg/8GhgEM0hsmQmVMolGJX/bs1j3edc5jrXS0jtEMRWoJVUCoMGqogmqr3w5nttJXFB/B5YmCWzV4qiqMSlzQFYBRifhSFRS9NMX55rSa4esOgRhKHUPddwxWiQp1OA9as1bA20FnwRdnEtF3uZ0KetzbefIXM6kP3EZVA5NAEQUAJBd3/IfOL0A/4nxH/YTuLc35umGpDD63XQAod4HqdBZMECNwQP1GBC06hBxZN0BC5pusqxoRS2qhxGrMRV1nLNTsytGrGG4a2IUl1r6ro4uaS2E8rlJw2NN5w1rOn9qe5d8+EkD64DV0/pvXOG4OfuQgoN+97RaoLQeFXOWEEjaKBoSFVVAHSGnC/LL2I2nuT3fyPbt0DmonspqOtbNpdwo+nQrMDJbSURZFCqpocSyzMGuIyWgS5sIjrbH2JNuZA5YpuLnTf6np3v1XDrgQU2GVJEh0iuod7HjpHGlJyVO7lzOBpl0ZVNJWO5TQWvHnK8WBoImJUIpVTchtV/4VHErdBgkGPQoqrwu0BDTeqRFA4nMA4cGESyTWWMtg2XSQEoG5piYiCAppSqTocZbiHWLdXTrbuUjE5HTLNh3LOmmDQOk8U2yExsmaWURLf8fLDgjqYdOg8cZsg7CNwYqZwYYRSjEFVvGJWGuO3fTC3G410KQ5MDEpdyY4zeLj7eNCVqgYqeSJoTHgymirpt67hEGVPNZZ4zOeMXWgp61lDkR0DO/lxtcRlzjpaWx7O+G8TD3nSNzIqO3gxNivZHfyOu8zVlnGYnBnFrSYymQ8GA4lxxhpcaYU8FwwG2IUAUFOJtlNXEQDfthQQR2IaKEg2t9idFrtU1XVIZdvUvFaBauXoYGCFMu6Sq6TfZ3XQYwg2VIUrCCyb61CcdLdoIrlQjnc3CjIsa5w11h3asTTEHBtrmlhS3UsULbPlcs3FG8asAzgjv07tPYvM/TxI8+de7W3bR1crUNsQxLAkEsc0dmkk4NoFyIFJCQBqAMgZ9e/lOcskxnsDPRneFtHX1aS1BTvRG9xTHTWMzaC0kdi3s99EiK6GGqFz7AC0ugXCBJJougd0lig9YnPLLO//XpjNQzpg4Y3bzVip4QE1nGF4UuxGi2ntsqBRK+ZHIixHr2CniKri5R7YZ2vetkmSTlybJCE1JDO3WERKUyQdvtRvr9u8VvznGJW36X52vgWs2ABvMk0VhpQXeQJFGIRsPvSHzY0lFw1rb+dlYFao8Ze1w0hJfN3IlbSqHtYgKSezDwIEbL4/VM0TifMrrTQa1/PrqB7W9/a3PmFwLWJ2X5ngMSJj0QdxBNA8QItx1wIoSfM2cgoFi97uO6974qtSMkUPi0q35lIOdjbGiFGFLzsqkGcUZqWrtdyL3cQWg6o09KQJYggNET9HjvPmUUe+EU5bPXzTtldrUrg8lO1KNEKpgv9y8hjtg7tEvLHHtnX4ooG7/koANNmI2NKDc6d2/W5BJsQCAHvyfJEjmCWBqweAWp5bWhu9qCw3O841o7H1Ygg12gW1CJLGyXe52gu2MV2+emze6/zu8waXxPlmOltDEXI6l3UOerHdk2A/Jn3dXvfD4Xnh3lITGL0ZILyOJQbkI1FBi0xqvV78+5T09ftb712qTCZ5sLbHTFc33ywHfZrmBBHh3ZYDDMAiO9BNUFUxsW0Wlcdr4hIde6zshy7aNeob7Fg8YIZjL2bkfiY4pBiOXrGk3MMPcCfakWRDChH63vTMCCSCQ5AE1fSJ3DAAY05C23THpyHQFyw1uhI1/k033JrNb9yjI7QYksQeQ84RD1KLErejicuWrLe022qS4mCWOjee69LWh5IfU+0fEvx7MPn5zzYZ852aMumaK0W4qitJgreRltCCHO2m0zCTCQEggbEL09lKASJFLv2v4PFTURpjk1Wm28THSiGEgMG8Q4AJ9aO4phB3cuUOqdxo94u3VBndAboIkSbgh2B42HGXJz7Q4N/N6+71d4tHfW+bMLOM0ryHSLXGywHzxPES9CAAZRrEULCYQXeWjttvUMKibodI3fYQhSNBrDDa1iB1BENi+uyEHOxhmp2VHRJZFjJYBEetFyfX1ZAyqUvKxMsMpEMBISxz1IOJZRZEJVBY06TGxYIgk7dXBwyUg6TEMCARAKDlcy7Paqcx1iKymn17dBNfY3qcYUH7FFEDPjO+bMSvlXXG7PkdPBNU6xPOBUVXGbrgRhNNj6rHjOCDNHQ0KxXuwpMmJFdhE1gx2GbYyO22RrzxG2v2QvsUbWeT2BZy7he0MgSFuFLxKI4HJV7SJukfzUmIduuXLp2KyQfdIMfdpMtRwm3XgkNbBSU+wk7bQNs0+33fAcSPQjRJ20IsCIOgLc5FK4KLmxrdGzWL+OL03ZqD6ofmETADBQT6qDDsKINILIMClCg0IEh81IgSyTVATk4D/CNQrzn/H4naY5gcR6IaC/zfm/SnvrA4qDpX4H+UxhaQTcIrTlnbZp3mKzSaEB2r23sTT+trZI6RvuM2yGPZ+v7OBeIYl5/Pt1/DGlN19J+TQ4Jp6WTQyoC+qe369H2cfBsu7YQ8oX7A3t0TF682u8XRsXPiL9HT19QJ+P4Zua+aY3s4e7Mh2KBLsp1KfNbqXNKtom1p4rBPs2zjdz3l1Ckh86Rojokgzj7ky78WdKja1r8YccRaKRJkuIaRbzpzhnBWIWLi5bSVDet5HWUIOSJY7qc01ZkwWtsxd40kkq12phBdHHk1pGSdbklpLwY5Zhdedp4iCKIo77JSEJF4zeUZSJqMtUklitXbNCrQquMaO7Wi7L1ER9d3aLyFDOmDjGckkZHBOmm5d+NhpKKOvmbpdc2PEUipWhqkjI3x2u7Hmd30ZRkp2xqqFpss1Nw1lCzUHahJqY1avublbcVHbZ08qeEbRq3QlWCceQdoYhJXJE0A0u2RTy6cZ1oZUuSKKnHBEQh7/SfhGLSJpqKRjsNuy7wlR558G68Nk3/84Hw9ud3RaexeJdjtUKQXgtuViZbMsFKSWZAwRZR6vxCuSHi2iVXY7Fpa6HXUPUaQNAlTUQaZa7dr0RmD7yCEJbtk2/yONXbd64ZFdL0VL0GUd2M7abXBA1Q29o2CqO+RjYR03HSTS254u7wud3oZ0tirVas2aDCnYrSKZGOCrLcEWlUE6mNJLoX+3VU1t6hTRtU0jYjkExoxB+9ug/VbtcKD7rK5YIEcity24J1YwHoxCdXXg7HpPUXw4eS7rWgud99zRq9nEqs9haVWRpQUfDVkXbO+8m5U7y2M7UlbFs13qtGaTdb3eHQoM6RrGb9c3L33EPFYzdUeirfl6FtopnfXVdHvolSqwe1uzXkTrtbNd63LOFQaVvzNaDCFBQXkQDhkDeSDvN6B+0DSjG6GxvoO6WegMmqAo2AJMsOREgihKzt8M1uDv1TRA9I/He3KqiybYkYqSIb9RtZhghN06SKL08EED46H4Ze7ipCtXd0XSRYkNsb0nSG6a6WTnIk+V/Z24qTVqILjVOvvv1jTEI9jtnD1oiOT20lj1q/LZw+tBZzHTQRdS2IoaoIG1ais1Ioe0WuJDtpRCSNZygL4QPMoSniroYxepc0Jo2NMSIvZ7qrkzd3ioLXDg7y2lH0o3YjWyysb7OdNS2lpyOr3FakY8tKLrRW6u9mCwLleFIe4bFBEty2G3k6WFmS0XeoFoqpvSG3MPu5kOkGrbDSr4ajcewf5hpE6lTgvj7kj9af3YkLgOqsQrOCtjd1WhPln5OzwhRDbbFSTtgxCeRy5VNhZIQwyUQiEQxLB+CyYvadK0EkCaaIDS3K+tK3vGL3hti0HXtSozohQa5kXrTilKsKEEgBEiCkKIqaoKo/U4PTvEdo7eOnwnqOecwVOlM8IUPMMRFFTa+qmmnDsozRq1FBZnD809Rbu9RsyZLURbcEmO/hayc01nwtxb9W9EIPJvApSz1pD6EauiDB2u/Ea8ocYZ+MPW9NSIij2hVT3hEnlo7iaPSJddDO5qNUaTeeYRBLkIsSFfiiudpUsGDKm66fFlwTxk3s86DvDKnXQAAU2eemRalLcCdozoanDUc63jV5rXfPWYFmGzl6JGrZExyNdSaTUJB886pCNMDUNgsdg+VTk7zXT3EKt2AZnIZm9pZmYYIG2MLac7mk3FsZNylcPvVoDyR/hpPNdf3Nq9Z0fRPTXXN+OKiaGgpvFZ8LaBPaI8XjGjl3OW/pm2b2Ch3zJN4eHpAcTRRdXpJtnTOe7bul8DUEOcUA7YoYzXMg7on++ZugDt0oXWeEV6xOvCUK9Jui55Zqd+rL1vzWJXxa0xYJc8563rWQ4zbh2tGN2acHzq8JeBHebR1powzgU9YqRpus3rnn+9Y5manVF7V9hVCdCKG1Vv1prebs932nvpRkZ6JpL2CZDL6Xd+tcUlPSfG7WoiEgqWpEX5qaYNHZ0jydCNp7duRo1dGDSXCpuQO1+H3SHG6J5OrGMMG3OukvHVALjR2fyVyDbL2JpYXxMbQsxKCZuAQCB8ytz0T/lNoS/K/0Qo311c+22OIvTxx0mtas1tkMcVdqkOe6HDBmBb9nrI7957bSOCfOzjp4JGZTT4LGbZ7HCCoAdID++RFMv+i81nlujV3jKCmUoo5HVR31fgrdDgA4Nzw+YGlU9egZgMTIi+E5xERA9ualxnla15/DozMy00nA8bh3ECmsvYP6bxWaWmXhhQP2Oc9Mqkjta9Y9FhxUdZ4k1G5RlrMLoqJjGthUG8eWNM1ENaeOhzyaR9n/Hd/PPnhgMIAZIE/RLI/PH+uB9M/FEtVfZDXlAdPXi66Q9SPlP2RMt3QN/PEeHfNmVxYUwqSSot5R5H0f7meBWwybbUn0P6fk+xHyarqOlAu3z9XFAkgR8ZFuc1HIb80K99B76iKwqd66n6T/ctdxXfww8TmP0wO6/g+9XvP8VGuGg/UwsorOT5TR6D/SYrwhvtFuumG+3YU8MzQlMrofnIrfY0EJejg97+PegLAAjuo/X1e9GhiPM+Eq2lwM2luZNZr65ehb2GaGcUE9wmjuaTGg+Y/dLkV0Fql13j9hcZCWmHG9xDbaC1a9KDPUbTrludxAsdGjpSCeEBqA5ZuiQtDZEB7L0fNBUc0zdjUsWIIML/UHTlVPFhnuYcSwa7bCz4FYdNumCLCSCLqyHiXpGSnaDpa92ECV7M1A2SdMYm3W8NvhhIHPDpIWSAHw59HG2Ogti/LVhXwL92HdNacY/CB4vX1daZ55eUKkA4pgWCQIVfII86X28sKMZKLIMRzfLwQDYtyfEcWig3hPre3HQE5SG76kPAnWbiBFk/s+rcV1m9b8x1IFMiD7+eA1qDhjTmCPVa4k+LlrBkTNBqBJI4wgSC1ox3NipqmIUol/sJ+p7/Rts6a9E7l8261HCkTAPHtFeKDBOiBKvYAuwShLELvoohcgd0BIttcYvEkRh0WwPAfYO2sA+K+iGUENPLh9ZAXtUa6uSZVH82fYkcsBdNxdmoIZcgX0BCW4Q6DUoN6/JfmNVLAPvm0nQNIZzBBBk7lweIHYxri8E83RAIdGRo59VodJLEUg6VNJTMixIY3o7gtpUIcR8XOm3FzYE6a0e91bVDDZGjCoQoGGeEYClooyCYRCVRB7oNTnfg/Tmc3s+QLGsAerFt/FC7irO62KvfSMVUU++YENC8ffI+Kh16eFu4b9RLA9ExBl3mHJIMDs+SS1AXeXDO6OW1IbOJP5Fdc+FePFykBt7l7/OBuAT3PdeQTcwaDchXHQYHONeOCKfqTcufLSiOfFmDYOTsW3LBnIYfSqjmNbx59nAyrWvZ6QX+S3SKhhc3D3BSOmJkZHUVmWhcELZ7SB40ZANqDY7qnSmtEN7B2sQTQY3EwI5RfPCKve0Z2dm+Z/ipHIdfFUmfEjjTtxDEkhiwIsR49Mb/B2ht5RsbQ69aT5HFANQLHg3DNu77R3lOz1tPcQOXc7370LmNdXZPV8gQ7ojTQKitrNASCFTFWsav7NaB7EUfAN9etWgVaiDDQHIWtaS8mi46U8mz5UyOodDoB1eR1kTsw4LByBsQMcRBfWRUxOx0eIq2XgJ+Ag1btzkbVBAJBbgVrymQPMuR4KjzTYoSIA01FeSiDUVelZXX3X6LrboiI5BoiIgSTY046BxjjSTLZcqp7/gwDmOMjDmyiTbCD2XEJpBRUc4Owzckhk8TYdN9lz7BRRCp0Pym9KOCb3+SljIYNcm3dlonVCpBMbevDUa75uNHv0atUJBuTj3hKv54cS67lRFPbD5VwHJ+GWkv6VozaKN7rEqxqK6lwMdb/SP0B/VTJEpVoUoJrMwhKUIsUOQiqgngnHwaa/99OQ+AJgUQV+au/nLy8RPoP2+AcOzLugj8gPdx4GDMowF2oqahwKAYNoCzdBLfjGg7Y1uC/kPe65TXJEDy+99MtkiOLVj5Vq4zIh0Es6KIV2j0tUgZSJHpCcgj0LIA6QnJUU1MAluBHOJu5ZYbeN3aaJMl269yn2W7ZrbtbQxESVp27+q6xQgpDm6ZiTURRNBSceebJycYaKJpMmLd9+L3e0kDNLFxZzUNt00WkiKqaZ4ZI7SRNq4kMR18ztWja22mxioaLgdu5SVWcgyLGSFIXV6IFtYpQxuqMTKEqmSKkksdyqNxpHsgLNO2RE0qlKxCEUpKiDwe2v4qfEPvzNeNfC6haDRMIIqCwH9X+L7MWIPHsdxXAWkO+ZmFshQttVSRfrRxLG43VRWKvvSvdCFLUV7wv2NXaWJFs3nhZXb6chv1MIWthFp6zIyRL9wCp3xh9RB3d5rPw74MvFymrkqq/jE4Rdnaikny9D5ks5b5Fb1DQnnrNyHqdTJN7zD7lPQwddZFusNHOGziQVveO4n9Ouz9quM84KcuMyENnKXrBwapgXeQOSDN+2FkBifawvCFGmloln8rkf0rws0FpNyHYUYd0DnZR0nkQN/QrwQfviHsh4l+3zJuyfkgWGt3UPcZ2t+2Iummp+5WZrg3X8PwfG+aglEJCQgEKKqmqEpVpSihWCQYqAKUCkIolqpgGmSIWCB2+3cuIAiZ5Q5Ap54dwQZJenNDfYBgPqTYRkSxPqy3ph3WaAl7BtFPs7RNNBeGAd46CPkdAXkJgJKXwYGCJqKgqxFgCQn4cK5dqEdBdPRBQsTTsKSCuyVuxlWQMdRKa1tP7GB4ujujyPoA5DbqOY7cRbWCneQmDPGxG0e0evzivz+fz7TI+YCPGX2cIbS8wHekG8FPoZru60g5njrUxGDa0KKslyJesv029njavlXfaO1rMFOvdI1W5jm2usqzGG6i0qPfbX0tv17tz5amd87bRlb5cO+H4z9GEQ/HLQn/KX7ftufqu+6fUfHQd+N8T3JIBIod8+/8uB6b8/2/X9N2MiN0+3EqgIBV+hvNZ9a8F7nTt0+IapKU7RKWYuUqWUGnOY+qmsK1KwSWiEqSEkgXaMgWjTLDttUKrbYJXNoljaONwN41xgg0IhwjIDJSV+NcG3tVpmqZcdsmZSrEBFO8RIgqntxzpxUrZuprhSwlm7t8KIo/dMkICSgiD+yWEBksTQTFI5JJTUUkR89kTU0FDI1VW5iywUFFJSOS4ETU5jhRQwUVBDDGYmMRNKUBSxVMimWUMThhVDhUErCSUJQUkQ0kkJErTGBLWFNATKUCUrBAP5IUR/O+b5zPvj92We49N0yNVBI2pqqDBB3NiSahiiYmoooqAiiZqCahogKpIaGlYIIkQiiBoAIgC0wDGmCSWJagh2XCAmaqiqUpYlAKCqUJIoApYpgimgIApEtVFN+BPKVBO1BKpkY0ZkRSiZBhmIOQK0uX3pyWqWgNzL72YVJR2EV6wqdoQcgCSKP7cYGiaomRhaV6aRoNdPasYOgzHwTBxeo+Vteaz+0PV9jH+5pT6G4vPpHWG9UwH5TJ5/o8J/Ccfn+DEKbDK9ppYHv379zNclQcQB6RexJsQMaPkjEI2fUR4lBaPRVEBatGXUlNooqQKqk98O744on+U/ojoPnPeDoyxkIj3g2EB+WRTAL08VJo7uc7u6e+5FDfvB6Dy+Hg7l1g7kmMGE13k2oSSiHYaamIgmoKKSJpoZko+mfGf6X+ifaZbOfGfIWe1yT3PNcAFBr1CH8AGD5vByctj98w2detVCiP5imrT0zZdUIMhAiDwnGWkh2TiXhF6k2qyb6vT7SKQpA+H8QaoEQknZLx7gxBYajapkmlJJxnz1PQ9D+AssI+RCHjldfvbq4QhBJIyH7EcefOhlkYesxVy4A6A86VRA0NWmGDZH0cmBwzNUXGZUJs+C+ID5A5N5P5sTYDrAcVW2DpRGPoliEkl/CdjcpYgBfx/+0qt4GyOiIFEyyMtLdrTQKzG6RieyjzufefsH8UfKfGfH4+kd493nxLDVeUJlReiXAjKhoSiDCHpBqFwDwLKesKmZmSAej06HL4PUIj79t+4qVDhQUlw41+S0xmhpM5sbib8Mf+gQy3zKG+XBsM4am9MaapI9QarGkufOiKgigip5jnTC4sazC4MHm4OAsXbADSA9UVsUcTQrjuJ2m45c0DcddAobjcKJGIfP6umPE9gc2g7aPiX732nacA4vPrXGBCSDIJ5SzFGID2R9s63ERD8SfbJ6deOhIRmHQnSAswSEKIEgVFMRxdYhfp3YxQ0xI+ng3dBi0tnMDCP8OfGehqUMZwgVJHjGx9ZZfHYE2ltkVUiojWiULSUpZdUEzcZ4xNjSVmSIKiXY+WTSdpYhb57INNrB3Q7qk/DjNUDatDj6CF7dTGBIQkvryX5M8uwZJaqkU071UHNxLtIUfoz3eG7Uds+XHpLNEJVFI1GiFVX5qqEEy/BeeaEjpv16dHCZS0y24u0sIow4V5eNzdeg71qLRvkuo1L7RtNcj7Bm2kwO0YugyF+jj/47rcCQnfReRxO6OY+kbMNSJpKKoyxuBAxRUGRuNkcWVj5+gHMrEk5D8ztHuaNeObUcDBSG0pLBxzNaCSERwcXVjNxr5nWHbE4kxjYtKIfs6SsQEuBTH0ukuP5Y7IcXFwGw27Bw6xeVlyypHzwbMDRJAOF4loOscQMsQ1g1ADy+iUJtpRjiVrA1ZCI9LIiiBoIwccGEjo4saJmVGUQ/Ky1SQb1/Wm7ShAr656h8/4DgYdIrqiCIYl+kcY7VE8Q2Y0/TA9/4C6/pevod+2FFVVH/P6mG360H88/hjiaJ65H9bCLTGkWj5f10mef2eyVtUfQhJTUq15XhdoLW7gFaWETubB7rKEKS/b6H3JenXlH0yFD7GJhPbD0jmD1XghooGaCm+CyGqqokjrmS5ZH4ZUyvVjhZjhQEU1BsYpNBHUx5Mw39nH41WklaoaMQbUu56IiEvjsdHkVAfv1j/b/H1dvg+v7bkWRWx/naLdf3WH2Pj/x1FaA0tH+X6ouD7txZ9BZOpCXYH5UUfzf8Whx59LJRx/swMIn+7/B9rd9fE/u/e9jc8/8MfZsw2+TqmGTsJx7aCQI8NE5b9pO4JAXHlgsfgQQAJBIKSBR5f/acvTAx0Xh5c3COxoYTf2fx2dCoSEK/ta+rnMuV+je0aC33x7f+7oO8GqotFHouWZsLmqUIYdfohiRx+q9OH+aeujdSHdUylQSh9qSvbfFfotemSvZ3XBpnnCEV29MJ4E60/CXrz/8lcf98e6rM3sI6a7DQxdbNvHO1c1oHpreXn63tAZkc2TDMIG8F2Yh8PfC6FmxgJgPTY8tMSzZYjOicgyTs/xn+uNdE9ROuS+Fg/zHipOHIc05X3T+ryFWv/DX9lsU6IYWDqjJ0RBzcP6atihApPKX7UHn5c6PnOS755TzLkDkHBmOil1NYQtkpTV4zQgOzLsj2bUmrCyHechA5OaMPV23g4DLsyDE5huqF148cGcpgJ+DrgGcB3LU8oe8lIdpc4eZ0DtCYfexDSAWIeQssZAiIchwaJ/LeMJ5oZOATkLtzm+5+lJIwhIxhIUkUwVFRUwUzLQUVQVRFElU0VNT5ZlVURBDRGZjU0Q0FBVN9exmippqIqgoCYqoqwsqMfkOmfL8ns0+7cXQ+80iA4p/zi5iMoUNS0zYGIp61rTQXBJJDEGCYqAqCWogkihIumYw0K/DEje+JSj4IR6CZNwhUpGL6Ekjg/4HZTIwCIolaKX+HDGDfr/ZNDi45c19dgy+qxgomoJI8XTbz9WEvlGCqtDZznk9lhglQgSEkhGs+AwsLEEVBFIUJRnTnpz9K6dM8++PrPYFMdOnYmFWtX6ziJWyUWW3b/DO8uUgWavwpGHWnpMVx0Dz+TBx0aSVISbaPjQHmvShKr1bNcgujuBnOb89axG8ucXXVkEjfQ9r6UBZHTSnMCRDEDEDfMRxrRUM4+tB4SKVSNNJRQrzFFTNLZgKpTE1MQRFSUFLQ3PN4jjiCqKiCKmFCHmCIMJoomCKqKSkqpiKIoYmJqoZIJkiioYooZqJKYompKoqgqSomoiJiQiCqgkKGgqHJTKpIYaqqCkoqqCkKUooIqSiliabKgoMApaJkKzGJMpgxssZozyiqSkpZiCGIKKSigKqCopaAqIKpIKGqqigqoiUKbIyYKKKSqqqFIqEKSioiimL4nrB8XpTeH0Iv0un6GBLcu7iv/VSCSGBIAauUBUXly43yhK+Xz8qs9jpsCDciUg7iRZDx5CnKjZ4hwRUSVyj7X5WJJB+tf0IC/9F63PQ8+mI0Mg765zUJyiuuuuDkTQEifp3Ooma78p9EmNZ5r+H/YqMO+hW63c+HuiKeXetxKlxBP4h+nxkYo9SLIj249sCwANZqnYLjwQqqtJio+JecHFu2KOt+zWvErxx0NEnt4vXbrqPtHFggLVFCVB4YkrUNstREQXtTHj7NNGsLXhXrLOWe6YjEJbfNUf70APlBH6Pbcs/PrM/SwPR9az3aZA6pbSFsLQv3W9xE3Z3NMnTRMjNINGmnTDKomaqlrFlOP5jvn6fRY/YdC7d4DjAOsHsPFS8wkEsXMIgqw+6FTLjgB82DgXIT0ZCfIFLZ5gj8QY3ALm4GxelywMb4Q51zXEoxpQtHQcNil4QaQALKB4YaIkn4BDMDWyiTUR3nB2DcUGoGUMcj6j0d3sdO4XUUGXwB3Tp3mlKQuxJ2K0tl0N1BPRBDQhP0VI9SVUJHdurT2zkHwdw8x/Xzyj7p3epShwGHmJ6vFFVlXTErxGqlgYUVSBgisK4IESB3xegNVRpjXRDXgB8g6PJrVjroYnEXIYDRI6iWukQOKaL0BtOGo6sdQ/dwZaBbzec5KQvi6LphnCRkJVVJxDgdAuiYcesujVmIa1EV7vNDqGp1NloIaBQR1TCOSMkcOXm0AQOiZDNQdQOgZdE4B2phKCTgm53pZCEs4PavHom9Oh1Dmxhzjv440Mr0BFGtBKMo0hwOjGTkhnsJJIToGqWmwcBcEIWsh6I5kJBmCZQzLJtFGoDEDr+9m+cPoAPz+wfufGHnuvziFBxskG8MgenA+IOeymfMP0z4lduO9OP7HvDd3EEU18ZP1qejPI92gAWfXpq2SGDxrMOHgUvgfWxxNoIZ7AkH3iB4gJ29vVgxPvCmmre38h5wgkPbLiHkJLUxyhMBiLsoGM+y9k8O2/jRviaENUOwE5gMOEhd9bAjEIpESDn4UE8SmUIJBkEKYglClYEiCGBkfBFII+nPKnjzO0jypsxCCEkGggQ+3l5gL7WOT/BB26B74hvZ6Ig/lqp5HOE0cmIDNEPWAZD9ooVwhD4oahNB8qJ44ejRR4wyIMgw+xgeF+lwSXSoruiJuT5+vd4qd2E+cBCNOxlpJIRIRhMEQlKEQk1ni8m9uedsFPC+Ybt/4EifEBFbB4k8yiYSFg3RVaG9AUpIgAiTz63kGZVGQPxj6xQ8QAf4qQ0jhuBU8J4T1kZMX5dg8+ep4gbVctvagSfx3nLhIYZiTXp9RcgzGD9MOmUdrzAPQAsIhMEDCnUwUwIQ++WZA28BnmCBndJjyBFIhGMCROCfSFjahCIEh7A5mob+Mk/HXlZ5649omaE2Z6SAnAEgLBSA+wdn71kPApKDN8NIn2B4oDO8PDhckL3eCDFcyW2bJXuvYAnU8Kn5eE8oiqahpoCgqiCaDTMMyjP3bCAqdwHqKQvyIHQlXkJGlSJZ8tfNwoc6fsDfhFVijIwSC7BA7zYDkz4wTaEHMATbt1VaBdXX2WVCXRn3UlDvPHgoqfKvl96gTnoLsO/M0h9kKyhymJPVd2jTq44XBA+eDfMIVBJEiKB/JD7emHrA+EOH0kEGBYFJTEIAd9XLD63uUks8QNR8oUmpCIQTMQ/MPrFR4kRkUJ4h7OIWXVEhVV31emRlkRlhwHUE8DwzKUQhEoT49MFEoEkGdD3wpLqJ5cijG83fPbezg85eX3yiGkpJYqoaCkiCSSKVx7u/vnO4svfsdO1ldrDrGcYnQdPDQTEHoA4zZqKohgppEV/sIdAXVHM6zl+krF5FWV9jr9iraadhBVV0/VL4IJg9ATbwwgr3JAkUAkBP8wQTtqES5FQP1aMexVd4ImA8Wr6rDUGtsJ7zkmkOTNNEPEOBJFGm3qvpJreauvwaISlrkohUVJm0REdOqMLDgma0q1rJwDLIVzAYxaUsLaFnSNCB+3ZU25XGVhqcYlw5bgLeKUEWk0oNppluJqoikqeOqjTVApqOYcMVDbaakxEiUgWTcEjSGMVsFSiLV4y9Ogw0xoQtZTYqqKEa0uwUN7kGkgMo7pmpao0NyiNowySo6bNAakMEi5o0sqtajLdQ1OTEOEg0wGEwMZ+h0OA3gquQyFJQZCgpDUdIBDb5pCSBxzqvQiaoQiIOPZ3yUaHnXnD7PJ0uoyLFJNKaDRJEv1xcLJQHXrMUBxnEJjHUMHIV3rwXfQT0/coNicYEISazRmJPhzu7pKhhDdGr9K12wIZEPP2HY9iBB20Ia1CqklU1vTa+g65bDAZDUtcsFvPZcJW40VKNYPfzMsywjCoMygszK/j1dKZuBPeVUAHZInXVUHCi77sZtsR/y98lsbGenvT6QiOTQoIlItmostzdzLxp6hHiS4hlirMzzlQp0lLckh9PwN2jiFV88UaV3lyRfz2wgxfbdflIHJo3ThtXl3YxKJBiq+s6Ot4ubX1TXS+8jrpzl/GBt0E4g5DqqNIozv7Ad9a027oR1dEj1Km7K3K7/Vera2yI35eU6369FVuloENkkVHNY93pWrQJjNMGNNUxJGc5h573KormtDqeGeFk4nkglrzhKQnTddqrSvWb70RUDbZZqFtcHX/IkX0AJaYuBkUWXZMqiM1qIYQIVVKIJi711XQZoWkhCVHOTVibo42JCq9N/xuK2a3XZ5FzfOtBg+I534awKzDxqpOZEIQsLaBGl7FHV+V0ucYu9Rad6Ojovyuadeejz4ddxmaK7VTq7brNLVitG0AazZun4jmsvx6v0FcT2Tdgprc1mLWazqDVmtyhLx3ovNSuts6nLHvchp9R3mK+JKzTDTmpdX6Jw2822RS9zE8PdlrFgda30lrC994yKm3aGeNQQILNQs3o140eXU6p43DnWw7RfS9M664ZrzqaGJJjq4KVh3eVy8o0I75vvSzxH48PFZ42hmXROcLmteXrYaRIY3rlHh2mnk0S9uwuHnRIZNazYcY1u2hFQNNc0QvmCKJOJD7RaCL5OZUAykRbamBGxO+UcPSqmvA3uBGzaKIHxyOcWXTbqkd9qmGxSx0VpUHqlrMtp1W06E145j3rnN6rdaVmuHfXPMrK2qDi7j2jrbJ0MzyPqV9KdXyHpJinm+eYVTFVNUeTwhx1y4DDgW04u/AbtzweKagbg2CGoW7kKDCti7Y1sKQ0DO5S4AP7QUFCwgh+PE+4YZchAixxlEYq+XGecPYbpM/dqBBIsgRXuTgHTvUVM7IJxHkRKGAaAoF19if33w7SMkrF/SoB6yaEaKyPQEJvg9nVNM7Ima0KxMA/XCjVDVB6ePj4csNeKYnrSzWere2Nfj85Z8ryoaSO2McIdPv5b8XKXjLMDarZXO74tUpHrNLworNj7I6Wpm9aeGrj5+pDrj2u0RGNqJK435fZZktTFRJ3q4dIaVV7tZtTHp1fOTejnjMfjuVV9MrlCEiCHx8/D5zeJK0vTF7YSx2YTi2GofnsPcp2oG1K7013c6rfVHC6bcKbP6KSMeHesOfECB19gb9fQPQ+ZKu7CocxXQiJoh9yvrBT1E9TAmwDyDtAHVMuWBCGo34+PtADzA18Q/D16IJ1IgYSbkNg1U5CBcVRIRQoPM+6EgDJAKQ6SPr2G7Aomp3gQf6c/ohcD0pK9vBATj4+bUo5SECrF5KCSuY4ReTcEAX5j9qaAwPSIfKD9TzypVqd6HPClAp9PjMlMfg35aeT3jOtebYKnLP/ITD/W66ur89u1BvQZEDPnPEe9cJQ35Jy9VbBDeCporz+/iA3O/7ASW7nHxU3DIMSLCMgQVJDASpSRKUNCMxNVTTEMQVQQRQFc2Q0ZORFFTVBTEBGSuTEpM0K0DJUihQoQQFLEKyTUKAaNWn2cADhdxH5/nlgIn5RDsn1yfs+7Q0ZCZYGUi56L/KfmlBERLDRQwERMiREJA9sceegCQCPTx9wo/C0I6X4m4WT1X4AOzeVYl9M9MF3OePZmaeO2nHB5b4ClKGjGXFgboYfwxhFEyiQgSkeWy1Q2qriQt3JImpQNbjTFSKVCpFoOBB35NG1wDDvx1bW7O2u6s6OmoUG4SBaWzhquiB6K7pZsnTlhFi5XzIPG5gfQPw5IQSFhB7/N30ajyHbqODzXVxyz3VMBxRkGTFJMi0IEGaCAYMSDY8gTVkMVRKqYMVUalQQNDaqKCqKpbOhul7IJLLeOpm8fUOg9vJg8Bg0DDIezvjxQvP0DYSmJOxRJLy8zI05X6f8q/ngfD1OwwSQkdUjzqd2ViMbq5ZCsVU1eFx+L994KJGNVuMjR6LU0ql5TqUxWyDZT0b9273thsdWQgokmNJtpuqLbVURC1rRUStFRHQh0JA9vNV4vCKSQdF9Ikiwxj3G/urFkgyngF0FwLCNgU64fgcGEKSZNCziacNn5RUdNVagsE8HMSKa1ExIptdVJEJZA4Bvd/24CR4JlftePRUE0NAgM8Ng1nWmEgQfDZkNUQ0a+i05U5ZI9gewJRZ8IRXE6HKpwKHj6wURfQJ5R8wyhUMwSA93s8unljGB98T6e/XTBMSgzWluYXLkv2eJD381reTAXdpt5CfZP2hVVfUQU3XcKAEFBnThQ5vIB3tCigI05C3wp1qGZSdWv1h4bwTYPd9xF+qHwA+GdxYagG6BgTSHVMAncAdgXnO2x503J0o3Ct9sshoGFS6lIYPz5RaP1s2STdqt5wWhjVEMKSMM02arMOPaHXodhhXfsdmoHjMS2WSlPL8OSweH8eBLsYPA8vHrNEX1olRUaiskiQKFSEIYIgYUmegDBjgauBx683MIh1gg3BDYpyBKqJKWnNdj6snGwHIA4hgQSTCXYD4tfl5eCDpVAMkPKeM4h6O851xTcpdC12PlTuWBi935oDPb5np7HiJMCWzDMZqF9YgeQ8+g6Kijz9CfKlKS0REhEpMokTKQfWgDJGhGlCaiSwwzJwYHB8z5fn415QB9B+4GZtBiDvEAiRgWXH2arIVRDf3jIeiA+HZgFgPtwUD9d9XqQT1VIwcSE9gHuRmZgq6Y+NwC93TKu+RBxAHIeE7L48c+Pvr+MqoFgAZRkLsTjQUMjIXJcgb1AchMEQbdrRlBvEM50onTFXiTpUihmsQtS8BSvfAiqUBAQOduytBbxJ0wpBVMphAMiZigkGmQiVFLRbQkqIFqCtmn4T92xcwY3xhQeIzmY5wCMhBYL9apZ1DnKhRRkLyes/meLlPOZflTlIKl0AMHCKgIpPvnvxAJAIdQ8e9+1lT5Tzyh7+GKnpALnNo+oIBelw+RRR0IeyfiUxw2AEEGENy+PExjIhLm7YF4rANEAxgTJ2tfbEbdPDz/Jz9ifDMZaXn56oPEFVSj5Elaha1zQre1eY4POiaeyZuRnBKqEguyGlRtqpVsqp8oexT4iVPYJ8lEL9/6Z7ahKaKGqmJFnAb/dsY9NbpInBVAyBI9fWayBIMYgERRXTGxSnCpWgKKocIKwhywJVyichmyLAyMI9wH4p08HcB2sUyO5gJIulP5qDzw60kukAhLrBv27A/7zkw/3rL4bCgmfP6TqkfUVP1QPjAPqcJBMQKH4uhGmgocdlO9TPhVRTxMkjrCmrNIHzlQ1BNE8UAqwPlX6nvRGwk3ypVJEUARNLSRE+CJcOmMOM3KxcrGQU+IuF+E72SLIucIBiXOoSG+Bf3di73JVAmrkQ6PaMbuhemXOir6wbA26VhEIRk938BsTpgSgKMKMcsjCyFChHMRZh+OPPpx8WHL93j43yy93yEnWsJ3LAWxwTtEPGXeaFgjpHfsp+geWQU8t7ss8yKzPLg9cfZ92FzkUX6mX3aL4wMsdIshIQj8DmH0etFn9AxguHtQZFggxibqQo+2qvUeW2H1saRsq6rDGcIbzhpCRtimEddziGAxOBdXUMSJD1B+B8mZQhmf2NSSTw9OQF285foOAujISiO5N0BPYOE0yMYaECggyGHrD54NsR4IeUIgCM4go3gyS2iT8VWZIRwkCKzx4ZBOim5NQ+v2AcQwb9jl6ypL+6ThoCugZ1I9Zw20TIn6/TuV3qCzp5MFBgAAQHxeWwHbIle1E5odky5qlyeTxOOFz/Rnv91TvKYVRJ7/tsvEnLNticnCZ0zdKLMMgruv6/Xfoj6PzMcng2WhzsTTOtiHap6mJ1PL6GQminCkZTpBOTlTsdgKkUshDZZi1C71+dEgHXZ34gu8fOkO+J54ZAxDG5UUaA+gR94FQ6cv059ZFNfZzFgISIHfsGEHscBXp4Ps4CfPpCZWkiaceANRZE74JuJIDLbNBOlEiUUFADDDhrgZxiZuIVTVFCVS8Q0mmmFbYM+UUWQLkiVlKDAUEV5m6TpYXokL69g5PoUnS6e+tWnJSH2MYNIIoJaac74YGg/JX9u8S39cO5eYh2fAj0XhTrdHuly8VfZJkPsa+4BP2Oh8D5xFSmWSDJFLQhSpkhRQBkNVSUA0EypZLkDEpwxD2KGkJ6fCGSqxAquAYQCYTxyWOmsF0IuDdvpk4hGnnkVNfWWOwMS0U67ej7JvrAOgD48goCHBB14c+Zu3Fiicd4G8QtA/egBID5gkF5loiGCT3AZgR/wAAWvX+Il0qFWdKQTV/tjtUkLeURU8NP7OM0aCtabRSuLLqEuiUQow8466oK09XUIgMxiJeWRosdgYeC2dpYwl6MaSTBmJJlu6VwY2KYnXeLchyEi1kxWy1TINldMGEweNlFxJOugcxYdNM4qDLg7AgU4ZgjEAK0BTJs1HJZZADWjGlJsxzFXTZD9oxxDf3pd6hiEyWZ0PBpG5WAiAcbxYQJi+AjnQXgNxNRk4DWGBFGjIpgN2BWsNaDu+uvrsgGssuA41FHZIhSvQ4cY4KOrEDKMEMNCUg+4cM5Itk5j0pRENBcUykVRQh0OY05zh0JiDUwMgCCiEKqucEAwgDZDEwINA26DhLCEA7LDCJoUIZyuGnBCVpYXcXYlQUhCBkYoZZGGYtCnPxqOCE4ITwSnDAGOAM9oqQCopk6Q0eE2+Tg1jv5ndMcC/gykN0NPCLgSCneiFCFQ4AlDZTQpT0AWhwdAMfAcNRpTLqAajMqcAdMEpdOVN0ggpNV4JlHqZyrHL28pXVppJCZANdHXblT5IG6Bae3TQraJywDQRP8Ip4Pw1+OJo1mJ7z+eDIhJJCLrKKdiaI0oHKJ8jDQEwUfVJA0CQnk/RvASJGBgLEBEsUPMUfibkTXKCQKRmNBoA0Ex64d5VNQqEhWk8mdh2CUhh0dReX+AFt1DWO9L2KyLQkeyR9z8P9J/lDUT0KfEv55V78ZROVVlWMFFR9yYqgw+hvJ/kgwgPB+x4AifAP3ve/GBKrCJQpMsiATF8PrGhI9ov9wD93zT9JIIWN0Jhik0M2kjVAJB5hH4/yoRBkTLqQfb2tCARD2tmxRYRFjEgEAVHhD2ff7m8hiTqKUT34pTD804h5h4QsdkoG7iBK6x5ySBCUMIQSJBEsNAN8gHv9V/EZVFH0NwcIkD1B/dMR+dYgG8uDzkg5URIkSlUUSRVIlNCFUBCMlCU00B8akRV1AcDAYGQPgR/kyP11tRde6guKmIHWFkktq5Cw2ShDmBrhNvUDkfeP646baIciAGTn6iIqSISiJR14IjQwZ0qCZzOdgE3bBTza3fe4TaQiXpqQzudlKijZ1E0fs3P2bAa6w89VptkWEYMKIUwLVIJD4xv8nQKAP6tVEkBkOIykhCrA8YIeMUrUKUgG5/hj9MceQHh6JywpGO3q5iejCIwFgSBAffEpYAte268MreHNyiOMXVFLoSCSIoSP0QUqEgDUG0RTOqcOUHKW4+jNs+LjXumI4yPdXd2QrMdAevEjJD5UDWSEJ7iUkYCyCnTkGoH7xHAOXwUE1QP009VOmJqWoQnmpYAcHg19JYF+ym59OEDKabfa7/CMYkfCQKSJ2aLWOaS0UB08wXMC8YW8Jnkn53uYPYTbBRFREP4Pb7TswvgyGqAehlFUvol0LTTyjKrjCfXWafQuLTqE9dQSyip8hq5yZvg2MLg2iFld/MadRtCEynF3gjSHZF4qm7eG/tj3d2bvPNYzF6wc40HPH7XHqX1euRs0JQ2bweXFUcBQ5j6VRR+ADv4Q9QLawFQTglgUMq8nF07YHU9ajqHFcerKy2zcuWS5XE4+ESrMwOQYqh4AeBvRE8D+mECUhIJIgn1co/FKZAoeoSwD4S1gzxsdkijkeAdeygqOoHPQNdQTLiBzInidd8kcCYncJnuznUIcdRa1g0Pk8gOeN08cPXMH0dClKApKUiJkK9cZCFKjQBQNIhQhEFAwwUxExJSVMQ0NAeiDKgoSiWchDAJDFJMCKg79q9pz9EinYOoJ700h8d3OqQSFmOCh0YQdygxU2JO7+7OhrKefoDjGhMlpHB9YRsUaZObu7u57bP1sPl9AI1nU5hc6tD9tlEB9s320E1jrO7qAcwIivdLuRDDHLH4I+HOONTMvCG9gWEZvJaORkxEFgHutjcwoosw6jfOCCvikwHt9NymhAeO6w0lRkfL9UDqqeuwZdda586ModDS20wda7uwQ/OUIQIBDmn4VDcDe8Wp1BSIUUN/gQDKhkTEg9oY0pCGqkoeEhYkdCBOr2Ugk7o7ulDcKXp5TiVKPCbB5Tge6G3QCCunSfiJaEswaRGgKiiKKFA9sjxSkh8DCaaQi0hVRmBSjgwROEkOYDLJJKTFGdFQx8ndH1faBT9M9x2J1AvUd6jv4SAgnEYhAiN1QgXIHpQYeUJF5d3d9VY2LrEuZjxBLJPl+O4kswdoan3HnEs/Lp3iR9+dvuyT3IKiNKuHMfjdcf0ni0VFZeSmSTEPVOW0KY00vMYGkHngaYifJ096yaCWBvMpHTfUjJrKLSbgoQoiLgiaUsR8LGs1OISN4ht6J9nuRh2ez9mNJpEcpROJ7WzRdtaf4L51XLzS0kjeqRW9zPbrLffGlRLVSuJUlVjWuEh7mgQZjLCUjK2dSlZhpIVjEQlTqGwvEjTrvDqdqbbU1BTZzvNCwzjGI7toWumGx+LvPCprmntCGQtOMzMt3E/FkJmLT6V46xbn34ZnFx2XBtEeo93kostWlp34uQzak4rleTOr2edrcixHBat7ekXYh3Po86xd55+LnhaMPPKkxxJKnfiYyPNNK1TqwzKsVJD5l3de9DpLSsiTF7qLvpeDeBPhIZE2aHNCgcrLokkaqjy9ZrR6il7UBhciL3KrF4ra6mAi4JCXe4ZM4OOcYlDJu4Emt4HWAQEYEAmpOG22cKESFZrFDbHDiQsieLbQJFMBWmzt+2Z5WDoumUlEaLR7Kq8kZdPNXVERYmgbLv4MgGWTHctpDhcGKQuD+ZRFQqxr1Zq8UaEtt1UFRZGJQQ0Mb3j8WCla+crXFVjFYxT2dyAdDqFJmAh4ulBbYFawzRQhtOQwBMl0WYp0UFFU2gEiGSAyaQJlaaHh8XDzZuYBtXE0DnOAbBbYRxxgQbumpujJIcqQN/nCfBOEXuqtAp15RAhm3p7gobjzA0PSyQUlBRUTMwlCwUDKEClTLRq4+P0BlOnXMoopnROn1cR/qTYPI0Hp2jksmMp+pVIcOgnOayDI91UtBQNDmjcB0Q22RP2VGIPUAzJGHHl9F2mp4z0KKnC9PZcHT3g8SlJTEqQU+kB6e3UOPXfAhHTDjcKR3HKYMxCyHdN1zIdkscEglRpIkoOIclyDE4IxQiChIsQMCDIQMCCxi8U3GoU0fTQOblEK3hbDus+ATWami9gluyG7eYtMcomT2lQU4kSRWRyWLyBJCqyRyM3Q/Xto9F5TM2cZN9gEqkwFoUiEZTPbiZmc+6ODBPe0wBfBgHAjo/n3N6y7kVHqoPwIT7KQXFyKE/EceH69X4+BpaXWha9ahnJdfGF7y7pemKVgdlUiKWQoKy/bGPqo4uDfUu2zXDbGb9DhjEU0YR0qRsv76DPoLoPLlOKIKK612zF6Mwu0FhXUK4KMdMamsmd91CaYqAig5koMokaeJyXISuJeICtIOGppHIAmMgKMzCssmoqot3Oe2IdIeKS1rQzlBXMmhbrjQ9A8pVcdFp9EyF0Ercob0SFjq444RRsb2WMNU6AN4gQgk0PWaSUWCDHFV71K1FWtEDC1hEqPXGHenaDSLtxJV3p0YZvJomRzwrSN5ikVVbTkdVFURURtJSNpoixnTXC6PTMzMhC6FwaSNbiG+TjxUmkLjSkrShUk8AWQRQmQGQTDZDyZu0qeUhu4JeMMJuhicN0zHhiDLEKAbTMjSOJyHpFxy70jveUc98Mg6NhPL3s2LgwmO5JviYZYwFUSSztjRwXTei0I8Ip7bBvvJtjMsrFG0IbsADlNaNYC0y1IIwQDpodAJ4OIN7GQvRD/WhiCWVglVoAkkGqZp5gs6fhGVfbA4i4uRICYKHsy9OQxDy8tXRGZeisGh1FoTUDFLkSxZogXoQIMPNPoDt8/yhy1AQhe3DCSqCmZJO6dg7iB6VZKZrDHyV1YwwwrI6jnGBu6W3HGFxG1tlhxuzq40gaekyek+hqGAFohQYVSYBT3WADtFS9EWKJPkEr8AGhgoQDDIYebwkS54FMJKCSh9fkfFoepkF3nilK9FE64DDfHqDrPrhfVTHWB+WCCiTSckXCAfhhQPNQ+AIZiqX9FT3/Q2CEtlFBEa1szYZAOGU/F8f1TeHKCHNKRPB9E4HFK+/L3k3ypWdEOoE59wQnQqJ3nWPqnOMRoxJyiMJpStghNjcNM1KJmCwzDE1MN6nEFZTBk1lMj0iDqcJzyG8wGv1h0B4vrXZp5wwYaN4Z0ybTUYBGKijcG+QkIEAvBlZwEbCjjgodXAPAZvjm/nlF0kBuIm53BtMibN1G6tUavu1XVwdftDkit+BTaUwqqMMLEYGUNFIEqQxjBUx1yMvjih3MuVZzg9YZDjOK7ZxPerZljSqnTdMe3iJYqqqBIRVF1YI7tiIKtXbU1lxnHNn5ANjeMQSAezzPoAR1UNyZXRI9bBOBFg1qCOwnnCJzXTkb+fxq063WKNNPfnTGNL1tzRy9FDDj4ajmQqMohUf8tF3SEKpoqiQggZmijMMMskacqGKwkyQiIxQzEAwhB0E//UETIBIRJJERVEA0EwkCQFmDBiqZPtANGqVNPvH6gjk8A1flyFAKFEIALhHuccEet/t4G6pgyzDQ0RRIY2PcA9x7fgffA+uZ9E/PZ2TW3EKjauvzl6XR8nQ3Klz0OXergTChyIGU0ITflwneaIHmm7uZpyhML3/fEpMdxfB5REDQravmJVFwfpx71V4z9z1vYPex3/ouCiC9UMEbZi3FvAkE0+c61cu4QjBkEZASQEug/lgWJ4HThaxivy9ehaBcQ6J0QwodDJnUgrQxIRYvuQpkwDFkxDAn5jCCZGBk79u+3gc64p0Aye4gGqB9nGiKkt86PCOAOPIOCB6DtF5qbMVIFMTAS5wpwenfs6zThn/L4oducVzjwkHpDllpStxeqKrgGXAxD6V0oFhdWAfltKRLIYEq1LSTDJGlmPl5JaGZxZnMSKi2EgwkCRuAZj4VQ6TEWpsH45jXbJ+mDnGPxYduwwgCzTcrOYqQkj+pZTIv77/tKB+bK9FLVbrX9f+7/M2Hp6Nv2bhR2Hd3ZkkikSdB+7JNTFXDty61rDMfk0h0vszlO/oBMsdSQOS6KH5gUmIfWICKqKqGYJL5sQMBmhmQKLt2A+dG6Pjt9V0KKibBOz3+tQ0XnB6X6uYG8SfrRRSkIRRQQ0lFEBDK4SqH5vp/Q1ftVb9OTot/gn4eKkBPbkz1111aH0XA7LKopIoAopRPGOEGm6cscBZwdjdmjauKR2CBqYtXNGlTpr+Ra/WZlh5SWlzT2tNG1nSYGGIqFhafhF/ra71SDx3y+d4odqqV9qVVFgXSciJJkv0dxrH2b6qu6RQFGeWIg8jCqehMQrGAkGDcUOUl6wGJCYHmCp+y+AQiUZYCbZS6CzcFGbNJCVohVTNYxBDumoHDg+rmHlp17LdWNK3+Uj4FSB7jtcm+ySTHp3DLVGOwmQm9gJSSXl2TIW12C0z3aBri4SiatoLQ1RATRYJ6FdxVZ+JTLirIoatgo70kxoFFWpSpGj61ys06JKcab4h0YcJIIbFKUYF/jd7fGeZhYq2kaEV9qO0eOVR7DPvqro5hUkWm3YNywzjy5wnmK841Ithse8dCy44gMfx2kagdY9Mn8kH8wDzNIlDEkyF/FZECQA92BQDBnmo3fkpv9aiuqtvjpvxW/VcbonuxLov68+Kynp9at6PkzVhHHJDx+Sk9yXzfgerxc/6jP7Ci/epBBFKP7yL+ifiNz978+9CfP1e3bX472Pr8R/XlLAyoWj3P7OlqVpe1KYr9H15D4NsEKrgEgFl8wuBJkftZowvYt/HYR+D8CuW5EETlx+AuJEdcbOBQ0HznMCImqpCaBZtqlE5kCk46IqO3EqwtEX7xVzjk31UrNyKqu40rvRoUWzn9zC1vUHgTCqclzrAru6pFszsQ+qki4xXZ3tbQhU7PyzOu2mN7PjxqovoeBUDHA/q/r/Of1f9P7enX8G+3Idg+4RJaH//fo8Ph4626FgSQQiAUllM1Cw6yseSqQNEvGn33ks5APpGPK1MdA6uK1NALzogNaew3LR2xb3qj8P2uDpBprVHVRIgAgSnrn26/om5Ie45Y5Zojna0TrTWJmCOF6Sr5HOt3rmz3s+/ziSH3VQEiusEon3EWPoaySWwy//F3JFOFCQ7ZH02AA==
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: topology
    app.kubernetes.io/instance: shop-dev-shop-east
    app.kubernetes.io/managed-by: pulumi
    app.kubernetes.io/name: rabbitmq
    app.kubernetes.io/part-of: shop
  name: rabbitmq-reconcile
  namespace: rabbitmq
