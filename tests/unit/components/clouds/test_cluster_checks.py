"""What depends on whether a cluster runs is refused before anything is touched; rights are waited for."""

import asyncio
import contextlib
import inspect
import re
import sys
import time
from datetime import date

import pulumi
import pytest
from pulumi_azure_native import containerservice

from tests.unit.components.clouds.plans import CLUSTERS, everywhere, plan
from warren.components.clouds.aws.errors import (
    build_key_grant_retry_hook,
    build_log_group_error_hook,
)
from warren.components.clouds.azure.checks import validate_api_access, validate_system_vm_size
from warren.components.clouds.clusters.cluster_checks import (
    build_validation_hook,
    validate_kubernetes_version,
)
from warren.components.clouds.gcp.grants import PROPAGATION_SECONDS, GrantPropagation
from warren.components.settings.models.clouds.azure.facts import AKS_NEWEST_FOR_NEW

EKS, AKS = CLUSTERS["aws"], CLUSTERS["azure"]
KEYS = {EKS: ("version", "version"), AKS: ("kubernetesVersion", "currentKubernetesVersion")}


@pytest.mark.parametrize(
    ("type_", "wanted", "runs", "problem"),
    [
        (EKS, "1.36", None, None),
        (EKS, "1.33", None, 'support for 1.33 ended on 2026-07-29.*write "1.36"'),
        (EKS, "1.33", "1.33", None),
        (EKS, "1.34", "1.33", None),
        (EKS, "1.33", "1.34", 'the cluster runs 1.34.*write "1.34"'),
        (EKS, "1.40", None, None),
        (AKS, "1.36", None, None),
        (AKS, "1.37", None, 'write "1.36", and upgrade the cluster afterwards'),
        (AKS, "1.37", "1.36.4", None),
        (AKS, "1.35", "1.36.4", 'the cluster runs 1.36.*write "1.36"'),
    ],
)
def test_unsupported_or_lower_kubernetes_version_is_refused(type_, wanted, runs, problem):
    key, has = KEYS[type_]
    running = None if runs is None else {has: runs}
    found = list(validate_kubernetes_version(type_, {key: wanted}, running, date(2026, 12, 22)))
    assert len(found) == (problem is not None), found
    assert re.search(problem or "", "".join(found)), found


@pytest.mark.parametrize("type_", [EKS, AKS])
def test_version_is_not_refused_once_all_known_ones_have_expired(type_: str) -> None:
    inputs = {KEYS[type_][0]: "1.36"}
    assert list(validate_kubernetes_version(type_, inputs, None, date(2030, 1, 1))) == []


PUBLIC, PRIVATE = ({"apiServerAccessProfile": {"enablePrivateCluster": it}} for it in (False, True))
INTEGRATED = {"apiServerAccessProfile": {"enableVnetIntegration": True}}
SMALL, LARGE = ({"agentPoolProfiles": [{"name": "system", "vmSize": size}]} for size in "SL")


@pytest.mark.parametrize(
    ("problems", "wanted", "runs", "refused"),
    [
        (validate_api_access, PRIVATE, PUBLIC, True),
        (validate_api_access, PRIVATE, {}, True),
        (validate_api_access, PRIVATE, None, False),
        (validate_api_access, PRIVATE, PRIVATE, False),
        (validate_api_access, PRIVATE, INTEGRATED, False),
        (validate_api_access, PUBLIC, PUBLIC, False),
        (validate_system_vm_size, LARGE, SMALL, True),
        (validate_system_vm_size, SMALL, SMALL, False),
        (validate_system_vm_size, LARGE, None, False),
    ],
)
def test_aks_refuses_going_private_and_resizing_the_system_pool(problems, wanted, runs, refused):
    found = list(problems(AKS, wanted, runs))
    assert len(found) == refused
    assert problems is validate_api_access or all("which is S" in text for text in found)


def test_sdk_api_version_still_requires_the_aks_version_cap() -> None:
    """A newer one can ask for KMS data encryption: then it is used, and newer clusters are made."""
    source = inspect.getsource(sys.modules[containerservice.ManagedCluster.__module__])
    spoken = re.search(r"REST API version (\d\S+)\.", source)[1]
    assert spoken < "2026-07-01", f"{AKS_NEWEST_FOR_NEW} is no bound any more"


