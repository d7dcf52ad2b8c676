"""A queue or vhost that leaves the stack file with messages keeps what it needs, until it is empty."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Generator, Iterator
from typing import Any

import pytest
from pika.adapters.blocking_connection import BlockingChannel

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import messages_in, run_in_broker
from tests.lab.messaging import VHOST, Estate
from tests.lab.operations import Identity, connect
from tests.lab.waiting import poll_until

pytestmark = pytest.mark.lab

MESSAGES = 50
WORK, DEAD, EXCHANGE = "kept.work", "kept.dead", "kept.dlx"
WORKER = Identity("worker", "one-who-works-2026")
OLD, NEW, UNUSED = "billing", "invoices", "unused"

Config = dict[str, Any]


class Stack:
    """The tests' stack, as the last `up` has changed it."""

    def __init__(self, directories: pytest.TempPathFactory) -> None:
        self._directories = directories
        self._directory = None

    def apply(self, change: Callable[[Config], None]) -> str:
        """Runs `up`, and returns its progress."""
        self._directory = write_changed_project(self._directories.mktemp("stack"), change)
        done = warren("up", *EMBEDDED, cwd=self._directory)
        assert done.returncode == 0, done.stderr[-3000:]
        return done.stderr

    def status(self) -> dict[str, Any]:
        return json.loads(warren("status", "--json", *EMBEDDED, cwd=self._directory).stdout)


@pytest.fixture
def stack(
    estate: Estate, tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Stack]:
    monkeypatch.setenv("WARREN_PASSWORD_WORKER", WORKER.password)
    found = Stack(tmp_path_factory)
    yield found
    found.apply(lambda config: accept_loss(config, OLD, NEW, UNUSED))
    for region in ("east", "west"):
        for vhost in {OLD, NEW, UNUSED} & list_names(estate, region, "vhosts"):
            run_in_broker(estate, region, "rabbitmqctl", "delete_vhost", vhost)
    for queue in {WORK, DEAD} & list_names(estate, "east", "queues", VHOST):
        run_in_broker(estate, "east", "rabbitmqctl", "delete_queue", queue, "--vhost", VHOST)
    done = warren("up", *EMBEDDED)
    assert done.returncode == 0, done.stderr[-3000:]


def accept_loss(config: Config, *vhosts: str) -> None:
    config["warren:accept_loss"] += [f"vhost/{name}" for name in vhosts]


def list_names(estate: Estate, region: str, what: str, vhost: str = "") -> set[str]:
    """The first column of `rabbitmqctl list_...`; of policies the second."""
    where = ("--vhost", vhost) if vhost else ()
    listed = run_in_broker(estate, region, "rabbitmqctl", "-s", f"list_{what}", *where)
    return {line.split("\t")[what == "policies"] for line in listed.splitlines() if line}


