%% Finds the indexes up to which a standby needs queues to have all that they have confirmed so far.
%% What asks a majority raises without its answer.
-module(warren_replication_barriers).

-export([read_term/0, find_goals/1, has_queue/2, list_selected/1]).

%% Milliseconds.
-define(TIMEOUT, 2000).

%% Returns the term in which this broker leads the store.
-spec read_term() -> non_neg_integer().
read_term() ->
    Member = warren_replication_store:member(),
    {Member, #{term := Term}} = ask_majority(Member),
    Term.

-spec find_goals([Name :: tuple()]) -> warren_replication_demands:goals().
find_goals(Names) -> maps:from_list(lists:map(fun find_goal/1, Names)).

-spec find_goal(tuple()) -> {warren_replication_wire:id(), warren_replication_ranges:index()}.
find_goal({resource, Vhost, queue, Name}) ->
    #{type := quorum, id := <<Id/binary>>} = Queue =
        case warren_replication_queues:find(Vhost, Name) of
            #{id := none} = New -> warren_replication_queues:renew_id(New, 0);
            Known -> Known
        end,
    {_, #{last_applied := Index}} = ask_majority(warren_replication_queues:find_leader(Queue)),
    {Id, Index}.

%% Says whether goals are those of the queue that has a name now.
-spec has_queue(warren_replication_demands:goals(), Name :: tuple()) -> boolean().
has_queue(Goals, {resource, Vhost, queue, Name}) ->
    case warren_replication_queues:find(Vhost, Name) of
        #{id := Id} -> is_map_key(Id, Goals);
        none -> false
    end.

-spec ask_majority({atom(), node()}) -> {{atom(), node()}, map()}.
ask_majority(Member) ->
    {ok, _, Leader} = ra:consistent_query(Member, {erlang, is_tuple, []}, ?TIMEOUT),
    #{state := leader} = Metrics = ra:key_metrics(Leader, ?TIMEOUT),
    {Leader, Metrics}.

%% Returns the names of the lasting queues that the configuration selects: the synchronous ones, and those
%% that are of another type or left out of the replication.
-spec list_selected(warren_replication_config:config()) -> {[tuple()], [tuple()]}.
list_selected(#{synchronous := #{queues := Selection}} = Config) ->
    Records = [Record || Vhost <- rabbit_vhost:list_names(),
                         warren_replication_config:is_vhost_synchronous(Vhost, Config),
                         Record <- warren_replication_metadata:list_queues(Vhost),
                         amqqueue:is_durable(Record), not amqqueue:is_auto_delete(Record),
                         {resource, _, _, Name} <- [amqqueue:get_name(Record)],
                         not warren_replication_config:is_reserved(Name)
                             orelse warren_replication_config:is_linked(Vhost, Name, Config),
                         warren_replication_config:is_selected(Vhost, Name, Selection)],
    Covered = [amqqueue:get_name(Record)
               || Record <- Records, amqqueue:get_type(Record) =:= rabbit_quorum_queue,
                  warren_replication_config:is_synchronous(amqqueue:get_name(Record), Config)],
    {Covered, lists:map(fun amqqueue:get_name/1, Records) -- Covered}.
