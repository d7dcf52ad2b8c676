"""Moves Raft leaders between brokers."""

from __future__ import annotations

from warren.clients.kubernetes import Cluster
from warren.clients.streams import exec_in_pod
from warren.project.polling import poll

_TAKE = """
{{ok, Q}} = rabbit_amqqueue:lookup({{resource, <<"{vhost}">>, queue, <<"{queue}">>}}),
Own = [{{N, node()}} || N <- [element(1, amqqueue:get_pid(Q)), rabbitmq_metadata, warren_replicas],
                      is_pid(whereis(N))],
[ra:transfer_leadership(M, M) || M <- Own], timer:sleep(1000),
lists:all(fun(M) -> element(3, ra:members(M)) =:= M end, Own).
"""

_MOVE = """
{{ok, Q}} = rabbit_amqqueue:lookup({{resource, <<"{vhost}">>, queue, <<"{queue}">>}}),
{{N, L}} = amqqueue:get_pid(Q), [T | _] = [X || X <- rabbit_nodes:list_running(), X =/= L],
ra:transfer_leadership({{N, L}}, {{N, T}}).
"""


def transfer_leadership_expression(vhost: str, queue: str) -> str:
    """Returns the expression for `rabbitmqctl eval`, which then prints `ok`."""
    return _MOVE.format(vhost=vhost, queue=queue)


def take_leadership(cluster: Cluster, namespace: str, pod: str, vhost: str, queue: str) -> None:
    """Makes a broker the leader of a queue, of the metadata and, if it has one, of the replica's store.

    Raises:
        TimeoutError: it did not become that.
    """
    command = ["rabbitmqctl", "eval", _TAKE.format(vhost=vhost, queue=queue)]
    for _ in poll(300, every=1):
        done = exec_in_pod(cluster, namespace, pod, command, container="rabbitmq", seconds=120)
        if done.stdout.strip().endswith("true"):
            return
    raise TimeoutError(f"{pod} did not become the leader")
