"""What east has confirmed reaches asia, whatever happens to the link's backlog meanwhile."""

from dataclasses import dataclass, field
from typing import Any, override

import pika.exceptions
import pytest

from tests.brokers.changes.deployment import run_deployment
from tests.brokers.changes.stacks import Stack
from tests.brokers.cluster import make_bodies
from tests.brokers.links.linked import CONTEXT
from tests.brokers.waiting import wait_for_value, wait_until

SIZE, LIMIT = 1000, 100_000
OUTBOUND_QUEUES = {
    "orders": f"federation: orders -> {CONTEXT.cluster_name('asia')}",
    "audit": "warren.tee.asia.shovel:audit",
}
"""By exchange. Asia has a queue EXCHANGE.work for each."""

_MEASURE = "warren_agent_backlogs:list_backlogs(node())"


@dataclass(frozen=True)
class LinkedStack(Stack):
    """A federation and a copying shovel from east to asia with the keys `link`; with None, no link."""

    standby: bool = False
    link: dict[str, Any] | None = field(default_factory=dict)

    @override
    def describe_messaging(self, vhost: str) -> dict[str, Any]:
        ends = {"from": "east", "to": "asia", "reconnect_delay": "1s", "max_backlog": str(LIMIT)}
        copy = {"source": {"exchange": "audit"}, "destination": {"exchange": "audit"}}
        kinds = [
            {"kind": "federation", "exchanges": "^orders$"},
            {"kind": "shovel", "name": "audit", "mode": "copy", **copy},
        ]
        declared = {
            "exchanges": {name: {"type": "fanout"} for name in OUTBOUND_QUEUES},
            "queues": {f"{name}.work": {"type": "quorum"} for name in OUTBOUND_QUEUES},
            "bindings": [{"exchange": name, "queue": f"{name}.work"} for name in OUTBOUND_QUEUES],
        }
        return {
            "dr": {"primary": "east"},
            "links": [] if self.link is None else [kind | ends | self.link for kind in kinds],
            "topology": {"vhosts": {vhost: declared}},
        }


@pytest.fixture(scope="module")
def deployment(tmp_path_factory):
    with run_deployment(tmp_path_factory.mktemp("backlogs")) as running:
        yield running


def connect_links(deployment, stack: LinkedStack) -> None:
    deployment.heal()
    deployment.apply(stack, order=("east", "asia"))
    east = deployment.clusters["east"]

    def is_connected() -> bool:
        queues = [east.get("queues", "/", name) or {} for name in OUTBOUND_QUEUES.values()]
        bindings = east.get("exchanges", "/", "orders", "bindings", "source")
        is_bound = any(item["destination"].startswith("federation: ") for item in bindings)
        return is_bound and all(queue.get("consumers") for queue in queues)

    wait_until(is_connected, lambda: deployment.clusters["asia"].broker.read_log()[-3000:])


def publish(deployment, prefix: str, count: int) -> dict[str, set[bytes]]:
    """Returns by exchange the messages that east has confirmed."""
    confirmed = {exchange: set() for exchange in OUTBOUND_QUEUES}
    with deployment.clusters["east"].channel() as channel:
        channel.confirm_delivery()
        for exchange, bodies in confirmed.items():
            for body in make_bodies(prefix, count, SIZE):
                try:
                    channel.basic_publish(exchange, "", body)
                except pika.exceptions.NackError:
                    continue
                bodies.add(body)
    return confirmed


def wait_until_delivered(deployment, confirmed: dict[str, set[bytes]]) -> None:
    asia, missing = deployment.clusters["asia"], {key: set(one) for key, one in confirmed.items()}

    def count_missing() -> int:
        for exchange, bodies in missing.items():
            bodies.difference_update(asia.consume(f"{exchange}.work"))
        return sum(map(len, missing.values()))

    wait_for_value(count_missing, 0)


def wait_for_backlogs(deployment, least_bytes: int) -> list[dict[str, Any]]:
    """Returns what the agent measures, once both queues have so much in their statistics."""
    east = deployment.clusters["east"]

    def has_statistics() -> bool:
        sizes = [
            east.get("queues", "/", name).get("message_bytes", 0)
            for name in OUTBOUND_QUEUES.values()
        ]
        return min(sizes) >= least_bytes

    wait_until(has_statistics)
    backlogs = east.evaluate(_MEASURE)
    assert [one["queue"] for one in backlogs] == sorted(OUTBOUND_QUEUES.values())
    assert all(one["bytes"] >= least_bytes for one in backlogs)
    return backlogs


def test_a_full_backlog_refuses_publishers_and_loses_nothing_that_was_confirmed(deployment):
    """The backlog begins under the limits that were the default up to 0.11.0."""
    connect_links(deployment, LinkedStack(link={"overflow": "drop-head", "message_ttl": "24h"}))
    deployment.cut("asia")
    early = publish(deployment, "early", 50)
    deployment.apply(LinkedStack(), away=["asia"])
    late = publish(deployment, "late", 200)
    assert all(0 < len(bodies) < 200 for bodies in late.values())
    assert [one["limit"] for one in wait_for_backlogs(deployment, LIMIT // 2)] == [LIMIT, LIMIT]

    deployment.heal()
    wait_until_delivered(deployment, {key: early[key] | late[key] for key in early})
    wait_until(lambda: all(publish(deployment, "again", 1).values()))


def test_a_backlog_outlasts_a_lower_limit_and_the_removal_of_its_link(deployment):
    connect_links(deployment, LinkedStack())
    east = deployment.clusters["east"]
    deployment.cut("asia")
    confirmed = publish(deployment, "waiting", 40)
    wait_for_backlogs(deployment, 40 * SIZE)

    lower = LinkedStack(link={"max_backlog": str(SIZE), "overflow": "drop-head"})
    deployment.apply(lower, away=["asia"])
    assert all(
        80 * SIZE <= one["limit"] <= LIMIT for one in wait_for_backlogs(deployment, 40 * SIZE)
    )

    deployment.apply(LinkedStack(link=None), away=["asia"])
    waiting = [east.count(name) for name in OUTBOUND_QUEUES.values()]
    assert all(len(bodies) == 150 for bodies in publish(deployment, "unlinked", 150).values())
    assert [east.count(name) for name in OUTBOUND_QUEUES.values()] == waiting
    for backlog in wait_for_backlogs(deployment, 40 * SIZE):
        assert (backlog.get("limit"), backlog["abandoned"]) == (None, True)
    assert "message-ttl" not in east.get("policies", "/", "warren.unfetched")["definition"]

    deployment.apply(lower, away=["asia"])
    deployment.heal()
    wait_until_delivered(deployment, confirmed)


def test_a_link_delivers_again_what_a_full_target_has_rejected(deployment):
    connect_links(deployment, LinkedStack())
    full = {"max-length": 5, "overflow": "reject-publish"}
    asia = deployment.clusters["asia"]
    asia.put("policies", "/", "full", pattern="[.]work$", priority=10_000, definition=full)
    confirmed = publish(deployment, "rejected", 40)
    assert all(len(bodies) == 40 for bodies in confirmed.values())
    wait_until(lambda: all(asia.count(f"{name}.work") >= 5 for name in OUTBOUND_QUEUES))
    wait_until_delivered(deployment, confirmed)
