"""Federation carries what east confirms to west, whatever breaks between them."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable

import pytest

from tests.lab.kube import delete_pod, restart_brokers
from tests.lab.messaging import Estate, Ledger
from tests.support.patience import PATIENCE
from warren.lab.api import Lab

pytestmark = [pytest.mark.lab, pytest.mark.soak]

CUT_SECONDS = 60


def test_10000_messages_cross_a_wan_of_60_ms_exactly_once(drained_stack: Estate) -> None:
    ledger = drained_stack.publish("plain", 10_000)
    assert len(ledger.confirmed) == 10_000
    seen = drained_stack.read("west", set(ledger.confirmed))
    assert set(seen) == set(ledger.confirmed)
    assert max(seen.values()) == 1, "nothing failed, and still a message came twice"


def _while_publishing(estate: Estate, prefix: str, disturb: Callable[[], None]) -> Ledger:
    """Publishes to east for as long as the disturbance lasts, and a little before and after."""
    stop = threading.Event()
    ledgers: list[Ledger] = []
    thread = threading.Thread(
        target=lambda: ledgers.append(estate.publish(prefix, until=stop)), daemon=True
    )
    thread.start()
    try:
        time.sleep(3)
        disturb()
        time.sleep(3)
    finally:
        stop.set()
        thread.join(PATIENCE)
    assert ledgers, "the publisher failed"
    return ledgers[0]


def _all_arrived(estate: Estate, ledger: Ledger) -> int:
    """Asserts that nothing confirmed is lost; gives the number of duplicates."""
    seen = estate.read("west", set(ledger.confirmed))
    missing = set(ledger.confirmed) - set(seen)
    assert not missing, f"{len(missing)} confirmed messages are lost, such as {min(missing)}"
    return sum(seen.values()) - len(seen)


@pytest.mark.parametrize("region", ["east", "west"])
def test_a_killed_broker_loses_nothing_confirmed(drained_stack: Estate, region: str) -> None:
    ledger = _while_publishing(
        drained_stack,
        f"kill-{region}",
        lambda: delete_pod(drained_stack, region, "rabbitmq-1", grace=0),
    )
    duplicates = _all_arrived(drained_stack, ledger)
    print(f"{len(ledger.confirmed)} confirmed, {duplicates} twice, {ledger.reconnects} reconnects")


def test_a_rolling_restart_loses_nothing_confirmed(drained_stack: Estate) -> None:
    ledger = _while_publishing(
        drained_stack, "roll", lambda: restart_brokers(drained_stack, "east")
    )
    duplicates = _all_arrived(drained_stack, ledger)
    print(f"{len(ledger.confirmed)} confirmed, {duplicates} twice, {ledger.reconnects} reconnects")


def test_a_wan_cut_of_60_s_delays_and_loses_nothing(drained_stack: Estate, lab: Lab) -> None:
    def cut() -> None:
        lab.cut("west")
        try:
            time.sleep(CUT_SECONDS)
        finally:
            lab.heal("west")

    ledger = _while_publishing(drained_stack, "cut", cut)
    assert ledger.reconnects == 0, "east itself was not cut, and its publisher lost the connection"
    assert ledger.longest_gap < CUT_SECONDS / 2, "east stopped confirming while the WAN was cut"
    assert len(ledger.confirmed) > 1000
    _all_arrived(drained_stack, ledger)