@contextlib.contextmanager
def open_channel(estate: Estate, user: Identity, vhost: str) -> Generator[BlockingChannel]:
    with contextlib.closing(connect(estate, user, vhost)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        yield channel


def publish(estate: Estate, user: Identity, vhost: str, exchange: str) -> None:
    with open_channel(estate, user, vhost) as channel:
        for number in range(MESSAGES):
            channel.basic_publish(exchange, "k", str(number).encode(), mandatory=True)


def take(estate: Estate, user: Identity, vhost: str, queue: str, *, reject: bool) -> set[int]:
    """Gets all messages, and acknowledges or rejects each."""
    numbers: set[int] = set()
    with open_channel(estate, user, vhost) as channel:
        for _ in range(MESSAGES):
            method, _, body = channel.basic_get(queue)
            assert method is not None, f"{queue} had only {len(numbers)} messages"
            assert method.delivery_tag is not None
            assert body is not None
            numbers.add(int(body))
            if reject:
                channel.basic_reject(method.delivery_tag, requeue=False)
            else:
                channel.basic_ack(method.delivery_tag)
    return numbers


def add_worker(config: Config) -> None:
    rights = {VHOST: {"write": "^kept[.]", "read": "^kept[.]"}}
    config["warren:topology"]["users"] = {
        "producer": {"role": "producer"},
        "consumer": {"role": "consumer"},
        WORKER.user: {"role": "application", "password": "given", "permissions": rights},
    }


def add_dead_lettering(config: Config) -> None:
    add_worker(config)
    vhost = config["warren:topology"]["vhosts"][VHOST]
    vhost["exchanges"] |= {"kept.in": {"type": "fanout"}, EXCHANGE: {"type": "fanout"}}
    vhost["queues"] |= {WORK: {"dead_letter_exchange": EXCHANGE}, DEAD: {}}
    vhost["bindings"] += [
        {"exchange": "kept.in", "queue": WORK},
        {"exchange": EXCHANGE, "queue": DEAD},
    ]
    vhost["policies"] = {"kept": {"pattern": "^kept[.]dead$", "definition": {"max-length": 999}}}
    vhost["operator_policies"] = {"kept": {"pattern": "^kept[.]", "definition": {"max-length": 99}}}


def test_rejected_messages_of_a_kept_queue_reach_its_dead_letter_queue(
    estate: Estate, stack: Stack
) -> None:
    def list_kept(region: str, what: str) -> set[str]:
        return {name for name in list_names(estate, region, what, VHOST) if "kept" in name}

    stack.apply(add_dead_lettering)
    publish(estate, WORKER, VHOST, "kept.in")
    said = stack.apply(add_worker)
    assert f"{DEAD}, which is no longer declared: it gets the dead letters" in said
    assert list_kept("east", "exchanges") == {EXCHANGE}
    own = {f"warren.queue.{WORK}", f"warren.queue.{DEAD}"}
    assert list_kept("east", "policies") == own
    columns = ("list_queues", "--vhost", VHOST, "name", "operator_policy")
    listed = run_in_broker(estate, "east", "rabbitmqctl", "-s", *columns)
    assert f"{WORK}\twarren.queue.{WORK}" in listed
    assert list_kept("west", "queues") == list_kept("west", "policies") == set()
    status = stack.status()
    assert status["regions"]["east"]["drift"] == []
    assert f"{WORK} in vhost {VHOST} is no longer declared, and holds 50" in str(status["notes"])

    take(estate, WORKER, VHOST, WORK, reject=True)
    poll_until(lambda: messages_in(estate, "east", DEAD) == MESSAGES)
    assert take(estate, WORKER, VHOST, DEAD, reject=False) == set(range(MESSAGES))

    poll_until(lambda: stack.status()["regions"]["east"]["removable"])
    stack.apply(add_worker)
    for what in ("queues", "exchanges", "policies"):
        assert list_kept("east", what) == set(), what
    assert "kept" not in run_in_broker(
        estate, "east", "rabbitmqctl", "list_operator_policies", "--vhost", VHOST
    )
    assert "kept" not in str(stack.status()["notes"])


def declare_vhosts(*names: str, users: tuple[str, ...] = ()) -> Callable[[Config], None]:
    """Further vhosts and consumers."""

    def change(config: Config) -> None:
        topology = config["warren:topology"]
        everywhere = {"vhosts": [*topology["vhosts"], *names]}
        topology["users"] = {
            "producer": {"role": "producer", **everywhere},
            **{user: {"role": "consumer", **everywhere} for user in ("consumer", *users)},
        }
        for name in names:
            topology["vhosts"][name] = {
                "exchanges": {"bills": {"type": "fanout"}},
                "queues": {"bills.work": {}},
                "bindings": [{"exchange": "bills", "queue": "bills.work"}],
            }
        accept_loss(config, *sorted({OLD, UNUSED} - {*names}))

    return change


def test_a_renamed_vhost_keeps_its_messages_for_its_consumers(estate: Estate, stack: Stack) -> None:
    producer, consumer = (
        Identity(user, estate.outputs.users[user]) for user in ("producer", "consumer")
    )
    stack.apply(declare_vhosts(OLD, UNUSED, users=("leaver",)))
    publish(estate, producer, OLD, "bills")
    stack.apply(declare_vhosts(NEW))
    assert list_names(estate, "east", "vhosts") >= {OLD, NEW}
    assert UNUSED not in list_names(estate, "east", "vhosts")
    assert list_names(estate, "east", "queues", OLD) == {"bills.work"}
    allowed = list_names(estate, "east", "permissions", OLD)
    assert allowed == {"admin", "monitoring", "producer", "consumer"}
    limits = run_in_broker(estate, "east", "rabbitmqctl", "list_vhost_limits", "--vhost", OLD)
    assert "max-queues" in limits
    status = stack.status()
    assert status["verdict"] == "degraded"
    (problem,) = status["regions"]["east"]["problems"]
    assert f"vhost {OLD} is no longer declared, and is kept for bills.work (50 message" in problem

    assert take(estate, consumer, OLD, "bills.work", reject=False) == set(range(MESSAGES))
    poll_until(lambda: stack.status()["regions"]["east"]["removable"])
    stack.apply(declare_vhosts(NEW))
    assert OLD not in list_names(estate, "east", "vhosts")
    assert stack.status()["verdict"] == "healthy"
