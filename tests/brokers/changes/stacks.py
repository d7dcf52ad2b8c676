"""Valid stacks that differ in one choice, and where each of them routes a message.

East is the primary, asia a far region, and west the standby if there is one.
"""

from __future__ import annotations

from dataclasses import dataclass, fields, replace
from typing import Any, NamedTuple

from tests.brokers.oracle.dice import Dice
from warren.components.settings import Settings, parse
from warren.components.settings.models.topology.permissions import ALL_BUT_LINK_OBJECTS

USER = "shop"

CHOICES: dict[str, tuple[Any, ...]] = {
    "standby": (False, True),
    "orders_from": ("east", "primary", None),
    "orders_exchanges": ("^orders$", "^(orders|returns)$"),
    "news_link": (True, False),
    "audit_from": ("east", "primary", None),
    "audit_name": ("audit", "trail"),
    "audit_into": ("exchange", "queue"),
    "billing_name": ("billing", "bills", None),
    "queues_from": ("east", "primary", None),
    "queues_to_primary": (True, False),
    "prefetch": (1000, 50),
    "heartbeat": (10, 20),
    "message_ttl": ("24h", "2h"),
    "link_generation": (1, 2),
    "routing_key": ("#", "new.*"),
    "idle_queues": (0, 12),
    "max_length": (None, 1_000_000),
    "policy": (None, "limits", "bounds"),
    "auditor": (None, "consumer", "producer"),
}
"""The values of each field of `Stack`."""


class Source(NamedTuple):
    """Where a publisher sends its messages."""

    region: str
    exchange: str
    key: str


class Route(NamedTuple):
    """A queue that gets all messages of a source."""

    source: Source
    region: str
    queue: str
    is_federated: bool = False


ORDERS, AUDIT = Source("east", "orders", "new.order"), Source("east", "audit", "entry")
LETTERS, JOBS = Source("east", "", "outbox"), Source("east", "", "jobs")
NEWS, BILLS = Source("asia", "news", "new.item"), Source("asia", "billing", "bill")
REPLIES, TASKS = Source("asia", "", "replies.out"), Source("asia", "", "tasks")
SOURCES = (ORDERS, AUDIT, LETTERS, JOBS, NEWS, BILLS, REPLIES, TASKS)

CONSUMED = {
    "east": ("orders.work", "news.read", "invoices", "replies", "tasks"),
    "asia": ("orders.work", "news.read", "audit.kept", "inbox", "jobs"),
}
"""The queues that applications consume. Every stack declares them."""


