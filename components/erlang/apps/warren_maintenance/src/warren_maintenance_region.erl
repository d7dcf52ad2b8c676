%% A region as the jobs reach it: its Kubernetes objects, its brokers, and waiting for them.
-module(warren_maintenance_region).

-export([fetch_object/2, delete_object/2, patch_object/3, apply_object/3, send_request/4, read_annotation/2,
         read_checkpoint/2, write_checkpoint/3, name_brokers/1, fetch_brokers/1, call_any/4,
         await/2, retry/2, refuse_if_any/3, log/2, note/2, is_leaving/1]).

-export_type([region/0]).

%% The target, which `maintenance.py` describes, and all that the job does to the world: `request`, `call`,
%% `now`, `pause`, `log` and `warn`. The first two throw `{api, Reason}`. `pod` names the job's own pod.
-type region() :: #{atom() => term()}.

-type object() :: set | trial | autoscaler | cookie | pods | jobs | {pod | claim | checkpoint, iodata()}.
-type method() :: get | delete | merge | apply | dry_run.

%% Seconds without any progress, and without an answer. An upgrade of the Kubernetes API may take minutes.
-define(STALLED, 1800).
-define(SILENT, 300).
%% Seconds after which the user is told of a wait.
-define(NOTICEABLE, 15).

-spec fetch_object(object(), region()) -> map() | none.
fetch_object(Object, Region) -> require_success(get, Object, none, Region).

