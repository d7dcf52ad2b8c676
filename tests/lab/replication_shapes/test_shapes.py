"""One stack goes from copies to replicas, loses primaries by hand and by election, and opens all regions."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from tests.lab.automatic.faults import Faults
from tests.lab.fenced import running_stack
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.replication.estate import QUORUM, STREAM, USER, Replicated, consume_all
from tests.lab.waiting import poll_until
from warren.recovery.detection.voters import parse_voter

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

REGIONS = ("east", "west", "north")
COUNT = 50


class Three(Replicated):
    """Three regions of one broker each, with the topology of `dev`."""

    def adapt(self, config: dict[str, Any]) -> None:
        regions, dr = config["warren:regions"], config["warren:dr"]
        regions["north"] = {**regions["west"], "context": "lab-north"}
        config["warren:lab"]["regions"] = list(REGIONS)
        dr["standby"] = [name for name in REGIONS if name != dr["primary"]]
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
def three(tmp_path_factory: pytest.TempPathFactory, refusals_are_expected: None) -> Iterator[Three]:
    with running_stack(tmp_path_factory.mktemp("shapes"), Three, replicate="exchanges") as estate:
        yield estate


def test_a_backlog_from_before_the_replication_comes_once_after_two_lost_primaries(three):
    first = three.publish_tasks("east", "east")
    three.publish_to("east", COUNT)
    three.up("east", 1, replicate="both")
    for standby in ("west", "north"):
        assert three.wait_until_replicated(standby, "east")["messages"] == 2 * COUNT

    assert three.lose("east", "west")["replayed"] == 2 * COUNT
    second = three.publish_tasks("west", "west")
    assert three.wait_until_replicated("north", "west")["messages"] == 3 * COUNT
    three.lose("west", "north")
    assert three.take_bodies("north") == first + second
    assert len(three.take_bodies("north", QUEUE)) == COUNT, "the copies are not replayed as well"

    for region in ("east", "west"):
        three.lab.heal(region)
    for region in ("east", "west"):
        three.wait_until_empty(region)
    assert three.take_bodies("north") == []
    three.wait_for_stream("north", "log", first + second)


def test_the_more_complete_of_two_standbys_is_elected(three):
    three.wait_until_all_are_heard()
    epoch = three.fence("north")["epoch"] + 1
    three.up("north", epoch, replicate="both", automatic={})
    poll_until(
        lambda: all(
            (voter := parse_voter(three.report(name)))
            and voter.armed
            and len(voter.lag_seconds) == 2
            for name in REGIONS
        )
    )
    faults = Faults(three.lab)
    try:
        # With equal replicas east would win, by its name.
        faults.block("east", "north")
        poll_until(lambda: parse_voter(three.report("west")).lag_seconds["east"] > 3)
        bodies = three.publish_tasks("north", "north", "log.elected")
        three.wait_until_replicated("west", "north")
        faults.cut("north")
        poll_until(lambda: three.fence("east")["epoch"] > epoch)
        assert three.fence("east")["primary"] == "west"
        poll_until(lambda: three.count_messages("west").get("tasks") == COUNT)
        assert three.take_bodies("west") == bodies
    finally:
        faults.end_all()
    three.wait_until_empty("north")


def test_an_open_region_takes_over_the_queues_of_another_beside_its_own(three):
    three.wait_until_all_are_heard()
    three.run("pause")
    three.up("west", three.fence("west")["epoch"] + 1, shape="active-active", replicate="queues")
    bodies = {region: three.publish_tasks(region, region, "log.own") for region in REGIONS}
    # An open region keeps another one's stream in the replica too.
    assert three.wait_until_replicated("west", "east")["messages"] == 2 * COUNT

    assert three.lose("east", "west")["replayed"] == COUNT
    three.lab.heal("east")
    three.switch_over("east", "failback")
    assert three.take_bodies("west") == bodies["west"] + bodies["east"]
    assert three.take_bodies("north") == bodies["north"]
    assert three.take_bodies("east") == []
    for region, sources in {"east": ["east"], "west": ["west", "east"], "north": ["north"]}.items():
        three.wait_for_stream(
            region, "log.own", [body for name in sources for body in bodies[name]]
        )
        earlier = [
            f"{name}-{number}".encode() for name in ("east", "west") for number in range(COUNT)
        ]
        three.wait_for_stream(region, "log", earlier)
