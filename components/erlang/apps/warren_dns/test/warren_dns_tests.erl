-module(warren_dns_tests).

-include_lib("eunit/include/eunit.hrl").

%% Regions answer what is in the table, or hang where it says so.
following(Name, Answers) ->
    {Directory, Served} = warren_dns_zone_tests:files(Name),
    Table = ets:new(answers, [public]),
    true = ets:insert(Table, Answers),
    Ask = fun(#{name := Region}) ->
                  case ets:lookup_element(Table, Region, 2) of
                      silent -> receive never -> no end;
                      failing -> error(failing);
                      Answer -> Answer
                  end
          end,
    {Process, _} = spawn_monitor(fun() -> warren_dns:follow_primary(Directory, Served, Ask) end),
    Leads = fun() -> file:read_file(filename:join(Served, "zone")) end,
    {Process, Table, Leads}.

until(_, Wanted, 0) -> error({never, Wanted});
until(Leads, Wanted, Left) ->
    case Leads() of
        Wanted -> ok;
        _ -> timer:sleep(50), until(Leads, Wanted, Left - 1)
    end.

zone_follows_the_primary_test_() ->
    {timeout, 60,
     fun() ->
             {Process, Table, Leads} = following("follows", [{"east", {primary, 1}}, {"west", no}]),
             ok = until(Leads, {ok, <<"to east">>}, 200),
             Alive = filename:join([".", "follows", "served", "alive"]),
             ok = file:delete(Alive),
             ok = until(fun() -> file:read_file(Alive) end, {ok, <<>>}, 200),
             %% East is gone, and west is not primary yet.
             true = ets:insert(Table, {"east", silent}),
             timer:sleep(3500),
             ?assertEqual({ok, <<"to east">>}, Leads()),
             %% Nobody waits for the one that says nothing, and what it said last is over.
             true = ets:insert(Table, {"west", {primary, 2}}),
             ok = until(Leads, {ok, <<"to west">>}, 60),
             true = ets:insert(Table, {"west", failing}),
             timer:sleep(1500),
             ?assertEqual({ok, <<"to west">>}, Leads()),
             exit(Process, kill)
     end}.

no_zone_is_served_before_all_regions_are_polled_test_() ->
    {timeout, 60,
     fun() ->
             {Process, Table, Leads} = following("begins", [{"east", no}, {"west", silent}]),
             timer:sleep(500),
             ?assertEqual({error, enoent}, Leads()),
             ok = until(Leads, {ok, <<"to east">>}, 100),
             true = ets:delete(Table),
             exit(Process, kill)
     end}.
