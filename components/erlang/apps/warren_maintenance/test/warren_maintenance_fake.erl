%% A region in the process dictionary, whose brokers finish each step at once.
-module(warren_maintenance_fake).

-export([create_region/1, run_update/1, change/2, describe_region/0, list_changes/0]).

-import(warren_maintenance_region, [name_brokers/1]).

-define(SET, <<"statefulsets/rabbitmq">>).
-define(EPOCH, <<"1970-01-01T00:00:00Z">>).

create_region(Count) ->
    Claim = #{spec => #{resources => #{requests => #{storage => '1Gi'}}}},
    [put(Key, Value) || Key := Value <- #{objects => #{}, members => name_brokers(Count), changes => [],
                                          time => 0, killed_at => none, cluster => #{}, resize => online}],
    change(<<"secrets/rabbitmq-cookie">>, #{data => #{'.erlang.cookie' => base64:encode("new")}}),
    change(?SET, #{metadata => #{name => rabbitmq, managedFields => [engine]},
                   spec => #{volumeClaimTemplates => [Claim]}}),
    apply_set(build_region(#{replicas => Count})).

%% Runs both jobs, and between them does what the engine and Kubernetes do.
run_update(Target) ->
    Region = build_region(Target),
    maybe
        ok ?= warren_maintenance:run_phase(prepare, Region),
        apply_set(Region),
        ok ?= warren_maintenance:run_phase(grow, Region)
    else {error, Text} -> iolist_to_binary(Text)
    end.

describe_region() -> {get(objects), get(members)}.

list_changes() -> lists:reverse(get(changes)).

change(Path, Patch) -> put(objects, merge(get(objects), #{Path => copy_as_json(Patch)})).

build_region(Target) ->
    Count = maps:get(replicas, Target, 3),
    maps:merge(#{name => "east", region => "east", namespace => "n", replicas => Count, max_replicas => Count,
                 storage => <<"1Gi">>, storage_class => null, cookie_generation => <<"1">>,
                 series => <<"4.2">>, oldest_series => <<"4.2">>, accepts_loss => false,
                 request => fun answer_request/3, call => fun answer_call/4, log => fun(_) -> ok end,
                 now => fun() -> get(time) end, pause => fun() -> put(time, get(time) + 10) end}, Target).

apply_set(#{replicas := Count, storage := Size, series := Series, cookie_generation := Cookie}) ->
    Annotations = #{'warren.dev/storage' => Size, 'warren.dev/rabbitmq-series' => Series,
                    'warren.dev/cookie-generation' => Cookie},
    change(?SET, #{metadata => #{annotations => Annotations}, spec => #{replicas => Count}}),
    [begin resize_claim(Path, Size), put(members, lists:usort([Name | get(members)])) end
     || Name <- name_brokers(Count), Path <- [<<"persistentvolumeclaims/data-", Name/binary>>],
        not is_map_key(Path, get(objects))].

resize_claim(Path, Size) -> change(Path, #{status => #{capacity => #{storage => Size}}}).

record_change(Change) ->
    length(get(changes)) =:= get(killed_at) andalso exit(killed),
    put(changes, [Change | get(changes)]).

answer_call(_, _, assess_cluster, _) ->
    Well = #{members => get(members), running => maps:from_keys(get(members), '4.2.9'),
             unreliable => [], risks => [], stranded => []},
    copy_as_json(maps:merge(Well, get(cluster)));
answer_call(_, _, remove_broker, [Broker | _]) ->
    record_change({remove_broker, Broker}),
    put(members, get(members) -- [Broker]),
    [];
answer_call(_, _, grow_members, [_, Least]) -> record_change({grow_members, Least}), [];
answer_call(Broker, _, Function, _) -> record_change({Function, Broker}), [].

answer_request(Method, Url, Content) ->
    [_, Path | _] = re:split(Url, "/namespaces/n/|[?]"),
    Method =:= get orelse record_change({Method, Path}),
    Body = case Content of none -> none; {_, Json} -> json:decode(Json) end,
    {Code, Answer} = serve(Method, Path, Body, get(resize)),
    {Code, iolist_to_binary(json:encode(Answer))}.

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
        never -> {403, #{message => 'the class must support resize'}}
    end;
serve(patch, Path, Body, _) -> {200, change(Path, Body)}.

merge(#{} = Old, #{} = New) ->
    #{Key => Value || Key := Value <- maps:merge_with(fun(_, A, B) -> merge(A, B) end, Old, New),
                      Value =/= null};
merge(_, New) -> New.

copy_as_json(Term) -> json:decode(iolist_to_binary(json:encode(Term))).
