%% Imports a document in stages, so that what routes messages exists before what delivers them.
%%
%% RabbitMQ's own order is permissions, policies, parameters, queues, bindings. A link would then deliver its
%% backlog to exchanges without bindings, which confirm and drop it. And a federation policy would name an
%% upstream set that does not exist yet: RabbitMQ then forgets which of a link's two upstream exchanges is
%% bound, and may delete that one first (rabbit_federation_db:prune_scratch/2).
-module(warren_topology_import).

-export([import_document/2, post_definitions/2, split_into_stages/2]).

-import(warren_topology_document, [section/2]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type object() :: warren_topology_document:object().
%% routes: users, exchanges, queues, most bindings and most policies. rings: the bindings of consistent-hash
%% exchanges. diversions: the policies that send messages to another exchange. upstreams, upstream_sets,
%% links: what delivers from other clusters. admissions: what lets applications and other clusters in, and the
%% roles. limits: users once more.
-type stage() :: routes | rings | diversions | upstreams | upstream_sets | links | admissions | limits.
%% The names of the queues that exist, by vhost.
-type queues() :: #{binary() => [binary()]}.

-define(STAGES, [routes, rings, diversions, upstreams, upstream_sets, links, admissions, limits]).

%% The most queues of one request. A broker creates some tens of quorum queues a second, and a
%% request that is given up after 30 s goes on there, beside its repetition.
-define(QUEUES, 200).

-define(PERMISSIONS, "/api/warren/permissions").

%% Keys of policies that count only when a queue is created.
-define(AT_CREATION,
        [<<"stream-max-segment-size-bytes">>, <<"initial-cluster-size">>, <<"queue-leader-locator">>]).

-spec import_document(client(), document()) -> ok.
import_document(Client, Document) ->
    Queues = case [Policy || Policy <- section(<<"policies">>, Document), has_dead_letters(Policy)] of
                 [] -> [];
                 _ -> warren_topology_layout:list_queues(Client)
             end,
    ByVhost = maps:groups_from_list(fun({Vhost, _}) -> Vhost end, fun({_, Name}) -> Name end, Queues),
    lists:foreach(
      fun(Stage) ->
              set_overflows(Client, warren_topology_overflows:build_document(Client, Stage)),
              change_permissions(Client, section(<<"permissions">>, Stage)),
              warren_topology_restarts:change_and_wait(Client, fun() -> post_definitions(Client, Stage) end)
      end, split_into_stages(Document, ByVhost)),
    warren_topology_log:info("imported ~ts", [warren_topology_document:summarize(Document)]).

%% The import then finds them as they are, and closes no connection (warren_broker_permissions). A broker of
%% an earlier release, which another team's job may meet, lacks the path.
-spec change_permissions(client(), [object()]) -> ok.
change_permissions(_, []) -> ok;
change_permissions(Client, Permissions) ->
    case warren_topology_http:put(Client, ?PERMISSIONS, json:encode(Permissions)) of
        {Code, _} when Code =:= 204; Code =:= 404; Code =:= 405 -> ok;
        Other -> warren_topology_log:fail_on_answer(?PERMISSIONS, Other)
    end.

%% A classic queue reads its policy when it gets round to the broker's notice, and does not say when.
-spec set_overflows(client(), document()) -> ok.
set_overflows(_, Policies) when map_size(Policies) =:= 0 -> ok;
set_overflows(Client, Policies) ->
    warren_topology_restarts:change_and_wait(Client, fun() -> post_definitions(Client, Policies) end),
    warren_topology_http:pause(Client).

%% Returns the documents to import, in order; none is empty. Pure.
-spec split_into_stages(document(), queues()) -> [document()].
split_into_stages(Document, Queues) ->
    %% Another owner's document has permissions of users that it does not declare, the job's among them.
    Administrators = [<<"admin">> | [Name || #{<<"name">> := Name, <<"tags">> := Tags}
                                                 <- section(<<"users">>, Document),
                                             lists:member(<<"administrator">>, Tags)]],
    Clients = #{User => true || #{<<"user">> := User} <- section(<<"permissions">>, Document),
                                not lists:member(User, Administrators)},
    IsFenced = [Fence || #{<<"name">> := <<"warren_fence">>} = Fence
                             <- section(<<"global_parameters">>, Document)] =/= [],
    Rings = warren_topology_document:list_ring_bindings(Document),
    Others = Document#{<<"bindings">> => section(<<"bindings">>, Document) -- Rings},
    Staged = order_policies([{choose_stage(Section, Object, Clients, Queues), Section, Object}
                             || Section := Objects <- Others, Object <- Objects], Queues)
        ++ [{rings, <<"bindings">>, Binding} || Binding <- Rings]
        %% Until the agents have the new roles, they set the limits of a user that is no longer fenced.
        ++ [{limits, <<"users">>, User} || IsFenced, #{<<"limits">> := Limits} = User
                                               <- section(<<"users">>, Document),
                                           maps:get(<<"max-connections">>, Limits, -1) =/= 0],
    [maps:groups_from_list(fun({_, Section, _}) -> Section end, fun({_, _, Object}) -> Object end, Part)
     || Stage <- ?STAGES, Part <- split_stage(Stage, [One || {Of, _, _} = One <- Staged, Of =:= Stage])].

