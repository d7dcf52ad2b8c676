%% The job that an update runs in the next primary before it writes new roles anywhere. It changes nothing.
%%
%% It ends when the region's agents know of no obstacle (warren_agent_readiness), or when the promotion is no
%% switchover. Otherwise it fails with the reasons, and the update ends with the old roles.
-module(warren_topology_switchover).

-export([await_brokers/2, await_readiness/2]).

-type client() :: warren_topology_http:client().
-type fields() :: #{binary() => json:decode_value()}.
%% ready: after so many checks in a row with this result.
-type verdict() :: {ready, pos_integer()} | {wait | refuse, Reasons :: [unicode:chardata()]}.

%% Checks, two seconds apart: five minutes.
-define(ATTEMPTS, 150).

%% Declared: as `components/roles/switchover.py` writes it. A region may return with brokers that an
%% unfinished update has broken.
-spec await_brokers(client(), Declared :: fields()) -> ok.
await_brokers(Client, Declared) ->
    try warren_topology_http:wait_until_up(Client)
    catch throw:{failed, Why} ->
            Advice = "if the stack mends its brokers, update with the old roles first",
            refuse_switchover(Declared, [Why, Advice])
    end.

-spec await_readiness(client(), Declared :: fields()) -> ok.
await_readiness(Client, Declared) -> await_readiness(Client, Declared, 0, ?ATTEMPTS).

-spec await_readiness(client(), fields(), Passed :: non_neg_integer(), Attempts :: integer()) -> ok.
await_readiness(Client, Declared, Passed, Attempts) ->
    case check_roles(Client, Declared) of
        {ready, Needed} when Passed + 1 >= Needed -> ok;
        {ready, _} ->
            warren_topology_http:pause(Client),
            await_readiness(Client, Declared, Passed + 1, Attempts - 1);
        {wait, Reasons} when Attempts > 1 ->
            warren_topology_log:info("waiting: ~ts", [join_reasons(Reasons)]),
            warren_topology_http:pause(Client),
            await_readiness(Client, Declared, 0, Attempts - 1);
        {_, Reasons} -> refuse_switchover(Declared, Reasons)
    end.

%% A command or a vote may have reached the epoch already. The promotion's job deals with that.
-spec check_roles(client(), fields()) -> verdict().
check_roles(Client, #{<<"primary">> := Region, <<"epoch">> := Epoch, <<"lost">> := Lost} = Declared) ->
    case warren_topology_http:read(Client, "/api/global-parameters/warren_role", #{}) of
        #{<<"value">> := #{<<"epoch">> := Live, <<"primary">> := Old}} when Live < Epoch ->
            case lists:member(Old, [Region | Lost]) of
                true -> {ready, 1};
                false -> check_state(Old, fetch_state(Client, maps:get(<<"port">>, Declared)))
            end;
        _ -> {ready, 1}
    end.

%% Only the active agent knows, and the service chooses any.
-spec fetch_state(client(), inet:port_number()) -> fields() | {error, unicode:chardata()}.
fetch_state(Client, Port) ->
    case fetch_page(Client, Port) of
        #{<<"active">> := false, <<"measuring">> := <<"warden@", _/binary>> = Active} ->
            fetch_page(warren_topology_http:for_node(Client, Active), Port);
        State -> State
    end.

-spec fetch_page(client(), inet:port_number()) -> fields() | {error, unicode:chardata()}.
fetch_page(Client, Port) ->
    case warren_topology_http:get_page(Client, Port, "/state") of
        {200, Body} -> #{} = json:decode(Body);
        Other -> {error, warren_topology_log:describe_answer(Other)}
    end.

%% A silent primary makes it a failover. An agent that has just become active has heard nobody yet, so it gets
%% 6 s. One check without obstacles is too few: it may fall between two stages of a handover.
-spec check_state(Old :: binary(), fields() | {error, unicode:chardata()}) -> verdict().
check_state(Old, #{<<"active">> := true, <<"role">> := #{<<"peers">> := Peers}} = State) ->
    case {Peers, maps:get(<<"replication">>, State, #{})} of
        {#{Old := #{<<"heard">> := false}}, _} -> {ready, 1};
        _ when not is_map_key(Old, Peers) -> {ready, 4};
        {_, #{<<"replicas">> := #{Old := #{<<"obstacles">> := []}}}} -> {ready, 2};
        {_, #{<<"replicas">> := #{Old := #{<<"obstacles">> := Obstacles}}}} ->
            IsLasting = lists:any(fun(Obstacle) -> maps:get(<<"lasting">>, Obstacle) end, Obstacles),
            Texts = [Text || #{<<"text">> := Text} <- Obstacles],
            case Peers of
                _ when IsLasting -> {refuse, Texts};
                %% Nobody is served, as on the way back from a switchover that has never opened its primary.
                #{Old := #{<<"open">> := false}} -> {ready, 2};
                _ -> {wait, Texts}
            end;
        {_, #{<<"replicas">> := #{Old := _}}} ->
            {refuse, ["its agents are of an earlier release, and can't check that. Update with the old "
                      "roles first, or use `warren switchover`"]};
        {_, Report} ->
            {wait, [["the state of the replica of ", Old, " is unknown: ",
                     maps:get(<<"failure">>, Report, "the agents have no report on it yet")]]}
    end;
check_state(_, {error, Why}) -> {wait, [["its agents do not answer: ", Why]]};
check_state(_, _) -> {wait, ["none of its agents reports a role"]}.

-spec refuse_switchover(fields(), [unicode:chardata()]) -> no_return().
refuse_switchover(#{<<"primary">> := Region, <<"loss">> := Loss}, Reasons) ->
    warren_topology_log:fail("~ts is not ready for a switchover, so no role was changed: ~ts. Solve that and "
                             "run up again, or write the old roles back. To switch over all the same, add "
                             "\"~ts\" to accept_loss for one update.",
                             [Region, join_reasons(Reasons), Loss]).

%% Applications choose the names of queues, which must not steer a terminal.
-spec join_reasons([unicode:chardata()]) -> unicode:chardata().
join_reasons(Reasons) ->
    Text = lists:join("; ", [string:trim(Reason, trailing, ".") || Reason <- Reasons]),
    re:replace(Text, "[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?", [global, unicode]).
