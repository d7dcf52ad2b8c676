"""What Pulumi's engine and Kubernetes provider would delete or wait for, by the registered options."""

from typing import Any

import pytest

from tests.unit.rendered.manifests import requests_by_urn
from warren.components.rabbitmq.broker.names import STORAGE_ANNOTATION
from warren.components.settings.models.clouds import registry
from warren.plan.sdk import monitor

CLASS = "kubernetes:storage.k8s.io/v1:StorageClass"
SET = "kubernetes:apps/v1:StatefulSet"
STACKS = ("dev", "prod", "everything")


def deletion_causes(requests: dict[str, Any], urn: str) -> set[str]:
    """Returns what its properties and provider come from (Pulumi's `calculateDependentReplacements`)."""
    causes: set[str] = set()
    waiting = [urn]
    while waiting:
        request = requests[waiting.pop()]
        direct = {item for held in request.propertyDependencies.values() for item in held.urns}
        direct |= {request.provider.rpartition("::")[0]} & requests.keys()
        waiting += direct - causes
        causes |= direct
    return causes


def is_deleted_before_replacement(request: Any) -> bool:
    """The Kubernetes provider does this with every object that has a name."""
    return request.deleteBeforeReplace or request.type.startswith("kubernetes:")


@pytest.mark.parametrize("stack", STACKS)
def test_data_resources_are_never_deleted_by_another_replacement(stack: str) -> None:
    requests = requests_by_urn(stack)
    types = {*registry.data_holding_types(), SET, "kubernetes:core/v1:Namespace"}
    holding = [urn for urn, request in requests.items() if request.type in types]
    assert holding
    assert not [
        (urn, cause)
        for urn in holding
        for cause in deletion_causes(requests, urn)
        if is_deleted_before_replacement(requests[cause])
    ]


def test_volumes_wait_for_their_storage_class() -> None:
    requests = requests_by_urn("prod")
    classes = {request.provider: urn for urn, request in requests.items() if request.type == CLASS}
    workloads = [request for request in requests.values() if request.type == SET]
    assert len(workloads) >= len(classes) == 3
    for request in workloads:
        assert classes[request.provider] in request.dependencies


def test_another_reclaim_policy_replaces_the_storage_class() -> None:
    classes = [request for request in requests_by_urn("prod").values() if request.type == CLASS]
    assert ["reclaimPolicy" in request.replaceOnChanges for request in classes] == [True] * 3


def test_a_preview_shows_the_brokers_storage_class() -> None:
    declared = [
        request.object["metadata"]["annotations"][STORAGE_ANNOTATION]
        for request in requests_by_urn("prod").values()
        if request.type == SET and request.object["metadata"]["name"] == "rabbitmq"
    ]
    assert [text.partition(", ")[2] for text in declared] == ["class warren-brokers"] * 3


@pytest.mark.parametrize("stack", STACKS)
def test_no_service_waits_for_pods(stack: str) -> None:
    services = [
        monitor.from_struct(request.object)
        for request in requests_by_urn(stack).values()
        if request.type == "kubernetes:core/v1:Service"
    ]
    assert services
    for service in services:
        annotations = service["metadata"].get("annotations", {})
        waiting = {key: text for key, text in annotations.items() if key.startswith("pulumi.com/")}
        assert waiting == (
            {"pulumi.com/waitFor": "jsonpath={.status.loadBalancer.ingress[0]}"}
            if service["spec"].get("type") == "LoadBalancer"
            else {"pulumi.com/skipAwait": "true"}
        ), service["metadata"]["name"]
