-module(warren_replication_faults_tests).

-include_lib("eunit/include/eunit.hrl").

-export([log/2]).

log(#{msg := {Format, Arguments}}, #{config := Test}) ->
    Test ! {line, lists:flatten(io_lib:format(Format, Arguments))}.

a_failure_is_logged_once_with_its_reason_and_without_its_arguments_test() ->
    ok = logger:set_primary_config(level, info),
    ok = logger:add_handler(?MODULE, ?MODULE, #{config => self()}),
    Stack = [{lists, last, [<<"a body">>], []}, {warren_made_up, read, 1, []}],
    Fail = fun() -> warren_replication_faults:fall_back(unreadable, no_leader, Stack) end,
    ?assertEqual([unreadable, unreadable], [Fail(), Fail()]),
    ok = logger:remove_handler(?MODULE),
    {messages, Messages} = process_info(self(), messages),
    ?assertEqual(["warren_replication: goes on after a failure in [{lists,last},{warren_made_up,read}]: "
                  "no_leader"], [Line || {line, Line} <- Messages]).
