-module(warren_dns_zone_tests).

-include_lib("eunit/include/eunit.hrl").

-export([files/1]).

%% What is declared for east (the primary) and west, in a new directory, and one for what is served.
files(Name) ->
    Directory = filename:join([".", Name, "declared"]),
    Served = filename:join([".", Name, "served"]),
    ok = filelib:ensure_path(Directory),
    ok = filelib:ensure_path(Served),
    Region = fun(Region) -> #{url => <<"https://", Region/binary, ":1/primary">>, name => Region} end,
    Declared = #{primary => <<"east">>,
                 regions => #{Name_ => Region(Name_) || Name_ <- [<<"east">>, <<"west">>]}},
    ok = file:write_file(filename:join(Directory, "regions.json"), json:encode(Declared)),
    [ok = file:write_file(filename:join(Directory, "zone." ++ Of), "to " ++ Of) || Of <- ["east", "west"]],
    {Directory, Served}.

declared_test() ->
    {Directory, _} = files("declared"),
    ?assertEqual(#{primary => <<"east">>,
                   regions => #{<<"east">> => #{url => "https://east:1/primary", name => "east"},
                                <<"west">> => #{url => "https://west:1/primary", name => "west"}}},
                 warren_dns_zone:read_declared(Directory)).

served_test() ->
    {Directory, Served} = files("changed"),
    Declared = warren_dns_zone:read_declared(Directory),
    Zone = fun() -> file:read_file(filename:join(Served, "zone")) end,
    ?assertEqual(<<"east">>, warren_dns_zone:read_current_region(Served, Declared)),
    ?assert(warren_dns_zone:serve_zone(<<"west">>, Directory, Served)),
    ?assertEqual({ok, <<"to west">>}, Zone()),
    ?assertEqual(<<"west">>, warren_dns_zone:read_current_region(Served, Declared)),
    ?assertNot(warren_dns_zone:serve_zone(<<"west">>, Directory, Served)),
    %% The declared zone has another text for the same region: an address is a new one.
    ok = file:write_file(filename:join(Directory, "zone.west"), "to west, anew"),
    ?assert(warren_dns_zone:serve_zone(<<"west">>, Directory, Served)),
    ?assertEqual({ok, <<"to west, anew">>}, Zone()),
    ?assertEqual([], filelib:wildcard(filename:join(Served, "*.new"))).

undeclared_region_loses_the_name_test() ->
    {Directory, Served} = files("gone"),
    Declared = warren_dns_zone:read_declared(Directory),
    ok = file:write_file(filename:join(Served, "region"), "north"),
    ?assertEqual(<<"east">>, warren_dns_zone:read_current_region(Served, Declared)).
