"""Plans name the disks that a removed region leaves behind."""

import pytest

from tests.support.cloud_regions import region, values
from tests.support.paths import ROOT
from warren.components.guards.losses import find_losses
from warren.components.settings.models.clouds import registry
from warren.components.state.resources import ResourceKey
from warren.plan.comparison.consequences.stack import describe_stack_changes
from warren.plan.comparison.description import describe_project
from warren.project.project import Project

CLASS = "kubernetes:storage.k8s.io/v1:StorageClass"


@pytest.fixture(scope="module")
def deployed():
    stack = values({"here": region("aws")})
    stack["broker"]["storage"] = "100Gi"
    config = {f"warren:{key}": value for key, value in stack.items()}
    return describe_project(Project(ROOT, "warren", "test", config), "", registry.address_types())


def list_notes(before, after):
    return [item.text for item in describe_stack_changes(before, after) if "billed" in item.text]


def test_comparison_names_each_disk_of_a_removed_region(deployed):
    (note,) = list_notes(deployed, {**deployed, "resources": [], "regions": {}})
    claims = ", ".join(f"data-rabbitmq-{number} (100Gi)" for number in range(3))
    assert note.startswith(f"here leaves the disks of {claims} in its cloud")
    assert list_notes(deployed, deployed) == []


@pytest.mark.parametrize(
    ("change", "count"),
    [({}, 1), ({"reclaimPolicy": "Delete"}, 0), ({"provisioner": "disk.csi.azure.com"}, 0)],
)
def test_preview_warns_only_of_disks_that_stay(deployed, change, count):
    (inputs,) = [item["inputs"] for item in deployed["resources"] if item["type"] == CLASS]
    losses = find_losses({ResourceKey((CLASS,), "here"): inputs | change}, {})
    assert [(loss.name, "billed" in loss.text) for loss in losses] == [(None, True)] * count
