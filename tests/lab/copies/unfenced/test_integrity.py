"""Standby copies on real brokers: complete and in order through all that breaks, and a hole is told.

Publishers keep a ledger of what east confirmed; the stream in west is read by a user made for it, since no
application may.
"""

from __future__ import annotations

import contextlib
import functools
import json
import threading
import time
from collections.abc import Callable
from typing import Any

import pytest
from pika.adapters.blocking_connection import BlockingChannel

from tests.lab.copies.estate import Unfenced
from tests.lab.kube import (
    delete_pod,
    region_cluster,
    restart_brokers,
    run_in_broker,
    wait_for_ready_brokers,
)
from tests.lab.messaging import PUBLISHERS, VHOST, Estate, Ledger, Lost, running_publishers
from tests.lab.operations import (
    AMQP,
    amqp_outcome,
    get_operation,
    identity_from_secret,
    publish_operation,
)
from tests.lab.waiting import poll_until
from warren.lab.api import Lab

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

STREAM, OUTBOUND_QUEUE, HOLES = (
    "warren.copy.east.orders",
    "warren.tee.west.orders",
    "warren.holes.west.orders",
)
READER = "copies-reader"


def _ctl(estate: Estate, region: str, *command: str) -> str:
    return run_in_broker(estate, region, "rabbitmqctl", "--quiet", *command)


def _depth(estate: Estate, region: str, queue: str) -> int:
    """-1 where there is no such queue, or it can't say."""
    told = _ctl(estate, region, "list_queues", "-p", VHOST, "name", "messages")
    found = [line.split("\t") for line in told.splitlines() if line.startswith(f"{queue}\t")]
    return int(found[0][1]) if found and found[0][1].isdigit() else -1


def _read(estate: Estate, prefix: str, wanted: int, seconds: float) -> list[str]:
    """Bodies in west's stream that begin with the prefix, from its beginning and in its order."""
    _ctl(estate, "west", "add_user", READER, READER)
    _ctl(estate, "west", "set_permissions", "-p", VHOST, READER, "^$", "^$", r"^warren[.]copy[.]")
    found: list[str] = []
    distinct: set[str] = set()
    end = last = time.monotonic()
    end += seconds
    with contextlib.closing(estate.connect("west", READER, READER)) as connection:
        channel = connection.channel()
        channel.basic_qos(prefetch_count=1000)
        first: dict[str, Any] = {"x-stream-offset": "first"}
        for method, _, body in channel.consume(STREAM, arguments=first, inactivity_timeout=3):
            now = time.monotonic()
            # Heartbeats come for ever, so that silence alone would never be the end.
            if now > end or (len(distinct) >= wanted and now - last > 3):
                break
            if method is None or body is None:
                continue
            channel.basic_ack(method.delivery_tag)
            text = body.decode()
            if text.startswith(prefix):
                last = now
                found.append(text)
                distinct.add(text)
    return found


def _both(work: Callable[[str], None]) -> None:
    """On both sides at once."""
    failed: list[BaseException] = []

    def one(region: str) -> None:
        try:
            work(region)
        except BaseException as error:
            failed.append(error)

    threads = [threading.Thread(target=one, args=(region,)) for region in ("east", "west")]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failed:
        raise failed[0]


def _cut(_estate: Estate, lab: Lab, seconds: float = 60) -> None:
    lab.cut("west")
    try:
        time.sleep(seconds)
    finally:
        lab.heal("west")


def _kill_brokers(estate: Estate, _lab: Lab) -> None:
    _both(lambda region: delete_pod(estate, region, "rabbitmq-1", grace=0))


def _restart_brokers(estate: Estate, _lab: Lab) -> None:
    _both(lambda region: restart_brokers(estate, region))


def _disk_alarm(estate: Estate, _lab: Lab) -> None:
    """The standby takes nothing, and nothing is lost or stopped for it."""
    told = _ctl(estate, "west", "set_disk_free_limit", "9999GB")
    assert not told, told
    try:
        poll_until(lambda: "blocked" in _ctl(estate, "west", "shovel_status"))
        poll_until(lambda: _depth(estate, "east", OUTBOUND_QUEUE) > 100)
    finally:
        _ctl(estate, "west", "set_disk_free_limit", "100MB")


def _lose_primary(estate: Estate, lab: Lab) -> None:
    lab.kill("east")
    time.sleep(5)
    lab.start("east")
    wait_for_ready_brokers(region_cluster(estate, "east"), estate)


PHASES: dict[str, Callable[[Estate, Lab], None]] = {
    "a WAN cut of 60 s": _cut,
    "a killed broker on each side": _kill_brokers,
    "a rolling restart of each side": _restart_brokers,
    "the standby's disk alarm": _disk_alarm,
    "the primary's loss and return": _lose_primary,
}
SOME = {
    "a WAN cut of 10 s": functools.partial(_cut, seconds=10),
    "a killed broker on each side": _kill_brokers,
}


def _assert_complete(estate: Estate, prefix: str, ledgers: list[Ledger]) -> int:
    """Every confirmed message is there, in its publisher's order; gives the number of repeats."""
    confirmed = [text for ledger in ledgers for text in ledger.confirmed]
    seen = _read(estate, prefix, len(confirmed), 240)
    first = list(dict.fromkeys(seen))
    missing = set(confirmed) - set(first)
    assert not missing, f"{len(missing)} of {len(confirmed)} are missing, such as {min(missing)}"
    for number, ledger in enumerate(ledgers):
        order = [text for text in first if text.startswith(f"{prefix}.{number}-")]
        known = set(ledger.confirmed)
        assert [text for text in order if text in known] == ledger.confirmed, "out of order"
    return len(seen) - len(first)


