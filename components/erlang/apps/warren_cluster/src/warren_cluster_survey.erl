%% The cluster as this broker sees it. Asks the queues' processes, since the management API's data is old.
-module(warren_cluster_survey).

-export([survey_cluster/0, list_disabled_flags/0, name_broker/1]).

-export_type([survey/0, queue/0]).

%% `size`: the number of members that it asks for, or 0.
-type queue() :: #{vhost := binary(), name := binary(), type := quorum | stream | classic,
                   members := [binary()], synced := [binary()], size := integer()}.

%% `running`: each broker's version. `alarms`: pairs of a broker and a resource.
-type survey() :: #{members := [binary()], running := #{binary() => binary()}, drained := [binary()],
                    alarms := [[binary()]], disabled_flags := [atom()], queues := [queue()]}.

-spec survey_cluster() -> survey().
survey_cluster() ->
    true = rabbit:is_running(),
    Running = rabbit_nodes:list_running(),
    States = maps:from_list([One || {_, One} <- ask_nodes(Running, rabbit_quorum_queue, all_replica_states)]),
    #{members => name_brokers(rabbit_nodes:list_members()),
      running => #{name_broker(Node) => list_to_binary(Version)
                   || {Node, Version} <- ask_nodes(Running, rabbit_misc, version)},
      drained => name_brokers(lists:filter(fun rabbit_maintenance:is_being_drained_local_read/1, Running)),
      alarms => [[name_broker(Node), iolist_to_binary(io_lib:format("~tp", [Resource]))]
                 || {{resource_limit, Resource, Node}, _} <- rabbit_alarm:get_alarms()],
      disabled_flags => list_disabled_flags(),
      queues => [describe_queue(Queue, States)
                 || Queue <- rabbit_amqqueue:list(), amqqueue:get_exclusive_owner(Queue) =:= none]}.

-spec list_disabled_flags() -> [atom()].
list_disabled_flags() ->
    [Flag || Flag := _ <- rabbit_feature_flags:list(disabled),
             rabbit_feature_flags:get_stability(Flag) =:= stable].

%% A broker goes by its host's name, unless its node has a name of its own.
-spec name_broker(node()) -> binary().
name_broker(Node) ->
    case string:lexemes(atom_to_binary(Node), "@.") of
        [<<"rabbit">>, Host | _] -> Host;
        [Name | _] -> Name
    end.

-spec name_brokers([node()]) -> [binary()].
name_brokers(Nodes) -> lists:sort(lists:map(fun name_broker/1, Nodes)).

-spec ask_nodes([node()], module(), atom()) -> [{node(), term()}].
ask_nodes(Nodes, Module, Function) ->
    Answers = erpc:multicall(Nodes, Module, Function, [], 30000),
    [{Node, Answer} || {Node, {ok, Answer}} <- lists:zip(Nodes, Answers)].

-spec describe_queue(term(), #{node() => map()}) -> queue().
describe_queue(Queue, States) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Queue),
    {Type, Members, Synced, Size} =
        case amqqueue:get_type(Queue) of
            rabbit_quorum_queue ->
                {quorum, list_members(Queue), list_voters(Queue, States),
                 read_size(Queue, <<"quorum-initial-group-size">>)};
            rabbit_stream_queue ->
                {stream, list_members(Queue), list_fresh_replicas(Queue, States),
                 read_size(Queue, <<"initial-cluster-size">>)};
            _ ->
                {classic, [amqqueue:qnode(Queue)], [], 1}
        end,
    #{vhost => Vhost, name => escape_invalid(Name, <<>>), type => Type, size => Size,
      members => name_brokers(Members), synced => name_brokers(Synced)}.

%% A classic queue's name may be any bytes, and the survey is sent as JSON.
-spec escape_invalid(binary(), binary()) -> binary().
escape_invalid(<<Character/utf8, Rest/binary>>, Text) -> escape_invalid(Rest, <<Text/binary, Character/utf8>>);
escape_invalid(<<Byte, Rest/binary>>, Text) ->
    escape_invalid(Rest, <<Text/binary, "\\x", (binary:encode_hex(<<Byte>>))/binary>>);
escape_invalid(<<>>, Text) -> Text.

-spec list_members(term()) -> [node()].
list_members(Queue) ->
    case amqqueue:get_type_state(Queue) of
        #{nodes := #{} = Nodes} -> maps:keys(Nodes);
        #{nodes := Nodes} -> Nodes
    end.

-spec read_size(term(), binary()) -> integer().
read_size(Queue, Key) ->
    Argument = rabbit_misc:table_lookup(amqqueue:get_arguments(Queue), <<"x-", Key/binary>>),
    case {Argument, rabbit_policy:get(Key, Queue)} of
        {{_, Size}, _} when is_integer(Size) -> Size;
        {_, Size} when is_integer(Size) -> Size;
        _ -> 0
    end.

%% A new member is `promotable` until it has caught up.
-spec list_voters(term(), #{node() => map()}) -> [node()].
list_voters(Queue, States) ->
    {Server, _} = amqqueue:get_pid(Queue),
    [Node || Node <- list_members(Queue),
             lists:member(maps:get(Server, maps:get(Node, States, #{}), none), [leader, follower])].

%% These are at most 10 s behind the writer, as in rabbit_stream_coordinator:add_replica/2.
-spec list_fresh_replicas(term(), #{node() => map()}) -> [node()].
list_fresh_replicas(Queue, Running) ->
    try
        Writer = amqqueue:get_pid(Queue),
        Replicas = osiris_writer:query_replication_state(Writer),
        {Last, Written} = maps:get(node(Writer), Replicas),
        [Node || Node := {Offset, Time} <- Replicas, is_map_key(Node, Running),
                 Offset >= Last orelse Written - Time < 10000]
    catch _:_ -> []
    end.
