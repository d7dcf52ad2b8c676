"""A third region delivers, out of its own copies, what two lost primaries held."""

from __future__ import annotations

import pytest

from tests.lab.consuming import drain_deliveries
from tests.lab.copies.estate import Copied
from tests.lab.fenced import Three, running_stack
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
COUNT = 200


class ThreeCopied(Three, Copied):
    """Three regions with standby copies."""


def test_second_failover_replays_the_copies_of_both_lost_primaries(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    with running_stack(tmp_path_factory.mktemp("three"), ThreeCopied) as three:
        for lost, standbys in (("east", ("west", "north")), ("west", ("north",))):
            three.publish_to(lost, COUNT)
            for to in standbys:
                poll_until(lambda lost=lost, to=to: three.copy_backlog(lost, to) == 0)
            three.lab.cut(lost)
            three.failover(standbys[0], lost)
        sent = {f"{region}-{number}" for region in ("east", "west") for number in range(COUNT)}
        assert sent <= set(drain_deliveries(three, "north"))
