%% Waits until a new link runs. Federation carries only what is published from then on.
-module(warren_topology_link_states).

-export([await_running/3]).

%% `LinkStateProbe` of `components/shared/link_monitoring.py`. One with the key `primary` is of a link that
%% runs only while that region is the primary, and one with a `remedy` of a link with a broker outside.
-type probe() :: #{binary() => json:decode_value()}.

%% Checks, two seconds apart. A running broker gets the link's key after up to 90 s.
-define(LAST_CHECK, 120).
%% The check at which the user is told of a wait.
-define(TELLING_CHECK, 8).
%% The first check that believes a refusal. Earlier reports may be of the link before its change.
-define(SETTLED_CHECK, 3).

%% Parts of the Erlang terms that RabbitMQ reports, in words. No wait ends a refusal by a broker outside.
%% `warren/observe/status/parameters.py` has the same table.
-define(REFUSALS,
        [{"auth_failure", "the other broker refused the login"},
         {"not_allowed", "the vhost does not exist, or the user may not use it"},
         {"ACCESS_REFUSED", "the user lacks a permission in the other broker"}]).
-define(FAULTS,
        [{"hostname_check_failed", "the other broker's certificate is for another host name"},
         {"unknown_ca", "a certificate is from an unknown CA"},
         {"certificate_expired", "a certificate has expired"},
         {"tls_alert", "the TLS handshake failed"},
         {"econnrefused", "the other broker refused the connection"},
         {"nxdomain", "the other broker's name is not in DNS"},
         {"unknown_host", "the other broker's name is not in DNS"},
         {"unreach", "there is no route to the other broker"},
         {"etimedout", "the other broker does not answer"},
         {"timeout", "the other broker does not answer"}]).

%% IsChanged: whether this attempt of the job has created or changed the link. The job's runner shows a text
%% only when an attempt ends. So that attempt throws `{waiting, Why}`, and leaves the wait to the next one.
-spec await_running(warren_topology_http:client(), [probe()], IsChanged :: boolean()) -> ok.
await_running(Client, Probes, IsChanged) ->
    lists:foreach(fun(Probe) -> repeat_check(Client, Probe, IsChanged, 1) end,
                  [Probe || Probe <- Probes, should_run(Client, Probe)]).

-spec should_run(warren_topology_http:client(), probe()) -> boolean().
should_run(Client, #{<<"primary">> := Region}) ->
    warren_topology_fenced_users:read_primary(Client) =:= Region
        andalso not warren_topology_promotion:is_pending(Client);
should_run(_, _) -> true.

-spec repeat_check(warren_topology_http:client(), probe(), boolean(), pos_integer()) -> ok.
repeat_check(Client, #{<<"path">> := Path, <<"match">> := Match, <<"field">> := Field,
                       <<"thing">> := Thing} = Probe, IsChanged, Check) ->
    Reports = [Report || Report <- warren_topology_http:read(Client, Path, []),
                         maps:with(maps:keys(Match), Report) =:= Match],
    Good = [maps:get(<<"good">>, Probe) | maps:get(<<"also_good">>, Probe, [])],
    IsOutside = is_map_key(<<"remedy">>, Probe),
    IsRefused = IsOutside andalso translate_terms(list_reasons(Reports), ?REFUSALS) =/= [],
    case lists:any(fun(Report) -> lists:member(maps:get(Field, Report, none), Good) end, Reports) of
        true -> warren_topology_log:info("the link of ~ts is running", [Thing]);
        false when Check =:= ?LAST_CHECK; IsRefused, Check >= ?SETTLED_CHECK ->
            warren_topology_log:fail("~ts, and run up again.", [explain_fault(Probe, Reports)]);
        false when IsOutside, IsChanged, Check =:= ?TELLING_CHECK ->
            throw({waiting, [explain_fault(Probe, Reports), ". The update waits four more minutes."]});
        false ->
            warren_topology_http:pause(Client),
            repeat_check(Client, Probe, IsChanged, Check + 1)
    end.

-spec explain_fault(probe(), [map()]) -> iodata().
explain_fault(#{<<"field">> := Field, <<"thing">> := Thing} = Probe, Reports) ->
    Usual = "Check that the source's allowed_sources has the addresses from which this cluster connects",
    ["the link of ", Thing, " does not run (", describe_state(Field, Reports), "). ",
     maps:get(<<"remedy">>, Probe, Usual)].

-spec describe_state(binary(), [map()]) -> iodata().
describe_state(_, []) -> "no broker reports it";
describe_state(Field, [Report | _]) ->
    States = [State || #{Field := State} <- [Report], is_binary(State)],
    lists:join(": ", States ++ lists:map(fun describe_reason/1, list_reasons([Report]))).

-spec list_reasons([map()]) -> [binary()].
list_reasons(Reports) ->
    [Text || Report <- Reports, Key <- [<<"error">>, <<"reason">>], #{Key := Text} <- [Report],
             is_binary(Text)].

%% Puts an Erlang term into words, and leaves a sentence as it is. A term splits a long text into strings.
-spec describe_reason(binary()) -> iodata().
describe_reason(Reason) ->
    Whole = re:replace(Reason, "\"\\s+\"", "", [global, {return, binary}]),
    IsTerm = re:run(Whole, "^(?:[{[]|\\w+$)", [{capture, none}]) =:= match,
    case re:run(Whole, "\"[A-Z_]+ - ([^\"]+)\"", [{capture, all_but_first, binary}]) of
        _ when not IsTerm -> Reason;
        {match, [Reply]} -> Reply;
        nomatch -> hd(translate_terms([Whole], ?REFUSALS ++ ?FAULTS) ++ ["the broker's log has the reason"])
    end.

-spec translate_terms([binary()], [{string(), string()}]) -> [string()].
translate_terms(Reasons, Words) ->
    [Text || {Part, Text} <- Words, Reason <- Reasons, string:find(Reason, Part) =/= nomatch].
