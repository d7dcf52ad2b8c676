%% Waits until a new link runs. Federation carries only what is published from then on.
-module(warren_topology_link_states).

-export([await_running/2]).

%% `LinkStateProbe` of `components/shared/link_monitoring.py`. One with the key `primary` is of a link that
%% runs only while that region is the primary.
-type probe() :: #{binary() => json:decode_value()}.

%% Checks, two seconds apart. A running broker gets the link's key after up to 90 s.
-define(ATTEMPTS, 120).

-spec await_running(warren_topology_http:client(), [probe()]) -> ok.
await_running(Client, Probes) ->
    lists:foreach(fun(Probe) -> await_running(Client, Probe, ?ATTEMPTS) end,
                  [Probe || Probe <- Probes, should_run(Client, Probe)]).

-spec should_run(warren_topology_http:client(), probe()) -> boolean().
should_run(Client, #{<<"primary">> := Region}) ->
    warren_topology_fenced_users:read_primary(Client) =:= Region
        andalso not warren_topology_promotion:is_pending(Client);
should_run(_, _) -> true.

-spec await_running(warren_topology_http:client(), probe(), pos_integer()) -> ok.
await_running(Client, #{<<"path">> := Path, <<"match">> := Match, <<"field">> := Field,
                        <<"thing">> := Thing} = Probe, Attempts) ->
    Reports = [Report || Report <- warren_topology_http:read(Client, Path, []),
                         maps:with(maps:keys(Match), Report) =:= Match],
    Good = [maps:get(<<"good">>, Probe) | maps:get(<<"also_good">>, Probe, [])],
    case lists:any(fun(Report) -> lists:member(maps:get(Field, Report, none), Good) end, Reports) of
        true -> warren_topology_log:info("the link of ~ts is running", [Thing]);
        false when Attempts =:= 1 ->
            Usual = "Check that the source's allowed_sources has the addresses from which this cluster "
                    "connects",
            warren_topology_log:fail("the link of ~ts does not run (~ts). ~ts, and run up again.",
                                     [Thing, describe(Field, Reports), maps:get(<<"remedy">>, Probe, Usual)]);
        false ->
            warren_topology_http:pause(Client),
            await_running(Client, Probe, Attempts - 1)
    end.

-spec describe(binary(), [map()]) -> iodata().
describe(_, []) -> "no broker reports it";
describe(Field, [Report | _]) ->
    lists:join(": ", [Text || Key <- [Field, <<"error">>, <<"reason">>], #{Key := Text} <- [Report],
                              is_binary(Text)]).
