"""Kubernetes objects against the OpenAPI schema of the Kubernetes version that each region runs.

The schemas come in a pinned package; unknown fields are refused, as the API server's strict field
validation does. What the schema can't say (immutable fields, quantities, names) the lab's
server-side dry run does.
"""

import functools

import pytest
from kubernetes_validate import utils

from tests.support import stack_files
from tests.support.changes import MISSING, copy_with_value
from tests.support.openapi import faults
from tests.support.samples import mark_others_as_soak
from tests.unit.rendered.manifests import VARIANTS, Manifest, fill_unknowns, manifests, versions
from warren import testing
from warren.values import UNKNOWN


@pytest.fixture(autouse=True, scope="module")
def schemas_are_read_once():
    """The package reads all definitions of a version for every object."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(utils, "schema_contents", functools.cache(utils.schema_contents))
        patch.setattr(utils, "all_versions", functools.cache(utils.all_versions))
        yield


def all_faults(stack: str, found: list[Manifest]) -> list[str]:
    return [
        f"{item.name}: {fault}"
        for item in found
        for version in versions(stack, item.region)
        for fault in faults(item.document, version)
    ]


@pytest.mark.parametrize("stack", VARIANTS)
def test_planned_objects_are_valid(stack: str) -> None:
    found = manifests(stack)
    regions = set(stack_files.settings(stack).regions)
    assert {item.region for item in found} == regions
    assert len(found) >= 15 * len(regions)
    assert all_faults(stack, found) == []


@pytest.mark.parametrize("stack", mark_others_as_soak(VARIANTS, "dev", "prod", "everything"))
def test_objects_with_every_value_known_are_valid(stack: str) -> None:
    """The same after `up`, where addresses and Secrets have values and need no stand-ins."""
    found = [
        Manifest(item.provider, item.urn, item.inputs)
        for item in stack_files.registered(stack, preview=False).custom()
        if item.type.startswith("kubernetes:")
    ]
    assert testing.UNKNOWN not in str([item.document for item in found])
    assert all_faults(stack, found) == []


@pytest.mark.parametrize(
    ("path", "value", "complaint"),
    [
        ("spec.replica", 3, "'replica' was unexpected"),
        ("spec.replicas", "3", "not of type"),
        ("spec.template.spec.containers.0.readOnly", True, "'readOnly' was unexpected"),
        ("spec.template.spec.containers.0.env", {"A": "b"}, "not of type"),
        ("spec.template.spec.containers.0.name", None, "not of type"),
        ("spec.template.spec.containers", MISSING, "'containers' is a required property"),
        ("spec.selector", "broker", "not of type"),
        ("metadata.labels.part", 1, "not of type"),
        ("kind", "StatefulSets", "Couldn't find schema"),
        ("apiVersion", "apps/v1beta1", "Couldn't find schema"),
    ],
)
def test_a_wrong_field_is_refused(path, value, complaint):
    brokers = next(x.document for x in manifests("dev") if x.document["kind"] == "StatefulSet")
    version = versions("dev", "east")[0]
    assert faults(brokers, version) == []
    found = faults(copy_with_value(brokers, path, value), version)
    assert [complaint in fault for fault in found] == [True]
    assert faults(brokers, "1.99"), "a version without a schema"


def test_only_unknown_values_get_placeholders() -> None:
    spec = {"a": UNKNOWN, "cidr": UNKNOWN, "b": 3, "c": ["x", UNKNOWN]}
    stood = "known-after-up"
    assert fill_unknowns({"data": UNKNOWN, "spec": spec}) == {
        "data": {"stand-in": "known after up"},
        "spec": {"a": stood, "cidr": "192.0.2.0/24", "b": 3, "c": ["x", stood]},
    }


def test_everything_stack_covers_all_kinds_of_objects() -> None:
    kinds = {stack: {item.document["kind"] for item in manifests(stack)} for stack in VARIANTS}
    assert {"Ingress", "HorizontalPodAutoscaler"} <= kinds["everything"]
    assert set().union(*kinds.values()) <= kinds["everything"] | {"StorageClass"}
