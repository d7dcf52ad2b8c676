"""What is AWS' own; what it is asked for stands in `registered/aws.yaml`."""

import json

import pytest

from tests.support.cloud_regions import CONTEXT, settings
from tests.support.recorder import record
from warren.components.clouds import build_cloud
from warren.components.clouds.aws.node_pools import ami_type


@pytest.mark.parametrize(
    ("machine", "image"),
    [
        ("m7i.xlarge", "AL2023_x86_64_STANDARD"),
        ("m7g.xlarge", "AL2023_ARM_64_STANDARD"),
        ("c8gn.2xlarge", "AL2023_ARM_64_STANDARD"),
        ("x2gd.xlarge", "AL2023_ARM_64_STANDARD"),
        ("t4g.large", "AL2023_ARM_64_STANDARD"),
        ("m7i-flex.xlarge", "AL2023_x86_64_STANDARD"),
    ],
)
def test_ami_type_matches_the_machines_architecture(machine, image):
    assert ami_type(machine) == image


def test_china_has_its_own_partition():
    changes = {"region": "cn-north-1", "admins": ["arn:aws-cn:iam::123456789012:role/deploy"]}
    spec = settings("aws", **changes).regions["here"]
    found = record(lambda: build_cloud("here", CONTEXT, spec)).custom()
    text = json.dumps([item.inputs for item in found if item.type.startswith("aws:iam")])
    assert "arn:aws-cn:iam::aws:policy/AmazonEKSClusterPolicy" in text
    assert "arn:aws:iam::aws" not in text
