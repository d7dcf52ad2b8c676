"""The resources that one region registers on each cloud."""

import importlib
import inspect
from functools import cache

import pulumi
import pytest

from tests.support.cloud_regions import CLOUDS, CONTEXT, settings
from tests.support.recorder import record
from warren.components.clouds import build_cloud

MODES = [pytest.param(True, id="preview"), pytest.param(False, id="update")]
PACKAGES = {"aws": "aws", "azure": "azure-native", "gcp": "gcp"}
CLUSTERS = {
    "aws": "aws:eks/cluster:Cluster",
    "azure": "azure-native:containerservice:ManagedCluster",
    "gcp": "gcp:container/cluster:Cluster",
}
POOLS = {
    "aws": "aws:eks/nodeGroup:NodeGroup",
    "azure": "azure-native:containerservice:AgentPool",
    "gcp": "gcp:container/nodePool:NodePool",
}
ADDRESSES = {
    "aws": "aws:ec2/eip:Eip",
    "azure": "azure-native:network:PublicIPAddress",
    "gcp": "gcp:compute/address:Address",
}


def everywhere(test):
    by_cloud = pytest.mark.parametrize("cloud", CLOUDS)
    return pytest.mark.parametrize("preview", MODES)(by_cloud(test))


@cache
def plan(cloud, preview, *, protect=True, public=True):
    spec = settings(cloud, protect=protect, api={"public": public}).regions["here"]
    return record(lambda: build_cloud("here", CONTEXT, spec), preview=preview)


def built(cloud, **changes):
    """The component of an update, and its outputs' values."""
    spec = settings(cloud, **changes).regions["here"]
    found = []

    def program() -> None:
        made = build_cloud("here", CONTEXT, spec)
        found.append(made)
        pulumi.Output.all(
            egress=pulumi.Output.all(*made.egress),
            kubeconfig=made.kubeconfig,
            storage_class=made.storage_class,
            annotations=pulumi.Output.from_input(dict(made.service_annotations)),
        ).apply(found.append)

    record(program)
    return found[0], found[1]


def of_cloud(recording, cloud):
    return [item for item in recording.custom() if item.type.startswith(PACKAGES[cloud] + ":")]


def tags_of(item):
    """The tags or labels of a resource; None where the SDK's class takes none."""
    package, module, name = item.type.split(":")
    sdk = importlib.import_module(f"pulumi_{package.replace('-', '_')}.{module.split('/')[0]}")
    arguments = inspect.signature(getattr(sdk, name)._internal_init).parameters
    known = {"resource_labels": "resourceLabels", "labels": "labels"}
    known = known if package == "gcp" else {"tags": "tags"}
    key = next((key for argument, key in known.items() if argument in arguments), None)
    return key and (item.inputs.get(key) or {})
