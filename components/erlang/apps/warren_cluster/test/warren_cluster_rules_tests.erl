-module(warren_cluster_rules_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_cluster_rules, [describe_risks/2, describe_stranded/2, plan_growth/3, plan_replacements/3]).

name_brokers(Letters) -> [<<Letter>> || Letter <- Letters].

build_queue(On) ->
    #{vhost => <<"shop">>, name => <<"work">>, type => quorum, size => 0,
      members => name_brokers(On), synced => name_brokers(On)}.

build_survey(Queues) ->
    #{members => name_brokers("abcde"), running => maps:from_keys(name_brokers("abcde"), <<"4.3.6">>),
      drained => [], alarms => [], queues => Queues}.

list_targets(Changes) -> [Letter || {_, <<Letter>>} <- Changes].

grow(Queues, Onto, Least) -> list_targets(plan_growth(build_survey(Queues), name_brokers(Onto), Least)).

replace(On) -> list_targets(plan_replacements(build_survey([build_queue(On)]), <<"e">>, name_brokers("abc"))).

new_members_are_spread_test() ->
    ?assertEqual("bcbc", grow(lists:duplicate(4, build_queue("a")), "abc", 3)).

a_queue_keeps_the_size_that_it_asks_for_test() ->
    Queue = build_queue("a"),
    ?assertEqual("", grow([Queue#{size := 1}, Queue#{type := classic}], "abc", 3)).

an_even_number_of_members_lacks_one_test() ->
    ?assertEqual("e", grow([build_queue("abcd"), build_queue("abc")], "abcde", 3)).

members_on_brokers_of_an_autoscaler_count_test() -> ?assertEqual("", grow([build_queue("cde")], "abc", 3)).

a_leaving_member_is_replaced_once_test() ->
    ?assertEqual(["c", "", "a", "", ""], [replace(On) || On <- ["abe", "abce", "e", "ae", "abd"]]).

each_risk_is_named_test() ->
    Queue = build_queue("cde"),
    Well = build_survey([Queue]),
    [?assertEqual(Risks, describe_risks(maps:merge(Well, Change), name_brokers("c")))
     || {Change, Risks} <- [{#{}, []},
                            {#{alarms => [[<<"b">>, <<"disk">>]]}, [<<"b has a disk alarm">>]},
                            {#{drained => [<<"c">>]}, [<<"c is in maintenance mode">>]},
                            {#{members => [<<"a">>]}, [<<"c is not a member of the cluster">>]},
                            {#{running => #{}}, [<<"the cluster has no quorum">>, <<"c is not running">>]},
                            {#{queues => [Queue#{synced := [<<"d">>]}]},
                             [<<"shop/work is not in sync on c">>, <<"shop/work has no quorum">>]}]].

only_classic_queues_of_leaving_brokers_are_stranded_test() ->
    Queues = [build_queue("e") | [(build_queue(On))#{type := classic} || On <- ["a", "e"]]],
    ?assertEqual([<<"classic queue shop/work is only on e">>],
                 describe_stranded(build_survey(Queues), [<<"e">>])).
