"""Losses of resources that the stack `dev` does not have, judged from outputs as the real providers give."""

from typing import Any

import pytest

from warren.components.guards.losses import find_losses, list_shrinking_regions
from warren.components.state.resources import PROVIDER, STATEFUL_SET, PlannedResource, ResourceKey
from warren.plan.comparison.property_diff import diff_properties
from warren.plan.replacement import replacement_paths

BROKERS = ResourceKey(("warren:broker:Broker", STATEFUL_SET), "east")
SCALER = ResourceKey(
    ("warren:broker:Broker", "kubernetes:autoscaling/v2:HorizontalPodAutoscaler"), "east"
)
CLASS = ResourceKey(("warren:clouds:Aws", "kubernetes:storage.k8s.io/v1:StorageClass"), "east")
CLAIM = ResourceKey(("kubernetes:core/v1:PersistentVolumeClaim",), "files")
LABELS = {"app.kubernetes.io/component": "broker"}
THREE = {"metadata": {"labels": LABELS}, "spec": {"replicas": 3.0}}


def name_losses(
    deployed: dict[ResourceKey, Any], planned: dict[ResourceKey, Any]
) -> list[str | None]:
    resource: Any = None
    plan = {
        key: PlannedResource(resource, inputs, ["parameters.tag"])
        for key, inputs in planned.items()
    }
    return [loss.name for loss in find_losses(deployed, plan)]


@pytest.mark.parametrize(
    ("was", "wanted", "names"),
    [(7, 5, ["east"]), (7, None, ["east"]), (7, 9, []), (None, 5, [])],
)
def test_an_autoscaled_region_may_have_as_many_brokers_as_its_maximum(was, wanted, names):
    deployed = {BROKERS: THREE} | ({SCALER: {"spec": {"maxReplicas": was}}} if was else {})
    planned = {BROKERS: THREE} | ({SCALER: {"spec": {"max_replicas": wanted}}} if wanted else {})
    plan = {key: PlannedResource(None, inputs) for key, inputs in planned.items()}
    assert list(list_shrinking_regions(deployed, plan)) == names


@pytest.mark.parametrize(
    ("field", "current", "wanted", "is_replaced"),
    [
        ("serviceName", "nodes", "peers", True),
        ("podManagementPolicy", "Parallel", "OrderedReady", True),
        ("revisionHistoryLimit", 10, 3, True),
        ("selector", {"matchLabels": {"app": "a"}}, {"matchLabels": {"app": "b"}}, True),
        ("minReadySeconds", 0, 5, False),
    ],
)
def test_the_guard_and_the_plan_agree_on_what_replaces_the_brokers(
    field, current, wanted, is_replaced
):
    old, new = (THREE | {"spec": {"replicas": 3, field: value}} for value in (current, wanted))
    assert name_losses({BROKERS: old}, {BROKERS: new}) == ["region/east"] * is_replaced
    assert bool(replacement_paths(STATEFUL_SET, diff_properties(old, new))) is is_replaced


def test_moving_a_region_to_another_cloud_is_a_loss():
    old, new = (
        ResourceKey((cloud, PROVIDER), "east")
        for cloud in ("warren:clouds:Aws", "warren:clouds:Gcp")
    )
    assert name_losses({old: {}}, {new: {}}) == ["region/east"]


def test_a_claim_is_not_deleted_or_replaced_unasked():
    claim = {"metadata": {"name": "files"}, "spec": {"storageClassName": "fast"}}
    assert name_losses({CLAIM: claim}, {CLAIM: claim}) == []
    assert name_losses({CLAIM: claim}, {}) == ["volume/files"]
    other = {"metadata": {"name": "files"}, "spec": {"storage_class_name": "slow"}}
    assert name_losses({CLAIM: claim}, {CLAIM: other}) == ["volume/files"]
