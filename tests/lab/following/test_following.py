"""A primary, a standby, and a third region that is linked with the primary and casts the third vote."""

import contextlib
import threading
import uuid
from collections import Counter

import pika
import pytest

from tests.lab.automatic.faults import Faults
from tests.lab.fenced import running_stack
from tests.lab.following.partner import LOGIN, Partner
from tests.lab.messaging import VHOST, Lost
from tests.lab.replication.estate import USER, Replicated, consume_all
from tests.lab.waiting import poll_until
from warren.components.settings.models.topology.permissions import ALL_BUT_LINK_OBJECTS
from warren.lab.images import DEFAULT_RABBITMQ
from warren.recover.detection.voters import parse_voter

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

REGIONS = ("east", "west", "asia")
FAR_ENDS = {
    "orders": "orders.work",
    "billing": "invoices",
    "news": "news.read",
    "parcels": "parcels",
}
"""By the exchange, or the partner's queue, that a link fetches from: the queue that it fills."""
BACKLOG = "federation: orders -> warren-roles-asia"


class Linked(Replicated):
    def adapt(self, config):
        self.lab.up(list(REGIONS), [DEFAULT_RABBITMQ])
        self.partner = Partner(self.lab, self.directory)
        self.partner.declare_queue("parcels")
        del config["warren:naming"]
        regions = config["warren:regions"]
        regions["asia"] = {**regions["west"], "context": "lab-asia"}
        config["warren:lab"]["regions"] = list(REGIONS)
        config["warren:dr"]["automatic"] = {"witness": "asia", "hold_down": "10s"}
        outbound = {"from": "primary", "to": "asia", "vhost": VHOST}
        inbound = {"from": "asia", "to": "primary", "vhost": VHOST}
        copy = {"name": "billing", "mode": "copy", "source": {"exchange": "billing"}}
        config["warren:links"] = [
            {"kind": "federation", **outbound, "exchanges": "^orders$"},
            {"kind": "federation", **inbound, "exchanges": "^news$"},
            {"kind": "shovel", **inbound, **copy, "destination": {"queue": "invoices"}},
        ]
        host = self.partner.host
        config["warren:external"] = {
            # West reaches the pod behind its own load balancer by the pod's address.
            "partner": {"uri": f"amqp://{host}", "user": LOGIN, "addresses": ["10.0.0.0/8"]}
        }
        parcels = {"external": "partner", "vhost": "/", "queue": "parcels"}
        vhost = {
            "exchanges": {name: {"type": "topic"} for name in ("orders", "billing", "news")},
            "queues": {name: {"type": "quorum"} for name in FAR_ENDS.values()},
            "bindings": [
                {"exchange": name, "queue": FAR_ENDS[name], "routing_key": "#"}
                for name in ("orders", "news")
            ],
            "shovels": {"parcels": {"source": parcels, "destination": {"queue": "parcels"}}},
        }
        rights = dict.fromkeys(("configure", "write", "read"), ALL_BUT_LINK_OBJECTS)
        user = {"role": "application", "permissions": {VHOST: rights}}
        config["warren:topology"] = {"vhosts": {VHOST: vhost}, "users": {USER: user}}

    def wait_until_armed(self) -> None:
        def is_armed() -> bool:
            voters = [parse_voter(self.report(name)) for name in REGIONS]
            return all(voter and voter.armed and all(voter.hears.values()) for voter in voters)

        poll_until(is_armed, lambda: [self.report(name).get("automatic") for name in REGIONS])

    def read_link_states(self) -> dict[str, str]:
        return {link["name"]: link["state"] for link in self.status_now()["links"]}


