"""The graph of what is registered: what must be there first, and must go last, on each cloud."""

import asyncio
import contextlib
from functools import cache

import pulumi
import pytest

from tests.unit.components.clouds.plans import MODES, plan
from warren.components.clouds.azure.role_propagation import (
    ATTEMPTS,
    PAUSE_SECONDS,
    build_role_retry_hook,
    is_role_pending,
)

BOTH = pytest.mark.parametrize("preview", MODES)


@cache
def before(cloud, preview):
    """For every resource, all that must be there before it, by URN."""
    known = plan(cloud, preview).by_urn()

    def closed(urn, found):
        item = known.get(urn)
        provider = (
            [item.provider_reference.rsplit("::", 1)[0]] if item and item.provider_reference else []
        )
        for other in (*(item.depends_on if item else ()), *provider):
            if other not in found:
                found.add(other)
                closed(other, found)
        return found

    return {urn: closed(urn, set()) for urn in known}


WAITS = {
    "NAT gateways wait for the internet gateway": "aws: NatGateway: InternetGateway",
    # They fetch images and join by it; at the end, drivers detach volumes by it.
    "nodes wait for a way out of AWS": "aws: NodeGroup: RouteTableAssociation, NatGateway, Cluster",
    "the first node waits for a way out of Azure": "azure: ManagedCluster: NatGateway",
    "nodes wait for their cluster on Azure": "azure: AgentPool: ManagedCluster",
    "nodes wait for a way out of Google Cloud": "gcp: NodePool: RouterNat, Cluster",
    "nodes wait for the network of pods, and for their roles": (
        "aws: NodeGroup: Addon here-vpc-cni, Addon here-eks-pod-identity-agent"
    ),
    "volumes are detached before their driver goes": "aws: StorageClass: Addon, NodeGroup",
    "drivers keep their rights and way out to the end": (
        "aws: Addon: RolePolicyAttachment, RolePolicy, RouteTableAssociation"
    ),
    "EKS finds the group that it logs to": "aws: Cluster: LogGroup",
    "Azure's keys are used after their grants": "azure: ManagedCluster: RoleAssignment",
    "Google's keys are used after their grants": "gcp: Cluster: CryptoKeyIAMMember",
    # Load balancers hold them for minutes after their service is gone.
    "the load balancer's addresses go after the cluster on AWS": (
        "aws: Cluster: Eip here-entry-1, Eip here-entry-2, Eip here-entry-3"
    ),
    "the load balancer's address goes after the cluster on Azure": (
        "azure: ManagedCluster: PublicIPAddress here-entry"
    ),
    "the load balancer's address goes after the cluster on Google Cloud": "gcp: Cluster: Address here-entry",
}


@BOTH
@pytest.mark.parametrize("order", WAITS.values(), ids=WAITS)
def test_resources_depend_on_their_prerequisites(order: str, preview: bool) -> None:
    cloud, later, first = order.split(": ")
    recording, graph = plan(cloud, preview), before(cloud, preview)
    for key in first.split(", "):
        # Nobody waits for flow logs.
        needed = {item.urn for item in recording.find(*key.split(" ")) if item.name != "here-flow"}
        assert needed, key
        for item in recording.find(later):
            assert needed <= graph[item.urn], f"{item.name} does not wait for {key}"


@BOTH
def test_azure_keys_are_deleted_with_their_vaults(preview: bool) -> None:
    """One by one they go through the vault's data plane, where the deploying identity has no right."""
    recording = plan("azure", preview)
    vaults = {item.name: item.urn for item in recording.find("azure-native:keyvault:Vault")}
    keys = {item.name: item.deleted_with for item in recording.find("azure-native:keyvault:Key")}
    assert keys == vaults


@BOTH
@pytest.mark.parametrize("type_", ["DiskEncryptionSet", "ManagedCluster"])
def test_azure_key_users_have_a_retry_hook(type_: str, preview: bool) -> None:
    """Of a right to a key, which takes up to 10 minutes."""
    assert len(plan("azure", preview).find_one(type_).on_error) == 1


@pytest.mark.parametrize(
    ("errors", "another"),
    [
        (['Code="KeyVaultAccessForbidden" Message="Unable to access key vault resource"'], True),
        (["Code=AzureKeyVaultKmsValidateIdentityPermissionCustomerError"], True),
        (['Code="QuotaExceeded" Message="..."', "KeyVaultAccessForbidden"], False),
        ([], False),
    ],
)
def test_an_unknown_right_is_worth_another_try(errors, another):
    assert is_role_pending(errors) is another


@pytest.mark.parametrize(
    ("error", "tries"), [("Code=KeyVaultAccessForbidden", ATTEMPTS), ("Code=QuotaExceeded", 1)]
)
def test_retry_hook_pauses_and_eventually_gives_up(monkeypatch, error, tries):
    pauses, errors = [], []

    async def sleep(seconds: float) -> None:
        pauses.append(seconds)

    monkeypatch.setattr(pulumi, "ErrorHook", lambda _name, callback: callback)
    monkeypatch.setattr(pulumi.log, "info", lambda _text: None)
    monkeypatch.setattr(asyncio, "sleep", sleep)
    (again,) = build_role_retry_hook("x").on_error

    async def failing() -> None:
        while len(errors) <= 2 * ATTEMPTS:
            errors.insert(0, error)
            failed = pulumi.ErrorHookArgs(urn="urn:x", id="", name="x", type="t", errors=errors)
            if not await again(failed):
                break

    # Not asyncio.run, which takes away the thread's loop that Pulumi's SDK keeps.
    with contextlib.closing(asyncio.new_event_loop()) as loop:
        loop.run_until_complete(failing())
    assert (len(errors), len(pauses)) == (tries, tries - 1)
    assert tries == 1 or sum(pauses) >= 2 * 600 - PAUSE_SECONDS, "a grant takes up to 10 minutes"
