"""With a broker of the standby away, the embedded engine restarts no second one, and still fails over.

The tests build on one another, in their order.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from tests.lab.fenced import Roles, running_stack
from tests.lab.missing_broker import keeping_away, read_running_uids
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

REFUSAL = "these keep their earlier settings: rabbitmq-1, rabbitmq-2"


class LargeStandby(Roles):
    heartbeat = 30

    def adapt(self, config: dict[str, Any]) -> None:
        broker = {"replicas": 3, "configuration": {"heartbeat": self.heartbeat}}
        config["warren:regions"]["west"]["broker"] = broker


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LargeStandby]:
    with (
        running_stack(tmp_path_factory.mktemp("updates"), LargeStandby) as stack,
        keeping_away(stack, "west", "rabbitmq-0"),
    ):
        yield stack


def test_an_update_stops_no_second_broker(stack: LargeStandby) -> None:
    running = read_running_uids(stack, "west")
    stack.heartbeat = 31
    with pytest.raises(AssertionError, match=REFUSAL):
        stack.up("east", 1)
    assert read_running_uids(stack, "west") == running


def test_a_failover_by_the_stack_file_needs_only_a_majority(stack: LargeStandby) -> None:
    running = read_running_uids(stack, "west")
    stack.heartbeat = 30
    stack.lab.cut("east")
    stack.up("west", 2, lost=["east"])
    poll_until(lambda: stack.takes("west"))
    assert read_running_uids(stack, "west") == running