-spec delete_object(object(), region()) -> ok.
delete_object(Object, Region) ->
    Policy = case Object of set -> 'Orphan'; _ -> 'Background' end,
    _ = require_success(delete, Object, #{propagationPolicy => Policy}, Region),
    ok.

-spec patch_object(object(), map(), region()) -> ok.
patch_object(Object, Patch, Region) ->
    _ = require_success(merge, Object, Patch, Region),
    ok.

%% Unlike a POST, this creates an object with a permission for its name alone.
-spec apply_object(object(), map(), region()) -> ok.
apply_object(Object, Body, Region) ->
    #{} = require_success(apply, Object, Body, Region),
    ok.

-spec require_success(method(), object(), map() | none, region()) -> map() | none.
require_success(Method, Object, Body, Region) ->
    case send_request(Method, Object, Body, Region) of
        {refused, Why} -> throw({failed, ["Kubernetes refuses: ", Why, ". Allow that, and run `up` again."]});
        Answer -> Answer
    end.

-spec send_request(method(), object(), map() | none, region()) -> map() | none | {refused, binary()}.
send_request(Method, Object, Body, #{request := Request, namespace := Namespace} = Region) ->
    Json = iolist_to_binary(json:encode(Body)),
    {Verb, Query, Content} =
        case Method of
            get -> {get, "", none};
            delete -> {delete, "", {"application/json", Json}};
            merge -> {patch, "", {"application/merge-patch+json", Json}};
            dry_run -> {patch, "?fieldManager=warren&dryRun=All", {"application/apply-patch+yaml", Json}};
            apply -> {patch, "?fieldManager=warren&force=true", {"application/apply-patch+yaml", Json}}
        end,
    Group = case Object of
                _ when Object =:= set; Object =:= trial -> "/apis/apps/v1";
                autoscaler -> "/apis/autoscaling/v2";
                _ -> "/api/v1"
            end,
    Path = [Group, "/namespaces/", Namespace, "/", locate_object(Object), Query],
    retry(fun() -> read_answer(Method, Request(Verb, Path, Content)) end, Region).

-spec read_answer(method(), {integer(), binary()}) -> map() | none | {refused, binary()}.
read_answer(_, {404, _}) -> none;
read_answer(_, {Code, Body}) when Code < 300 -> #{} = json:decode(Body);
read_answer(Method, {Code, <<"{", _/binary>> = Body})
  when Code =:= 400; Code =:= 403; Code =:= 422; Code =:= 409, Method =:= delete ->
    {refused, maps:get(<<"message">>, json:decode(Body))};
read_answer(_, Other) -> throw({api, Other}).

-spec locate_object(object()) -> iodata().
locate_object(set) -> "statefulsets/rabbitmq";
locate_object(trial) -> "statefulsets/rabbitmq-dry-run";
locate_object(autoscaler) -> "horizontalpodautoscalers/rabbitmq";
locate_object(jobs) ->
    "pods?labelSelector=app.kubernetes.io/component%3Dmaintenance,app.kubernetes.io/name%3Drabbitmq";
locate_object(cookie) -> "secrets/rabbitmq-cookie";
locate_object(pods) -> "pods?labelSelector=app.kubernetes.io/component%3Dbroker";
locate_object({pod, Broker}) -> ["pods/", Broker];
locate_object({claim, Broker}) -> ["persistentvolumeclaims/data-", Broker];
locate_object({checkpoint, Name}) -> ["configmaps/warren-unfinished-", Name].

-spec read_annotation(binary(), map() | none) -> binary().
read_annotation(Key, #{<<"metadata">> := #{<<"annotations">> := All}}) -> maps:get(Key, All, <<>>);
read_annotation(_, _) -> <<>>.

%% Returns whether a claim's broker has left the cluster, or has begun to.
-spec is_leaving(map() | none) -> boolean().
is_leaving(Claim) -> read_annotation(<<"warren/forgotten">>, Claim) =/= <<>>.

%% Checkpoints have the format of the commands' (`warren/brokers/checkpoints.py`).
-spec read_checkpoint(string(), region()) -> map() | none.
read_checkpoint(Name, Region) ->
    maybe
        #{<<"data">> := #{<<"checkpoint.json">> := Json}} ?= fetch_object({checkpoint, Name}, Region),
        maps:get(<<"values">>, json:decode(Json))
    end.

-spec write_checkpoint(string(), map(), region()) -> ok.
write_checkpoint(Name, Values, #{now := Now} = Region) ->
    Metadata = #{name => iolist_to_binary(["warren-unfinished-", Name]),
                 labels => #{'app.kubernetes.io/part-of' => warren}},
    Data = #{'checkpoint.json' => iolist_to_binary(json:encode(#{time => Now(), values => Values}))},
    Body = #{apiVersion => v1, kind => 'ConfigMap', metadata => Metadata, data => Data},
    apply_object({checkpoint, Name}, Body, Region).

-spec name_brokers(non_neg_integer()) -> [binary()].
name_brokers(Count) -> [<<"rabbitmq-", (integer_to_binary(Nth - 1))/binary>> || Nth <- lists:seq(1, Count)].

%% Returns the StatefulSet's brokers from the last to the first.
-spec fetch_brokers(region()) -> [warren_rollout_pods:broker()].
fetch_brokers(#{now := Now} = Region) ->
    #{<<"spec">> := #{<<"replicas">> := Count}} = Set = fetch_object(set, Region),
    #{<<"items">> := Pods} = fetch_object(pods, Region),
    %% A StatefulSet that was just created has no revision, and none matters here.
    Status = #{<<"updateRevision">> => <<>>},
    All = warren_rollout_pods:list_brokers(Set#{<<"status">> => Status}, Pods, Now()),
    [Broker || #{name := Name} = Broker <- All, lists:member(Name, name_brokers(Count))].

%% Calls the last broker that serves and stays: with an empty volume, the first forms a cluster of its own.
-spec call_any(atom(), atom(), list(), region()) -> term().
call_any(Module, Function, Arguments, #{call := Call, max_replicas := Most} = Region) ->
    Serving = [Name || #{name := Name, process := serving} <- fetch_brokers(Region)],
    %% The pod of a broker that has just left is still ready.
    {Left, Others} =
        lists:partition(fun(Name) -> is_leaving(fetch_object({claim, Name}, Region)) end, Serving),
    case [Name || Name <- Others ++ Left, lists:member(Name, name_brokers(Most))] of
        [Broker | _] -> Call(Broker, Module, Function, Arguments);
        [] -> throw({api, <<"no broker is ready">>})
    end.

%% Repeats a step until it has nothing pending.
-spec await(fun(() -> [iodata()]), region()) -> ok.
await(Step, Region) ->
    Attempt = fun() ->
                  case retry(Step, Region) of
                      [] -> {done, ok};
                      Pending -> {pending, join_reasons(Pending)}
                  end
              end,
    repeat_attempt(Attempt, ?STALLED, #{}, Region).

-spec retry(fun(() -> Result), region()) -> Result.
retry(Request, Region) ->
    Attempt = fun() ->
                  try {done, Request()}
                  catch
                      throw:{api, <<Text/binary>>} -> {pending, Text};
                      throw:{api, Reason} ->
                          {pending, ["Kubernetes: ", warren_rollout_api:describe_failure(Reason)]}
                  end
              end,
    repeat_attempt(Attempt, ?SILENT, #{}, Region).

-spec repeat_attempt(fun(() -> {done, Result} | {pending, iodata()}), integer(), map(), region()) -> Result.
repeat_attempt(Attempt, Seconds, Seen, #{now := Now, pause := Pause} = Region) ->
    case Attempt() of
        {done, Result} -> Result;
        {pending, Text} ->
            _ = is_map_key(Text, Seen) orelse log(["waiting: ", Text], Region),
            Times = maps:merge(#{Text => Now()}, Seen),
            _ = Now() - lists:max(maps:values(Times)) < Seconds
                orelse throw({failed, ["no progress for ", integer_to_list(Seconds), " s: ", Text,
                                       ". Mend that, and run `up` again to continue."]}),
            Next = warn_once(Text, Times, Region),
            Pause(),
            repeat_attempt(Attempt, Seconds, Next, Region)
    end.

-spec warn_once(iodata(), map(), region()) -> map().
warn_once(Text, Times, #{now := Now, warn := Warn}) ->
    #{Text := Since} = Times,
    case Now() - Since >= ?NOTICEABLE andalso not is_map_key({warned, Text}, Times) of
        true ->
            Warn('Waiting', Text),
            Times#{{warned, Text} => Since};
        false -> Times
    end.

-spec refuse_if_any(iodata(), [iodata()], iodata()) -> ok.
refuse_if_any(_, [], _) -> ok;
refuse_if_any(Operation, Reasons, Remedy) ->
    throw({failed, ["cannot ", Operation, ": ", join_reasons(Reasons), ". No broker was stopped. ", Remedy]}).

-spec join_reasons([iodata()]) -> iodata().
join_reasons([One, Two, Three, _ | More]) ->
    [join_reasons([One, Two, Three]), "; and ", integer_to_list(length(More) + 1), " more"];
join_reasons(Reasons) -> lists:join("; ", Reasons).

-spec log(iodata(), region()) -> ok.
log(Text, #{log := Log}) -> Log(Text).

-spec note(iodata(), region()) -> ok.
note(Text, #{warn := Warn} = Region) ->
    log(["NOTE: ", Text], Region),
    Warn('Note', Text).