@dataclass(frozen=True)
class Stack:
    standby: bool = True
    orders_from: str | None = "east"
    orders_exchanges: str = "^orders$"
    news_link: bool = True
    audit_from: str | None = "east"
    audit_name: str = "audit"
    audit_into: str = "exchange"
    billing_name: str | None = "billing"
    queues_from: str | None = "east"
    queues_to_primary: bool = True
    prefetch: int = 1000
    heartbeat: int = 10
    message_ttl: str = "24h"
    link_generation: int = 1
    routing_key: str = "#"
    idle_queues: int = 0
    max_length: int | None = None
    policy: str | None = None
    auditor: str | None = None

    @property
    def regions(self) -> tuple[str, ...]:
        return ("east", "asia", "west") if self.standby else ("east", "asia")

    def list_routes(self) -> set[Route]:
        links = {
            Route(ORDERS, "asia", "orders.work", is_federated=True): self.orders_from,
            Route(NEWS, "east", "news.read", is_federated=True): self.news_link,
            Route(AUDIT, "asia", "audit.kept"): self.audit_from,
            Route(BILLS, "east", "invoices"): self.billing_name,
            Route(LETTERS, "asia", "inbox"): self.queues_from,
            Route(JOBS, "asia", "jobs"): self.queues_from,
            Route(REPLIES, "east", "replies"): self.queues_to_primary,
            Route(TASKS, "east", "tasks"): self.queues_to_primary,
        }
        local = {Route(ORDERS, "east", "orders.work"), Route(NEWS, "asia", "news.read")}
        return local | {route for route, link in links.items() if link}

    def describe_messaging(self, vhost: str) -> dict[str, Any]:
        """Returns the stack file's keys that don't depend on where the regions run."""
        standby = {"standby": ["west"], "shape": "active-passive", "replicate": "queues"}
        links = [link | {"vhost": vhost} for link in self._list_links()]
        targets = {"asia" if link["to"] == "asia" else "east" for link in links}
        rights = {"configure": "^$", "write": ALL_BUT_LINK_OBJECTS, "read": ALL_BUT_LINK_OBJECTS}
        users = {USER: {"role": "application", "permissions": {vhost: rights}}}
        if self.auditor:
            users["auditor"] = {"role": self.auditor}
        return {
            "dr": {"primary": "east", **(standby if self.standby else {})},
            "tls": {"link_generations": dict.fromkeys(targets, self.link_generation)},
            "links": links,
            "topology": {"users": users, "vhosts": {vhost: self._describe_vhost()}},
        }

    def build_settings(self) -> Settings:
        regions = {
            name: {"cloud": "existing", "context": name, "egress": [f"192.0.2.{place}/32"]}
            for place, name in enumerate(self.regions, 1)
        }
        broker = {"replicas": 1, "service": {"allowed_sources": ["203.0.113.0/24"]}}
        places = {"domain": "rabbit.test", "regions": regions, "broker": broker}
        return parse(places | self.describe_messaging("/"))

    def _list_links(self) -> list[dict[str, Any]]:
        audit = (
            {"exchange": "archive"} if self.audit_into == "exchange" else {"queue": "audit.kept"}
        )
        copying = {"kind": "shovel", "mode": "copy", "message_ttl": self.message_ttl}
        federation = {"kind": "federation", "message_ttl": self.message_ttl}
        outgoing = [
            (self.orders_from, federation | {"exchanges": self.orders_exchanges}),
            (
                self.audit_from,
                copying
                | {"name": self.audit_name, "source": {"exchange": "audit"}, "destination": audit},
            ),
            (self.queues_from, {"kind": "queue-federation", "queues": "^jobs$"}),
            (self.queues_from, _describe_moving_shovel("outbox", "inbox")),
        ]
        incoming = [
            (self.news_link, federation | {"exchanges": "^news$"}),
            (self.queues_to_primary, {"kind": "queue-federation", "queues": "^tasks$"}),
            (self.queues_to_primary, _describe_moving_shovel("replies.out", "replies")),
            (
                self.billing_name,
                copying
                | {"name": self.billing_name, "source": {"exchange": "billing"}}
                | {"destination": {"queue": "invoices"}},
            ),
        ]
        keys = {"prefetch": self.prefetch, "heartbeat": self.heartbeat, "reconnect_delay": "1s"}
        return [
            *(
                link
                | keys
                | {"from": source, "to": "asia"}
                | ({} if source == "primary" else {"follow_primary": False})
                for source, link in outgoing
                if source
            ),
            *(link | keys | {"from": "asia", "to": "primary"} for used, link in incoming if used),
        ]

    def _describe_vhost(self) -> dict[str, Any]:
        limit = {"max_length": self.max_length} if self.max_length else {}
        names = ("orders.work", "news.read", "invoices", "audit.kept", "inbox", "replies")
        fetched = ("jobs", "outbox", "tasks", "replies.out")
        idle = [f"idle.{number}" for number in range(self.idle_queues)]
        policy = {"pattern": ".", "apply_to": "queues", "definition": {"max-length-bytes": 2**30}}
        return {
            "exchanges": {
                name: {"type": "topic"}
                for name in ("orders", "returns", "news", "audit", "billing", "archive")
            },
            "queues": {
                **{name: {"type": "quorum"} for name in idle},
                **{name: {"type": "quorum", **limit} for name in names},
                **{name: {"type": "quorum", "delivery_limit": -1} for name in fetched},
            },
            "bindings": [
                *({"exchange": "orders", "queue": name, "routing_key": name} for name in idle),
                {"exchange": "orders", "queue": "orders.work", "routing_key": self.routing_key},
                {"exchange": "news", "queue": "news.read", "routing_key": self.routing_key},
                # Only if the shovel has kept the message's routing key.
                {"exchange": "archive", "queue": "audit.kept", "routing_key": AUDIT.key},
            ],
            "policies": {self.policy: policy} if self.policy else {},
        }


def _describe_moving_shovel(source: str, destination: str) -> dict[str, Any]:
    ends = {"source": {"queue": source}, "destination": {"queue": destination}}
    return {"kind": "shovel", "mode": "move", "name": destination, "shared": True, **ends}


def draw_stack(dice: Dice) -> Stack:
    return Stack(**{field.name: dice.choice(CHOICES[field.name]) for field in fields(Stack)})


def draw_change(stack: Stack, dice: Dice) -> Stack:
    """Returns the stack with one to three other choices."""
    names = dice.sample(list(CHOICES), dice.randint(1, 3))
    others = {name: [one for one in CHOICES[name] if one != getattr(stack, name)] for name in names}
    return replace(stack, **{name: dice.choice(values) for name, values in others.items()})
