%% Gives a region's brokers the StatefulSet's template, one by one, and ends when they are ready.
%%
%% Kubernetes' own rolling update deletes the last pod whatever the state of the others, and never comes to an
%% earlier pod that needs the new template to start.
%%
%% Arguments: the region, the namespace, the StatefulSet's name, and the brokers' metrics port.
-module(warren_rollout).

-export([start/0, roll_out/1]).

-type broker() :: warren_rollout_pods:broker().

%% The region's names, and all that the job does to the world. `now` is in seconds since 1970.
-type region() :: #{name := string(),
                    namespace := string(),
                    fetch := fun(() -> {map(), [map()]}),
                    delete := fun((map()) -> boolean()),
                    survey := warren_rollout_choice:survey(),
                    has_alarm := fun((broker()) -> boolean()),
                    find_cause := fun((broker()) -> warren_rollout_causes:cause()),
                    warn := fun((iodata()) -> ok),
                    now := fun(() -> integer()),
                    pause := fun(() -> ok),
                    log := fun((iodata()) -> ok)}.

%% `restarted`: the brokers that ran until this job stopped them.
%% `since`: when each present wait began.
%% `causes`: why brokers were away at the time `asked`. `warned`: what the user has been told of that.
-type progress() :: #{restarted := [binary()], since := #{term() => integer()}, logged := iodata(),
                      causes := #{binary() => {lasting | passing, binary()}}, asked := integer(),
                      warned := [iodata()]}.

%% Whether this job has stopped a broker, and for how many seconds it has been away and stuck. The time in
%% which it stops is not counted: after its grace period it is stuck.
-type wait() :: #{is_own := boolean(), away := integer(), stuck := integer()}.

-type outcome() :: {ok | error, iodata()}.

-define(STRATEGY, <<"warren.dev/update-strategy">>).

%% Seconds until the job asks why a broker is away, and asks again. Any new pod is stuck for a moment.
-define(ASK, 10).
%% Seconds until the job gives up on a broker that was lost by no doing of this job, and is stuck.
-define(STUCK, 30).
%% The same for a broker that this update starts. An autoscaler may have to add its node.
-define(PATIENCE, 300).
%% The time that the startup probe allows.
-define(STARTING, 900).
%% Seconds without a usable answer of the Kubernetes API, whose upgrade may take minutes.
-define(API, 300).

-spec start() -> no_return().
start() ->
    [Name, Namespace, Set, Port] = init:get_plain_arguments(),
    ok = logger:set_primary_config(level, none),
    {ok, _} = application:ensure_all_started([ssl, inets]),
    ok = warren_rollout_api:select_address_family(),
    Log = fun(Text) -> io:format("~ts~n", [iolist_to_binary(Text)]) end,
    Survey = fun(Brokers) -> warren_rollout_metrics:survey_brokers(Brokers, list_to_integer(Port)) end,
    HasAlarm = fun(Broker) -> warren_rollout_metrics:has_alarm(Broker, list_to_integer(Port)) end,
    Request = fun warren_rollout_api:send_request/3,
    FindCause = fun(Broker) ->
                    {Workload, _} = warren_rollout_api:fetch_workload(Namespace, Set),
                    warren_rollout_causes:find_cause(Broker, Workload, Namespace, Request)
                end,
    Warn = fun(Text) -> warren_rollout_events:post_warning('Waiting', Text, Namespace, Request) end,
    {Result, Summary} =
        roll_out(#{name => Name,
                   namespace => Namespace,
                   fetch => fun() -> warren_rollout_api:fetch_workload(Namespace, Set) end,
                   delete => fun(Pod) -> warren_rollout_api:delete_pod(Namespace, Pod) end,
                   survey => Survey,
                   has_alarm => HasAlarm,
                   find_cause => FindCause,
                   warn => Warn,
                   now => fun() -> os:system_time(second) end,
                   pause => fun() -> timer:sleep(1000) end,
                   log => Log}),
    case Result of
        ok -> Log(Summary), halt(0);
        error -> Log(["FAILED: ", Summary]), halt(1)
    end.

