"""Brokers' disks on Azure outlive their cluster, and `--against` says when they don't."""

from functools import cache

import pytest

from tests.support.cloud_regions import CONTEXT, settings
from tests.support.recorder import record
from tests.unit.components.clouds.plans import plan
from warren.components.clouds import build_cloud
from warren.components.clouds.azure.names import VIRTUAL_MACHINE_CONTRIBUTOR
from warren.components.settings.models.clouds.azure.changes import describe_disk_groups
from warren.plan.comparison.consequences import ResourceChange, list_consequences


@cache
def describe_class(group):
    """`group` is the key's value; None without the key, and "earlier" for an earlier release's class."""
    if group is None:
        recording = plan("azure", False)
    else:
        storage = {"resource_group": "nodes" if group == "earlier" else group}
        spec = settings("azure", storage=storage).regions["here"]
        recording = record(lambda: build_cloud("here", CONTEXT, spec))
    item = recording.find_one("StorageClass")
    return {"urn": item.urn, "name": item.name, "inputs": item.inputs, "ignored": item.ignored}


def test_disks_are_created_in_the_retained_group_where_the_driver_has_rights():
    recording = plan("azure", False)
    group = recording.find_one("ResourceGroup", "here")
    assert group.retain
    assert describe_class(None)["inputs"]["parameters"]["resourceGroup"] == group.name
    grant = recording.find_one("RoleAssignment", "here-disks-group").inputs
    assert (grant["scope"], grant["principalId"]) == ("here-id", "here-control-plane-principal")
    assert grant["roleDefinitionId"].endswith(VIRTUAL_MACHINE_CONTRIBUTOR)


@pytest.mark.parametrize("protect", [True, False])
def test_disk_encryption_resources_are_retained_with_the_disks(protect):
    recording = plan("azure", False) if protect else plan("azure", False, protect=False)
    encryption = recording.find_one("DiskEncryptionSet")
    needed = [
        encryption,
        recording.find_one("UserAssignedIdentity", "here-disks"),
        recording.find_one("RoleAssignment", "here-volumes-key"),
    ]
    assert {item.retain for item in needed} == {protect}
    assert encryption.deleted_with == recording.find_one("ResourceGroup", "here").urn


def test_existing_class_is_replaced_only_when_the_key_is_written():
    assert describe_class(None)["ignored"] == ("parameters.resourceGroup",)
    assert describe_class("region")["ignored"] == ()


@pytest.mark.parametrize(
    ("before", "after", "said", "loses"),
    [
        ("earlier", None, "its disks stay in AKS' node resource group", False),
        ("earlier", "region", "Existing disks stay where they are", False),
        (None, "region", "Existing disks stay where they are", False),
        (None, "nodes", "new disks go to AKS' node resource group", True),
    ],
)
def test_comparison_names_the_disks_resource_group(before, after, said, loses):
    (told,) = describe_disk_groups([describe_class(before)], [describe_class(after)])
    assert (said in told.text, told.is_dangerous) == (True, loses)


@pytest.mark.parametrize("group", [None, "region", "nodes"])
def test_comparison_is_silent_about_an_unchanged_group(group):
    assert not list(describe_disk_groups([describe_class(group)], [describe_class(group)]))


def test_comparison_does_not_promise_that_every_retained_disk_outlives_aks():
    type_ = "azure-native:containerservice:ManagedCluster"
    (told,) = list_consequences(ResourceChange("removed", type_, "here", {"inputs": {}}, {}, []))
    assert "even with reclaim policy Retain" in told.text
