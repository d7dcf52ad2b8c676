%% Changes the members of queues and of the cluster.
%%
%% A step returns what is still pending, and its caller repeats it until that is nothing. No step remembers
%% anything, so any caller can go on where another has ended.
-module(warren_cluster_steps).

-export([assess_cluster/1, grow_members/2, remove_broker/3, rebalance_leaders/0, enable_flags/0]).

%% The changes of members in one step.
-define(BATCH, 50).

%% Changes nothing. Returns the brokers, and what stands against going on with only these.
-spec assess_cluster([binary()]) -> map().
assess_cluster(Staying) ->
    #{members := Members, running := Running} = Survey = warren_cluster_survey:survey_cluster(),
    #{members => Members, running => Running,
      unreliable => warren_cluster_rules:describe_unreliable(Survey, Staying),
      risks => warren_cluster_rules:describe_risks(Survey, Staying),
      replicated => warren_cluster_rules:describe_replicated(Survey, Members -- Staying),
      stranded => warren_cluster_rules:describe_stranded(Survey, Members -- Staying)}.

-spec grow_members([binary()], integer()) -> [binary()].
grow_members(Onto, Least) ->
    Survey = warren_cluster_survey:survey_cluster(),
    maybe
        [] ?= warren_cluster_rules:describe_unreliable(Survey, Onto),
        [] ?= remove_second_coordinators(),
        change_members(join, warren_cluster_rules:plan_growth(Survey, Onto, Least)) ++ follow_groups(Onto)
    end.

%% New brokers start a coordinator of their own if a client asks for a stream while all members of the first
%% one are down, as when a single broker restarts. RabbitMQ never joins the two.
-spec remove_second_coordinators() -> [binary()].
remove_second_coordinators() ->
    Groups = lists:usort([{-Streams, lists:sort(Members)}
                          || Node <- rabbit_nodes:list_running(),
                             {ok, Members, Leader} <- [ra:members({rabbit_stream_coordinator, Node})],
                             {ok, #{machine := #{num_streams := Streams}}, _}
                                 <- [ra:member_overview(Leader)]]),
    [remove_coordinator(-Count, Members)
     || [{_, First} | Others] <- [Groups], {Count, Members} <- Others, Members -- First =:= Members].

-spec remove_coordinator(integer(), [{atom(), node()}]) -> binary().
remove_coordinator(0, Members) ->
    _ = [ra:force_delete_server(coordination, Member) || Member <- Members],
    <<"a second coordinator of streams, which had no stream, was removed">>;
remove_coordinator(Streams, [{_, Node} | _]) ->
    iolist_to_binary(io_lib:format("~b stream(s) have a second coordinator; connect to ~s, and delete those "
                                   "that were declared while the other brokers were down",
                                   [Streams, warren_cluster_survey:name_broker(Node)])).

%% Each queue has its replacement in sync before it loses a member. This broker has to be one that stays.
-spec remove_broker(binary(), [binary()], boolean()) -> [binary()].
remove_broker(Broker, Staying, DeletesClassic) ->
    #{running := Running, queues := Queues} = Survey = warren_cluster_survey:survey_cluster(),
    Held = [{Queue, Broker} || #{type := Type, members := Members} = Queue <- Queues,
                               Type =/= classic, lists:member(Broker, Members)],
    maybe
        [] ?= warren_cluster_rules:describe_unreliable(Survey, Staying),
        [] ?= follow_groups(Staying),
        [Node] ?= find_nodes([Broker]),
        [] ?= [One || not DeletesClassic, One <- warren_cluster_rules:describe_stranded(Survey, [Broker])],
        [] ?= change_members(join, warren_cluster_rules:plan_replacements(Survey, Broker, Staying)),
        _ = is_map_key(Broker, Running) andalso vacate_node(Node, find_nodes(Staying)),
        [] ?= change_members(leave, Held),
        _ = is_map_key(Broker, Running) andalso stop_node(Node),
        forget_node(Node) ++ follow_groups(Staying)
    end.

%% Streams are left out: a new leader restarts them.
-spec rebalance_leaders() -> [].
rebalance_leaders() ->
    _ = rabbit_amqqueue:rebalance(quorum, <<".*">>, <<".*">>),
    [].

-spec enable_flags() -> [binary()].
enable_flags() ->
    [describe_failure(atom_to_binary(Flag), Result)
     || Flag <- warren_cluster_survey:list_disabled_flags(),
        Result <- [rabbit_feature_flags:enable(Flag)], Result =/= ok].

-spec find_nodes([binary()]) -> [node()].
find_nodes(Brokers) ->
    [Node || Node <- rabbit_nodes:list_members(),
             lists:member(warren_cluster_survey:name_broker(Node), Brokers)].

%% These groups follow the cluster by themselves, the coordinator only once a minute. Until then, streams and
%% replicas would be lost with the brokers that the group began on.
-spec follow_groups([binary()]) -> [binary()].
follow_groups(Brokers) ->
    Running = rabbit_nodes:list_running(),
    [<<Text/binary, " changes its members">>
     || {Group, Text} <- [{rabbit_stream_coordinator, <<"the streams' coordinator">>},
                          {warren_replicas, <<"the replicas' store">>}],
        Node <- lists:sublist([One || One <- Running, is_pid(rpc:call(One, erlang, whereis, [Group]))], 1),
        not follow_group({Group, Node}, find_nodes(Brokers))].

%% Returns whether these nodes vote in the group, and it has no member outside the cluster.
-spec follow_group({atom(), node()}, [node()]) -> boolean().
follow_group({Group, _} = Server, Nodes) ->
    case ra:members(Server) of
        {ok, Members, Leader} ->
            _ = Group =:= rabbit_stream_coordinator
                andalso ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster),
            Voters = [Node || {_, Node} = Member <- Members, lists:member(Node, Nodes),
                              maps:get(membership, ra:key_metrics(Member), voter) =/= promotable],
            {Nodes -- Voters, [Node || {_, Node} <- Members] -- rabbit_nodes:list_members()} =:= {[], []};
        _ -> false
    end.