-spec roll_out(region()) -> outcome().
roll_out(Region) ->
    repeat_steps(Region,
                 #{restarted => [], since => #{}, logged => [], causes => #{}, asked => 0, warned => []}).

-spec repeat_steps(region(), progress()) -> outcome().
repeat_steps(#{pause := Pause} = Region, Progress) ->
    Step = try take_step(Region, Progress)
           catch throw:{api, Reason} -> wait_for_api(Reason, Region, Progress)
           end,
    case Step of
        #{} -> Pause(), repeat_steps(Region, Step);
        Outcome -> Outcome
    end.

-spec take_step(region(), progress()) -> progress() | outcome().
take_step(#{name := Name, fetch := Fetch, now := Now} = Region, Progress) ->
    {#{<<"metadata">> := #{<<"generation">> := Generation} = Metadata} = Set, Pods} = Fetch(),
    case {maps:get(<<"annotations">>, Metadata, #{}), Set} of
        {#{?STRATEGY := <<"RollingUpdate">>}, #{<<"status">> := #{<<"observedGeneration">> := Generation}}} ->
            advance_brokers(warren_rollout_pods:list_brokers(Set, Pods, Now()), Region, Progress);
        {#{?STRATEGY := <<"RollingUpdate">>}, _} ->
            throw({api, <<"the StatefulSet's controller has not seen the change">>});
        _ ->
            %% This job has outlived an interrupted update, and a later one leaves the restarts to a person.
            {error, ["update_strategy of ", Name, " is no longer RollingUpdate."]}
    end.

-spec advance_brokers([broker()], region(), progress()) -> progress() | outcome().
advance_brokers(Brokers, #{name := Name, survey := Survey, has_alarm := HasAlarm} = Region, Progress) ->
    Replace = fun(Broker, Before) -> replace_pod(Broker, Region, Before) end,
    case warren_rollout_choice:choose_step(Brokers, Survey) of
        done -> {ok, ["The brokers of ", Name, " are up to date and ready."]};
        {repair, Stopped} -> lists:foldl(Replace, Progress, Stopped);
        {restart, Broker} ->
            case warren_rollout_choice:list_alarmed_upgrades(Broker, Brokers, HasAlarm) of
                [] -> Replace(Broker, Progress);
                Alarmed -> wait_for_brokers(Alarmed, Brokers, Region, Progress)
            end;
        {wait, Away} -> wait_for_brokers(Away, Brokers, Region, Progress)
    end.

-spec replace_pod(broker(), region(), progress()) -> progress().
replace_pod(#{name := Name, pod := Pod, phase := Phase, why := Why}, #{delete := Delete} = Region,
            #{restarted := Restarted} = Progress) ->
    Anew = Progress#{since := #{}, causes := #{}},
    case {Delete(Pod), Phase} of
        {false, _} -> Progress;
        {true, ready} -> log_change(["restarting ", Name], Region, Anew#{restarted := [Name | Restarted]});
        {true, _} -> log_change(["replacing ", Name, " first: ", Why], Region, Anew)
    end.

-spec wait_for_brokers([broker()], [broker()], region(), progress()) -> progress() | outcome().
wait_for_brokers(Away, Brokers, #{now := Now, survey := Survey} = Region,
                 #{restarted := Restarted, since := Before} = Progress) ->
    Time = Now(),
    Since = #{Key => maps:get(Key, Before, Time)
              || #{name := Name, phase := Phase} <- Away, Phase =/= stopping, Key <- [Name, {Name, Phase}]},
    Waits = [#{is_own => lists:member(Name, Restarted),
               away => Time - maps:get(Name, Since, Time),
               stuck => Time - maps:get({Name, stuck}, Since, Time)} || #{name := Name} <- Away],
    IsOverdue = lists:any(fun is_overdue/1, Waits),
    %% Others that are on their way get their time first, so that the result is about those that stay away.
    AreLost = lists:all(fun is_lost/1, Waits)
        andalso not warren_rollout_choice:are_joining(Away, Brokers, Survey),
    Due = [Name || #{name := Name, outdated := true} <- Brokers],
    #{causes := Causes} = Next = report_causes(lists:zip(Away, Waits), Region, Progress#{since := Since}),
    Lasting = [Name || {#{name := Name}, #{stuck := Stuck}} <- lists:zip(Away, Waits), Stuck >= ?STUCK,
                       #{Name := {lasting, _}} <- [Causes]],
    case AreLost andalso warren_rollout_choice:can_end_without(Away, Brokers, Survey) of
        true -> {ok, ["No restart is due, and a majority is ready. Away: ", describe_brokers(Away), "."]};
        false when IsOverdue; AreLost, Due =/= []; length(Lasting) =:= length(Away) ->
            {error, explain_refusal([add_cause(Broker, Causes) || Broker <- Away], Due, Region)};
        false -> log_change(["waiting for ", describe_brokers(Away)], Region, Next)
    end.

-spec report_causes([{broker(), wait()}], region(), progress()) -> progress().
report_causes(Waits, #{now := Now, find_cause := FindCause, warn := Warn},
              #{asked := Asked, warned := Warned} = Progress) ->
    case Now() - Asked >= ?ASK of
        true ->
            Causes = #{Name => Cause || {#{name := Name} = Broker, #{away := Away}} <- Waits, Away >= ?ASK,
                                        {_, _} = Cause <- [FindCause(Broker)]},
            New = [[Name, ": ", Why] || Name := {_, Why} <- Causes] -- Warned,
            lists:foreach(Warn, New),
            Progress#{causes := Causes, asked := Now(), warned := New ++ Warned};
        false -> Progress
    end.

-spec add_cause(broker(), map()) -> broker().
add_cause(#{name := Name} = Broker, Causes) ->
    case Causes of
        #{Name := {_, Why}} -> Broker#{why := Why};
        _ -> Broker
    end.

-spec is_lost(wait()) -> boolean().
is_lost(#{is_own := IsOwn, stuck := Stuck} = Wait) ->
    not IsOwn andalso (Stuck >= ?STUCK orelse is_overdue(Wait)).

%% A broker that crashes is stuck and starting by turns.
-spec is_overdue(wait()) -> boolean().
is_overdue(#{away := Away, stuck := Stuck}) ->
    Away >= ?STARTING orelse Away >= ?PATIENCE andalso Stuck >= ?STUCK.

-spec explain_refusal([broker()], [binary()], region()) -> iodata().
explain_refusal([#{name := First} | _] = Away, Due, #{name := Name, namespace := Namespace}) ->
    ["Not all brokers of ", Name, " are running: ", describe_brokers(Away), ". ",
     case Due of
         [] -> [];
         _ -> ["Another restart could stop the region, so these keep their earlier settings: ",
               lists:join(", ", lists:sort(Due)), ". "]
     end,
     "Bring the missing broker back (kubectl -n ", Namespace, " describe pod ", First,
     "), or correct or undo the change. Then run `up` again."].

-spec describe_brokers([broker()]) -> iodata().
describe_brokers(Brokers) ->
    lists:join(", ", [[Name, " (", Why, ")"] || #{name := Name, why := Why} <- Brokers]).

-spec wait_for_api(term(), region(), progress()) -> progress() | outcome().
wait_for_api(Reason, #{name := Name, now := Now} = Region, #{since := Before} = Progress) ->
    Began = maps:get(api, Before, Now()),
    Text = warren_rollout_api:describe_failure(Reason),
    case Now() - Began >= ?API of
        true ->
            {error, ["The Kubernetes API of ", Name, " does not serve this Job: ", Text, ". Let its pod "
                     "reach the API, and run `up` again; or set update_strategy: OnDelete, and "
                     "restart the brokers by `warren restart`."]};
        false ->
            log_change(["waiting for Kubernetes: ", Text], Region, Progress#{since := #{api => Began}})
    end.

-spec log_change(iodata(), region(), progress()) -> progress().
log_change(Text, _, #{logged := Text} = Progress) -> Progress;
log_change(Text, #{log := Log}, Progress) ->
    Log(Text),
    Progress#{logged := Text}.
