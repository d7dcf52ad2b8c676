"""Tells the queues in which dead letters stay, and those that only delay messages, from queues of work.

Declarations do not always tell: a delay in front of a work queue is declared like a work queue with a TTL in
front of its dead letters. The consumers then decide, and a queue is watched as work until they have.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cache, partial

from warren.components.settings.models.topology.deployed_policies import (
    compute_queue_settings,
    select_safe_policies,
)
from warren.components.settings.models.topology.routing import (
    route_dead_letters,
)
from warren.components.settings.models.topology.vhost import Vhost

_EXCHANGE, _ROUTING_KEY, _TTL = "dead-letter-exchange", "dead-letter-routing-key", "message-ttl"
# Without a bound, dead letters that stay would raise no alert in a queue that is declared like a delay.
_OWN_TTL_SECONDS = 86400.0


@dataclass(frozen=True)
class Waiting:
    """Why messages wait in a queue on purpose, as long as the queue has no consumers.

    Attributes:
        delay_seconds: after how long they expire into another queue; a day if each message has its own
            TTL. None for dead letters, which stay.
        if_consumed: it holds only if one of these queues has consumers; always, if there are none.
    """

    delay_seconds: float | None = None
    if_consumed: Sequence[str] = ()

    @property
    def has_dead_letters(self) -> bool:
        return self.delay_seconds is None


def find_waiting_queues(vhost: Vhost) -> dict[str, Waiting]:
    """Returns the declared queues that hold dead letters or delay messages, by name."""
    routes = _DeadLetterRoutes(vhost)
    found = {
        name: routes.describe_dead_letters(name) or routes.describe_delay(name)
        for name in vhost.queues
    }
    return {name: waiting for name, waiting in found.items() if waiting}


class _DeadLetterRoutes:
    """The ways of dead letters between a vhost's declared queues."""

    def __init__(self, vhost: Vhost) -> None:
        self._vhost = vhost
        settings = {name: compute_queue_settings(vhost, name) for name in vhost.queues}
        route = cache(partial(route_dead_letters, vhost))
        reached = {
            x: route(keys.get(_EXCHANGE), keys.get(_ROUTING_KEY)) for x, keys in settings.items()
        }
        # A policy for all queues also gives the queue of dead letters a way, back into itself.
        self._returning = {name for name in reached if name in reached[name]}
        self._targets = {
            x: frozenset[str]() if x in self._returning else reached[x] for x in reached
        }
        self._sources: dict[str, list[str]] = {name: [] for name in settings}
        for name, targets in self._targets.items():
            for target in targets:
                self._sources[target].append(name)
        self._ttl = {x: int(keys[_TTL]) / 1000 for x, keys in settings.items() if _TTL in keys}
        self._loops = self._find_loops()
        self._fed_by_clients = set(self._list_targets_of_client_queues())
        definitions = [*settings.values(), *(one.definition for one in vhost.policies.values())]
        exchanges = {keys.get(_EXCHANGE) for keys in definitions}
        self._published_to = {one.queue for one in vhost.bindings if one.exchange not in exchanges}

    def describe_dead_letters(self, name: str) -> Waiting | None:
        """Describes a queue that gets only dead letters and keeps them; None for any other."""
        if name in self._published_to or self._can_pass_on(name):
            return None
        sources = self._sources[name]
        if name in self._fed_by_clients or any(map(self._is_plain_work, sources)):
            return Waiting()
        return Waiting(if_consumed=sorted(sources)) if sources else None

    def describe_delay(self, name: str) -> Waiting | None:
        """Describes a queue whose messages may be waiting to expire into work; None for any other."""
        if not self._targets[name]:
            return None
        if name in self._ttl:
            if any(map(self._is_plain_work, self._loops[name])):
                return Waiting(self._ttl[name])
            return Waiting(self._ttl[name], self._list_final_queues(name))
        if self._loops[name] and not self._is_plain_work(name):
            return Waiting(_OWN_TTL_SECONDS, sorted(self._targets[name]))
        return None

    def _can_pass_on(self, name: str) -> bool:
        """Returns whether messages leave for another queue. A policy's exchange alone does not say so."""
        queue = self._vhost.queues[name]
        is_own = _EXCHANGE in queue.policy_keys or f"x-{_EXCHANGE}" in queue.arguments
        return bool(self._targets[name] and (is_own or name in self._ttl or self._loops[name]))

    def _is_plain_work(self, name: str) -> bool:
        """Returns whether a queue with a dead-letter exchange is no delay, by the declarations alone."""
        loop = self._loops[name]
        return name not in self._ttl and (
            not loop or name in self._published_to or any(other in self._ttl for other in loop)
        )

    def _list_final_queues(self, name: str) -> list[str]:
        """Returns the queues that a message reaches by expiring, once or several times."""
        return sorted(self._follow(name, self._ttl) - {name})

    def _find_loops(self) -> dict[str, set[str]]:
        """Returns for each queue those through which its messages come back to it, itself included."""
        onward = {name: self._follow(name, self._targets) for name in self._targets}
        return {name: {x for x in onward[name] if name in onward[x]} for name in onward}

    def _follow(self, start: str, through: Collection[str]) -> set[str]:
        reached: set[str] = set()
        # By sets of targets, which the many queues of one dead-letter exchange share.
        todo = {self._targets[start]}
        while todo:
            new = todo.pop() - reached
            reached |= new
            todo |= {self._targets[name] for name in new if name in through}
        return reached

    def _list_targets_of_client_queues(self) -> Iterator[str]:
        """Yields the queues that get the dead letters of applications' own queues, by a policy."""
        policies, queues = self._vhost.policies, self._vhost.queues
        applied = {
            name: select_safe_policies(self._vhost, queues[name].type, name)[0].origin
            for name in queues
        }
        for key, policy in policies.items():
            declared = {name for name in applied if applied[name] == key}
            keys = policy.definition
            # A TTL may make delays of them, unless the policy also covers the queue at their end.
            if declared <= self._returning and (declared or _TTL not in keys):
                yield from route_dead_letters(
                    self._vhost, keys.get(_EXCHANGE), keys.get(_ROUTING_KEY)
                )
