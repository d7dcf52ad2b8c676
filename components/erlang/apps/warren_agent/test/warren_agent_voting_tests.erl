%% Voters in simulated time, with the decisions of the real modules.
-module(warren_agent_voting_tests).

-include_lib("eunit/include/eunit.hrl").

-define(STEP, 250).
-define(LEASE, 10_000).
-define(MAX_STALL, 60_000).
-define(HOLD_DOWN, 200_000).
-define(EAST, <<"east">>).
-define(WEST, <<"west">>).
-define(WITNESS, <<"witness">>).

%% rate: of the region's clock, against true time. deadline: of its brokers, by that clock.
%% busy: its brokers answer the agent too late. starved: it can't store its ballot.
new(Members, Voters) ->
    #{time => 0, members => Members, network => [], blocked => [], frozen => [], stalled => [],
      alarmed => [], busy => [], starved => [], noisy => false, winners => #{1 => ?EAST},
      regions => #{Name => #{role => {1, ?EAST}, ballot => warren_agent_ballot:new(), heard => #{},
                             deadline => -1, lowest => 0, memory => warren_agent_voting:new_memory(),
                             rate => 0.98 + 0.04 * rand:uniform()}
                   || Name <- Voters}}.

settled() -> settled([?EAST, ?WEST], [?EAST, ?WEST, ?WITNESS]).

settled(Members, Voters) ->
    _ = rand:export_seed() =/= undefined orelse rand:seed(exsss, 1),
    run(40_000, new(Members, Voters)).

