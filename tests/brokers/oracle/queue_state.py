"""Looks into quorum queues and moves their clocks, so that no history has to sleep."""

from __future__ import annotations

from tests.brokers.cluster import Cluster

_QUEUES = """
Servers = #{element(4, amqqueue:get_name(Queue)) => amqqueue:get_pid(Queue)
            || Queue <- rabbit_db_queue:get_all(Vhost), amqqueue:get_type(Queue) =:= rabbit_quorum_queue},
Now = os:system_time(millisecond),
"""

# A dead letter on its way is in a mailbox at the first reading, and in a log by the third.
_READ_DEPTHS = """
Read = fun(Name, Server) ->
    {ok, #{last_applied := Index, machine := Machine}, _} = ra:member_overview(Server),
    #{last_index := Index} = ra:key_metrics(Server),
    #{num_ready_messages := Ready, num_delayed_messages := Delayed, last_delayed_at := Due,
      num_checked_out := Held, num_discarded := Dead, num_discard_checked_out := Forwarding,
      config := #{msg_ttl := Ttl}} = Machine,
    true = Delayed =:= 0 orelse Due < Now,
    true = Ready =:= 0 orelse Ttl =/= 0,
    true = Dead + Forwarding =:= 0 orelse not lists:member(Name, Routed),
    {Index, #{ready => Ready + Delayed, held => Held}}
end,
try
    [Depths, Depths, Depths] = [maps:map(Read, Servers) || _ <- [1, 2, 3]],
    #{Name => Depth || Name := {_, Depth} <- Depths}
catch error:{badmatch, _} -> null
end
"""

# In rabbit_fifo's state, element 16 is last_active.
_AGE = """
Age = fun(#{machine_state := State} = Ra) ->
              true = element(16, State) > 1_000_000_000_000,
              Aged = setelement(16, State, element(16, State) - Milliseconds),
              IsExpired = lists:keymember(spawn_deleter, 3, rabbit_fifo:tick(Now, Aged)),
              Ra#{machine_state := if IsUsed, not IsExpired -> setelement(16, State, Now); true -> Aged end};
         (Other) -> Other
      end,
Replace = fun({Role, Data}) -> {Role, list_to_tuple(lists:map(Age, tuple_to_list(Data)))} end,
[try sys:replace_state(Server, Replace, infinity) catch exit:_ -> deleted end || _ := Server <- Servers],
[Name || Name := Server <- Servers,
         case ra:local_query(Server, {rabbit_fifo, tick, [Now]}, infinity) of
             {ok, {_, Effects}, _} -> lists:keymember(spawn_deleter, 3, Effects);
             _ -> true
         end]
"""

_LIST_EXPIRING = """
[Name || Name := Server <- Servers,
         {ok, #{machine := #{num_consumers := 0, config := #{expires := Expires}}}, _}
             <- [ra:member_overview(Server)],
         is_integer(Expires)]
"""

# Element 12 is the state of dead-lettering. A new worker begins with all that waits.
_RETRY = """
{ok, {_, Dlx}, _} = ra:local_query(maps:get(Name, Servers), {erlang, element, [12]}, infinity),
case element(2, Dlx) of
    undefined -> ok;
    Consumer -> exit(element(2, Consumer), kill)
end
"""


def read_depths(cluster: Cluster, vhost: str, routed: list[str]) -> dict[str, dict] | None:
    """Returns None while a message is about to move. `routed` queues can forward their dead letters."""
    return cluster.evaluate(_QUEUES + _READ_DEPTHS, Vhost=vhost, Routed=routed)


def age_queues(cluster: Cluster, vhost: str, milliseconds: int, *, used: bool) -> list[str]:
    """Returns the queues that expire in this time. If `used`, a consumer then visits the others."""
    return cluster.evaluate(_QUEUES + _AGE, Vhost=vhost, Milliseconds=milliseconds, IsUsed=used)


def list_expiring_queues(cluster: Cluster, vhost: str) -> list[str]:
    """Returns those with an expiry and without a consumer."""
    return cluster.evaluate(_QUEUES + _LIST_EXPIRING, Vhost=vhost)


def retry_dead_letters(cluster: Cluster, vhost: str, queue: str) -> None:
    """Saves the three minutes after which RabbitMQ looks for a route again."""
    cluster.evaluate(_QUEUES + _RETRY, Vhost=vhost, Name=queue)
