%% A region in the process dictionary, whose brokers finish each step at once.
%%
%% Like Kubernetes, it refuses an invalid class, a changed claim template, and a deletion whose precondition
%% fails. A claim of the class `missing` gets no volume.
-module(warren_maintenance_fake).

-include_lib("stdlib/include/assert.hrl").

-export([create_region/1, create_region/2, run_update/1, kill_update/2, assert_refused/2, change/2,
         describe_region/0, list_changes/0, list_changes/1]).

-import(warren_maintenance_region, [name_brokers/1]).

-define(SET, <<"statefulsets/rabbitmq">>).
-define(EPOCH, <<"1970-01-01T00:00:00Z">>).

create_region(Count) -> create_region(Count, #{}).

create_region(Count, Target) ->
    #{storage_class := Class} = Region = build_region(Target#{replicas => Count}),
    Claim = #{spec => #{resources => #{requests => #{storage => '1Gi'}}, storageClassName => Class}},
    [put(Key, Value) || Key := Value <- #{objects => #{}, members => [], changes => [], time => 0, jobs => [],
                                          killed_at => none, cluster => #{}, resize => online, warnings => [],
                                          generation => none, cookie => <<>>, cookies => #{}}],
    change(?SET, #{metadata => #{name => rabbitmq, managedFields => [engine]},
                   spec => #{volumeClaimTemplates => [Claim]}}),
    apply_cookie(Region),
    apply_set(Region).

%% Runs both jobs, and between them does what the engine and Kubernetes do.
run_update(Target) ->
    Region = build_region(Target),
    apply_cookie(Region),
    maybe
        ok ?= warren_maintenance:run_phase(prepare, Region),
        apply_set(Region),
        ok ?= warren_maintenance:run_phase(grow, Region)
    else {error, Text} -> iolist_to_binary(Text)
    end.

kill_update(Target, At) ->
    put(killed_at, At),
    ?assertExit(killed, run_update(Target)),
    put(killed_at, none).

assert_refused(Target, Text) -> ?assertNotEqual(nomatch, string:find(run_update(Target), Text)).

list_changes(Kind) -> [What || {Own, What} <- list_changes(), Own =:= Kind].

describe_region() -> {get(objects), get(members)}.

list_changes() -> lists:reverse(get(changes)).

change(Path, Patch) -> put(objects, merge(get(objects), #{Path => copy_as_json(Patch)})).

build_region(Target) ->
    Count = maps:get(replicas, Target, 3),
    maps:merge(#{name => "east", region => "east", namespace => "n", replicas => Count, max_replicas => Count,
                 storage => <<"1Gi">>, storage_class => null, cookie_generation => <<"1">>,
                 series => <<"4.2">>, oldest_series => <<"4.2">>, accepts_loss => false, pod => <<"own">>,
                 warn => fun(Reason, Text) ->
                             put(warnings, [{Reason, iolist_to_binary(Text)} | get(warnings)])
                         end,
                 request => fun answer_request/3, call => fun answer_call/4, log => fun(_) -> ok end,
                 now => fun() -> get(time) end, pause => fun() -> put(time, get(time) + 10) end}, Target).

%% Each change of the generation makes a new cookie, also one back.
apply_cookie(#{cookie_generation := Generation}) ->
    put(generation, Generation) =:= Generation
        orelse put(cookie, <<(get(cookie))/binary, Generation/binary>>),
    change(<<"secrets/rabbitmq-cookie">>, #{data => #{'.erlang.cookie' => base64:encode(get(cookie))}}).

apply_set(#{replicas := Count, storage := Size, storage_class := Class, series := Series,
            cookie_generation := Cookie}) ->
    Annotations = #{'warren.dev/storage' =>
                        iolist_to_binary([Size | [[", class ", Class] || Class =/= null]]),
                    'warren.dev/rabbitmq-series' => Series, 'warren.dev/cookie-generation' => Cookie},
    change(?SET, #{metadata => #{annotations => Annotations}, spec => #{replicas => Count}}),
    [create_claim(Path, Name, Size)
     || Name <- name_brokers(Count), Path <- [<<"persistentvolumeclaims/data-", Name/binary>>],
        not is_map_key(Path, get(objects))].

create_claim(Path, Broker, Size) ->
    #{?SET := #{<<"spec">> := #{<<"volumeClaimTemplates">> := [#{<<"spec">> := Spec}]}}} = get(objects),
    change(Path, #{metadata => #{uid => Broker, resourceVersion => '1'}, spec => Spec}),
    case Spec of
        #{<<"storageClassName">> := <<"missing">>} -> change(Path, #{status => #{phase => 'Pending'}});
        _ ->
            resize_claim(Path, Size),
            put(cookies, (get(cookies))#{Broker => get(cookie)}),
            put(members, lists:usort([Broker | get(members)]))
    end.

resize_claim(Path, Size) -> change(Path, #{status => #{capacity => #{storage => Size}}}).

record_change(Change) ->
    length(get(changes)) =:= get(killed_at) andalso exit(killed),
    put(changes, [Change | get(changes)]).

answer_call(_, _, assess_cluster, _) ->
    Well = #{members => get(members), running => maps:from_keys(get(members), '4.2.9'),
             unreliable => [], risks => [], stranded => [], replicated => []},
    copy_as_json(maps:merge(Well, get(cluster)));
answer_call(_, _, remove_broker, [Broker | _]) ->
    record_change({remove_broker, Broker}),
    put(members, get(members) -- [Broker]),
    [];
answer_call(Broker, _, has_cookie, [Cookie]) -> map_get(Broker, get(cookies)) =:= Cookie;
answer_call(Broker, _, install_cookie, [Cookie]) ->
    record_change({install_cookie, Broker}),
    put(cookies, (get(cookies))#{Broker => Cookie}),
    [];
answer_call(_, _, grow_members, [_, Least]) -> record_change({grow_members, Least}), [];
answer_call(Broker, _, Function, _) -> record_change({Function, Broker}), [].

answer_request(Method, Url, Content) ->
    [_, Path | Query] = re:split(Url, "/namespaces/n/|[?]"),
    IsDryRun = string:find(Query, "dryRun=All") =/= nomatch,
    Method =:= get orelse IsDryRun orelse record_change({Method, Path}),
    Body = case Content of none -> none; {_, Json} -> json:decode(Json) end,
    {Code, Answer} =
        case {validate(Body, maps:get(Path, get(objects), none)), string:find(Query, "maintenance")} of
            {ok, _} when IsDryRun -> {201, Body};
            {ok, nomatch} -> serve(Method, Path, Body, get(resize));
            {ok, _} -> {200, #{items => get(jobs)}};
            {Refusal, _} -> Refusal
        end,
    {Code, iolist_to_binary(json:encode(Answer))}.

validate(#{<<"spec">> := #{<<"volumeClaimTemplates">> := New}},
         #{<<"spec">> := #{<<"volumeClaimTemplates">> := Old}}) when New =/= Old ->
    {422, #{message => 'spec: Forbidden'}};
validate(#{<<"spec">> := #{<<"volumeClaimTemplates">> :=
                               [#{<<"spec">> := #{<<"storageClassName">> := Class}}]}}, _)
  when Class =/= null ->
    case re:run(Class, "^[-a-z0-9.]*$") of
        nomatch -> {422, #{message => 'spec.volumeClaimTemplates[0].spec.storageClassName: Invalid value'}};
        _ -> ok
    end;
validate(#{<<"preconditions">> := #{<<"resourceVersion">> := Read}},
         #{<<"metadata">> := #{<<"resourceVersion">> := Present}}) when Read =/= Present ->
    {409, #{message => 'Precondition failed'}};
validate(_, _) -> ok.

serve(get, <<"events">>, _, later) ->
    {200, #{items => [#{reason => 'VolumeResizeFailed', message => 'wait six hours'}]}};
serve(get, <<"pods">>, _, _) ->
    {200, #{items => [#{metadata => #{name => Name, creationTimestamp => ?EPOCH}, spec => #{nodeName => node},
                        status => #{containerStatuses => [#{name => rabbitmq, ready => true}]}}
                      || Name <- get(members)]}};
serve(get, Path, _, _) -> case get(objects) of #{Path := Found} -> {200, Found}; _ -> {404, #{}} end;
serve(delete, <<"pods/", Name/binary>>, _, offline) ->
    {200, resize_claim(<<"persistentvolumeclaims/data-", Name/binary>>, '2Gi')};
serve(delete, Path, _, _) -> {200, put(objects, maps:remove(Path, get(objects)))};
serve(patch, Path, #{<<"spec">> := #{<<"resources">> := #{<<"requests">> := #{<<"storage">> := Size}}}},
      How) ->
    Pending = #{type => 'FileSystemResizePending', lastTransitionTime => ?EPOCH},
    case How of
        online -> {200, resize_claim(Path, Size)};
        offline -> {200, change(Path, #{status => #{conditions => [Pending]}})};
        later -> {200, #{}};
        never -> {403, #{message => 'the class must support resize'}}
    end;
serve(patch, Path, Body, _) -> {200, change(Path, Body)}.

merge(#{} = Old, #{} = New) ->
    drop_nulls(maps:merge_with(fun(_, A, B) -> merge(A, B) end, Old, New));
merge(_, New) -> New.

drop_nulls(#{} = Map) -> #{Key => drop_nulls(Value) || Key := Value <- Map, Value =/= null};
drop_nulls([_ | _] = List) -> lists:map(fun drop_nulls/1, List);
drop_nulls(Other) -> Other.

copy_as_json(Term) -> json:decode(iolist_to_binary(json:encode(Term))).
