"""One stack gets replicas, loses primaries by hand and by election, and opens all regions."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from tests.lab.automatic.faults import Faults
from tests.lab.fenced import running_stack
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.replication.estate import QUORUM, STREAM, USER, Replicated, consume_all
from tests.lab.waiting import poll_until
from warren.recover.detection.voters import parse_voter

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

REGIONS = ("east", "west", "north")
COUNT = 50
ALONE = {"shape": "none", "replicate": None, "fence": False}


class Three(Replicated):
    """Three regions of one broker each, with the topology of `dev`."""

    def adapt(self, config: dict[str, Any]) -> None:
        regions, dr = config["warren:regions"], config["warren:dr"]
        regions["north"] = {**regions["west"], "context": "lab-north"}
        config["warren:lab"]["regions"] = list(REGIONS)
        dr["standby"] = [name for name in REGIONS if name != dr["primary"]]
        if dr["epoch"] == 1 and dr["shape"] != "none":
            config["warren:accept_loss"] = [f"standby/{name}" for name in dr["standby"]]
        rights = dict.fromkeys(
            ("configure", "write", "read"), "^(tasks|log.*|orders.*|amq[.]default)$"
        )
        application = {"role": "application", "permissions": {VHOST: rights}}
        config["warren:topology"]["users"] = {USER: application, "producer": {"role": "producer"}}

    def count_messages(self, region: str) -> dict[str, int | None]:
        counts = super().count_messages(region)
        return {name: count for name, count in counts.items() if name in ("tasks", QUEUE)}

    def publish_tasks(self, region: str, prefix: str, stream: str = "log") -> list[bytes]:
        """Publishes the same to a queue and to a stream."""
        bodies = [f"{prefix}-{number}".encode() for number in range(COUNT)]
        with self.channel(region) as channel:
            channel.queue_declare("tasks", durable=True, arguments=QUORUM)
            channel.queue_declare(stream, durable=True, arguments=STREAM)
            for body in bodies:
                channel.basic_publish("", "tasks", body)
                channel.basic_publish("", stream, body)
        return bodies

    def take_bodies(self, region: str, queue: str = "tasks") -> list[bytes]:
        with self.channel(region) as channel:
            return [body for _, _, body in consume_all(channel, queue)]

    def wait_until_all_are_heard(self) -> None:
        poll_until(
            lambda: all(
                self.hears(one, other) for one in REGIONS for other in REGIONS if one != other
            )
        )


@pytest.fixture(scope="module")
def three_regions(
    tmp_path_factory: pytest.TempPathFactory, refusals_are_expected: None
) -> Iterator[Three]:
    with running_stack(tmp_path_factory.mktemp("shapes"), Three, **ALONE) as estate:
        yield estate


def test_a_backlog_from_before_the_replication_comes_once_after_two_lost_primaries(three_regions):
    first = three_regions.publish_tasks("east", "east")
    three_regions.publish_to("east", COUNT)
    three_regions.up("east", 1)
    for standby in ("west", "north"):
        assert three_regions.wait_until_replicated(standby, "east")["messages"] == 2 * COUNT

    assert three_regions.lose("east", "west")["replayed"] == 2 * COUNT
    second = three_regions.publish_tasks("west", "west")
    assert three_regions.wait_until_replicated("north", "west")["messages"] == 3 * COUNT
    three_regions.lose("west", "north")
    assert three_regions.take_bodies("north") == first + second
    assert len(three_regions.take_bodies("north", QUEUE)) == COUNT

    for region in ("east", "west"):
        three_regions.lab.heal(region)
    for region in ("east", "west"):
        three_regions.wait_until_empty(region)
    assert three_regions.take_bodies("north") == []
    three_regions.wait_for_stream("north", "log", first + second)


def test_the_more_complete_of_two_standbys_is_elected(three_regions):
    three_regions.wait_until_all_are_heard()
    epoch = three_regions.fence("north")["epoch"] + 1
    three_regions.up("north", epoch, automatic={})
    poll_until(
        lambda: all(
            (voter := parse_voter(three_regions.report(name)))
            and voter.armed
            and len(voter.lag_seconds) == 2
            for name in REGIONS
        )
    )
    faults = Faults(three_regions.lab)
    try:
        # With equal replicas east would win, by its name.
        faults.block("east", "north")
        poll_until(lambda: parse_voter(three_regions.report("west")).lag_seconds["east"] > 3)
        bodies = three_regions.publish_tasks("north", "north", "log.elected")
        three_regions.wait_until_replicated("west", "north")
        faults.cut("north")
        poll_until(lambda: three_regions.fence("east")["epoch"] > epoch)
        assert three_regions.fence("east")["primary"] == "west"
        poll_until(lambda: three_regions.count_messages("west").get("tasks") == COUNT)
        assert three_regions.take_bodies("west") == bodies
    finally:
        faults.end_all()
    three_regions.wait_until_empty("north")


def test_an_open_region_takes_over_the_queues_of_another_beside_its_own(three_regions):
    three_regions.wait_until_all_are_heard()
    three_regions.run("pause")
    three_regions.up("west", three_regions.fence("west")["epoch"] + 1, shape="active-active")
    bodies = {region: three_regions.publish_tasks(region, region, "log.own") for region in REGIONS}
    # An open region keeps another one's stream in the replica too.
    assert three_regions.wait_until_replicated("west", "east")["messages"] == 2 * COUNT

    assert three_regions.lose("east", "west")["replayed"] == COUNT
    three_regions.lab.heal("east")
    three_regions.switch_over("east", "failback")
    assert three_regions.take_bodies("west") == bodies["west"] + bodies["east"]
    assert three_regions.take_bodies("north") == bodies["north"]
    assert three_regions.take_bodies("east") == []
    for region, sources in {"east": ["east"], "west": ["west", "east"], "north": ["north"]}.items():
        three_regions.wait_for_stream(
            region, "log.own", [body for name in sources for body in bodies[name]]
        )
        earlier = [
            f"{name}-{number}".encode() for name in ("east", "west") for number in range(COUNT)
        ]
        three_regions.wait_for_stream(region, "log", earlier)
