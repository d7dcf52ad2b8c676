"""Undelivered and quarantined messages of a region, as data. Pure functions.

    quarantine:  queue --- shovel ---> exchange (fanout) ---> quarantine queue (quorum)
                                                               | messages whose own expiration has passed
                                                               v
                                                              expired (quorum)
    restore:     quarantine queue, expired --- shovels ---> exchange (fanout) ---> queue

A shovel that publishes to a queue loses the messages' routing keys; one that publishes to an exchange keeps
them (`rabbit_amqp091_shovel`, fields_fun). A fanout exchange ignores the key and a CC header, and has only
this queue. Both lose the exchange that a message was first published to.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import quote

from warren.clients.stack.queues import Shovels, index_message_counts
from warren.clients.stack.region import RESERVED_PREFIXES, is_fenced
from warren.components.shared.json_types import JsonMapping
from warren.recover.detection.roles import parse_role
from warren.recover.detection.unprotected import (
    UnprotectedQueue,
    list_standbys,
    read_own_inventory,
)

MOVED = ("quorum", "classic")
"""Types of queues whose messages are quarantined."""

_QUARANTINE, _EXPIRED = "warren.leftovers.", "warren.leftovers-expired."
_IN, _OUT = "warren.leftovers-in.", "warren.leftovers-out."
_OUT_EXPIRED = "warren.leftovers-out-expired."

POLICY = "warren.leftovers"
"""Keeps applications' policies off the quarantine queues: only the policy with the highest priority
applies to a queue, and theirs is lower (`warren.components.topology.definitions`, OWN_PRIORITY)."""
POLICY_VALUE: JsonMapping = {
    "pattern": r"^warren\.leftovers(-expired)?\.",
    "apply-to": "queues",
    "priority": 100,
    "definition": {"overflow": "reject-publish"},
}

QUEUE: JsonMapping = {
    "x-queue-type": "quorum",
    "x-delivery-limit": -1,
    "x-overflow": "reject-publish",
}
"""Arguments of both queues: they never drop a message, however often it was delivered."""

LONGEST = 255 - len(_OUT_EXPIRED)
"""Longest name of a queue, in bytes, to which the prefixes can be added: RabbitMQ's limit is 255."""

NO_AGENT = "no agent "
"""Begins the reason of `closed` when no agent answers."""


def quarantine_queue_name(queue: str) -> str:
    return f"{_QUARANTINE}{queue}"


def expired_queue_name(queue: str) -> str:
    """Returns the name of the queue, and of its exchange, for messages that expired in quarantine."""
    return f"{_EXPIRED}{queue}"


def quarantine_route_name(queue: str) -> str:
    """Returns the name of the exchange and the shovel that quarantine messages."""
    return f"{_IN}{queue}"


def restore_route_name(queue: str) -> str:
    """Returns the name of the exchange and the shovel that restore messages."""
    return f"{_OUT}{queue}"


def expired_restore_route_name(queue: str) -> str:
    return f"{_OUT_EXPIRED}{queue}"


@dataclass(frozen=True)
class Leftover:
    """An application's queue, and its quarantined messages.

    Attributes:
        type: quorum, classic or "undeclared"; "" if the queue is gone and only quarantined messages are left.
        messages: in the queue; None if it has no leader.
        aside: quarantined messages, with those that expired; None if a quarantine queue has no leader.
        expired: messages that expired in quarantine.
        moving: "aside" or "back" while a shovel moves messages, else "".
    """

    vhost: str
    queue: str
    type: str
    messages: int | None
    aside: int | None
    expired: int
    moving: str = ""

    @property
    def name(self) -> str:
        """The name that is shown, and by which the command line selects the queue."""
        return f"{self.vhost}/{self.queue}"