class Ledgers:
    """Publishers at the near end of each link, and what they got confirmed."""

    def __init__(self, stack: Linked) -> None:
        self.confirmed = {source: [] for source in FAR_ENDS}
        self.by_region = Counter()
        self._over = threading.Event()
        places = [("east", "orders"), ("west", "orders"), ("asia", "billing"), ("asia", "news")]
        self._threads = [
            threading.Thread(target=self._publish, args=(stack, *place), daemon=True)
            for place in (*places, ("partner", "parcels"))
        ]
        for thread in self._threads:
            thread.start()

    def _publish(self, stack: Linked, where: str, source: str) -> None:
        is_partner = where == "partner"
        route = ("", source) if is_partner else (source, "a.b")
        while not self._over.wait(0.5):
            with contextlib.suppress(*Lost):
                connection = stack.partner.connect() if is_partner else stack.connect(where, USER)
                with contextlib.closing(connection):
                    channel = connection.channel()
                    channel.confirm_delivery()
                    while not self._over.wait(0.1):
                        body = uuid.uuid4().hex.encode()
                        channel.basic_publish(*route, body, pika.BasicProperties(delivery_mode=2))
                        self.confirmed[source].append(body)
                        self.by_region[where] += 1

    def wait_for_confirms(self, where: str, more: int = 30) -> None:
        wanted = self.by_region[where] + more
        poll_until(lambda: self.by_region[where] >= wanted, lambda: self.by_region)

    def close(self) -> None:
        self._over.set()
        for thread in self._threads:
            thread.join(60)


@pytest.fixture(scope="module")
def stack(tmp_path_factory, refusals_are_expected):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("WARREN_EXTERNAL_PARTNER", LOGIN)
        with running_stack(tmp_path_factory.mktemp("following"), Linked) as estate:
            yield estate


def test_no_link_misses_a_message_through_a_failover_and_a_failback(stack):
    received = {source: Counter() for source in FAR_ENDS}

    def receive(primary: str, wanted: dict[str, list[bytes]]) -> None:
        def count_missing() -> dict[str, int]:
            for source, bodies in wanted.items():
                with stack.channel("asia" if source == "orders" else primary) as channel:
                    found = consume_all(channel, FAR_ENDS[source]) if bodies else []
                    received[source].update(body for _, _, body in found)
            return {name: len(set(bodies) - set(received[name])) for name, bodies in wanted.items()}

        poll_until(lambda: not any(count_missing().values()), count_missing)

    stack.wait_until_armed()
    states = stack.read_link_states()
    assert (states[f"asia.east:{VHOST}"], states[f"asia.west:{VHOST}"]) == ("running", "standby")
    faults = Faults(stack.lab)
    with contextlib.closing(Ledgers(stack)) as ledgers, contextlib.ExitStack() as end:
        end.callback(faults.end_all)
        for where in ("east", "asia", "partner"):
            ledgers.wait_for_confirms(where)
        faults.cut("asia")
        ledgers.wait_for_confirms("east", 200)
        replicated = list(ledgers.confirmed["orders"])
        assert stack.wait_until_replicated("west", "east")["messages"] >= len(replicated) + 200
        assert stack.get("east", "queues", VHOST, BACKLOG) is not None
        stack.lab.kill("east")
        faults.end_all()
        ledgers.wait_for_confirms("west")
        # With east gone, and without a command: its backlog, and what has been published since.
        since = {name: len(bodies) for name, bodies in ledgers.confirmed.items()}
        ledgers.wait_for_confirms("asia")
        ledgers.wait_for_confirms("partner")
        latest = {name: bodies[since[name] :] for name, bodies in ledgers.confirmed.items()}
        receive("west", latest | {"orders": replicated + latest["orders"]})

        stack.lab.start("east")
        poll_until(lambda: stack.hears("east", "west") and stack.hears("west", "east"))
        stack.switch_over("east", "failback")
        ledgers.wait_for_confirms("east")
    receive("east", ledgers.confirmed)
    poll_until(lambda: stack.status_now()["verdict"] == "healthy", stack.status_now)
    receive("east", ledgers.confirmed)
    for source, counts in received.items():
        repeated = counts.total() - len(counts)
        print(
            f"{source}: {len(ledgers.confirmed[source])} confirmed, 0 missing, {repeated} repeated"
        )
    # East returned with all of its backlog, of which only the part in flight may come again.
    assert sum(received["orders"][body] > 1 for body in replicated[-150:]) == 0
