%% Reads why Kubernetes waits, and tells Pulumi, which shows a Job's Warning Events and not its log.
%%
%% Events only explain, so no failure of these requests fails a Job.
-module(warren_rollout_events).

-export([post_warning/4, list_events/3, fetch_optional/3]).

-export_type([request/0]).

-type request() :: fun((atom(), iodata(), none | {string(), binary()}) -> {integer(), binary()}).

%% Adds an Event to the Job of this pod, whose name is that of its host.
-spec post_warning(atom(), iodata(), iodata(), request()) -> ok.
post_warning(Reason, Text, Namespace, Request) ->
    {ok, Pod} = inet:gethostname(),
    case fetch_optional(["pods?fieldSelector=metadata.name%3D", Pod], Namespace, Request) of
        #{<<"items">> := [#{<<"metadata">> := #{<<"ownerReferences">> := [Owner | _]}}]} ->
            Job = maps:with([<<"apiVersion">>, <<"kind">>, <<"name">>, <<"uid">>], Owner),
            Time = list_to_binary(calendar:system_time_to_rfc3339(os:system_time(second), [{offset, "Z"}])),
            Event = #{metadata => #{generateName => iolist_to_binary([Pod, "-"])},
                      involvedObject => Job#{namespace => iolist_to_binary(Namespace)},
                      type => 'Warning', reason => Reason, message => iolist_to_binary(Text),
                      source => #{component => warren}, firstTimestamp => Time, lastTimestamp => Time},
            try
                Content = {"application/json", iolist_to_binary(json:encode(Event))},
                _ = Request(post, ["/api/v1/namespaces/", Namespace, "/events"], Content),
                ok
            catch _:_ -> ok
            end;
        _ -> ok
    end.

%% Returns the reason and the message of an object's Events, the latest first.
-spec list_events(map(), iodata(), request()) -> [{binary(), binary()}].
list_events(#{<<"metadata">> := #{<<"uid">> := Uid}}, Namespace, Request) ->
    List = fetch_optional(["events?fieldSelector=involvedObject.uid%3D", Uid], Namespace, Request),
    Events = [{maps:get(<<"lastTimestamp">>, Event, null), Reason, Message}
              || #{<<"reason">> := Reason, <<"message">> := Message} = Event
                     <- maps:get(<<"items">>, List, [])],
    [{Reason, Message} || {_, Reason, Message} <- lists:reverse(lists:keysort(1, Events))];
list_events(_, _, _) -> [].

%% Returns an empty map for what can't be read.
-spec fetch_optional(iodata(), iodata(), request()) -> map().
fetch_optional(Path, Namespace, Request) ->
    try Request(get, ["/api/v1/namespaces/", Namespace, "/", Path], none) of
        {200, Body} -> #{} = json:decode(Body);
        _ -> #{}
    catch throw:{api, _} -> #{}
    end.