@dataclass(frozen=True)
class UndeliveredMessages:
    """The undelivered messages of a region.

    Attributes:
        queues: declared queues of applications, and those with quarantined messages.
        streams: declared streams. They also keep what was read, and are not touched.
        others: undeclared queues with their message counts. They are not touched.
        closed: whether the region is closed to applications; None without fencing.
        why: the reason if it is not closed.
    """

    queues: Sequence[Leftover]
    streams: Sequence[str]
    others: Mapping[str, int]
    closed: bool | None
    why: str


Counts = Mapping[tuple[str, str], int | None]


def find_undelivered(
    document: JsonMapping,
    listed: Sequence[JsonMapping],
    shovels: Shovels = frozenset(),
    closed: tuple[bool | None, str] = (None, ""),
) -> UndeliveredMessages:
    """Returns the undelivered messages of a region.

    Args:
        document: the region's declared definitions.
        listed: its queues with totals, from the management API.
        shovels: vhost and name of all shovels.
        closed: whether the region is closed to applications, and why not.
    """
    there = index_message_counts(listed)
    made = {(item["vhost"], item["name"]): str(item.get("type") or "classic") for item in listed}
    types = {
        (vhost, name): str(
            (item.get("arguments") or {}).get("x-queue-type") or made.get((vhost, name), "")
        )
        for item in document.get("queues") or ()
        for vhost, name in [(str(item["vhost"]), str(item["name"]))]
        if not name.startswith(RESERVED_PREFIXES)
    }
    kept = [
        (vhost, name.removeprefix(start))
        for vhost, name in there
        for start in (_QUARANTINE, _EXPIRED)
        if name.startswith(start)
    ]
    names = {key for key, kind in types.items() if kind != "stream"} | set(kept)
    return UndeliveredMessages(
        [
            _build_leftover(
                *key, types.get(key, "undeclared" if key in there else ""), there, shovels
            )
            for key in sorted(names)
        ],
        sorted("/".join(key) for key, kind in types.items() if kind == "stream"),
        {
            f"{vhost}/{name}": number
            for (vhost, name), number in sorted(there.items())
            if (vhost, name) not in types and not name.startswith(RESERVED_PREFIXES) and number
        },
        *closed,
    )


def _build_leftover(vhost: str, queue: str, kind: str, there: Counts, shovels: Shovels) -> Leftover:
    gone = there.get((vhost, expired_queue_name(queue)), 0)
    kept = there.get((vhost, quarantine_queue_name(queue)), 0)
    moving = ""
    if (vhost, quarantine_route_name(queue)) in shovels:
        moving = "aside"
    elif {(vhost, restore_route_name(queue)), (vhost, expired_restore_route_name(queue))} & shovels:
        moving = "back"
    return Leftover(
        vhost,
        queue,
        kind,
        there.get((vhost, queue)) if kind else 0,
        None if kept is None or gone is None else kept + gone,
        gone or 0,
        moving,
    )


def check_closed(
    region: str, document: JsonMapping, state: JsonMapping | None
) -> tuple[bool | None, str]:
    """Returns whether a region is closed to applications, and why it is not; None without fencing.

    Args:
        document: its declared definitions.
        state: reported by its agent.
    """
    if not is_fenced(document):
        return None, f"Fencing (dr.fence) is off in {region}"
    found = parse_role(state)
    if found is None:
        return False, f"{NO_AGENT}of {region} reports whether it is closed"
    if found.open:
        return False, f"{region} is open to applications: {found.why}"
    if found.reachable:
        return False, f"{region} is still closing, and applications may still publish there"
    return True, ""