clock(#{rate := Rate}, #{time := Time}) -> round(Time * Rate).

list_open(#{regions := Regions} = World) ->
    [Name || Name := #{deadline := Deadline} = Region <- Regions, clock(Region, World) < Deadline].

role(Name, #{regions := Regions}) -> map_get(role, map_get(Name, Regions)).

cut(Name, #{regions := Regions} = World) ->
    World#{blocked := [Pair || Other := _ <- Regions, Pair <- [{Name, Other}, {Other, Name}]]}.

run(Left, World) when Left =< 0 -> World;
run(Left, #{time := Time, regions := Regions, frozen := Frozen} = World) ->
    Turn = fun(Name, #{starved := Starved} = Before) ->
                   case lists:member(Name, Starved) of
                       true -> send_only_role(Name, Before);
                       false -> take_turn(Name, Before)
                   end
           end,
    Next = lists:foldl(Turn, deliver(World#{time := Time + ?STEP}), maps:keys(Regions) -- Frozen),
    ?assertMatch(Open when length(Open) =< 1, list_open(Next)),
    run(Left - ?STEP, Next).

%% A late message replaces a later one, which the agents' links do not even allow.
deliver(#{time := Time, network := Network, regions := Regions} = World) ->
    {Due, Later} = lists:partition(fun({At, _, _, _}) -> At =< Time end, Network),
    Receive = fun({_, From, To, {Role, Told}}, All) ->
                      #{To := #{role := Own, heard := Heard} = Region} = All,
                      All#{To := Region#{role := max(Own, Role), heard := Heard#{From => {Time, Told}}}}
              end,
    World#{network := Later, regions := lists:foldl(Receive, Regions, Due)}.

send_only_role(Name, #{network := Network} = World) ->
    Message = {role(Name, World), #{open => lists:member(Name, list_open(World))}},
    World#{network := send(Name, Message, World) ++ Network}.

take_turn(Name, #{regions := Regions, winners := Winners, network := Network} = World) ->
    #{Name := #{ballot := Stored, memory := Memory} = Region} = Regions,
    View = view(Name, Region, World),
    {Ballot, Next, Actions} = warren_agent_voting:advance(Stored, Memory, View),
    #{role := {Epoch, Primary} = Role, memory := Released} = Acted =
        release(Name, lists:foldl(fun act/2, Region#{ballot := Ballot, memory := Next}, Actions)),
    ?assertEqual(Primary, maps:get(Epoch, Winners, Primary)),
    Statement = warren_agent_voting:build_statement(Ballot, Released, View),
    Told = Statement#{open => map_get(open, View)},
    World#{regions := Regions#{Name := Acted}, winners := Winners#{Epoch => Primary},
           network := send(Name, {Role, Told}, World) ++ Network}.

view(Name, #{role := {_, Primary} = Role, heard := Heard, memory := Memory} = Region,
     #{time := Time, members := Members, regions := Regions} = World) ->
    [Stalled, Alarm, Busy] = [lists:member(Name, map_get(Key, World)) || Key <- [stalled, alarmed, busy]],
    Now = clock(Region, World),
    Open = lists:member(Name, list_open(World)),
    View = #{region => Name, members => Members, role => Role, open => Open, now => Now, wall => Time,
             synchronous => maps:get(synchronous, World, off), alarm => Alarm,
             pause => #{serial => 0, paused => false, by => <<>>},
             peers => #{Peer => Told#{heard => Time - At < 5000} || Peer := {At, Told} <- Heard},
             complete_until => case {lists:member(Name, Members), Heard} of
                                   {true, #{Primary := {At, _}}} -> At;
                                   _ -> none
                               end,
             automatic => #{voters => maps:keys(Regions), lease_ms => ?LEASE, max_lag_ms => 30_000,
                            hold_down_ms => ?HOLD_DOWN, max_stall_ms => ?MAX_STALL}},
    Brokers = #{tokens => if Busy -> -?LEASE; true -> Now end, leased => Open andalso not Busy,
                stalled => Stalled orelse Alarm orelse Busy orelse not Open, alarm => Alarm, limited => true,
                vouched => false},
    case warren_agent_voting:is_renewal_due(Memory, View) of
        true -> View#{brokers => Brokers};
        false -> View
    end.

act({extend, Epoch, Token, Length}, #{deadline := Deadline, lowest := Lowest} = Region)
  when Epoch >= Lowest ->
    Region#{deadline := max(Deadline, Token + Length)};
act({promote, #{epoch := Epoch, to := To}}, Region) -> Region#{role := {Epoch, To}}.

release(Name, #{role := {Epoch, Primary}, ballot := #{epoch := Epoch}, memory := Memory} = Region)
  when Primary =/= Name ->
    Region#{deadline := -1, lowest := Epoch, memory := Memory#{released := Epoch}};
release(_, Region) -> Region.

send(From, Message, #{time := Time, regions := Regions, blocked := Blocked, noisy := Noisy}) ->
    [{Time + Delay, From, To, Message}
     || To := _ <- Regions, To =/= From, not lists:member({From, To}, Blocked),
        Delay <- case Noisy andalso rand:uniform(10) of
                     1 -> [];
                     2 -> [1, rand:uniform(30_000)];
                     3 -> [rand:uniform(3000)];
                     _ -> [1]
                 end].

disturb(#{regions := Regions} = World) ->
    Names = maps:keys(Regions),
    Name = lists:nth(rand:uniform(length(Names)), Names),
    #{Name := Region} = Regions,
    Restarted = Region#{memory := warren_agent_voting:new_memory(), heard := #{}},
    case rand:uniform(10) of
        1 -> cut(Name, World);
        2 -> World#{blocked := [{From, To} || From <- Names, To <- Names, rand:uniform(3) =:= 1]};
        3 -> World#{frozen := [Name]};
        4 -> World#{stalled := [Name]};
        5 -> World#{regions := Regions#{Name := Restarted}};
        6 -> World#{regions := Regions#{Name := Restarted#{deadline := -1, lowest := 0}}};
        7 -> World#{alarmed := [Name]};
        8 -> World#{busy := [Name]};
        9 -> World#{starved := [Name]};
        10 -> heal(World)
    end.

heal(World) -> World#{blocked := [], frozen := [], stalled := [], alarmed := [], busy := [], starved := []}.

random_histories_never_have_two_open_regions_and_end_with_one_test_() ->
    Three = [?EAST, <<"north">>, ?WEST],
    [{timeout, 600,
      fun() ->
              _ = rand:seed(exsss, Seed),
              Begun = if Seed rem 2 =:= 0 -> settled(); true -> settled(Three, Three) end,
              Disturbed = lists:foldl(fun(_, World) -> run(rand:uniform(25_000), disturb(World)) end,
                                      Begun#{noisy := true}, lists:seq(1, 15)),
              ?assertMatch([_], list_open(run(90_000, (heal(Disturbed))#{noisy := false})))
      end} || Seed <- lists:seq(1, 100)].

a_lost_primary_is_replaced_within_a_lease_and_some_rounds_test() ->
    World = run(?LEASE + 3000, cut(?EAST, settled())),
    ?assertEqual({[?WEST], {2, ?WEST}}, {list_open(World), role(?WITNESS, World)}),
    ?assertEqual([?WEST], list_open(run(120_000, heal(World)))).

the_loss_of_one_voter_or_link_never_closes_the_primary_test_() ->
    [fun() ->
             lists:foldl(fun(_, World) -> ?assertEqual([?EAST], list_open(World)), run(?STEP, World) end,
                         Fault(settled()), lists:seq(1, 240))
     end || Fault <- [fun(World) -> cut(?WEST, World) end, fun(World) -> cut(?WITNESS, World) end,
                      fun(World) -> World#{blocked := [{?EAST, ?WEST}, {?WEST, ?EAST}]} end]].

describe_outcome(World) -> {list_open(World), role(?WITNESS, World)}.

an_alarm_promotes_nobody_however_long_it_lasts_test() ->
    ?assertEqual({[?EAST], {1, ?EAST}},
                 describe_outcome(run(3 * ?MAX_STALL, (settled())#{alarmed := [?EAST]}))).

busy_processors_that_cost_the_lease_promote_nobody_test_() ->
    [fun() ->
             Busy = run(4 * ?LEASE, maps:merge(settled(), Fault)),
             ?assertEqual({[], {1, ?EAST}}, describe_outcome(Busy)),
             ?assertEqual({[?EAST], {1, ?EAST}}, describe_outcome(run(3000, heal(Busy))))
     end || Fault <- [#{busy => [?EAST]}, #{starved => [?EAST]}, #{starved => [?WEST, ?WITNESS]},
                      #{frozen => [?WEST, ?WITNESS]}, #{frozen => [?EAST, ?WEST, ?WITNESS]}]].

a_stalled_primary_is_replaced_after_its_own_time_and_once_within_the_hold_down_test() ->
    Waiting = run(?MAX_STALL - 3000, (settled())#{stalled := [?EAST, ?WEST]}),
    ?assertEqual({[?EAST], {1, ?EAST}}, describe_outcome(Waiting)),
    Replaced = run(10_000, Waiting),
    ?assertEqual({[?WEST], {2, ?WEST}}, describe_outcome(Replaced)),
    ?assertEqual({[?WEST], {2, ?WEST}}, describe_outcome(run(?HOLD_DOWN - 20_000, Replaced))).

a_standby_with_an_alarm_replaces_a_lost_primary_and_no_stalled_one_test() ->
    World = run(2 * ?MAX_STALL, (settled())#{stalled := [?EAST], alarmed := [?WEST]}),
    ?assertEqual({[?EAST], {1, ?EAST}}, describe_outcome(World)),
    ?assertEqual({[?WEST], {2, ?WEST}}, describe_outcome(run(?LEASE + 3000, cut(?EAST, World)))).

the_hold_down_leaves_no_region_closed_that_could_open_test_() ->
    [fun() ->
             Replaced = run(30_000, heal(run(?LEASE + 3000, cut(?EAST, settled())))),
             ?assertEqual({[?EAST], {3, ?EAST}}, describe_outcome(run(Time, Fault(Replaced))))
     end || {Time, Fault} <- [{?LEASE + 3000, fun(World) -> cut(?WEST, World) end},
                              {?MAX_STALL + 2 * ?LEASE, fun(World) -> World#{busy := [?WEST]} end},
                              {?MAX_STALL + 2 * ?LEASE, fun(World) -> World#{starved := [?WEST]} end}]].

propose_standby(Serial, Standby, World) ->
    Record = #{epoch => 1, serial => Serial, id => <<>>, primary => ?EAST, standby => Standby,
               without_standby => <<"continue">>},
    run(2000, World#{synchronous => #{proposal => Record}}).

only_the_synchronous_standby_is_elected_test_() ->
    Three = [?EAST, <<"north">>, ?WEST],
    [?_assertEqual([Named],
                   list_open(run(30_000, cut(?EAST, propose_standby(1, Named, settled(Three, Three))))))
     || Named <- tl(Three)].

a_standby_that_has_missed_its_dismissal_is_not_elected_test() ->
    Alone = propose_standby(2, <<>>, cut(?WEST, propose_standby(1, ?WEST, settled()))),
    ?assertEqual([], list_open(run(60_000, cut(?EAST, Alone)))).

a_primary_that_hears_nobody_is_replaced_test() ->
    ?assertEqual([?WEST],
                 list_open(run(40_000, (settled())#{blocked := [{?WEST, ?EAST}, {?WITNESS, ?EAST}]}))).

nothing_closes_and_nobody_is_elected_before_all_voters_have_granted_test() ->
    _ = rand:seed(exsss, 1),
    Begun = run(40_000, cut(?WITNESS, new([?EAST, ?WEST], [?EAST, ?WEST, ?WITNESS]))),
    World = run(60_000, cut(?EAST, Begun)),
    ?assertEqual({[?EAST], {1, ?EAST}}, {list_open(World), role(?WEST, World)}).
