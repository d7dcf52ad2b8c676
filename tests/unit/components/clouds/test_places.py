"""Names of regions and machines against the SDK's own lists, and whose name is whose."""

import re
from typing import get_args

import pytest
from pulumi_aws import Region
from pulumi_aws.ec2 import InstanceType
from pulumi_azure_native.compute import DiskStorageAccountTypes
from pulumi_azure_native.containerservice import UpgradeChannel, WeekDay

from warren.components.settings.models.clouds.aws.facts import REGIONS as AWS_REGIONS
from warren.components.settings.models.clouds.aws.facts import arn_partition as aws_partition
from warren.components.settings.models.clouds.aws.facts import default_zone_ids as aws_zones
from warren.components.settings.models.clouds.azure.region import AzureRegion, AzureStorage
from warren.components.settings.models.clouds.base import Maintenance
from warren.components.settings.models.clouds.gcp.facts import default_zone_names as gcp_zones
from warren.components.settings.models.clouds.registry import (
    find_cloud_of_location,
    find_cloud_of_machine_type,
    list_clouds,
)

FAMILIES = re.compile("c[5-9]|i3|i4i|i7|m[5-9]|r[56]")


def test_every_public_region_of_the_sdk_is_known() -> None:
    secret = ("us-iso", "eu-iso")  # partitions that ordinary accounts can't see
    ours = {region.value for region in Region if not region.value.startswith(secret)}
    assert ours == set(AWS_REGIONS)


def test_instance_types_of_broker_families_are_known() -> None:
    types = [item.value for item in InstanceType if item.value.endswith("xlarge")]
    named = [name for name in types if FAMILIES.match(name)]
    assert len(named) > 300
    assert [name for name in named if find_cloud_of_machine_type(name) != "aws"] == []


def capacity(name: str) -> tuple[int, float] | None:
    """Cores and GiB of a machine type, from its name; None where the name does not tell."""
    found = next(filter(None, (item.parse_machine(name) for item in list_clouds())), None)
    return (found.cores, found.gib) if found and found.cores and found.gib else None


def test_every_broker_instance_type_has_a_known_capacity() -> None:
    """By the SDK's own list, so that a new size is seen here."""
    kinds = re.compile(r"(?:[cmr](?:[6-9]|\d\d)|[mcr]5|t3|t4)[a-z]*(?:-flex)?\.\d*x?large")
    named = [item.value for item in InstanceType if kinds.fullmatch(item.value)]
    assert len(named) > 300
    assert [name for name in named if capacity(name) is None] == []


def test_types_without_nitro_are_refused() -> None:
    old = re.compile(r"(?:m[1-4]|c[1-4]|r[34]|t[12]|i2)\..*large")
    named = [item.value for item in InstanceType if old.fullmatch(item.value)]
    assert len(named) > 20
    assert [name for name in named if find_cloud_of_machine_type(name) is not None] == []


def literals(model, field):
    return set(get_args(model.model_fields[field].annotation))


def test_azure_choices_match_the_sdk_enums() -> None:
    """What the settings offer is passed on as text; the SDK's enums say what Azure takes."""
    assert literals(AzureRegion, "upgrade_channel") <= {item.value for item in UpgradeChannel}
    assert literals(Maintenance, "day") == {item.value for item in WeekDay}
    assert literals(AzureStorage, "sku") <= {item.value for item in DiskStorageAccountTypes}


@pytest.mark.parametrize(
    ("name", "owner"),
    [
        ("us-east-1", "aws"),
        ("cn-north-1", "aws"),
        ("westeurope", "azure"),
        ("westus", "azure"),
        ("asia-northeast1", "gcp"),
        ("us-east1", "gcp"),
        ("atlantis-1", None),
    ],
)
def test_region_name_maps_to_its_cloud(name: str, owner: str | None) -> None:
    assert find_cloud_of_location(name) == owner


@pytest.mark.parametrize(
    ("name", "owner", "size"),
    [
        ("m5.xlarge", "aws", (4, 16)),
        ("m7i.xlarge", "aws", (4, 16)),
        ("r7g.2xlarge", "aws", (8, 64)),
        ("c7i-flex.large", "aws", (2, 4)),
        ("Standard_D4s_v5", "azure", (4, 16)),
        ("Standard_E8ds_v5", "azure", (8, 64)),
        ("Standard_D4ls_v5", "azure", (4, 8)),
        ("Standard_D248s_v7", "azure", (248, 992)),
        ("Standard_E372ds_v7", "azure", (372, 2976)),
        ("n2-standard-4", "gcp", (4, 16)),
        ("c3-highmem-8", "gcp", (8, 64)),
        ("c3-highcpu-22", "gcp", (22, 44)),
        ("n4-highcpu-16", "gcp", (16, 32)),
        ("n2-highcpu-16", "gcp", (16, 16)),
        ("c4-standard-4", "gcp", (4, 15)),
        ("n1-standard-4", "gcp", (4, 15)),
        ("n2-standard", None, None),
        ("n2-standard-777", None, None),
        ("n9-standard-4", "gcp", (4, 16)),
        ("m7i.999xlarge", None, None),
        ("m10g.xlarge", "aws", (4, 16)),
        ("m4.xlarge", None, None),
        ("Standard_D777s_v5", None, None),
        ("m7.xlarge", None, None),
        ("m5.gigantic", None, None),
        ("Standard_Z4", None, None),
        ("n99-standard-4", None, None),
    ],
)
def test_machine_type_maps_to_its_cloud_and_capacity(name, owner, size):
    assert find_cloud_of_machine_type(name) == owner
    assert capacity(name) == size


@pytest.mark.parametrize(
    ("zones", "region", "expected"),
    [
        (aws_zones, "us-east-1", ("use1-az1", "use1-az2", "use1-az4")),
        (aws_zones, "eu-central-1", ("euc1-az1", "euc1-az2", "euc1-az3")),
        (aws_zones, "ap-southeast-2", ("apse2-az1", "apse2-az2", "apse2-az3")),
        (aws_zones, "ap-northeast-1", ("apne1-az1", "apne1-az2", "apne1-az4")),
        (aws_zones, "us-gov-west-1", ("usgw1-az1", "usgw1-az2", "usgw1-az3")),
        (aws_zones, "cn-northwest-1", ("cnnw1-az1", "cnnw1-az2", "cnnw1-az3")),
        (gcp_zones, "asia-northeast1", tuple(f"asia-northeast1-{letter}" for letter in "abc")),
        (gcp_zones, "europe-west1", tuple(f"europe-west1-{letter}" for letter in "bcd")),
    ],
)
def test_default_zones_of_a_region(zones, region, expected):
    assert zones(region) == expected


@pytest.mark.parametrize(
    ("region", "partition"),
    [("us-east-1", "aws"), ("cn-north-1", "aws-cn"), ("us-gov-west-1", "aws-us-gov")],
)
def test_aws_partition_follows_the_region(region: str, partition: str) -> None:
    assert aws_partition(region) == partition