@everywhere
def test_clusters_are_checked_and_wait_for_rights_before_they_are_made(cloud, preview):
    checks = ("here-cluster-checks",) * 2  # and changed
    wanted = {"aws": checks, "azure": ("here-aks-checks",) * 2, "gcp": ("here-rights-known",)}
    assert plan(cloud, preview).find_one(CLUSTERS[cloud]).before == wanted[cloud]


class Hook:
    """In the place of Pulumi's own, which registers itself with an engine."""

    def __init__(self, name, body, opts=None):
        self.name, self.body, self.opts = name, body, opts


@pytest.fixture
def hook_log(monkeypatch):
    """What hooks log."""
    lines = []
    monkeypatch.setattr(pulumi, "ResourceHook", Hook)
    monkeypatch.setattr(pulumi, "ErrorHook", Hook)
    monkeypatch.setattr(pulumi.log, "info", lines.append)
    monkeypatch.setattr(pulumi.log, "error", lines.append)
    return lines


@pytest.fixture
def pauses(monkeypatch):
    """Those that are asked for; none is made."""
    asked = []

    async def sleep(seconds: float) -> None:
        asked.append(seconds)

    monkeypatch.setattr(asyncio, "sleep", sleep)
    return asked


def step(**known):
    return pulumi.ResourceHookArgs(urn="urn:x", id="", name="here", type=EKS, **known)


def failed(*errors):
    return pulumi.ErrorHookArgs(urn="urn:x", id="", name="here", type="t", errors=[*errors])


def waited(awaitable):
    # Not asyncio.run, which takes away the thread's loop that Pulumi's SDK keeps.
    with contextlib.closing(asyncio.new_event_loop()) as loop:
        return loop.run_until_complete(awaitable)


def test_version_check_hook_refuses_a_preview_with_a_remedy(hook_log):
    hook = build_validation_hook("x", validate_kubernetes_version)
    assert hook.opts.on_dry_run
    hook.body(step(new_inputs={"version": "1.36"}, old_outputs={"version": "1.35"}))
    with pytest.raises(ValueError, match=r'^kubernetes: .* write "1\.36"$'):
        hook.body(step(new_inputs={"version": "1.35"}, old_outputs={"version": "1.36"}))
    assert hook_log == []


def test_gcp_waits_once_for_key_permissions_to_propagate(hook_log, pauses, monkeypatch):
    now = [1000.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    grants = GrantPropagation("here")
    waited(grants.wait_hook.body(step()))
    assert pauses == [], "the rights were given by an earlier run"
    (given,) = grants.record_hooks.after_create
    given.body(step())
    now[0] += 60
    waited(grants.wait_hook.body(step()))
    assert pauses == [PROPAGATION_SECONDS - 60]
    assert "until Google Cloud has applied the permissions on its keys" in hook_log[0]
    now[0] += PROPAGATION_SECONDS
    waited(grants.wait_hook.body(step()))
    assert len(pauses) == 1


def test_aws_retries_while_the_keys_tag_propagates(hook_log, pauses):
    hook = build_key_grant_retry_hook("x")
    denied = "User: arn:x is not authorized to perform: kms:CreateGrant on resource: arn:y"
    assert waited(hook.body(failed(denied)))
    assert not waited(hook.body(failed("ResourceLimitExceeded", denied)))
    assert (len(hook_log), len(pauses)) == (1, 1)


def test_existing_log_group_error_gets_a_remedy(hook_log):
    hook = build_log_group_error_hook("x", "/aws/eks/a/cluster", "us-east-1")
    assert not hook.body(failed("AccessDenied"))
    assert hook_log == []
    assert not hook.body(failed("ResourceAlreadyExistsException: The specified log group ..."))
    remedy = "aws logs delete-log-group --region us-east-1 --log-group-name /aws/eks/a/cluster"
    assert remedy in hook_log[0]
