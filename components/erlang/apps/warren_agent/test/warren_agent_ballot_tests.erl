-module(warren_agent_ballot_tests).

-include_lib("eunit/include/eunit.hrl").

a_stored_ballot_is_read_as_it_was_test() ->
    Ballot = #{epoch => 2, armed => true, leased => 1, vote => #{epoch => 2, for => <<"west">>},
               grant => #{holder => <<"west">>, epoch => 2, clock => 7, ms => 10_000, healthy => false},
               complete => #{epoch => 2, clock => 5},
               elected => #{epoch => 2, from => <<"east">>, to => <<"west">>, votes => [<<"west">>],
                            lag_ms => 0, at => 9}},
    ?assertEqual({ok, Ballot}, warren_agent_ballot:decode(warren_agent_ballot:encode(Ballot))).

a_ballot_of_another_version_is_not_taken_for_an_empty_one_test() ->
    ?assertEqual([error, error], [warren_agent_ballot:decode(Text) || Text <- [<<"{\"v\":2}">>, <<"{">>]]).

fields_of_another_form_are_dropped_from_a_statement_test() ->
    Told = #{<<"epoch">> => -1, <<"prevote">> => 1, <<"vote">> => #{<<"epoch">> => 2},
             <<"grant">> => [], <<"released">> => 1 bsl 60, <<"new">> => true},
    ?assertEqual(warren_agent_ballot:parse_statement(#{}), warren_agent_ballot:parse_statement(Told)).

nothing_is_paused_without_a_readable_parameter_test() ->
    ?assertMatch([#{paused := false}, #{paused := false}, #{paused := true, serial := 3}],
                 [warren_agent_ballot:decode_pause(Text)
                  || Text <- [not_found, <<"[]">>, <<"{\"serial\":3,\"paused\":true,\"by\":\"a@b\"}">>]]).
