-module(warren_copies_topology_tests).

-include_lib("eunit/include/eunit.hrl").

-import(warren_topology_fake_objects, [queue/1, policy/4, layout/1, json/1]).

-define(COPY, <<"warren.copy.east.orders">>).
-define(NOW, 1000).

deadline(Name, Keys, Fences, Kept) ->
    Layout = layout(#{queues => [queue(Name)], policies => [policy(p, '.*', 1, Keys)]}),
    Document = json(#{global_parameters => [#{name => warren_fence, value => Fence} || Fence <- Fences]}),
    warren_copies_topology:deadline(Layout, Name, Document, Kept, ?NOW).

only_the_copy_of_a_region_that_never_served_goes_at_once_test_() ->
    [?_assertEqual(Time, deadline(?COPY, #{'max-age' => '60s'}, Fences, #{}))
     || {Fences, Time} <- [{[#{primary => west, epoch => 1}], ?NOW},
                           {[#{primary => west, epoch => 2}], ?NOW + 60},
                           {[#{primary => east, epoch => 1}], ?NOW + 60}, {[], ?NOW + 60},
                           {[#{taken => #{}, epoch => 1}], ?NOW + 60}]].

a_later_run_does_not_move_the_deadline_test() ->
    Kept = #{<<"/api/queues/v/", ?COPY/binary>> => warren_topology_kept:encode_reason({until, 7})},
    ?assertEqual(7, deadline(?COPY, #{'max-age' => '60s'}, [], Kept)).

other_streams_and_copies_without_an_age_never_expire_test_() ->
    [?_assertEqual(never, deadline(<<"events">>, #{'max-age' => '60s'}, [], #{})),
     ?_assertEqual(never, deadline(?COPY, #{}, [], #{}))].
