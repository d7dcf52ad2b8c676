"""What is Google Cloud's own; what it is asked for stands in `registered/gcp.yaml`."""

import pytest

from tests.support.cloud_regions import CONTEXT, settings
from tests.support.recorder import record
from warren.components.clouds import build_cloud
from warren.components.clouds.gcp.control_plane import maintenance_window
from warren.components.clouds.gcp.node_pools import boot_disk_type
from warren.components.settings.models.clouds.base import Maintenance


def test_maintenance_window_is_a_day_of_the_week():
    window = maintenance_window(Maintenance(day="Thursday", start="14:30", hours=12))
    assert window.recurrence == "FREQ=WEEKLY;BYDAY=TH"
    assert (window.start_time, window.end_time) == ("2026-01-08T14:30:00Z", "2026-01-09T02:30:00Z")


@pytest.mark.parametrize(
    ("machine", "disk"),
    [
        ("n2-standard-4", "pd-balanced"),
        ("c4-standard-4", "hyperdisk-balanced"),
        ("n4d-standard-4", "hyperdisk-balanced"),
    ],
)
def test_boot_disk_fits_the_machine(machine, disk):
    assert boot_disk_type(machine) == disk


@pytest.mark.parametrize(("machine", "told"), [("c4a-standard-4", "NONE"), ("n2-standard-4", None)])
def test_gke_taints_no_node_of_the_brokers(machine, told):
    storage = {"storage": {"type": "hyperdisk-balanced"}} if told else {}
    spec = settings("gcp", nodes={"machine_type": machine}, **storage).regions["here"]
    pools = record(lambda: build_cloud("here", CONTEXT, spec)).find(
        "gcp:container/nodePool:NodePool"
    )
    found = [pool.inputs["nodeConfig"].get("taintConfig") for pool in pools]
    assert found == [{"architectureTaintBehavior": told} if told else None] * 3
