%% Does to running brokers what a change of their StatefulSet does not.
%%
%% `prepare` runs before the StatefulSet changes, and so finds the earlier settings there. `grow` runs when
%% the brokers are ready. Both begin with what is there, so a later run finishes an interrupted one.
%%
%% Arguments: the phase, the directory with `call.sh` and warren_cluster's sources, and the target as JSON.
-module(warren_maintenance).

-export([start/0, run_phase/2]).

-import(warren_maintenance_region, [await/2, call_any/4, fetch_brokers/1, log/2, read_annotation/2, retry/2]).

-type region() :: warren_maintenance_region:region().

-spec start() -> no_return().
start() ->
    [Phase, Directory, Json] = init:get_plain_arguments(),
    ok = logger:set_primary_config(level, none),
    {ok, _} = application:ensure_all_started([ssl, inets]),
    ok = warren_rollout_api:select_address_family(),
    #{namespace := Namespace} = Target =
        #{binary_to_atom(Key) => Value || Key := Value <- json:decode(list_to_binary(Json))},
    {ok, Pod} = inet:gethostname(),
    Request = fun warren_rollout_api:send_request/3,
    Warn = fun(Reason, Text) -> warren_rollout_events:post_warning(Reason, Text, Namespace, Request) end,
    Region = Target#{pod => list_to_binary(Pod),
                     request => Request,
                     warn => Warn,
                     call => warren_maintenance_exec:build_caller(Namespace, Directory),
                     now => fun() -> os:system_time(second) end,
                     pause => fun() -> timer:sleep(2000) end,
                     log => fun(Text) -> io:format("~ts~n", [iolist_to_binary(Text)]) end},
    case run_phase(list_to_atom(Phase), Region) of
        ok -> halt(0);
        {error, Text} -> log(["FAILED: ", Text], Region), halt(1)
    end.

-spec run_phase(prepare | grow, region()) -> ok | {error, iodata()}.
run_phase(Phase, #{name := Name} = Target) ->
    try
        Region = warren_maintenance_turns:take_turn(Target),
        warren_maintenance_template:restore_set(Region),
        case {Phase, warren_maintenance_region:fetch_object(set, Region)} of
            {_, none} -> log("There are no brokers yet.", Region);
            {prepare, Set} -> prepare_brokers(Set, Region);
            {grow, Set} ->
                warren_maintenance_volumes:grow_volumes(Set, Region),
                warren_maintenance_members:grow_members(Region)
        end
    catch throw:{failed, Text} -> {error, [Name, ": ", Text]}
    end.

-spec prepare_brokers(map(), region()) -> ok.
prepare_brokers(Set, Region) ->
    %% Before any refusal: the Secret has changed already, and a broker that restarts would be locked out.
    install_cookie(Set, Region),
    Scale = warren_maintenance_members:plan_scaling(Set, Region),
    NeedsFlags = check_series(Set, Region),
    warren_maintenance_template:update_template(Set, Region),
    warren_maintenance_volumes:replace_unbound_claims(Region),
    warren_maintenance_volumes:grow_volumes(Set, Region),
    Scale(),
    warren_maintenance_members:limit_autoscaler(Region),
    case NeedsFlags of
        true ->
            log("enabling the stable feature flags of the present series", Region),
            await(fun() -> call_any(steps, enable_flags, [], Region) end, Region);
        false -> ok
    end.

-spec install_cookie(map(), region()) -> ok.
install_cookie(Set, Region) ->
    #{<<"data">> := #{<<".erlang.cookie">> := Encoded}} =
        warren_maintenance_region:fetch_object(cookie, Region),
    Cookie = base64:decode(Encoded),
    case is_cookie_due(Cookie, Set, Region) of
        false -> ok;
        true ->
            warren_maintenance_region:write_checkpoint("cookie", #{}, Region),
            log("giving the brokers the new cookie", Region),
            %% The restart that follows a leak must reach all brokers, not the rest of an earlier one.
            warren_maintenance_region:delete_object({checkpoint, "restart"}, Region),
            Give = fun() -> [give_cookie(Broker, Cookie, Region) || Broker <- fetch_brokers(Region)] end,
            _ = lists:member(taken, retry(Give, Region))
                andalso await(fun() -> call_any(secrets, restart_links, [], Region) end, Region),
            warren_maintenance_region:delete_object({checkpoint, "cookie"}, Region)
    end.

%% A rotation that is undone has the StatefulSet's generation again, and yet another cookie.
-spec is_cookie_due(binary(), map(), region()) -> boolean().
is_cookie_due(Cookie, Set, #{cookie_generation := Generation, call := Call} = Region) ->
    Deployed = case read_annotation(<<"warren.dev/cookie-generation">>, Set) of
                   <<>> -> <<"1">>;
                   Text -> Text
               end,
    HasOther = fun(Broker) ->
                   try not Call(Broker, secrets, has_cookie, [Cookie]) catch throw:{api, _} -> false end
               end,
    Deployed =/= Generation
        orelse warren_maintenance_region:read_checkpoint("cookie", Region) =/= none
        orelse lists:any(HasOther, [Name || #{name := Name, process := serving} <- fetch_brokers(Region)]).

%% A pod copies the cookie when it is created, so a broker that does not run needs a new pod.
-spec give_cookie(warren_rollout_pods:broker(), binary(), region()) -> taken | ok.
give_cookie(#{name := Name, process := Process}, _, Region) when Process =:= stopped; Process =:= unknown ->
    warren_maintenance_region:delete_object({pod, Name}, Region);
give_cookie(#{name := Name}, Cookie, #{call := Call}) ->
    [] = Call(Name, secrets, install_cookie, [Cookie]),
    taken.

%% Returns whether an upgrade begins. The new series' own flags stay off until the next one.
-spec check_series(map(), region()) -> boolean().
check_series(#{<<"spec">> := #{<<"replicas">> := Count}} = Set,
             #{series := Series, oldest_series := Oldest, max_replicas := Most} = Region) ->
    Wanted = parse_series(Series),
    maybe
        [_, _] = Deployed ?= parse_series(read_annotation(<<"warren.dev/rabbitmq-series">>, Set)),
        true ?= Deployed < Wanted,
        true ?= warren_maintenance_volumes:has_any_volume(Count, Region),
        #{<<"running">> := Running, <<"risks">> := Risks} =
            warren_maintenance_members:await_assessment(min(Count, Most), Region),
        Skipping = [[Broker, " runs ", Version, ", and has to go to ", Oldest, " first"]
                    || Broker := Version <- Running, parse_series(Version) < parse_series(Oldest)],
        warren_maintenance_region:refuse_if_any(
          ["upgrade to RabbitMQ ", Series], Skipping ++ Risks,
          "Mend that with the earlier `image` and `version`, and then upgrade."),
        lists:all(fun(Version) -> parse_series(Version) < Wanted end, maps:values(Running))
    else _ -> false
    end.

-spec parse_series(binary()) -> [integer()].
parse_series(Version) -> [binary_to_integer(Part) || Part <- lists:sublist(string:lexemes(Version, "."), 2)].