%% RabbitMQ sets one policy at a time. Suppose that `ring` is new and drops messages, and that the new policy
%% `warren.queue.work` keeps it from `work`: with `ring` first, `work` would be cut in between. So the higher
%% priority comes first, and where some of a vhost's policies wait for the bindings, the others wait too.
-spec order_policies([{stage(), binary(), object()}], queues()) -> [{stage(), binary(), object()}].
order_policies(Staged, Queues) ->
    Waiting = #{Vhost => true || {diversions, <<"policies">>, #{<<"vhost">> := Vhost} = Policy} <- Staged,
                                 has_dead_letters(Policy)},
    Delay = fun({routes, <<"policies">>, #{<<"vhost">> := Vhost} = Policy} = One)
                  when is_map_key(Vhost, Waiting) ->
                    case can_wait(Policy, Queues) of true -> setelement(1, One, diversions); false -> One end;
               (One) -> One
            end,
    Ranked = [{-read_priority(Object), Delay(One)} || {_, _, Object} = One <- Staged],
    [One || {_, One} <- lists:keysort(1, Ranked)].

-spec can_wait(object(), queues()) -> boolean().
can_wait(#{<<"name">> := <<"warren.queue.", _/binary>>} = Policy, Queues) ->
    matches_existing_queue(Policy, Queues);
can_wait(#{<<"definition">> := #{} = Keys}, _) -> maps:with(?AT_CREATION, Keys) =:= #{};
can_wait(_, _) -> false.

%% Of a policy or an operator policy; 0 for all else, which so keeps its order.
-spec read_priority(object()) -> number().
read_priority(#{<<"component">> := <<"operator_policy">>, <<"value">> := Policy}) -> read_priority(Policy);
read_priority(#{<<"priority">> := Priority}) -> Priority;
read_priority(_) -> 0.

%% Each upstream set restarts all links, which have to come up in between. A ring shares out keys by the
%% order of its bindings, and RabbitMQ imports those of one document in any order.
-spec split_stage(stage(), [{stage(), binary(), object()}]) -> [[{stage(), binary(), object()}]].
split_stage(_, []) -> [];
split_stage(Stage, Objects) when Stage =:= upstream_sets; Stage =:= rings -> [[One] || One <- Objects];
%% Queues come after the rest, since RabbitMQ refuses a request's queues by the vhost's earlier limit. They come
%% before the exchanges, since they take seconds: an exchange without bindings confirms a message and drops it,
%% while a missing one refuses it. Khepri stores a topic permission below its exchange.
split_stage(routes, Objects) ->
    Split = fun(Names, Some) -> lists:partition(fun({_, Of, _}) -> lists:member(Of, Names) end, Some) end,
    {Queues, Rest} = Split([<<"queues">>], Objects),
    {Bindings, Unbound} = Split([<<"bindings">>], Rest),
    {Exchanges, Others} = Split([<<"exchanges">>, <<"topic_permissions">>], Unbound),
    Parts = [Part || Part <- [Others | split_list(?QUEUES, Queues)], Part =/= []],
    if Queues =:= [] -> [Objects];
       Exchanges =:= [] -> lists:droplast(Parts) ++ [lists:last(Parts) ++ Bindings];
       true -> Parts ++ [Exchanges ++ Bindings]
    end;
split_stage(_, Objects) -> [Objects].

-spec split_list(pos_integer(), [Object]) -> [[Object]].
split_list(Size, Objects) when length(Objects) =< Size -> [Objects];
split_list(Size, Objects) ->
    {Part, Rest} = lists:split(Size, Objects),
    [Part | split_list(Size, Rest)].

%% Clients: the users that publish or consume. The job itself needs the administrator's permissions.
-spec choose_stage(binary(), object(), #{binary() => true}, queues()) -> stage().
choose_stage(<<"policies">>, Policy, _, Queues) -> choose_policy_stage(Policy, Queues);
choose_stage(<<"parameters">>, #{<<"component">> := Component}, _, _) -> choose_parameter_stage(Component);
choose_stage(<<"permissions">>, #{<<"user">> := User}, Clients, _) when is_map_key(User, Clients) ->
    admissions;
%% They tell a closed region which queues other regions' links may not consume.
choose_stage(<<"global_parameters">>, #{<<"name">> := Name}, _, _)
  when Name =:= <<"warren_replication">>; Name =:= <<"warren_linked">>; Name =:= <<"warren_converting">> ->
    diversions;
choose_stage(<<"global_parameters">>, _, _, _) -> admissions;
choose_stage(_, _, _, _) -> routes.

-spec choose_parameter_stage(binary()) -> stage().
choose_parameter_stage(<<"warren-primary-", Component/binary>>) -> choose_parameter_stage(Component);
choose_parameter_stage(<<"vhost-limits">>) -> routes;
%% It may expire messages, which then need their dead-letter exchange.
choose_parameter_stage(<<"operator_policy">>) -> diversions;
choose_parameter_stage(<<"federation-upstream">>) -> upstreams;
choose_parameter_stage(<<"federation-upstream-set">>) -> upstream_sets;
choose_parameter_stage(_) -> links.

%% A policy comes before its queues if it can: some keys count only when a queue is created, and RabbitMQ
%% compares each queue with all policies whenever one changes. A federated queue fetches only for consumers.
-spec choose_policy_stage(object(), queues()) -> stage().
choose_policy_stage(#{<<"definition">> := #{} = Definition} = Policy, Queues) ->
    ForExchanges = lists:member(maps:get(<<"apply-to">>, Policy, <<"all">>), [<<"exchanges">>, <<"all">>]),
    Federates = ForExchanges andalso [Key || <<"federation-", _/binary>> = Key := _ <- Definition] =/= [],
    Diverts = ForExchanges andalso is_map_key(<<"alternate-exchange">>, Definition)
        orelse has_dead_letters(Policy) andalso matches_existing_queue(Policy, Queues),
    if Federates -> links;
       Diverts -> diversions;
       true -> routes
    end;
choose_policy_stage(_, _) -> routes.

-spec has_dead_letters(object()) -> boolean().
has_dead_letters(#{<<"definition">> := #{<<"dead-letter-exchange">> := _}}) -> true;
has_dead_letters(_) -> false.

-spec matches_existing_queue(object(), queues()) -> boolean().
matches_existing_queue(#{<<"vhost">> := Vhost, <<"name">> := <<"warren.queue.", Queue/binary>>}, Queues) ->
    lists:member(Queue, maps:get(Vhost, Queues, []));
matches_existing_queue(#{<<"vhost">> := Vhost, <<"pattern">> := Pattern}, Queues) ->
    lists:any(fun(Queue) -> re:run(Queue, Pattern, [{capture, none}]) =:= match end,
              maps:get(Vhost, Queues, [])).

%% Imports a document in one step. Each import makes the broker collect the garbage of all its processes, so
%% a single binding, of which a ring may have hundreds, takes another way.
-spec post_definitions(client(), document()) -> ok.
post_definitions(Client, #{<<"bindings">> := [Binding]} = Document) when map_size(Document) =:= 1 ->
    #{<<"vhost">> := Vhost, <<"source">> := Source, <<"destination">> := Destination,
      <<"destination_type">> := <<Kind, _/binary>>} = Binding,
    Path = warren_topology_document:api_path(["bindings", Vhost, "e", Source, <<Kind>>, Destination]),
    Body = json:encode(maps:with([<<"routing_key">>, <<"arguments">>], Binding)),
    case warren_topology_http:post(Client, Path, Body) of
        {201, _} -> ok;
        Other -> warren_topology_log:fail_on_answer(Path, Other)
    end;
post_definitions(Client, Document) ->
    case warren_topology_http:post(Client, "/api/definitions", json:encode(Document)) of
        {Code, _} when Code =:= 200; Code =:= 204 -> ok;
        {error, Reason} ->
            warren_topology_log:fail("the broker did not answer to the definitions: ~ts",
                                     [warren_topology_log:describe_answer({error, Reason})]);
        {Code, Reason} ->
            warren_topology_log:fail("the broker refused the definitions (HTTP ~b): ~ts~ts",
                                     [Code, Reason, warren_topology_log:suggest_remedy(Reason)])
    end.
