"""The policies over the offline plan of every stack, as `warren plan --policies` holds them.

No policy is switched off for a stack or a resource: there is nothing to explain.
"""

from dataclasses import replace

import pytest

from tests.support.paths import ROOT
from tests.support.stack_files import config, settings
from tests.unit.rendered.manifests import STACKS, steps
from warren import policies
from warren.plan import offline
from warren.plan.state import StackState
from warren.project.project import Project
from warren.values import reveal_secrets

SECRET, SET = "kubernetes:core/v1:Secret", "kubernetes:apps/v1:StatefulSet"


def violations(found, stack):
    resources = [
        policies.resource_from_registration(x.urn, x.type, x.name, x.parent, x.inputs, x.protect)
        for x in found
    ]
    return policies.find_violations(resources, settings(stack).production)


def spoilt(step):
    """Secrets that are not marked, and brokers that may become root."""
    inputs = step.inputs
    if step.type == SECRET:
        inputs = {**reveal_secrets(inputs), "stringData": {"password": "in the clear"}}
    elif step.type == SET:
        spec = reveal_secrets(inputs)["spec"]
        pod = {**spec["template"]["spec"], "securityContext": {}}
        for part in {"containers", "initContainers"} & pod.keys():
            pod[part] = [{**item, "securityContext": {}} for item in pod[part]]
        inputs = {**inputs, "spec": {**spec, "template": {**spec["template"], "spec": pod}}}
    return replace(step, inputs=inputs)


@pytest.mark.parametrize("stack", STACKS)
def test_stacks_violate_no_policy_and_planted_violations_are_found(stack: str) -> None:
    assert len(steps(stack)) > 50
    assert violations(steps(stack), stack) == []
    told = {(item.rule, item.urn) for item in violations(map(spoilt, steps(stack)), stack)}
    assert {x.urn for x in steps(stack) if x.type == SET} <= {urn for _, urn in told}
    secrets = {("secret-marked", x.urn) for x in steps(stack) if x.type == SECRET}
    assert secrets <= told


def test_the_replication_of_queues_breaks_no_policy_in_production(tmp_path) -> None:
    given = config("china-pair")
    changed = {
        **given,
        "warren:links": [],
        "warren:dr": {**given["warren:dr"], "shape": "active-passive"},
    }
    found = offline.make_plan(
        Project(ROOT, "warren", "china-pair", changed), StackState(tmp_path)
    ).steps
    assert settings("china-pair").production
    assert any("-plugin-" in step.name for step in found)
    assert violations(found, "china-pair") == []


def test_backups_break_no_policy() -> None:
    assert any("backup" in step.urn for step in steps("everything"))
    assert [
        item for item in violations(steps("everything"), "everything") if "backup" in item.urn
    ] == []


def test_every_pod_has_the_brokers_tolerations() -> None:
    """Taints of a region's nodes keep none of its pods waiting."""
    found = {
        step.name: spec.get("jobTemplate", step.inputs)["spec"]["template"]["spec"].get(
            "tolerations"
        )
        for step in steps("everything")
        if step.type.endswith(("StatefulSet", "Deployment", "Job"))
        and step.name.startswith("north")
        for spec in [step.inputs["spec"]]
    }
    assert len(found) == 8, found
    effect = {"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 60}
    assert all(item == [{"key": "brokers", **effect}] for item in found.values()), found
