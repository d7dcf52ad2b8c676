"""A region that went back in time deletes nothing, and gets back what it has lost."""

from __future__ import annotations

import shutil

import pytest

from tests.brokers.cluster import make_bodies
from tests.brokers.waiting import wait_for_value


def publish_everywhere(region, names, bodies) -> None:
    for name in names:
        region.publish(name, bodies)


def wait_until_writable(region, *names: str) -> None:
    wait_for_value(lambda: [name for name in names if region.count(name) is None], [])


@pytest.mark.parametrize("later", [0, 1500], ids=["shorter", "grown past the cursor"])
def test_primary_that_starts_from_a_snapshot_gets_back_what_it_lost(pair, later):
    primary, standby = pair.primary, pair.standby
    kept, lost, new = make_bodies("kept", 10), make_bodies("lost", 1000), make_bodies("new", later)
    primary.declare("orders", "idle")
    primary.declare("events", queue_type="stream")
    publish_everywhere(primary, ("orders", "idle", "events"), kept)
    # The snapshot has to have the stream's id, which it gets when it is first sent.
    standby.catch_up(primary)
    primary.copy_disks("data", "data.snapshot")
    pair.restart(primary)
    wait_until_writable(primary, "orders", "events")
    primary.declare("young")
    primary.declare("young.events", queue_type="stream")
    publish_everywhere(primary, ("orders", "events", "young", "young.events"), lost)
    standby.catch_up(primary)
    before = standby.read_notice(primary, "rewound")

    pair.cut(primary)
    primary.copy_disks("data.snapshot", "data")
    pair.restart(primary)
    wait_until_writable(primary, "orders", "events")
    publish_everywhere(primary, ("orders", "events"), new)
    pair.heal()

    wait_for_value(lambda: standby.read_notice(primary, "rewound")["count"], before["count"] + 2000)
    assert standby.read_notice(primary, "rewound")["definitions"] == before["definitions"] + 2
    pair.wait_until_handed_over(standby)
    assert (primary.count("orders"), primary.count("young")) == (1010 + later, 1000)
    wait_for_value(lambda: sorted(primary.read_stream("events")), kept + lost + new)
    wait_for_value(lambda: primary.read_stream("young.events"), lost)
    pair.switch_over()
    assert (
        sorted(standby.consume("orders"))
        == sorted(standby.read_stream("events"))
        == kept + lost + new
    )
    assert standby.consume("young") == standby.read_stream("young.events") == lost
    assert standby.consume("idle") == kept


def test_stream_that_lost_its_end_in_a_power_loss_is_appended_once(pair):
    primary, standby = pair.primary, pair.standby
    kept, lost, new = make_bodies("kept", 50), make_bodies("lost", 50), make_bodies("new", 5)
    primary.declare("unsynced", queue_type="stream")
    primary.publish("unsynced", kept)
    files = primary.broker.directory.glob("data/*/stream/*unsynced*/*")
    synced = {file: file.read_bytes() for file in files}
    primary.publish("unsynced", lost)
    standby.catch_up(primary)
    primary.kill()
    for file, content in synced.items():
        file.write_bytes(content)
    pair.restart(primary)
    wait_until_writable(primary, "unsynced")
    primary.publish("unsynced", new)
    wait_for_value(lambda: sorted(standby.read_stream("unsynced")), kept + lost + new)
    wait_for_value(lambda: sorted(primary.read_stream("unsynced")), kept + lost + new)
    pair.switch_over()
    assert sorted(standby.read_stream("unsynced")) == kept + lost + new


def test_primary_that_lost_its_disks_gets_its_messages_back(pair):
    primary = pair.primary
    primary.declare("orders")
    primary.publish("orders", bodies := make_bodies("m", 100))
    pair.standby.catch_up(primary)
    primary.kill()
    shutil.rmtree(primary.broker.directory / "data")
    primary.start()
    primary.wait_until_started()
    pair.configure(primary)
    pair.tell_role(primary)
    assert primary.consume("orders", 100) == bodies


def test_restart_is_not_taken_for_a_step_back(pair):
    primary, standby = pair.primary, pair.standby
    primary.declare("consumed", "deleted")
    publish_everywhere(primary, ("consumed", "deleted"), make_bodies("m", 100))
    standby.catch_up(primary)
    before = standby.read_notice(primary, "rewound")
    pair.cut(primary)
    primary.consume("consumed", 60)
    primary.request("DELETE", "queues", "/", "deleted")
    wait_for_value(lambda: primary.count("consumed"), 40)
    primary.kill()
    pair.restart(primary)
    pair.heal()
    standby.catch_up(primary)
    assert (standby.replica(primary)["messages"], standby.read_notice(primary, "rewound")) == (
        40,
        before,
    )
