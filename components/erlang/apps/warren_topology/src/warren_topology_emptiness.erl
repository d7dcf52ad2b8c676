%% Whether a queue is certainly empty and unused. Only then is it deleted when it is no longer declared.
%%
%% For a quorum queue, the management API's statistics are not enough: they are seconds old, they stay the
%% same if the queue loses its leader, and its state is "running" as long as the nodes run
%% (rabbit_quorum_queue.erl, format/2). A passive declare returns 0 without a leader (stat/2 there). So its
%% members are checked too: one must be the leader, and its log must end where it ended before the statistics
%% were collected, since each publish, delivery and acknowledgement adds an entry.
-module(warren_topology_emptiness).

-export([read_log_end/2, check_empty/2, check_unused/3]).

-export_type([log_end/0]).

%% As the management API returns it.
-type queue() :: #{binary() => json:decode_value()}.

%% The leader's node, its term, and its last entry.
-type log_end() :: {binary(), integer(), integer()} | unknown.

%% The fewest offsets that a stream leaves out at a failover (warren_replication_placement).
-define(JUMP, 10_000_000_000).

%% The end of a quorum queue's log. Path: of the queue in the management API.
-spec read_log_end(warren_topology_http:client(), binary()) -> log_end().
read_log_end(Client, <<"/api/queues/", Name/binary>>) ->
    case warren_topology_http:get(Client, ["/api/queues/quorum/", Name, "/status"]) of
        {200, Body} -> parse_log_end(json:decode(Body));
        _ -> unknown
    end.

%% As the leader reports it, if most members have its term: a leader that was cut off does not know it.
-spec parse_log_end(json:decode_value()) -> log_end().
parse_log_end(Members) when is_list(Members) ->
    Leading = [{Node, Term, Last} || #{<<"Raft State">> := <<"leader">>, <<"Node Name">> := Node,
                                       <<"Term">> := Term, <<"Last Log Index">> := Last} <- Members],
    case Leading of
        [{_, Term, _} = Leader] ->
            Following = length([Member || #{<<"Term">> := Of} = Member <- Members, Of =:= Term]),
            case Following * 2 > length(Members) of
                true -> Leader;
                false -> unknown
            end;
        _ -> unknown
    end;
parse_log_end(_) -> unknown.

%% `empty`, or why the queue is kept. Log: its present end.
-spec check_empty(queue(), log_end()) -> empty | {kept, string()}.
check_empty(#{<<"state">> := <<"running">>, <<"messages">> := 0, <<"type">> := <<"quorum">>}, unknown) ->
    {kept, "nobody knows whether it holds messages: none of its members leads"};
check_empty(#{<<"state">> := <<"running">>, <<"messages">> := 0}, _) -> empty;
check_empty(#{<<"state">> := <<"running">>, <<"messages">> := Offsets, <<"type">> := <<"stream">>}, _)
  when is_integer(Offsets), Offsets >= ?JUMP ->
    {kept, "nobody knows whether it holds messages: RabbitMQ counts its offsets, which a failover made jump"};
check_empty(#{<<"state">> := <<"running">>, <<"messages">> := Messages}, _) when is_integer(Messages) ->
    {kept, io_lib:format("it holds ~b message(s)", [Messages])};
check_empty(#{<<"state">> := State}, _) when State =/= <<"running">> ->
    {kept, io_lib:format("nobody knows whether it holds messages: its state is ~ts", [State])};
check_empty(_, _) ->
    {kept, "nobody knows whether it holds messages: RabbitMQ has no figures of it"}.

%% Like check_empty/2, and also without consumers, publishers or clients that get messages. Before, Now: the
%% end of its log before and after the statistics were collected.
-spec check_unused(queue(), log_end(), log_end()) -> empty | {kept, string()}.
check_unused(#{<<"consumers">> := Consumers}, _, _) when is_integer(Consumers), Consumers > 0 ->
    {kept, io_lib:format("it has ~b consumer(s)", [Consumers])};
check_unused(#{<<"type">> := Type} = Queue, Before, Now) ->
    case check_empty(Queue, Now) of
        empty when Type =:= <<"quorum">>, Before =/= Now ->
            {kept, "somebody publishes to it or gets from it"};
        Other -> Other
    end;
check_unused(Queue, _, Now) -> check_empty(Queue, Now).