def build_shovel(vhost: str, source: str, exchange: str) -> JsonMapping:
    """Returns the parameter of a shovel from a queue to an exchange of the same vhost.

    Both ends are direct connections inside the broker. The shovel finishes after as many messages as the
    queue had when it started; if one of them expires, it waits for another.
    """
    uri = f"amqp:///{quote(vhost, safe='')}"
    return {
        "src-protocol": "amqp091",
        "src-uri": uri,
        "src-queue": source,
        "src-predeclared": True,
        "src-prefetch-count": 500,
        "src-delete-after": "queue-length",
        "dest-protocol": "amqp091",
        "dest-uri": uri,
        "dest-exchange": exchange,
        "dest-predeclared": True,
        # These would add headers to each message.
        "dest-add-forward-headers": False,
        "dest-add-timestamp-header": False,
        "ack-mode": "on-confirm",
        "reconnect-delay": 1,
    }


def explain_policy_limits(region: str, queue: JsonMapping) -> str | None:
    """Returns the limits of an operator policy by which a quarantine queue would drop messages, as an error;
    None if there are none.

    Args:
        queue: the queue as the management API returns it.
    """
    effective: JsonMapping = queue.get("effective_policy_definition") or {}
    eats = [
        f"{key} {effective[key]}"
        for key in ("message-ttl", "expires", "max-length", "max-length-bytes", "delivery-limit")
        if key in effective
    ]
    if not eats:
        return None
    return (
        f"An operator policy of {region} also matches {queue.get('name')}: quarantined messages would be "
        f"dropped or rejected ({', '.join(eats)})."
    )


def list_readers(document: JsonMapping, vhost: str, name: str) -> Iterator[str]:
    """Yields the users, except administrators, with declared permissions on a quarantine queue."""
    administrators = {
        item["name"]
        for item in document.get("users") or ()
        if "administrator" in (item.get("tags") or ())
    }
    for item in document.get("permissions") or ():
        if item["vhost"] != vhost or item["user"] in administrators:
            continue
        for key in ("configure", "write", "read"):
            if _is_permitted(str(item.get(key, "")), name):
                yield f"{item['user']} ({key} '{item[key]}')"
                break


def _is_permitted(pattern: str, name: str) -> bool:
    try:
        return re.search(pattern, name) is not None
    except re.error:
        # RabbitMQ's regular expressions have syntax that Python does not know. The settings refuse patterns
        # that match our names, so this is no permission on them.
        return False


def explain_overflow(name: str, queue: JsonMapping, coming: int, coming_bytes: int) -> str | None:
    """Returns why a queue would drop restored messages, as an error; None if it would not.

    A queue with `reject-publish` drops nothing: the shovel tries again.

    Args:
        name: the name of the queue, as it is shown.
        queue: the queue as the management API returns it.
        coming: number of restored messages.
        coming_bytes: size of their bodies.
    """
    effective: JsonMapping = queue.get("effective_policy_definition") or {}
    arguments: JsonMapping = queue.get("arguments") or {}
    overflow = str(arguments.get("x-overflow", effective.get("overflow", "drop-head")))
    if overflow.startswith("reject-publish"):
        return None
    for key, there, more in (
        ("max-length", queue.get("messages") or 0, coming),
        ("max-length-bytes", queue.get("message_bytes") or 0, coming_bytes),
    ):
        limits = [
            value
            for value in (arguments.get(f"x-{key}"), effective.get(key))
            if isinstance(value, int)
        ]
        if limits and there + more > min(limits):
            return (
                f"{name} would drop its oldest messages: it is limited to {min(limits)} ({key}, overflow "
                f"{overflow}), has {there}, and would get {more} more."
            )
    return None


def select_undelivered(
    state: JsonMapping | None, *, unexamined: bool
) -> dict[str, UnprotectedQueue] | None:
    """Returns the queues of a region with messages that none of its standbys has; None if that was not
    counted.

    Args:
        state: reported by its agent.
        unexamined: also those that only may have such messages.
    """
    counts = [
        {item.name: item for item in inventory.nonempty_queues if unexamined or item.messages}
        for standby in list_standbys(state)
        if (inventory := read_own_inventory(state, standby)) is not None
    ]
    if not counts:
        return None
    return {name: item for name, item in counts[0].items() if all(name in one for one in counts)}