%% A change is pending until the next survey shows it.
-spec change_members(join | leave, [warren_cluster_rules:change()]) -> [binary()].
change_members(_, []) -> [];
change_members(Verb, Changes) ->
    [iolist_to_binary(io_lib:format("~b queue member(s) have to ~s", [length(Changes), Verb]))
     | [describe_failure([Vhost, "/", Name], Result)
        || {#{type := Type, vhost := Vhost, name := Name}, Broker} <- lists:sublist(Changes, ?BATCH),
           Result <- [try change_member(Verb, Type, Vhost, Name, hd(find_nodes([Broker])))
                      catch _:Reason -> Reason
                      end],
           Result =/= ok]].

-spec change_member(join | leave, quorum | stream, binary(), binary(), node()) -> term().
change_member(join, quorum, Vhost, Name, Node) ->
    rabbit_quorum_queue:add_member(Vhost, Name, Node, promotable, 20000);
change_member(join, stream, Vhost, Name, Node) -> rabbit_stream_queue:add_replica(Vhost, Name, Node);
change_member(leave, quorum, Vhost, Name, Node) -> rabbit_quorum_queue:delete_member(Vhost, Name, Node);
change_member(leave, stream, Vhost, Name, Node) -> rabbit_stream_queue:delete_replica(Vhost, Name, Node).

%% This is the first part of a drain, which leaves the members running. A consumer gets its deliveries from
%% the member on its own broker, and those that a removed member has not sent would fill its prefetch.
-spec vacate_node(node(), [node()]) -> term().
vacate_node(Node, Staying) ->
    _ = [erpc:call(Node, rabbit_maintenance, Function, [])
         || Function <- [mark_as_being_drained, suspend_all_client_listeners, close_all_client_connections]],
    %% Plugins close the connections of their protocols on this event.
    erpc:call(Node, rabbit_event, notify,
              [maintenance_connections_closed, #{reason => <<"node is leaving the cluster">>}]),
    [try transfer_lead({element(1, amqqueue:get_pid(Queue)), Node}, Staying) catch _:_ -> skipped end
     || Queue <- erpc:call(Node, rabbit_amqqueue, list_local_quorum_queues, [])].

%% That is quicker than the election after a leader's removal, which follows where it fails.
-spec transfer_lead({atom(), node()}, [node()]) -> term().
transfer_lead(Member, Staying) ->
    {ok, Members, Member} = ra:members(Member),
    ra:transfer_leadership(Member, hd([One || {_, Node} = One <- Members, lists:member(Node, Staying)])).

-spec stop_node(node()) -> ok.
stop_node(Node) ->
    ok = erpc:call(Node, rabbit_maintenance, drain, []),
    ok = erpc:call(Node, rabbit, stop, []).

%% The command does more than one function of the broker, and what it does differs between series.
-spec forget_node(node()) -> [binary()].
forget_node(Node) ->
    Said = os:cmd("rabbitmqctl forget_cluster_node '" ++ atom_to_list(Node) ++ "' 2>&1"),
    case lists:member(Node, rabbit_nodes:list_members()) of
        true -> [unicode:characters_to_binary(string:slice(Said, 0, 300))];
        false -> []
    end.

-spec describe_failure(iodata(), term()) -> binary().
describe_failure(What, Result) ->
    <<_/binary>> = unicode:characters_to_binary(io_lib:format("~ts: ~0tP", [What, Result, 12])).
