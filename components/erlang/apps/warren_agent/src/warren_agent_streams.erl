%% Keeps a promoted region closed until the plugin has prepared its streams (warren_replication_opening).
%%
%% A message that is published before would take an offset that the old primary may have given out, and the
%% old primary's readers would skip it.
-module(warren_agent_streams).

-export([awaits_streams/3, add_opening/3, record_report/2]).

-type journal() :: none | warren_agent_journal:journal().
-type report() :: warren_agent_replication:report().

%% Milliseconds for which a region waits at most. The plugin goes on after that.
-define(HOLD, 15_000).
%% In the cache: the epoch, since when the region could open, and the old primary; none if nothing is to do.
-define(KEY, opening).

%% Says whether a region that could open has to wait. A primary whose brokers have restarted has been open
%% since its promotion, unless that still runs.
-spec awaits_streams(warren_agent_role:role(), {journal(), Boot :: binary()}, integer()) -> boolean().
awaits_streams({Epoch, Primary} = Role, {Journal, Boot}, Now) when is_binary(Primary) ->
    Earlier = case warren_agent_cache:get(?KEY, none) of
                  #{epoch := Epoch} = Known -> Known;
                  _ -> #{epoch => Epoch, since => Now, from => unknown}
              end,
    Opening = case Earlier of
                  #{from := unknown} -> Earlier#{from := find_old_primary(Role, Journal, Boot)};
                  _ -> Earlier
              end,
    warren_agent_cache:put(?KEY, Opening),
    _ = Opening =/= Earlier andalso warren_agent_worker:wake(warren_agent_replication),
    is_waiting(Opening, Now) andalso may_have_streams(warren_agent_replication:last_report());
awaits_streams(_, _, _) -> false.

-spec is_waiting(map(), integer()) -> boolean().
is_waiting(#{from := From, since := Since}, Now) -> From =/= none andalso abs(Now - Since) < ?HOLD.

-spec find_old_primary(warren_agent_role:role(), journal(), binary()) -> unknown | none | binary().
find_old_primary({Epoch, Primary} = Role, #{role := Role, promotions := Promotions}, Boot) ->
    hd([From || #{epoch := At, to := To, from := From} = Promotion <- Promotions,
                {At, To} =:= {Epoch, Primary},
                maps:get(boot, Promotion, none) =:= Boot orelse warren_agent_journal:is_running(Promotion)]
       ++ [none]);
find_old_primary(_, _, _) -> unknown.

%% A plugin of 0.9.0 or earlier says nothing of streams, and prepares none.
-spec may_have_streams(report()) -> boolean().
may_have_streams(#{streams := Streams}) -> maps:get(count, Streams, unknown) =/= 0;
may_have_streams(Report) -> is_map_key(failure, Report).

%% Asks the plugin to prepare the streams, also in a region that has opened meanwhile.
-spec add_opening(map(), warren_agent_fence:status(), journal()) -> map().
add_opening(#{epoch := Epoch} = Directive, #{role := Role, boot := Boot, peers := Peers}, Journal) ->
    case warren_agent_cache:get(?KEY, none) of
        #{epoch := Epoch, from := Known} ->
            From = case Known of unknown -> find_old_primary(Role, Journal, Boot); _ -> Known end,
            case is_binary(From) of
                true -> Directive#{opening => #{from => From, closed => is_closed(From, Epoch, Peers)}};
                false -> Directive
            end;
        _ -> Directive
    end;
add_opening(Directive, _, _) -> Directive.

%% A region that has closed at a lower epoch may open again.
-spec is_closed(binary(), non_neg_integer(), #{binary() => warren_agent_role:peer()}) -> boolean().
is_closed(Region, Epoch, Peers) ->
    case Peers of
        #{Region := #{heard := true, open := false, role := {Known, _}}} -> Known >= Epoch;
        _ -> false
    end.

%% Ends the wait when the plugin has prepared the streams, and has the fence look again while it lasts.
-spec record_report(report(), integer()) -> ok.
record_report(Report, Now) ->
    case warren_agent_cache:get(?KEY, none) of
        #{epoch := Epoch} = Opening ->
            case Report of
                #{streams := #{prepared := Epoch}} -> warren_agent_cache:put(?KEY, Opening#{from := none});
                _ -> ok
            end,
            _ = is_waiting(Opening, Now) andalso warren_agent_worker:wake(warren_agent_fence),
            ok;
        none -> ok
    end.
