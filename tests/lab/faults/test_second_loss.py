"""Three fenced regions: the primary is lost, and the region that replaced it right after.

A lab of its own.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence

import pytest

from tests.lab.consuming import drain_deliveries
from tests.lab.fenced import Three, attempting_publishes, running_stack
from tests.lab.inside import call_in_region
from tests.lab.waiting import poll_until, seconds_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
FIRST, SECOND = 300, 200
"""Messages that nobody settles: what the first primary takes, and what the second one does."""
TAIL = 50
"""Those that the second one takes when it is cut off."""


@pytest.fixture(scope="module")
def three_regions(
    tmp_path_factory: pytest.TempPathFactory, refusals_are_expected: None
) -> Iterator[Three]:
    with running_stack(tmp_path_factory.mktemp("three"), Three) as estate:
        yield estate


def _publish_and_replicate(
    three_regions: Three, source: str, count: int, to: Sequence[str]
) -> None:
    """Publishes to a region that nobody consumes in, and waits until other regions' replicas have it."""
    three_regions.publish_to(source, count)
    for name in to:
        three_regions.wait_until_replicated(name, source)


def test_a_second_loss_right_after_the_first(three_regions: Three) -> None:
    """The first primary has no power any more, the second is cut off from all others."""
    assert three_regions.status_now()["verdict"] == "healthy"
    three_regions.purge()
    _publish_and_replicate(three_regions, "east", FIRST, ("west", "north"))
    three_regions.lab.kill("east")
    assert three_regions.failover("west", "east")["epoch"] == 2
    took = seconds_until(lambda: three_regions.fence("north")["epoch"] == 2)
    print(f"north follows west {took:.1f} s after the command")
    assert three_regions.fence("north")["why"].startswith("west is primary at epoch 2")
    _publish_and_replicate(three_regions, "west", SECOND, ("north",))
    three_regions.lab.cut("west")
    # Its own applications go on meanwhile.
    call_in_region(
        three_regions.lab, "west", lambda: three_regions.publish_to("west", TAIL, "tail")
    )
    with attempting_publishes(three_regions, "north") as north:
        assert three_regions.failover("north", "west", "--order")["epoch"] == 3
        poll_until(lambda: north.confirmed)
    found = drain_deliveries(three_regions, "north")
    assert list(found)[-1] == "roles", (
        "what is new comes after all that is old, as --order wants it"
    )
    print(f"{sum(len(times) for times in found.values()) - len(found)} came twice")
    lost = {f"east-{number}" for number in range(FIRST)} - set(found)
    assert not lost, f"{len(lost)} of the first primary's"
    lost = {f"west-{number}" for number in range(SECOND)} - set(found)
    assert not lost, f"{len(lost)} of the second primary's"
    primary, standby, epoch, gone = three_regions.declared()
    assert (primary, set(standby), epoch) == ("north", {"east", "west"}, 3)
    assert set(gone) == {"east", "west"}


def test_both_lost_regions_return_closed_as_standbys(three_regions: Three) -> None:
    """No command reaches them."""
    three_regions.lab.heal("west")
    with attempting_publishes(three_regions, "east") as east:
        three_regions.lab.start("east")
        poll_until(lambda: three_regions.fence("east").get("epoch") == 3)
        time.sleep(5)
    assert east.confirmed == [], "an old primary that starts takes nothing"
    poll_until(lambda: three_regions.fence("west").get("epoch") == 3)
    assert not three_regions.takes("west")
    assert three_regions.takes("north")
    # What it took when nobody else heard of it comes by itself, and is delivered once.
    tail = {f"tail-{number}" for number in range(TAIL)}
    found: dict[str, int] = {}

    def complete() -> bool:
        for name, times in drain_deliveries(three_regions, "north").items():
            found[name] = found.get(name, 0) + len(times)
        return tail <= set(found)

    poll_until(complete, lambda: f"{len(tail & set(found))} of {TAIL} have come")
    assert {found[name] for name in tail} == {1}
    # The next `up` says what the file says.
    three_regions.up("north", 3)
    poll_until(lambda: three_regions.status_now()["verdict"] == "healthy", three_regions.status_now)
