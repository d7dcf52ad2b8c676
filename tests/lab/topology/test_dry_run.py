"""Every stack's Kubernetes objects, held against a real API server, which checks them and keeps none.

Admission is on: pods that do not meet the `restricted` standard are refused.
"""

from __future__ import annotations

import copy
from pathlib import Path

import pytest

from tests.lab.conftest import ROOT
from tests.lab.dry_run import dry_run_objects, pod_of, render_kubernetes_objects
from tests.support.paths import PROJECT
from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import make_reference

pytestmark = pytest.mark.lab

FILES = [*sorted(ROOT.glob("examples/*/Pulumi.*.yaml")), *sorted(PROJECT.glob("Pulumi.*.yaml"))]
# The tests' own last, so that these win over a stack of the same name of an example's own project.
STACKS = {file.name.split(".")[1]: file for file in FILES}


def test_dry_run_covers_dev_prod_and_the_examples() -> None:
    assert {"dev", "prod", "aws-two-regions", "china-pair", "single-region"} <= STACKS.keys()


@pytest.mark.parametrize("stack", STACKS)
def test_api_server_accepts_every_object_of_a_stack(
    api: Cluster, stack: str, tmp_path: Path
) -> None:
    bodies = render_kubernetes_objects(STACKS[stack], tmp_path)
    assert len(bodies) >= 15
    assert dry_run_objects(api, bodies) >= 2, "brokers and topology"


def test_a_misspelt_field_and_a_privileged_pod_are_refused(api: Cluster, tmp_path: Path) -> None:
    """That the checks above can fail."""
    bodies = render_kubernetes_objects(STACKS["dev"], tmp_path)
    brokers = next(body for body in bodies if body["kind"] == "StatefulSet")
    misspelt = copy.deepcopy(brokers)
    misspelt["spec"]["replicaz"] = 3
    with pytest.raises(ApiError, match="replicaz"):
        api.apply(make_reference(misspelt), misspelt, dry_run=True)
    pod = pod_of(brokers)
    assert pod is not None
    pod["spec"]["containers"][0]["securityContext"]["allowPrivilegeEscalation"] = True
    with pytest.raises(ApiError, match=r"PodSecurity.*allowPrivilegeEscalation"):
        api.apply(make_reference(pod), pod, dry_run=True)