@pytest.mark.parametrize(
    ("phases", "messages"),
    [
        pytest.param(SOME, 4_000, id="some"),
        pytest.param(PHASES, 20_000, id="all", marks=pytest.mark.soak),
    ],
)
def test_copy_stays_complete_and_ordered_through_faults(
    unfenced_stack: Unfenced, phases: dict[str, Callable[[Estate, Lab], None]], messages: int
) -> None:
    prefix = f"copy{int(time.time())}"
    with running_publishers(unfenced_stack, prefix) as ledgers:
        for name, disturb in phases.items():
            began = time.monotonic()
            disturb(unfenced_stack, unfenced_stack.lab)
            time.sleep(3)
            print(f"{name}: {time.monotonic() - began:.0f} s", flush=True)
    missing = messages - sum(len(ledger.confirmed) for ledger in ledgers)
    if missing > 0:
        ledgers.append(unfenced_stack.publish(f"{prefix}.{PUBLISHERS}", missing))
    confirmed = sum(len(ledger.confirmed) for ledger in ledgers)
    assert confirmed >= messages
    # An outbound queue without a message is not there yet: its region may just be back.
    poll_until(lambda: _depth(unfenced_stack, "east", OUTBOUND_QUEUE) == 0)
    repeats = _assert_complete(unfenced_stack, prefix, ledgers)
    reconnects = sum(ledger.reconnects for ledger in ledgers)
    print(f"{confirmed} confirmed, all there in order; {repeats} repeats, {reconnects} reconnects")
    assert _depth(unfenced_stack, "east", HOLES) == 0, "nothing was dropped, so no hole is told"


THEFTS: dict[str, Callable[[BlockingChannel], Any]] = {
    # The outbound queue has one consumer at a time, the link, and nobody may get a message beside it.
    "wait for it behind the link": lambda channel: channel.basic_consume(
        OUTBOUND_QUEUE, lambda *_: None
    ),
    "get what waits for another region": get_operation("warren.tee.north.orders"),
    "get the newest hole": get_operation(HOLES),
    "get from the copy of its own region": get_operation("warren.copy.west.orders"),
    "forge what waits for it": publish_operation("", OUTBOUND_QUEUE),
    "delete what waits for it": lambda channel: channel.queue_delete(OUTBOUND_QUEUE),
    "bind it to more": lambda channel: channel.queue_bind(OUTBOUND_QUEUE, "amq.topic", "#"),
}


def test_stolen_copy_certificate_reads_only_its_outbound_queue(
    unfenced_stack: Unfenced,
) -> None:
    """In east, with what lies in west's Secret. That the operations of `AMQP` work otherwise is shown in
    `test_rights.py`."""
    thief = identity_from_secret(
        unfenced_stack, "west", "links", "east.west.1.crt", "east.west.1.key"
    )
    found = {name for name in AMQP if amqp_outcome(unfenced_stack, thief, name) == "done"}
    assert found == {"connect"}
    found = {
        name
        for name, theft in THEFTS.items()
        if amqp_outcome(unfenced_stack, thief, theft) == "done"
    }
    assert found == {"wait for it behind the link"}


def _copy_status(estate: Unfenced) -> dict[str, Any]:
    told = estate.status_now()
    (link,) = [item for item in told["links"] if item["name"] == "east.west:shop:copy"]
    return {**link, "verdict": told["verdict"]}


def test_copy_gap_keeps_status_degraded_after_the_cause_is_gone(unfenced_stack: Unfenced) -> None:
    def whole() -> bool:
        return _copy_status(unfenced_stack)["copies"][0]["complete"] is True

    poll_until(whole)
    bound = json.dumps({"max-length-bytes": 2000, "overflow": "drop-head"})
    unfenced_stack.lab.cut("west")
    try:
        _ctl(
            unfenced_stack,
            "east",
            "set_policy",
            "-p",
            VHOST,
            "test",
            f"^{OUTBOUND_QUEUE}$",
            bound,
            "--priority",
            "200",
        )
        unfenced_stack.publish(f"hole{int(time.time())}", 300)
        poll_until(lambda: _depth(unfenced_stack, "east", HOLES) == 1)
        # Management counts messages every 5 s, `rabbitmqctl` at once.
        poll_until(lambda: _copy_status(unfenced_stack)["copies"][0]["complete"] is False)
    finally:
        _ctl(unfenced_stack, "east", "clear_policy", "-p", VHOST, "test")
        unfenced_stack.lab.heal("west")
    try:
        poll_until(lambda: _depth(unfenced_stack, "east", OUTBOUND_QUEUE) == 0)
        poll_until(lambda: _copy_status(unfenced_stack)["state"] == "incomplete")
        healed = _copy_status(unfenced_stack)
        assert healed["copies"][0]["complete"] is False
        assert healed["verdict"] == "degraded"
        assert any("has a gap" in text for text in healed["problems"])
    finally:
        _ctl(unfenced_stack, "east", "purge_queue", "-p", VHOST, HOLES)


def test_applications_cannot_access_a_copy_or_its_outbound_queue(unfenced_stack: Unfenced) -> None:
    for region, names in (("east", (OUTBOUND_QUEUE, HOLES)), ("west", (STREAM,))):
        for user in ("consumer", "producer"):
            for name in names:
                with (
                    pytest.raises(Lost),
                    contextlib.closing(unfenced_stack.connect(region, user)) as taken,
                ):
                    taken.channel().queue_purge(name)
                with (
                    pytest.raises(Lost),
                    contextlib.closing(unfenced_stack.connect(region, user)) as taken,
                ):
                    channel = taken.channel()
                    channel.confirm_delivery()
                    channel.basic_publish("", name, b"forged")
